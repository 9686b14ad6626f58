import Consensus
import Logging
import Net
import Synchronization
import System

/// What a replica needs to run.
public struct ReplicaSetup: Sendable {
  public var id: ID
  public var cluster: ID
  public var genesis: Configuration
  public var parameters = Parameters()
  /// Holds its log (``LogFile/create(in:_:)``).
  public var folder: String
  public var listen: SocketAddress
  /// The first is the one by which the others know it; a second is about to take its place.
  public var keys: [SigningKey]
  /// Whom to trust until it has caught up with the membership.
  public var hints: [Contact] = []
  /// Asked before each attempt to reach a member.
  public var mayDial: @Sendable (ID) -> Bool = { _ in true }
  public var logger = Logger("swarm")

  public init(id: ID, cluster: ID, genesis: Configuration, folder: String, listen: SocketAddress, keys: [SigningKey]) {
    precondition(!keys.isEmpty)
    (self.id, self.cluster, self.genesis) = (id, cluster, genesis)
    (self.folder, self.listen, self.keys) = (folder, listen, keys)
  }
}

/// Runs one replica on a thread of its own, with its log, its links, and a client.
public final class ReplicaHost<App: Application & SendableMetatype>: @unchecked Sendable {
  // Sendable: all that changes is confined to `loop`.

  /// While it has work.
  private static var tickInterval: Duration { .milliseconds(25) }
  private static var sampleInterval: Duration { .milliseconds(250) }

  public let setup: ReplicaSetup
  public let cluster: Cluster
  /// Up to this slot it may have answered requests before it was started.
  public let earlierHeight: UInt64
  let application: App
  let log: LogFile
  let mesh: Mesh
  var replica: Replica
  var counts = ReplicaStatus.Counts()
  var failure: String?
  private(set) var isIdle = false
  private let verifier: Verifier
  private let contacts: (App) -> [Contact]
  private let idleTime: (App) -> Duration
  private let onExecuted: (App) -> Void
  private let onModeChange: () -> Void
  private let sample = Mutex<ReplicaStatus?>(nil)
  private var sampledAt: MonotonicInstant?
  private var timer: (token: TimerToken, at: MonotonicInstant)?
  private var rest: Rest
  /// What the contacts of the mesh were derived from.
  private var contactsBasis: (executed: UInt64, epoch: UInt64, latestEpoch: UInt64, mode: Replica.Mode)?
  /// Whether each peer that it hears votes.
  private var heard: [ID: Bool] = [:]
  private let group: EventLoopGroup
  private let session: Session
  /// Nobody else can delay the checks of the primary's proposals.
  private let workers: (primary: SignatureWorker, others: SignatureWorker)
  private var isStopped = false
  private var reported: String?
  private var loop: EventLoop { mesh.loop }

  /// Reads the log, which blocks, and starts.
  ///
  /// - Parameters:
  ///   - application: in its first state. From now on only the replica's thread uses it, and calls the closures.
  ///   - contacts: the replicas that the application knows.
  ///   - idleTime: how long after its last slot the application can do without heartbeats.
  ///   - onModeChange: also called when a new epoch begins, when it hears other peers, and when it stops being idle.
  public init(
    _ setup: ReplicaSetup, verifier: Verifier = Verifier(), application: sending App,
    contacts: @escaping @Sendable (App) -> [Contact], idleTime: @escaping @Sendable (App) -> Duration = { _ in .zero },
    onExecuted: @escaping @Sendable (App) -> Void = { _ in }, onModeChange: @escaping @Sendable () -> Void = {}
  ) throws {
    self.onModeChange = onModeChange
    self.idleTime = idleTime
    rest = Rest(setup.parameters)
    (self.setup, self.verifier, self.application) = (setup, verifier, application)
    (self.contacts, self.onExecuted, cluster) = (contacts, onExecuted, verifier.cluster(setup.cluster))
    log = LogFile(in: setup.folder, cluster)
    let records = try log.read()
    if records == nil { setup.logger.warning("the log is lost or damaged; the member votes again in a new epoch") }
    replica = Replica(
      id: setup.id, cluster: cluster, genesis: setup.genesis, parameters: setup.parameters,
      application: self.application, log: records ?? [.start(nonce: .random())], at: .now
    ) { key in setup.keys.first { $0.key == key }?.sign }
    earlierHeight = replica.lastPrepared ?? 0
    group = try EventLoopGroup(count: 1, name: "swarm")
    do {
      mesh = try Mesh(cluster, keys: setup.keys, own: setup.id, parameters: setup.parameters, loop: group.loops[0])
      try mesh.listen(on: setup.listen, group: group)
    } catch {
      group.shutdown()
      throw error
    }
    workers = (SignatureWorker(mesh), SignatureWorker(mesh))
    session = Session(cluster, chain: replica.chain, parameters: setup.parameters, key: setup.keys[0], loop: mesh.loop)
    loop.execute { [self] in
      (mesh.admits, mesh.deliver, session.send) = (self.application.admits, receive, sendAsClient)
      mesh.mayDial = setup.mayDial
      mesh.onChange = interruptRest
      for worker in [workers.primary, workers.others] { worker.deliver = { self.step($0) } }
      tick()
    }
  }

