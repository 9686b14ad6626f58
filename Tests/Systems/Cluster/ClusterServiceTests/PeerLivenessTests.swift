import Testing

@testable import ClusterService

@Suite struct PeerLivenessTests {
  /// The misses after each of some unanswered probes, given the tunnel's counter at that time.
  private func misses(of liveness: inout PeerLiveness, receivedBytes: [UInt64?]) -> [Int] {
    receivedBytes.map { count in
      liveness.record(isAnswered: false, receivedBytes: count)
      return liveness.misses
    }
  }

  @Test func aPeerThatDiesBeforeItsFirstAnswerMissesProbes() {
    var liveness = PeerLiveness()
    #expect(misses(of: &liveness, receivedBytes: [500, 500, 500]) == [1, 2, 3])
  }

  @Test func aPeerThatDropsProbesIsAliveWhileItSends() {
    var liveness = PeerLiveness()
    #expect(misses(of: &liveness, receivedBytes: [500, 600, 700, 700, 700, 800]) == [1, 0, 0, 1, 2, 0])
  }

  @Test func theFirstAnswerEndsTheMissesOfAPeerWithoutATunnel() {
    var liveness = PeerLiveness()
    #expect(misses(of: &liveness, receivedBytes: [nil, nil, 0]) == [1, 2, 3])
    liveness.record(isAnswered: true, receivedBytes: nil)
    #expect(liveness.misses == 0)
  }

  @Test func trafficDoesNotReplaceTheAnswersOfAPeerThatHasAnswered() {
    var liveness = PeerLiveness()
    liveness.record(isAnswered: true, receivedBytes: 500)
    #expect(misses(of: &liveness, receivedBytes: [600, 700]) == [1, 2])
  }

  @Test func theCounterOfARecreatedTunnelCostsOneMiss() {
    var liveness = PeerLiveness()
    #expect(misses(of: &liveness, receivedBytes: [500, 600, 100, 200]) == [1, 0, 1, 0])
  }
}
