import Testing

@testable import Consensus

@Suite struct ThresholdTests {
  @Test(
    arguments: [
      (1, 1, 1), (2, 2, 1), (3, 3, 2), (4, 3, 2), (5, 4, 2), (6, 5, 3), (7, 5, 3), (9, 7, 4), (10, 7, 4), (90, 61, 31),
      (100, 67, 34), (9999, 6667, 3334), (10_000, 6667, 3334), (1 << 60, (1 << 61) / 3 + 1, (1 << 60) / 3 + 1),
    ] as [(UInt64, UInt64, UInt64)])
  func leastWeights(total: UInt64, quorum: UInt64, weak: UInt64) {
    let members = configuration([total])
    #expect(members.isQuorum(quorum) && !members.isQuorum(quorum - 1))
    #expect(members.isWeak(weak) && !members.isWeak(weak - 1))
  }

  @Test func wellFormedConfigurations() {
    #expect(configuration([1, 1, 1, (1 << 60) - 3]).isWellFormed)
    for weights: [UInt64] in [[1, 1, 1], [1, 1, 1, 0], [1, 1, 1, 1 << 60], [.max, .max, .max, .max]] {
      #expect(!configuration(weights).isWellFormed)
    }
    var members = Swarm.genesis.members
    members[1].key = members[0].key
    #expect(!Configuration(epoch: 0, members: members).isWellFormed)
  }

  private func primaries(_ weights: [UInt64], views: UInt64) -> [UInt16] {
    let schedule = PrimarySchedule(configuration(weights))
    return (0..<views).map { schedule[$0] }
  }

  @Test func primarySchedule() {
    #expect(primaries([1, 3], views: 8) == [1, 0, 1, 1, 1, 0, 1, 1])
    #expect(primaries([5, 5, 5, 5], views: 6) == [0, 1, 2, 3, 0, 1])
    let cycle = primaries([40, 30, 20, 10], views: 10)
    #expect((0..<4).map { member in cycle.count { $0 == member } } == [4, 3, 2, 1])
    // Scaled down, and yet everybody has a turn.
    let scaled = primaries([1 << 58, 1 << 57, (1 << 57) + 1, 1], views: 4096)
    #expect(Set(scaled).count == 4 && (2040...2056).contains(scaled.count { $0 == 0 }))
  }

  @Test func certificates() {
    let members = configuration([4, 3, 2, 1])
    let commit = Statement(.commit, cluster: cluster.id, epoch: 0, view: 2, seq: 5, digest: cluster.hash([1]))
    func isValid(_ votes: [Signed]) -> Bool { members.isQuorum(votes, of: .commit, in: cluster) }
    func changed(_ change: (inout Statement) -> Void) -> [Signed] {
      var other = commit
      change(&other)
      return other.signed(by: [0, 1])
    }
    #expect(isValid(commit.signed(by: [0, 1])) && isValid(commit.signed(by: [0, 2, 3])))
    // None, too light twice, repeated, out of order, a stranger.
    for signers in [[], [0, 2], [1, 2, 3], [0, 0], [1, 0], [0, 1, 4]] { #expect(!isValid(commit.signed(by: signers))) }
    #expect(!isValid(changed { $0.kind = .prepare }))
    #expect(!isValid(changed { $0.epoch = 1 }))
    #expect(!isValid(changed { $0.cluster = .zero }))
    #expect(!isValid([commit.signed(by: 0), Signed(commit.by(1), by: Party.all[0].sign)]))

    var certificate = QuorumCertificate(commit, from: commit.signed(by: [1, 0]) + changed { $0.view = 3 })
    #expect(certificate.votes.map(\.member) == [0, 1] && isValid(certificate.signed))
    certificate.statement.seq += 1
    #expect(!isValid(certificate.signed))
  }
}