  /// - Parameter abdicates: lets the others choose a new primary without waiting for a timeout.
  public func stop(abdicates: Bool = false) async {
    if abdicates, await loop.run({ [self] in replica.primary == setup.id }) {
      suspect()
      try? await loop.sleep(for: Self.tickInterval * 2)
    }
    await loop.run { [self] in
      (isStopped, workers.primary.deliver, workers.others.deliver) = (true, nil, nil)
      session.end()
      if let timer { loop.cancel(timer.token) }
    }
    await mesh.close()
    await log.close()
    await Thread.run(name: "swarm-stop") { [group] in group.shutdown() }
  }

  /// Has the payload executed exactly once.
  public func submit(_ payload: [UInt8], wantsReceipt: Bool = false, timeout: Duration) async throws(SubmitError) -> (
    answer: Answer, receipt: Receipt?
  ) {
    try await session.submit(payload, wantsReceipt: wantsReceipt, timeout: timeout)
  }

  /// Looks at the state as far as this replica has executed.
  public func read<Value: Sendable>(_ body: @escaping @Sendable (App) -> Value) async -> Value {
    await loop.run { [self] in body(application) }
  }

  public func status() async -> ReplicaStatus { await loop.run { [self] in takeSample() } }

  /// Both of the same moment.
  public func status<Value: Sendable>(and body: @escaping @Sendable (App) -> Value) async -> (ReplicaStatus, Value) {
    await loop.run { [self] in (takeSample(), body(application)) }
  }

  /// For those who cannot wait: it lacks at most the changes of the last status interval or half second.
  public var recentStatus: ReplicaStatus? { sample.withLock { $0 } }

  @discardableResult
  private func takeSample() -> ReplicaStatus {
    let status = ReplicaStatus(self)
    sample.withLock { $0 = status }
    sampledAt = loop.now
    return status
  }

  /// Says that it wants another primary.
  public func suspect() { loop.execute { [self] in step(.suspect) } }

  /// Asks that its second key take the place of the first.
  public func offerKey() {
    guard setup.keys.count > 1 else { return }
    loop.execute { [self] in step(.offer(key: setup.keys[1].key, as: setup.keys[0].key)) }
  }

  // MARK: Time

  private func tick() {
    timer = nil
    guard !isStopped else { return }
    if rest.isResting { resume() }
    updateContacts()
    mesh.maintain()
    step(.tick)
    session.tick()
    reportChanges()
    if sampledAt.map({ loop.now - $0 >= Self.sampleInterval }) ?? true { takeSample() }
    planTick()
  }

  /// Sleeps until the next deadline, or rests.
  private func planTick() {
    guard session.isIdle, let deadline = replica.nextDeadline else { return tickSoon() }
    if let end = rest.end, rest.isAllowed(at: loop.now), mesh.allowsRest, replica.mayRest {
      reportChanges()
      rest.begin(at: loop.now)
      isIdle = true
      takeSample()
      if let timer = timer.take() { loop.cancel(timer.token) }
      return tick(by: end)
    }
    let due = MonotonicInstant.now + .milliseconds(max(1, deadline - Moment.now.monotonic))
    tick(by: min(due, mesh.nextDial ?? due))
  }

  private func tickSoon() { tick(by: loop.now + Self.tickInterval) }

  private func tick(by instant: MonotonicInstant) {
    guard !isStopped, timer.map({ $0.at > instant }) ?? true else { return }
    if let timer { loop.cancel(timer.token) }
    timer = (loop.schedule(at: instant) { [self] in tick() }, instant)
  }

  private func interruptRest() {
    if rest.isResting { resume() } else { rest.interrupt() }
    tickSoon()
  }

  private func resume() {
    rest.interrupt()
    mesh.resume()
    replica.resume(at: .now, isLinked: mesh.isLinked)
  }

  private func endIdleness() {
    if exchange(&isIdle, with: false) { onModeChange() }
  }

