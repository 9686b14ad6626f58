/// One member of a swarm: stake-weighted PBFT without I/O, clock or randomness. `docs/internals/consensus.md` has the rules.
public struct Replica {
  public enum Event {
    /// From a peer or client whom the connection has authenticated.
    case received(Message, from: ID)
    /// Like ``received(_:from:)`` for each, but a primary sees them all before it proposes.
    case requests([(request: Request, sender: ID)])
    /// Several times per status interval, or at ``Replica/nextDeadline``.
    case tick
    /// The answer to ``Effect/sync(_:)``.
    case durable(UInt64)
    /// An operator wants another primary, or this one is about to stop.
    case suspect
    /// Asks that `key` become this member's key, in the name of the key that the application knows.
    case offer(key: Key, as: Key)
  }

  public enum Effect {
    /// `nil`: to all other replicas, including learners.
    case send(Message, to: ID?)
    case append(Record)
    /// Make all records so far durable, then report this position when ``LogProgress`` allows it.
    case sync(UInt64)
    case executed(Batch)
    /// The peer sent what no honest one sends.
    case misbehaved(ID)
  }

  public enum HaltReason: UInt8, Sendable {
    case conflictingCertificates = 1
    case stateDiffers, signGuard, storageFailed
  }

  public enum Mode: Equatable, Sendable {
    case normal, viewChange, syncing
    /// It has lost its log, and votes again in the next epoch.
    case recovering
    /// Not a member of this epoch.
    case learner
    case halted(HaltReason)
  }

  public let id: ID
  let cluster: Cluster
  let parameters: Parameters
  /// The signer for a key, if this member holds it.
  let keyring: (Key) -> Signer?
  var nonce = ID.zero

  /// May reach beyond the current epoch while the replica catches up.
  public internal(set) var chain: EpochChain
  public internal(set) var configuration: Configuration
  var schedule: PrimarySchedule
  /// `nil`: it does not vote in this epoch.
  var seat: (index: UInt16, signer: Signer)?
  var haltReason: HaltReason?

  public internal(set) var view: UInt64 = 0
  /// The view that it is changing to, or else `view`.
  public internal(set) var target: UInt64 = 0
  var viewProof: ViewProof?
  var suspects = Votes()
  /// For `target`, one per member.
  var viewChanges: [ViewChange] = []
  var watch = PrimaryWatch()

  var slots: Slots
  /// In this view it has nothing more to accept up to here.
  var accepted: UInt64 = 0
  var proposedAt: Milliseconds = 0
  var pool = RequestPool()
  var state: ReplicatedState
  var stable: StableCheckpoint?
  /// Of the stable checkpoint, then of the one before.
  var snapshots: [Snapshot]
  var transfer: StateTransfer?

  public internal(set) var peers: [Peer] = []
  var statusAt: Milliseconds = 0
  /// Spreads requests for repair over the peers.
  var turn = 0
  /// What it has found and the swarm has not yet recorded; one per member.
  public internal(set) var evidence: [(member: ID, proof: Evidence, sentAt: Milliseconds?)] = []

  var outbox = Outbox()
  /// The sign guard: what it has signed, by subject.
  var promises: [Statement: Statement] = [:]
  var now: Moment

  /// - Parameters:
  ///   - application: in the state before the first slot.
  ///   - log: all that is durable. A new member has `[.start(nonce: .zero)]`; one that lost its log, a random nonce.
  public init(
    id: ID, cluster: Cluster, genesis: Configuration, parameters: Parameters, application: any Application,
    log: [Record], at now: Moment, keyring: @escaping (Key) -> Signer?
  ) {
    precondition(genesis.isWellFormed && parameters.pipeline > 0)
    (self.id, self.cluster, self.parameters, self.keyring, self.now) = (id, cluster, parameters, keyring, now)
    (chain, configuration, schedule) = (EpochChain(genesis: genesis), genesis, PrimarySchedule(genesis))
    slots = Slots(window: parameters.window)
    state = ReplicatedState(cluster, parameters, genesis: genesis, application: application)
    snapshots = [state.takeSnapshot()]
    recover(from: log)
  }

