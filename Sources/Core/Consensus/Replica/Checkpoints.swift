/// Agreeing on the state, which lets the log be cut and an epoch end.
extension Replica {
  mutating func takeCheckpoint() {
    let (seq, snapshot) = (executed, state.takeSnapshot())
    let next = seq == state.barrier ? state.successor(of: configuration) : nil
    let statement = StableCheckpoint.statement(
      epoch: epoch, seq: seq, root: snapshot.root, logHash: logHash, next: next, in: cluster)
    slots[seq].checkpoint = Slot.Checkpoint(statement: statement, snapshot: snapshot, logHash: logHash, next: next)
    slots[seq].changedAt = now.monotonic
    if let vote = sign(statement) { outbox.cast(vote) }
    stabilizeIfAgreed(seq)
    for known in [chain.handovers(since: epoch).first, transfer?.checkpoint] {
      if let known, known.seq == seq { learn(known) }
    }
  }

  mutating func stabilizeIfAgreed(_ seq: UInt64) {
    let votes = slots[seq].checkpoints
    guard let own = slots[seq].checkpoint,
      let agreed = votes.all.first(where: { configuration.isQuorum(votes.weight(for: $0.statement, in: configuration)) }
      )
    else { return }
    learn(StableCheckpoint(QuorumCertificate(agreed.statement, from: votes.all), logHash: own.logHash, next: own.next))
  }

  mutating func receive(_ checkpoints: [StableCheckpoint], from sender: ID) {
    for checkpoint in checkpoints where checkpoint.seq > slots.low {
      guard checkpoint.certificate.statement.epoch <= chain.latest.epoch else {
        return outbox.send(.fetchHandovers(since: chain.latest.epoch), to: sender)
      }
      let extendsChain = checkpoint.followingEpoch > chain.latest.epoch
      guard extendsChain || checkpoint.seq <= executed || checkpoint.seq > transfer?.checkpoint.seq ?? 0 else {
        continue
      }
      guard extendsChain || charge(sender, .state) != nil, expect(chain.verifies(checkpoint, in: cluster), of: sender)
      else { return }
      chain.follow(checkpoint, in: cluster)
      learn(checkpoint)
    }
  }

  /// Takes note of a valid checkpoint.
  mutating func learn(_ checkpoint: StableCheckpoint) {
    let signedIn = checkpoint.certificate.statement.epoch
    // Former members no longer speak for the swarm.
    guard checkpoint.seq > slots.low, checkpoint.seq <= chain.handovers(since: signedIn).first?.seq ?? .max else {
      return
    }
    guard checkpoint.seq <= executed else { return aim(at: checkpoint) }
    guard let own = slots[checkpoint.seq].checkpoint, own.statement == checkpoint.certificate.statement else {
      return halt(.stateDiffers)
    }
    chain.follow(checkpoint, in: cluster)
    stabilize(checkpoint, own.snapshot)
  }

  mutating func stabilize(_ checkpoint: StableCheckpoint, _ snapshot: Snapshot) {
    let before = epoch
    moveWindow(to: checkpoint, snapshot)
    rewriteLog()
    guard epoch != before else { return }
    // Ahead of the first messages of the new epoch, which peers would otherwise drop.
    outbox.send(.checkpoints([checkpoint]))
    sendStatus(isUrgent: true)
  }

  mutating func moveWindow(to checkpoint: StableCheckpoint, _ snapshot: Snapshot) {
    precondition(snapshot.root == checkpoint.root && checkpoint.seq <= executed)
    (stable, snapshots) = (checkpoint, [snapshot, snapshots[0]])
    slots.advance(to: checkpoint.seq)
    accepted = max(accepted, checkpoint.seq)
    forgetOldPromises()
    if let aim = transfer?.checkpoint, aim.seq <= checkpoint.seq { transfer = nil }
    if checkpoint.followingEpoch != epoch, let next = chain[checkpoint.followingEpoch] { begin(next) }
    placeInheritedProposals()
  }

  mutating func begin(_ next: Configuration) {
    let former = (primary: primary, waitingSince: watch.waitingSince)
    (configuration, schedule) = (next, PrimarySchedule(next))
    (view, target, viewProof, suspects, viewChanges) = (0, 0, nil, Votes(), [])
    (accepted, promises, seat) = (slots.low, [:], nil)
    for seq in slots.open { slots[seq] = Slot() }
    for index in peers.indices { peers[index].offeredView = nil }
    // After losing its log it may have voted in any epoch that lacks its new nonce.
    if let index = next.index(of: id), next.members[Int(index)].nonce == nonce {
      seat = keyring(next.members[Int(index)].key).map { (index, $0) }
    }
    if seat == nil {
      pool = RequestPool()
      watch.noteNewOldest(at: now.monotonic)
    }
    pool.rewind()
    watch.censors.beginEpoch()
    watch.restart(at: now.monotonic)
    // Any member can end an epoch by rejoining; that must not buy a primary more time.
    if primary == former.primary { watch.waitingSince = former.waitingSince }
  }
}
