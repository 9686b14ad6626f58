import Consensus

/// How each kind of message is falsified.
extension Adversary {
  func falsify(_ message: Message, for endpoint: Int) -> Message {
    if does(.shiftsNumbers) {
      let (field, step) = (chance.pick([\Statement.view, \.seq]), chance.pick([1, UInt64.max]))
      return restate(message) { $0[keyPath: field] &+= step }
    }
    if does(.inflatesNumbers) {
      return restate(message) {
        if chance.percent(50) { $0.view += 1000 } else { $0.seq += world.scenario.parameters.window - 1 }
      }
    }
    switch message {
    case .prePrepare(let proposal, let batch?): return falsify(proposal, batch, for: endpoint)
    case .vote(let vote) where vote.kind == .checkpoint:
      return does(.liesAboutResults) ? restate(message) { $0.digest = chance.hash() } : message
    case .vote(let vote) where vote.kind != .suspect && isDupe(endpoint):
      if let digest = alternatives[vote.seq] { return restate(message) { $0.digest = digest } }
      return does(.equivocatesVotes) ? restate(message) { $0.digest = null(at: vote.seq) } : message
    case .viewChange(let change) where has(.liesInViewChanges): return .viewChange(falsify(change))
    case .newView(let newView) where has(.liesInNewViews): return .newView(falsify(newView))
    case .body(let batch) where does(.servesWrongState):
      return .body(Batch(epoch: batch.epoch, seq: batch.seq, timestamp: 1, in: world.cluster))
    case .pages(let pages) where has(.servesWrongState):
      return .pages(pages.map { Page(chance.damage($0.content), in: world.cluster) })
    case .pageHashes(let hashes) where has(.servesWrongState):
      return .pageHashes([world.cluster.merkleRoot(hashes[...])])
    case .checkpoints(var checkpoints) where does(.servesWrongState):
      for index in checkpoints.indices { checkpoints[index].certificate.statement.seq += 128 }
      return .checkpoints(checkpoints)
    case .status(var status) where does(.liesInStatus):
      (status.clock, status.target, status.isUrgent) = (chance.next() >> 20, UInt64(chance.below(9)), true)
      status.heard.bits = chance.next()
      return restate(.status(status)) {
        ($0.seq, $0.aux) = (UInt64(chance.below(500)), chance.next() >> chance.below(64))
      }
    case .reply(var reply) where has(.liesAboutResults):
      reply.answer.outcome = Outcome(chance.percent(80) ? .ok : .sessionEvicted, [6, 6, 6])
      return .reply(reply)
    default: return message
    }
  }

  /// Changes the signed part, and makes digests and signature fit.
  func restate(_ message: Message, _ change: (inout Statement) -> Void) -> Message {
    func changed(_ signed: Signed) -> Signed {
      var statement = signed.statement
      change(&statement)
      return sign(statement)
    }
    switch message {
    case .prePrepare(let proposal, let batch): return .prePrepare(changed(proposal), batch)
    case .vote(let vote): return .vote(changed(vote))
    case .viewChange(var old):
      old.signed = changed(old.signed)
      return .viewChange(rebuild(old, entries: old.entries))
    case .newView(let old):
      return .newView(
        NewView(changed(old.signed).statement, basis: old.basis, proposals: old.proposals, in: world.cluster) {
          sign($0).signature
        })
    case .status(var status):
      status.signed = changed(status.signed)
      status.seal(in: world.cluster) { self.sign($0).signature }
      return .status(status)
    default: return message
    }
  }

  private func falsify(_ proposal: Signed, _ batch: Batch, for endpoint: Int) -> Message {
    var (contents, timestamp) = (batch.requests, batch.timestamp)
    if has(.equivocatesProposals), isDupe(endpoint) { (contents, timestamp) = (contents.reversed(), timestamp + 1) }
    if has(.proposesOldBatches), batch.seq % 3 == 0 { contents = Array(requests.prefix(3)) }
    if has(.tampersWithRequests) {
      switch dupes % 5 {
      case 0: contents.removeAll { $0.client == world.customers[0].id }
      case 1: contents = contents.reversed() + contents
      case 2: timestamp += 60_000
      default:
        contents = contents.map { real in
          var forged = Request(
            client: real.client, session: real.session, number: real.number, kind: real.kind,
            payload: real.payload + [0],
            in: world.cluster)
          (forged.key, forged.signature) = (real.key, real.signature)
          return forged
        }
      }
    }
    let other = Batch(epoch: batch.epoch, seq: batch.seq, timestamp: timestamp, requests: contents, in: world.cluster)
    // Now and then the true header goes with the other batch.
    guard other.digest != batch.digest, !chance.percent(5) else { return .prePrepare(proposal, other) }
    var statement = proposal.statement
    (statement.aux, statement.digest, alternatives[batch.seq]) = (timestamp, other.digest, other.digest)
    back(sign(statement), at: endpoint)
    return .prePrepare(sign(statement), other)
  }

  private func falsify(_ change: ViewChange) -> ViewChange {
    var entries = change.entries
    switch chance.below(4) {
    case 0: entries = entries.filter { _ in chance.percent(30) }
    case 1: for index in entries.indices { entries[index].proposal.statement.seq += 1 }
    case 2: for case .viewChange(let old) in seen where chance.percent(30) { entries = old.entries }
    default:
      let seq = entries.popLast()?.proposal.seq ?? change.signed.seq + 1
      let proposal = sign(
        Statement(
          .prePrepare, cluster: world.cluster.id, epoch: change.signed.epoch, view: change.signed.view - 1, seq: seq,
          digest: null(at: seq)))
      entries.append(Prepared(proposal, votes: forgeQuorum(sign(proposal.echo(.prepare)))))
    }
    return rebuild(change, entries: entries)
  }

  private func rebuild(_ old: ViewChange, entries: [Prepared]) -> ViewChange {
    ViewChange(
      sign(old.signed.statement).statement, checkpoint: old.checkpoint, entries: entries, suspects: old.suspects,
      in: world.cluster
    ) {
      sign($0).signature
    }
  }

  private func falsify(_ newView: NewView) -> NewView {
    var (head, basis, proposals) = (newView.signed.statement, newView.basis, newView.proposals.map(\.statement))
    var changes: [ViewChange] = []
    for case .viewChange(let change) in seen where (change.signed.epoch, change.signed.view) == (head.epoch, head.view)
    {
      if !changes.contains(where: { $0.signed.sender == change.signed.sender }) { changes.append(change) }
    }
    switch chance.below(7) {
    case 0: basis.removeLast()
    case 1: proposals = proposals.dropLast()
    case 2:
      for index in proposals.indices where chance.percent(50) {
        proposals[index].digest = null(at: proposals[index].seq)
      }
    case 3: proposals.removeAll { $0.digest == null(at: $0.seq) }
    case 4:
      // The batch of the lowest view wins.
      for entry in changes.flatMap(\.entries).map(\.proposal).sorted(by: { $0.view > $1.view }) {
        for index in proposals.indices where proposals[index].seq == entry.seq {
          proposals[index].digest = entry.digest
        }
      }
    default:
      // Valid if enough have been seen, but from other view changes than the one that the others get.
      changes.sort { $0.signed.sender < $1.signed.sender }
      basis = changes.map { $0.digest(in: world.cluster) }
      (head.seq, proposals) = NewView.plan(head, from: changes, in: world.cluster)
    }
    return NewView(head, basis: basis, proposals: proposals.map(sign), in: world.cluster) { sign($0).signature }
  }
}