  public mutating func step(_ event: Event, at now: Moment) -> [Effect] {
    self.now = now
    guard haltReason == nil else { return outbox.takeEffects() }
    switch event {
    case .received(let message, let sender): receive(message, from: sender)
    case .requests(let requests):
      for (request, sender) in requests { receive(Message.request(request), from: sender) }
    case .tick:
      watchPrimary()
      repair()
    case .durable(let position): for vote in outbox.release(upTo: position) { count(vote) }
    case .suspect: suspect(target)
    case .offer(let key, let known): offer(key, as: known)
    }
    advance()
    return outbox.takeEffects()
  }

  private mutating func receive(_ message: Message, from sender: ID) {
    if sender == primary { watch.heardAt = now.monotonic }
    switch message {
    case .request(let request): receive(request, from: sender)
    case .prePrepare(let proposal, let batch): receive(proposal, batch, from: sender)
    case .vote(let vote): receive(vote: vote, from: sender)
    case .committed(let certificate): receive(certificate, from: sender)
    case .body(let batch):
      guard batch.epoch == epoch, slots.open.contains(batch.seq) else { return }
      if slots[batch.seq].missingBody == batch.digest { slots[batch.seq].add(batch) }
    case .viewChange(let change): receive(change, from: sender)
    case .newView(let newView): receive(newView, from: sender)
    case .status(let status): receive(status, from: sender)
    case .checkpoints(let checkpoints): receive(checkpoints, from: sender)
    case .pageHashes, .pages: receiveState(message, from: sender)
    case .fetchHandovers(let epoch): outbox.send(.checkpoints(chain.handovers(since: epoch)), to: sender)
    case .fetchBody, .fetchViewChanges, .fetchState: serve(message, to: sender)
    case .reply: break
    }
  }

  public var mode: Mode {
    if let haltReason { return .halted(haltReason) }
    if seat == nil { return configuration.member(id).flatMap { keyring($0.key) } == nil ? .learner : .recovering }
    return transfer?.isActive == true ? .syncing : view < target ? .viewChange : .normal
  }

  public var primary: ID { configuration.members[Int(schedule[target])].id }
  public var executed: UInt64 { state.executed }
  public var logHash: Hash { state.logHash }
  public var stableCheckpoint: UInt64 { slots.low }
  public var pendingRequests: Int { pool.count }
  public var sessionCount: Int { state.sessions.count }

  /// The last open slot with requests that it has voted to commit. That a slot was executed reaches the log only with the
  /// next sync, so after a crash clients may know results up to here that it does not.
  public var lastPrepared: UInt64? {
    slots.open.last { seq in
      slots[seq].prepared.flatMap { slots[seq].body($0.proposal.digest) }?.requests.isEmpty == false
    }
  }

  var epoch: UInt64 { configuration.epoch }
  var isPrimary: Bool { seat?.index == schedule[target] }

  /// It stays silent from now on, also after a restart.
  public mutating func halt(_ reason: HaltReason) {
    guard haltReason == nil else { return }
    (haltReason, seat) = (reason, nil)
    outbox.close(with: .halted(reason))
  }

  func statement(_ kind: Statement.Kind, view: UInt64 = 0, seq: UInt64 = 0, aux: UInt64 = 0, digest: Hash = .zero)
    -> Statement
  {
    Statement(
      kind, cluster: cluster.id, epoch: epoch, sender: seat?.index ?? Statement.outsider, view: view, seq: seq,
      aux: aux,
      digest: digest)
  }

  /// `nil` if it has no seat, or halts because it would contradict itself.
  mutating func sign(_ statement: Statement) -> Signed? {
    guard let seat else { return nil }
    let own = statement.by(seat.index)
    if let subject = own.subject, promises.updateValue(own, forKey: subject)?.contradicts(own) == true {
      halt(.signGuard)
      return nil
    }
    return Signed(own, by: seat.signer)
  }

  /// It never signs for an earlier view, or for a slot at or below the stable checkpoint.
  mutating func forgetOldPromises() {
    promises = promises.filter { [view, low = slots.low] subject, _ in
      (subject.seq > low || subject.seq == 0) && (subject.view >= view || subject.kind == .checkpoint)
    }
  }

  /// Blames the sender unless the condition holds.
  mutating func expect(_ condition: Bool, of sender: ID) -> Bool {
    if !condition { outbox.emit(.misbehaved(sender)) }
    return condition
  }
}
