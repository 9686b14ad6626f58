/// Replacing the primary without losing what may have been committed.
extension Replica {
  mutating func leave(for next: UInt64, because suspicion: [Signed]) {
    precondition(next > target)
    (target, viewChanges) = (next, [])
    for index in peers.indices { peers[index].offeredView = nil }
    watch.leaveView(remembering: configuration.members.count, at: now.monotonic, parameters)
    watch.censors.leave(for: next, in: configuration, schedule)
    guard seat != nil else { return }
    let change = ViewChange(
      statement(.viewChange, view: next), checkpoint: stable, entries: slots.open.compactMap { slots[$0].prepared },
      suspects: suspicion, in: cluster
    ) { sign($0)?.signature ?? .zero }
    outbox.append(.leftView(change))
    outbox.send(.viewChange(change))
    collect(change)
  }

  mutating func receive(_ change: ViewChange, from sender: ID) {
    let signed = change.signed
    guard signed.epoch == epoch, signed.view >= target, signed.view > view else { return }
    let known = viewChanges.first { $0.signed.sender == signed.sender && $0.signed.view == signed.view }
    if let known { compare(known.signed, signed, from: sender) }
    // A new view may name another version of a faulty member's message than the one that is known here.
    let waiting = peers.firstIndex {
      $0.id == sender && missing(for: $0.offeredView).contains(change.digest(in: cluster))
    }
    guard known == nil || waiting != nil && charge(sender, .viewProof) != nil, expect(isValid(change), of: sender)
    else { return }
    if signed.view > target { leave(for: signed.view, because: change.suspects) }
    for seq in slots.open {
      if let commit = slots[seq].commits[signed.sender] { report(.hiddenEntry(commit: commit, change)) }
    }
    if let waiting { peers[waiting].offeredView?.changes.append(change) }
    collect(change)
    for index in peers.indices { enterIfComplete(offeredBy: index) }
    if let checkpoint = change.checkpoint { learn(checkpoint) }
  }

  private func isValid(_ change: ViewChange) -> Bool {
    let (signed, checkpoint) = (change.signed, change.checkpoint)
    guard configuration.verifies(signed, in: cluster), change.suspects.allSatisfy({ $0.view + 1 >= signed.view }),
      configuration.isQuorum(change.suspects, of: .suspect, in: cluster),
      checkpoint?.followingEpoch ?? chain.genesis.epoch == epoch,
      checkpoint.map({ chain.verifies($0, in: cluster) }) ?? true
    else { return false }
    var previous = signed.seq
    return change.entries.allSatisfy { entry in
      let proposal = entry.proposal
      defer { previous = proposal.seq }
      return proposal.seq > previous && proposal.seq <= signed.seq + parameters.window && proposal.view < signed.view
        && isValid(entry)
    }
  }

  private func isValid(_ entry: Prepared) -> Bool {
    let (primary, seq) = (schedule[entry.proposal.view], entry.proposal.seq)
    // Most signatures are the ones that this replica has seen itself.
    let slot = slots.open.contains(seq) ? slots[seq] : nil
    return entry.proposal.kind == .prePrepare && entry.proposal.sender == primary
      && !entry.prepares.votes.contains { $0.member == primary }
      && configuration.isQuorum(
        entry.prepares.signed, of: .prepare, given: configuration.weight(of: primary),
        verified: slot?.prepares.all ?? [], in: cluster)
      && (slot?.proposal == entry.proposal || configuration.verifies(entry.proposal, in: cluster))
  }

  private mutating func collect(_ change: ViewChange) {
    guard view < target, !viewChanges.contains(where: { $0.signed.sender == change.signed.sender }) else { return }
    viewChanges = (viewChanges + [change]).sorted { $0.signed.sender < $1.signed.sender }
    guard configuration.isQuorum(viewChanges.reduce(0) { $0 + configuration.weight(of: $1.signed.sender) }) else {
      return
    }
    watch.changingSince = watch.changingSince ?? now.monotonic
    guard isPrimary else { return }
    let plan = NewView.plan(statement(.newView, view: target), from: viewChanges, in: cluster)
    let newView = NewView(
      statement(.newView, view: target, seq: plan.checkpoint), basis: viewChanges.map { $0.digest(in: cluster) },
      proposals: plan.proposals.compactMap { sign($0) }, in: cluster
    ) { sign($0)?.signature ?? .zero }
    enter(ViewProof(newView, viewChanges))
  }

