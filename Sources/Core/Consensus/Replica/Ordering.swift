/// Normal operation: request, pre-prepare, prepare, commit, execute, reply.
extension Replica {
  /// Far below what the format allows: a backup must check their signatures well within the request timeout.
  public static let requestsPerProposal = 64
  private static let proposalsInFlightMax: UInt64 = 8
  private static let viewsAheadMax: UInt64 = 16

  mutating func receive(_ request: Request, from sender: ID) {
    if case .settled(let answer) = state.sessions.standing(of: request) {
      if let answer { reply(answer, to: request) }
      return
    }
    guard seat != nil, !pool.contains(request) else { return }
    let share = configuration.index(of: sender) == nil ? 2 * WireLimits.sessionWindow : 2 * Self.requestsPerProposal
    guard pool.hasRoom(for: request, from: sender, share: share) else {
      return reply(Answer(request, seq: 0, Outcome(.busy)), to: request)
    }
    guard expect(request.isAuthentic(in: cluster), of: sender) else { return }
    if pool.oldest == nil { watch.noteNewOldest(at: now.monotonic) }
    pool.add(request, from: sender)
  }

  mutating func receive(_ proposal: Signed, _ batch: Batch?, from sender: ID) {
    let seq = proposal.seq
    guard proposal.epoch == epoch, proposal.view == view, slots.open.contains(seq) else { return }
    guard expect(proposal.kind == .prePrepare && proposal.sender == schedule[view], of: sender) else { return }
    if let known = slots[seq].proposal { return compare(known, proposal, from: sender) }
    // The time is checked first: a late proposal is nobody's fault, so it could be sent again and again.
    guard let batch, view == target, !isPrimary, seq > max(executed, viewProof?.newView.end ?? 0),
      abs(Milliseconds(batch.timestamp) - clusterClock) <= parameters.clockTolerance,
      expect(configuration.verifies(proposal, in: cluster), of: sender)
    else { return }
    guard batch.digest == proposal.digest,
      (batch.epoch, batch.seq, batch.timestamp) == (epoch, seq, proposal.statement.aux),
      batch.requests.count <= Self.requestsPerProposal, batch.requests.allSatisfy({ $0.isAuthentic(in: cluster) })
    else {
      // The primary's signature does not cover those of the clients, so only the sender can be blamed.
      if sender == primary { suspect(view) }
      return outbox.emit(.misbehaved(sender))
    }
    (slots[seq].proposal, slots[seq].changedAt) = (proposal, now.monotonic)
    slots[seq].add(batch)
  }

  /// Checks the signature only of a vote that can change something.
  mutating func receive(vote: Signed, from sender: ID) {
    let seq = vote.seq
    guard vote.epoch == epoch, vote.sender != seat?.index, vote.kind == .suspect || slots.open.contains(seq),
      vote.view <= target + Self.viewsAheadMax
    else { return }
    let known: Signed?
    var isNeeded = true
    switch vote.kind {
    case .prepare:
      guard vote.view >= target, vote.sender != schedule[vote.view] else { return }
      known = slots[seq].prepares[vote.sender]
      isNeeded = slots[seq].prepared?.prepares.statement.by(vote.sender) != vote.statement
    case .commit:
      known = slots[seq].commits[vote.sender]
      isNeeded = slots[seq].committed?.statement.digest != vote.digest
    case .checkpoint: known = slots[seq].checkpoints[vote.sender]
    case .suspect: (known, isNeeded) = (suspects[vote.sender], vote.view >= target)
    default: return
    }
    if let known, known.view >= vote.view { return compare(known, vote, from: sender) }
    if isNeeded, expect(configuration.verifies(vote, in: cluster), of: sender) { count(vote) }
  }

  mutating func count(_ vote: Signed) {
    let seq = vote.seq
    guard vote.epoch == epoch, vote.kind == .suspect || slots.open.contains(seq) else { return }
    switch vote.kind {
    case .prepare:
      slots[seq].prepares.insert(vote)
      if let proposal = slots[seq].proposal, proposal.view == vote.view, proposal.digest != vote.digest {
        // If the voter is honest, it then holds two proposals, which convict the primary.
        outbox.send(.prePrepare(proposal, nil), to: configuration.members[Int(vote.sender)].id)
      }
      commitIfPrepared(seq)
    case .commit:
      slots[seq].commits.insert(vote)
      guard configuration.isQuorum(slots[seq].commits.weight(for: vote.statement, in: configuration)) else { return }
      decide(QuorumCertificate(vote.statement, from: slots[seq].commits.all))
    case .checkpoint:
      slots[seq].checkpoints.insert(vote)
      stabilizeIfAgreed(seq)
    default:
      suspects.insert(vote)
      weighSuspicion()
    }
  }

  /// A commit certificate of any view decides its slot.
  mutating func decide(_ certificate: QuorumCertificate) {
    let seq = certificate.statement.seq
    guard let known = slots[seq].committed else {
      (slots[seq].committed, slots[seq].changedAt) = (certificate, now.monotonic)
      return supplyNullBatch(seq)
    }
    if known.statement.digest != certificate.statement.digest { halt(over: known.signed, certificate.signed) }
  }

  mutating func supplyNullBatch(_ seq: UInt64) {
    guard let digest = slots[seq].missingBody else { return }
    let null = Batch(epoch: epoch, seq: seq, in: cluster)
    if null.digest == digest { slots[seq].add(null) }
  }

