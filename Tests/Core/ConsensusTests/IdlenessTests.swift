import Testing

@testable import Consensus

@Suite struct IdlenessTests {
  private let swarm = Swarm(checkpointInterval: 128)

  /// The members that may rest.
  private var ready: [Int] { swarm.replicas.indices.filter { swarm.replicas[$0].mayRest } }

  private func heard(by index: Int) -> Int { swarm.replicas[index].peers.count(where: swarm.replicas[index].hears) }

  init() {
    swarm.call()
    swarm.run { ready.count == 4 }
    #expect(ready.count == 4)
  }

  @Test func restBlamesNobodyAndTheNextBatchHasTheRightTime() {
    swarm.rest(for: 60_000)
    #expect(ready.isEmpty && heard(by: 1) == 3)
    #expect(swarm.replicas.allSatisfy { $0.clusterClock == swarm.now.wall })
    #expect(swarm.call()?.answer.outcome == Outcome(.ok, [2]))
    #expect(swarm.run { ready.count == 4 })
    #expect(!swarm.sent.contains { $0.code == 5 })
  }

  @Test func primaryThatIsLostDuringARestIsReplaced() {
    swarm.isolate(0)
    swarm.rest(for: 60_000, losing: 0)
    #expect(heard(by: 1) == 2)
    #expect(swarm.run { swarm.replicas[1].view == 1 })
    #expect(ready.isEmpty)
  }

  @Test func nobodyRestsWhileAMemberIsBehind() {
    swarm.isLost = { _, to, message in to == 3 && message.code != 9 }
    swarm.call()
    let end = swarm.now.monotonic + 3000
    swarm.run {
      #expect(ready.allSatisfy { $0 == 3 })
      return swarm.now.monotonic > end
    }
    #expect(!swarm.replicas[3].mayRest)
  }

  @Test func waitingRequestNeedsTicks() {
    swarm.deliver(.request(Party.all[5].request(.register)), from: 5, to: 1)
    #expect(!swarm.replicas[1].mayRest && swarm.replicas[1].nextDeadline == nil)
  }

  @Test(arguments: [0, 1])
  func ticksBeforeTheDeadlineDoNothing(member: Int) throws {
    var replica = swarm.replicas[member]
    // Alone it comes to send its status, a heartbeat and its suspicion.
    for _ in 0..<10 {
      guard let deadline = replica.nextDeadline else { break }
      for time in replica.now.monotonic..<deadline {
        #expect(replica.step(.tick, at: Moment(monotonic: time, wall: swarm.now.wall)).isEmpty)
      }
      let effects = replica.step(.tick, at: Moment(monotonic: deadline, wall: swarm.now.wall))
      #expect(!effects.isEmpty)
    }
    #expect(member == 0 ? replica.accepted > replica.executed : replica.suspects[1] != nil)
  }
}