  mutating func receive(_ newView: NewView, from sender: ID) {
    let signed = newView.signed
    guard signed.epoch == epoch, signed.view == target else { return }
    guard view < target else {
      if let known = viewProof { compare(known.newView.signed, signed, from: sender) }
      return
    }
    guard !isPrimary, let index = charge(sender, .viewProof),
      expect(signed.sender == schedule[target] && configuration.verifies(signed, in: cluster), of: sender)
    else { return }
    if peers[index].offeredView?.newView.signed != signed { peers[index].offeredView = ViewProof(newView, []) }
    let missing = missing(for: peers[index].offeredView)
    if missing.isEmpty {
      enterIfComplete(offeredBy: index)
    } else {
      outbox.send(.fetchViewChanges(missing), to: sender)
    }
  }

  private func missing(for offer: ViewProof?) -> [Hash] {
    guard let offer else { return [] }
    let known = (offer.changes + viewChanges).map { $0.digest(in: cluster) }
    return offer.newView.basis.filter { !known.contains($0) }
  }

  private mutating func enterIfComplete(offeredBy index: Int) {
    guard missing(for: peers[index].offeredView).isEmpty, let offer = peers[index].offeredView.take(), view < target
    else {
      return
    }
    let known = (offer.changes + viewChanges).map { (digest: $0.digest(in: cluster), change: $0) }
    let changes = offer.newView.basis.compactMap { digest in known.first { $0.digest == digest }?.change }
    let proof = ViewProof(offer.newView, changes)
    guard configuration.isQuorum(changes.map { $0.signed }, of: .viewChange, in: cluster),
      offer.newView.follows(from: changes, in: cluster),
      offer.newView.proposals.allSatisfy({ configuration.verifies($0, in: cluster) })
    else {
      report(.wrongNewView(proof))
      return suspect(target)
    }
    enter(proof)
  }

  private mutating func enter(_ proof: ViewProof) {
    var entries: [Statement?: Prepared] = [:]
    for entry in proof.changes.flatMap({ $0.entries }) {
      guard let other = entries.updateValue(entry, forKey: entry.proposal.statement.subject),
        other.proposal.digest != entry.proposal.digest
      else { continue }
      return halt(over: [other.proposal] + other.prepares.signed, [entry.proposal] + entry.prepares.signed)
    }
    for proposal in proof.newView.proposals where slots.open.contains(proposal.seq) {
      guard let decided = slots[proposal.seq].committed?.statement, decided.digest != proposal.digest else { continue }
      // Only a decision of an earlier view proves that too many are faulty. Otherwise this view is over, or has two starts.
      return decided.view < target ? halt(.conflictingCertificates) : suspect(target)
    }
    outbox.append(.enteredView(proof))
    if isPrimary { outbox.send(.newView(proof.newView)) }
    adopt(proof)
    for change in proof.changes { if let checkpoint = change.checkpoint { learn(checkpoint) } }
    sendStatus(isUrgent: true)
  }

  mutating func adopt(_ proof: ViewProof) {
    (view, target, viewProof) = (proof.newView.signed.view, proof.newView.signed.view, proof)
    accepted = max(slots.low, proof.newView.signed.seq)
    forgetOldPromises()
    for seq in slots.open {
      let decided = slots[seq].committed?.statement.digest
      (slots[seq].proposal, slots[seq].isAccepted) = (nil, false)
      slots[seq].bodies.removeAll { !$0.isLogged && $0.batch.digest != decided }
    }
    placeInheritedProposals()
    pool.rewind()
    watch.restart(at: now.monotonic)
  }

  /// The new view may reach beyond the window of a replica that is behind; so this is repeated when the window moves.
  mutating func placeInheritedProposals() {
    for proposal in viewProof?.newView.proposals ?? [] where slots.open.contains(proposal.seq) {
      slots[proposal.seq].proposal = proposal
      supplyNullBatch(proposal.seq)
    }
  }
}