  private func updateContacts() {
    let basis = (replica.executed, replica.configuration.epoch, replica.chain.latest.epoch, replica.mode)
    guard contactsBasis.map({ $0 != basis }) ?? true else { return }
    contactsBasis = basis
    let members = (replica.configuration.members + replica.chain.latest.members).map {
      Contact(id: $0.id, key: $0.key, address: nil)
    }
    // Without a vote it may be far behind, and know none of today's members.
    let hasVote = replica.mode != .learner && replica.mode != .recovering
    mesh.contacts = (hasVote ? [] : setup.hints) + contacts(application) + members
  }

  // MARK: Events

  private func step(_ event: Replica.Event) {
    guard !isStopped, failure == nil else { return }
    switch event {
    case .tick: perform(event)
    case .received(.status, _) where !rest.isResting:
      perform(event)
      planTick()
    case .received(.status, _) where rest.ignoresStatus(at: loop.now): break
    default:
      if rest.isResting { resume() }
      perform(event)
      tickSoon()
    }
  }

  private func perform(_ event: Replica.Event) {
    let executed = replica.executed
    let mode = replica.mode
    let epoch = replica.configuration.epoch
    var (records, position) = ([Record](), UInt64?.none)
    for effect in replica.step(event, at: .now) {
      switch effect {
      case .send(let message, let receiver) where receiver == session.id:
        loop.execute { [self] in session.receive(message, from: setup.id) }
      case .send(let message, let receiver): mesh.send(message, to: receiver)
      case .append(let record): records.append(record)
      case .sync(let wanted): position = wanted
      case .executed(let batch): noteExecution(of: batch)
      case .misbehaved(let peer): mesh.penalize(peer)
      }
    }
    if replica.executed != executed { onExecuted(application) }
    if replica.mode != mode || replica.configuration.epoch != epoch {
      isIdle = false
      interruptRest()
      onModeChange()
    }
    guard !records.isEmpty || position != nil else { return }
    log.append(records, syncing: position) { [self] result in
      loop.execute { [self] in
        switch result {
        case .success(let position): step(.durable(position))
        case .failure(let error):
          failure = "\(error)"
          replica.halt(.storageFailed)
          isIdle = false
          interruptRest()
          onModeChange()
        }
      }
    }
  }

  private func noteExecution(of batch: Batch) {
    guard !batch.requests.isEmpty else { return rest.noteHeartbeat(at: loop.now, idleTime: idleTime(application)) }
    counts.requests += batch.requests.count
    rest.interrupt()
    endIdleness()
  }

  private func sendAsClient(_ message: Message, to receiver: ID?) {
    interruptRest()
    if receiver != setup.id { mesh.send(message, to: receiver) }
    guard receiver ?? setup.id == setup.id else { return }
    switch message {
    case .fetchHandovers(let epoch):
      let handovers = replica.chain.handovers(since: epoch)
      loop.execute { [self] in session.receive(.checkpoints(handovers), from: setup.id) }
    default: loop.execute { [self] in step(.received(message, from: setup.id)) }
    }
  }

  private func receive(_ message: Message, on link: Link) {
    guard let identity = link.identity else { return }
    let isPrimary = identity.replica == replica.primary
    let worker = isPrimary ? workers.primary : workers.others
    switch message {
    case .request(let request):
      // A replica's votes must not wait, so its requests are limited only by the speed of their checks.
      if identity.replica == nil, let wait = mesh.spend(1, of: identity.sender) { link.throttle(for: wait) }
      return worker.add(message, bytes: request.payload.count, of: link)
    case .fetchHandovers: guard mesh.spend(Mesh.expensive, of: identity.sender) == nil else { return }
    case _ where identity.replica == nil: return mesh.penalize(identity.client)
    // One signature takes less time than handing it over.
    case .prePrepare(_, let batch?) where batch.requests.count > 1 && isPrimary:
      return worker.add(
        message, bytes: batch.payloadBytes + batch.requests.count * MemoryLayout<Request>.size, of: link)
    case .reply, .checkpoints: session.receive(message, from: identity.sender)
    default: break
    }
    step(.received(message, from: identity.sender))
  }

  private func reportChanges() {
    let peers = replica.peers.filter(replica.hears).map { ($0.id, $0.status?.signed.sender != Statement.outsider) }
    if case let now = Dictionary(uniqueKeysWithValues: peers), exchange(&heard, with: now) != now {
      isIdle = false
      onModeChange()
    }
    let state = "\(replica.mode.name) in epoch \(replica.configuration.epoch), view \(replica.target)"
    guard let before = exchange(&reported, with: state), before != state else { return }
    if case .halted = replica.mode { return setup.logger.error("\(state)", ["error": .string(failure ?? "")]) }
    if replica.mode == .viewChange { counts.viewChanges += 1 }
    setup.logger.info("\(state)")
  }
}