  /// Does everything that the last event has made possible.
  mutating func advance() {
    while haltReason == nil, executeNext() || acceptNext() || proposeNext() {}
  }

  /// The last slot that may be used before another checkpoint is stable.
  var lastSlot: UInt64 { state.barrier > slots.low ? min(state.barrier, slots.high) : slots.high }

  private var mayVoteOnNext: Bool {
    seat != nil && view == target && accepted < lastSlot && accepted < executed + parameters.pipeline
  }

  private mutating func proposeNext() -> Bool {
    let seq = accepted + 1
    guard isPrimary, mayVoteOnNext, seq > viewProof?.newView.end ?? 0, slots[seq].proposal == nil else { return false }
    let (inFlight, pause) = (accepted - min(accepted, executed), now.monotonic - proposedAt)
    // Two halves keep the members busy while clients answer; smaller proposals would only cost more votes.
    let enough = inFlight == 1 ? Self.requestsPerProposal / 2 : Self.requestsPerProposal
    let isDue =
      if state.barrier > slots.low {
        true
      } else if pool.backlog == 0 {
        inFlight == 0 && pause >= parameters.heartbeat
      } else {
        inFlight == 0 || pool.backlog >= enough || pause >= parameters.linger
      }
    guard isDue, inFlight < Self.proposalsInFlightMax else { return false }
    let batch = Batch(
      epoch: epoch, seq: seq, timestamp: UInt64(max(1, clusterClock)),
      requests: pool.takeBatch(max: Self.requestsPerProposal), in: cluster)
    slots[seq].proposal = sign(statement(.prePrepare, view: view, seq: seq, aux: batch.timestamp, digest: batch.digest))
    slots[seq].add(batch)
    proposedAt = now.monotonic
    return true
  }

  /// Slots are accepted in order, so a primary cannot leave gaps.
  private mutating func acceptNext() -> Bool {
    guard mayVoteOnNext else { return false }
    let seq = accepted + 1
    // Peers that still need a decided slot get its certificate, which is cheaper than another round of votes.
    guard slots[seq].committed == nil else {
      accepted = seq
      return true
    }
    guard let proposal = slots[seq].proposal, let batch = slots[seq].body(proposal.digest) else { return false }
    let isInherited = seq <= viewProof?.newView.end ?? 0
    if !isPrimary, !isInherited, pool.oldest != nil {
      // With its vote, a barred primary could end this epoch, too, before it is replaced.
      guard !watch.censors.bars(primary) else { return false }
      watch.censors.noteProposal(by: primary, at: now.monotonic, timeout: requestTimeout)
    }
    logBody(batch)
    outbox.append(.accepted(proposal))
    (accepted, slots[seq].isAccepted, slots[seq].changedAt) = (seq, true, now.monotonic)
    if isPrimary {
      if !isInherited { outbox.send(.prePrepare(proposal, batch)) }
    } else if let prepare = sign(proposal.echo(.prepare)) {
      slots[seq].prepares.insert(prepare)
      outbox.send(.vote(prepare))
    }
    commitIfPrepared(seq)
    return true
  }

  private mutating func logBody(_ batch: Batch) {
    guard let index = slots[batch.seq].bodies.firstIndex(where: { $0.batch.digest == batch.digest && !$0.isLogged })
    else { return }
    slots[batch.seq].bodies[index].isLogged = true
    outbox.append(.body(batch), isPromise: false)
  }

  private mutating func commitIfPrepared(_ seq: UInt64) {
    guard view == target, slots[seq].isAccepted, let proposal = slots[seq].proposal,
      slots[seq].prepared?.proposal.view != view
    else { return }
    let backing = slots[seq].prepares.weight(for: proposal.echo(.prepare), in: configuration)
    guard configuration.isQuorum(backing + configuration.weight(of: proposal.sender)) else { return }
    let entry = Prepared(proposal, votes: slots[seq].prepares.all)
    (slots[seq].prepared, slots[seq].changedAt) = (entry, now.monotonic)
    outbox.append(.prepared(entry))
    if let commit = sign(proposal.echo(.commit)) { outbox.cast(commit) }
  }

  private mutating func executeNext() -> Bool {
    let seq = executed + 1
    guard seq <= lastSlot, let certificate = slots[seq].committed,
      let batch = slots[seq].body(certificate.statement.digest)
    else { return false }
    logBody(batch)
    slots[seq].bodies.removeAll { $0.batch.digest != batch.digest }
    outbox.append(.committed(certificate), isPromise: false)
    let answers = state.execute(batch, under: configuration, of: chain)
    outbox.emit(.executed(batch))
    let oldest = pool.oldest?.digest
    for (request, answer) in zip(batch.requests, answers) {
      pool.remove(request)
      if let answer { reply(answer, to: request) }
    }
    if pool.oldest?.digest != oldest { watch.noteNewOldest(at: now.monotonic) }
    watch.noteExecution(of: batch, at: now.monotonic, parameters)
    if seq.isMultiple(of: parameters.checkpointInterval) { takeCheckpoint() }
    return true
  }

  /// Does not wait for the log: the quorum's logs already keep the request.
  private mutating func reply(_ answer: Answer, to request: Request) {
    var reply = Reply(epoch: epoch, view: view, answer: answer)
    if request.kind == .receipted, answer.outcome.code == .ok, let seat {
      reply.signature = seat.signer(reply.statement(to: request, by: seat.index, in: cluster))
    }
    outbox.emit(.send(.reply(reply), to: request.client))
  }
}
