import Testing

@testable import Consensus

/// A batch, named by a number, that was prepared for a slot in a view.
private typealias Entry = (seq: UInt64, view: UInt64, batch: UInt8)

private func prepared(_ entry: Entry, by voters: [Int]? = nil) -> Prepared {
  let primary = Int(entry.view % 4)
  let proposal = Statement(
    .prePrepare, cluster: cluster.id, epoch: 0, view: entry.view, seq: entry.seq, digest: cluster.hash([entry.batch])
  ).signed(by: primary)
  return Prepared(
    proposal, votes: proposal.echo(.prepare).signed(by: voters ?? [(primary + 1) % 4, (primary + 2) % 4]))
}

private func checkpoint(at seq: UInt64, by signers: [Int] = [0, 1, 2]) -> StableCheckpoint? {
  let statement = StableCheckpoint.statement(epoch: 0, seq: seq, root: .zero, logHash: .zero, next: nil, in: cluster)
  let certificate = QuorumCertificate(statement, from: statement.signed(by: signers))
  return seq == 0 ? nil : StableCheckpoint(certificate, logHash: .zero, next: nil)
}

/// All are for view 5, which member 1 leads.
private func change(
  of member: Int, _ checkpoint: StableCheckpoint? = nil, _ entries: [Prepared] = [], suspects: [Int] = [0, 1, 2]
) -> ViewChange {
  ViewChange(
    Statement(.viewChange, cluster: cluster.id, epoch: 0, sender: UInt16(member), view: 5), checkpoint: checkpoint,
    entries: entries, suspects: Statement(.suspect, cluster: cluster.id, epoch: 0, view: 4).signed(by: suspects),
    in: cluster, by: Party.all[member].sign)
}

private let head = Statement(.newView, cluster: cluster.id, epoch: 0, sender: 1, view: 5)

private func newView(from changes: [ViewChange], _ alter: (inout [Statement]) -> Void = { _ in }) -> NewView {
  var (head, proposals) = (head, [Statement]())
  (head.seq, proposals) = NewView.plan(head, from: changes, in: cluster)
  alter(&proposals)
  return NewView(
    head, basis: changes.map { $0.digest(in: cluster) }, proposals: proposals.map { $0.signed(by: 1) }, in: cluster,
    by: Party.all[1].sign)
}

@Suite struct NewViewTests {
  @Test func plans() {
    // Each member's checkpoint and entries; the checkpoint and the batches that follow it, with 0 for the null batch.
    let cases: [([(UInt64, [Entry])], UInt64, [UInt8])] = [
      ([(0, []), (0, []), (0, [])], 0, []),
      ([(0, [(1, 0, 7)]), (0, []), (0, [])], 0, [7]),
      ([(0, []), (0, []), (0, [(1, 0, 7)])], 0, [7]),
      ([(0, [(1, 0, 7)]), (0, [(1, 0, 7)]), (0, [(1, 0, 7)])], 0, [7]),
      ([(0, [(1, 0, 7)]), (0, [(2, 0, 8)]), (0, [(3, 0, 9)])], 0, [7, 8, 9]),
      ([(0, [(3, 0, 7)]), (0, []), (0, [])], 0, [0, 0, 7]),
      ([(0, [(1, 0, 7), (4, 0, 8)]), (0, []), (0, [])], 0, [7, 0, 0, 8]),
      ([(0, [(1, 0, 7)]), (0, [(1, 1, 8)]), (0, [])], 0, [8]),
      ([(0, [(1, 1, 8)]), (0, [(1, 0, 7)]), (0, [])], 0, [8]),
      ([(0, [(1, 0, 7)]), (0, [(1, 0, 7)]), (0, [(1, 4, 8)])], 0, [8]),
      ([(0, [(1, 1, 7)]), (0, [(1, 3, 9)]), (0, [(1, 2, 8)])], 0, [9]),
      ([(0, [(1, 2, 7), (2, 0, 6)]), (0, [(1, 1, 8), (2, 1, 9)]), (0, [])], 0, [7, 9]),
      ([(0, [(1, 0, 7), (2, 0, 8)]), (0, [(1, 3, 9)]), (0, [])], 0, [9, 8]),
      ([(4, []), (0, []), (0, [])], 4, []),
      ([(0, []), (8, []), (4, [])], 8, []),
      ([(0, [(3, 0, 7), (4, 0, 8)]), (4, []), (0, [])], 4, []),
      ([(0, [(4, 0, 7), (5, 0, 8)]), (4, []), (0, [])], 4, [8]),
      ([(0, [(6, 2, 7)]), (4, [(6, 1, 8)]), (0, [])], 4, [0, 7]),
      ([(0, [(8, 4, 7)]), (8, [(9, 0, 8)]), (4, [(11, 0, 9)])], 8, [8, 0, 9]),
      ([(0, [(256, 0, 7)]), (0, []), (0, [])], 0, Array(repeating: 0, count: 255) + [7]),
    ]
    for (members, low, batches) in cases {
      let changes = members.enumerated().map { change(of: $0, checkpoint(at: $1.0), $1.1.map { prepared($0) }) }
      let expected = zip((low + 1)..., batches).map { seq, batch in
        Statement(
          .prePrepare, cluster: cluster.id, epoch: 0, sender: 1, view: 5, seq: seq,
          digest: batch == 0 ? Batch(epoch: 0, seq: seq, in: cluster).digest : cluster.hash([batch]))
      }
      #expect(NewView.plan(head, from: changes, in: cluster) == (low, expected), "\(members)")
    }
  }

  /// Member 3 after it has got the view changes and the new view.
  private func receiver(of changes: [ViewChange], _ start: NewView? = nil) -> Replica {
    let swarm = Swarm()
    for change in changes { swarm.deliver(.viewChange(change), from: Int(change.signed.sender), to: 3) }
    swarm.deliver(.newView(start ?? newView(from: changes)), from: 1, to: 3)
    return swarm.replicas[3]
  }

  @Test func oneCheckpointWithDifferentSigners() {
    let changes = [change(of: 0, checkpoint(at: 4)), change(of: 1, checkpoint(at: 4, by: [1, 2, 3])), change(of: 2)]
    #expect(receiver(of: changes).view == 5)
  }

  @Test func invalidViewChanges() {
    var misled = prepared((1, 0, 7))
    misled.proposal = misled.proposal.statement.signed(by: 3)
    let changes = [
      change(of: 0, suspects: [0, 1]), change(of: 0, checkpoint(at: 4, by: [0, 1])), change(of: 0, nil, [misled]),
      change(of: 0, nil, [prepared((1, 0, 7), by: [1])]), change(of: 0, nil, [prepared((1, 0, 7), by: [0, 1])]),
      change(of: 0, nil, [prepared((1, 5, 7))]), change(of: 0, nil, [prepared((9, 0, 7))]),
      change(of: 0, nil, [prepared((1, 0, 7)), prepared((1, 1, 8))]),
      change(of: 0, checkpoint(at: 4), [prepared((4, 0, 7))]),
    ]
    for (number, change) in changes.enumerated() { #expect(receiver(of: [change]).target == 0, "\(number)") }
  }

  @Test func wrongNewViewConvictsThePrimary() {
    let changes = [change(of: 0, nil, [prepared((1, 0, 7))]), change(of: 1), change(of: 2)]
    let replica = receiver(of: changes, newView(from: changes) { $0[0].digest = cluster.hash([8]) })
    #expect(replica.mode == .viewChange && replica.evidence.map(\.member) == [Party.all[1].id])
    #expect(receiver(of: Array(changes.prefix(2))).mode == .viewChange)
  }

  @Test func twoBatchesPreparedInOneViewHalt() {
    let replica = receiver(of: [
      change(of: 0, nil, [prepared((1, 0, 7), by: [1, 2])]), change(of: 1, nil, [prepared((1, 0, 8), by: [1, 3])]),
      change(of: 2),
    ])
    #expect(replica.mode == .halted(.conflictingCertificates))
    #expect(replica.evidence.map(\.member) == [Party.all[0].id, Party.all[1].id])
  }

  /// A decision against the new view proves too many faults only if it is from an earlier view.
  @Test(arguments: [(4, .halted(.conflictingCertificates)), (5, .viewChange)] as [(UInt64, Replica.Mode)])
  func newViewAgainstADecision(view: UInt64, mode: Replica.Mode) {
    let swarm = Swarm()
    let commit = Statement(.commit, cluster: cluster.id, epoch: 0, view: view, seq: 1, digest: cluster.hash([8]))
    swarm.deliver(.committed(QuorumCertificate(commit, from: commit.signed(by: [0, 1, 2]))), from: 0, to: 3)
    let changes = [change(of: 0, nil, [prepared((1, 0, 7))]), change(of: 1), change(of: 2)]
    for message in changes.map(Message.viewChange) + [.newView(newView(from: changes))] {
      swarm.deliver(message, from: 1, to: 3)
    }
    #expect(swarm.replicas[3].mode == mode)
  }
}
