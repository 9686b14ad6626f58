import Async
import CommonSchema
import Consensus
import Control
import Gateway
import Governance
import JSON
import Logging
import Model
import Net
import Replication
import SwarmSchema
import Synchronization
import System

/// The members of one swarm that run on this node.
package actor LocalSwarm {
  typealias Host = ReplicaHost<SwarmApplication>

  /// A member, and what it knows.
  package struct View: Sendable {
    package var name: String
    var host: Host
    package var status: ReplicaStatus
    package var state: SwarmState

    /// It takes part in ordering, and hears a quorum.
    var canDecide: Bool {
      let heard = status.configuration.members.filter { member in
        member.id == host.setup.id || status.peers[member.id].map { $0.isHeard && $0.votes } == true
      }
      return status.mode == .normal && status.configuration.isQuorum(heard.reduce(0) { $0 + $1.weight })
    }
  }

  private static let patience = Duration.seconds(15)
  /// Until the next round, after one that has changed something or has failed to.
  private static let followUpDelay = Duration.milliseconds(500)
  private static let restartDelay = Duration.seconds(5)
  /// Between rounds that nothing has asked for. Overrides, held calls and the pauses of agents end by the clock.
  private static let roundInterval = Duration.seconds(2)
  /// The same while there is none of that. Members report when they stop being idle, so only notices grow old.
  private static let idleRoundInterval = Duration.seconds(60)

  package nonisolated let key: ResourceKey
  nonisolated let founders: Int
  /// A copy for metrics, which cannot wait.
  nonisolated let runningHosts = Mutex<[String: Host]>([:])
  let logger: Logger
  package nonisolated let folder: SwarmFolder
  var record: SwarmRecord? {
    didSet {
      if !isStopped { reservePorts(of: record) }
      noteMembersDown()
    }
  }
  var node: Node?
  /// Tasks and validations that are being carried out.
  var jobs: [String: Task<Void, Never>] = [:]
  /// What keeps a part from working, by its name.
  package var problems: [String: String] = [:]
  var scouting = Scouting()
  var crew = Crew()
  var heldCalls: [String: HeldCall] = [:]
  var override: V1.SwarmOverride?
  /// The last event when waiting changes were compared with the store.
  var comparedAt: UInt64 = 0
  var comparedTime = ContinuousClock.now
  /// By member.
  var loadsReportedAt: [String: ContinuousClock.Instant] = [:]
  package private(set) var startedAt = ContinuousClock.now

  /// In milliseconds since 1970.
  let wallTimeAtStart = UInt64(clamping: Timestamp.now().milliseconds)

  /// As it is stored now.
  nonisolated let resource: Mutex<Resource>
  private nonisolated let changes: Monitor<Int>
  private let verifier = Verifier()
  private let executor = QueueExecutor("swarm")
  /// Starts a round of the worker.
  nonisolated let wakeups = WorkQueue<Never>()
  private var hosts: [String: Host] = [:] {
    didSet {
      noteMembersDown()
      runningHosts.withLock { [hosts] in $0 = hosts }
      needsFollowUp = true
      changes.update { $0 += 1 }
    }
  }
  /// Members of this node that do not listen. Another service may have their port, so the others do not connect to it.
  private nonisolated let down = Mutex<Set<Consensus.ID>>([])
  private var attemptedAt: [String: ContinuousClock.Instant] = [:]
  /// The only one that stops hosts while the swarm runs.
  private var worker: Task<Void, Never>?
  private var rejoining: Set<String> = []
  /// The worker has halted a member, and has yet to start it again.
  private let isRestarting = Monitor(false)
  private var needsFollowUp = false
  private var isStopped = false
  /// The worker has stopped all members for `spec.stopped`.
  private var areMembersDown = false

  package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  private let mayFound: Bool

  init(_ resource: Resource, folder: SwarmFolder, mayFound: Bool, changes: Monitor<Int>) {
    self.changes = changes
    self.mayFound = mayFound
    key = resource.key
    self.resource = Mutex(resource)
    self.folder = folder
    founders = resource.swarmSpec.localMembers.count
    override = resource.swarmStatus.override
    logger = Logger("swarm").with("swarm", .init(resource.key))
    folder.reservePorts(spec: resource.spec)
  }

  private func reservePorts(of record: SwarmRecord?) {
    folder.reservePorts(of: record, spec: resource.withLock(\.spec))
  }

  private func noteMembersDown() {
    let ids = Set((record?.members ?? []).filter { hosts[$0.name] == nil }.map(\.id))
    down.withLock { $0 = ids }
  }

  /// By `spec.stopped`.
  package nonisolated var isSuspended: Bool { resource.withLock { $0.swarmSpec.stopped == true } }
  private var wasFounded: Bool { resource.withLock { $0.commonStatus.dataOn != nil } }

  /// Takes a newer version of its resource.
  package nonisolated func update(_ new: Resource) {
    let isNewer = resource.withLock { resource in
      guard new.metadata.revision > resource.metadata.revision else { return false }
      resource = new
      return true
    }
    if isNewer { wakeups.wake() }
  }

  // MARK: Life

  package func start(_ node: Node) async {
    guard !isStopped else { return }
    if worker == nil { startWorker(node) }
    if areMembersDown, !isSuspended {
      startMembers()
      wakeups.wake()
    }
    await noteFounding()
  }

  private func startWorker(_ node: Node) {
    (self.node, startedAt) = (node, .now)
    startMembers()
    // Detached, so that it inherits nothing from the request that happened to start it.
    worker = Task.detached { [self] in await wakeups.run { _ in await round() } }
    wakeups.wake()
  }

  package func stop() async {
    isStopped = true
    wakeups.finish()
    await worker?.value
    await stopMembers()
    reservePorts(of: nil)
    node = nil
  }

  private func stopMembers() async {
    for job in jobs.values { job.cancel() }
    let hasOthers = record.map { $0.seats.count > $0.members.count } ?? false
    for name in hosts.keys { await hosts.removeValue(forKey: name)?.stop(abdicates: hasOthers) }
    for job in jobs.values { await job.value }
    attemptedAt = [:]
  }

  /// The store remembers that the swarm has files. Founded again, it would have its first voters back.
  private func noteFounding() async {
    guard record != nil, !wasFounded, let store = node?.gateway.store else { return }
    let metadata = resource.withLock(\.metadata)
    do {
      let status = JSON.object([DataLocation.statusField: DataLocation(placing: metadata).json])
      _ = try await store.updateStatus(key, uid: metadata.uid, expected: nil, status: status)
      problems["store"] = nil
    } catch { report("store", error) }
  }

  /// `nil` for one that is yet to be joined.
  private func found() throws -> SwarmRecord? {
    guard !wasFounded, mayFound else {
      throw APIError(
        .failedPrecondition, "\(folder.path) is missing; put it back, or delete the swarm and found or join a new one")
    }
    let spec = resource.withLock(\.spec)
    return V1.Swarm.Spec(spec).joined == nil ? try folder.found(spec, owner: key.owner) : nil
  }

  func join(_ token: JoinToken, listen: SocketAddress) throws {
    guard !isStopped else { throw APIError(.unavailable, "swarm \(key.name) has been stopped") }
    record = try folder.join(token, listen: listen)
    startMembers()
    wakeups.wake()
  }

  /// A halted member gives up its log, and comes back with the state of the others.
  func rejoin(_ member: View) throws {
    guard case .halted = member.status.mode else {
      throw APIError(.failedPrecondition, "\(member.name) is \(member.status.mode.name); only a halted member rejoins")
    }
    rejoining.insert(member.name)
    wakeups.wake()
  }

  /// Notes a failure until the next success.
  func attempt(_ part: String, _ work: () throws -> Void) {
    do {
      try work()
      problems[part] = nil
    } catch { report(part, error) }
  }

  func report(_ part: String, _ error: any Error) {
    let text = (error as? APIError)?.message ?? "\(error)"
    if problems.updateValue(text, forKey: part) != text { logger.warning("\(part): \(text)") }
  }

  private func startMembers() {
    if record == nil {
      attempt("files") { record = try folder.read() ?? found() }
    }
    guard let record, !isSuspended else { return }
    areMembersDown = false
    let genesis = record.genesis
    for member in record.members where hosts[member.name] == nil {
      guard attemptedAt[member.name].map({ .now - $0 > Self.restartDelay }) ?? true else { continue }
      attemptedAt[member.name] = .now
      var setup = ReplicaSetup(
        id: member.id, cluster: genesis.id, genesis: genesis.configuration, folder: folder.folder(of: member),
        listen: member.listen, keys: member.keys)
      (setup.parameters, setup.hints) = (genesis.parameters, record.seats.flatMap(\.contacts))
      setup.mayDial = { [weak self] id in self?.down.withLock { $0.contains(id) } != true }
      setup.logger = logger.with("member", .string(member.name))
      attempt("member \(member.name)") {
        try Files.makeDirectories(setup.folder, mode: 0o700)
        hosts[member.name] = try Host(
          setup, verifier: verifier,
          application: SwarmApplication(
            SwarmState(genesis.charter, in: verifier.cluster(genesis.id), version: genesis.version)),
          contacts: { $0.state.charter.seats.flatMap(\.contacts) }, idleTime: { $0.state.idleTime },
          onExecuted: { [wakeups, changes, agenda = Agenda()] application in
            if agenda.hasNews(in: application.state) { wakeups.wake() }
            changes.update { $0 += 1 }
          }, onModeChange: wakeups.wake)
      }
    }
  }

  /// - Returns: when the next one is due even if nothing happens.
  private func round() async -> Duration? {
    needsFollowUp = false
    let isConnecting = .now - startedAt < Self.connectingTime && resource.withLock(\.phase) != "Ready"
    var deadlines = await maintain()
    if !isStopped { await publishStatus() }
    let interval = isConnecting ? .milliseconds(100) : isIdle ? Self.idleRoundInterval : Self.roundInterval
    if !isSuspended { deadlines.append(.now + interval) }
    // Missing files may be put back.
    let isIncomplete = record == nil ? !isSuspended : !wasFounded
    let delays = deadlines.map { max(.zero, $0 - .now) } + (needsFollowUp || isIncomplete ? [Self.followUpDelay] : [])
    return delays.min()
  }

  private var isIdle: Bool {
    let waitsForClock = activeOverride != nil || !heldCalls.isEmpty || crew.pauses.values.contains { !$0.isEmpty }
    let hasStarted = ContinuousClock.now - startedAt > Self.connectingTime + Self.roundInterval
    return hasStarted && !waitsForClock && problems.isEmpty
      && hosts.values.allSatisfy { $0.recentStatus?.isIdle == true }
  }

  /// - Returns: when members are to be restarted, and sources to be read.
  private func maintain() async -> [ContinuousClock.Instant] {
    await noteFounding()
    if isSuspended, !areMembersDown {
      await stopMembers()
      areMembersDown = true
    }
    let views = await views()
    guard !isStopped, !isSuspended else { return [] }
    if let newest = views.max(by: { $0.state.height < $1.state.height }) {
      for view in views { await maintain(view, newest: newest) }
      let seats = newest.state.charter.seats
      if seats.map(\.json) != record?.seats.map(\.json) {
        if newest.status.mode == .normal { change { $0.seats = seats } } else { needsFollowUp = true }
      }
    }
    startMembers()
    isRestarting.update { $0 = false }
    let current = views.filter { hosts[$0.name] === $0.host }
    for view in current { startJobs(of: view) }
    if let newest = current.filter(\.canDecide).max(by: { $0.state.height < $1.state.height }) {
      startClosing(in: newest)
      startRecordingOverride(through: newest)
      startHostingAgents(of: newest.state)
    }
    let hasScout = views.contains { view in
      view.state.charter.agents.contains { $0.has(.scout) && $0.fields.member == view.name }
    }
    let readings = startScouting(isReady: !hasScout && views.contains { $0.status.mode == .normal })
    let failed = views.filter { $0.status.mode == .halted(.storageFailed) }.map(\.name)
    let absent = (record?.members ?? []).map(\.name).filter { hosts[$0] == nil }
    return readings + (failed + absent).compactMap { attemptedAt[$0]?.advanced(by: Self.restartDelay) }
  }

  /// Keys come and go with a restart of the member.
  private func maintain(_ view: View, newest: View) async {
    guard let index = record?.members.firstIndex(where: { $0.name == view.name }), let member = record?.members[index]
    else { return }
    let seat = view.state.charter.seats.first { $0.id == member.id }
    if newest.state.departed.contains(member.id), newest.status.configuration.member(member.id) == nil {
      await halt(view.name)
      if change({ $0.members.remove(at: index) }) {
        attempt("files") { try Files.removeTree(folder.folder(of: member)) }
      }
    } else if rejoining.remove(view.name) != nil {
      await halt(view.name)
      attempt("files") { try LogFile.discard(in: folder.folder(of: member)) }
    } else if view.status.mode == .halted(.storageFailed) {
      report("member \(view.name)", APIError(.storageFull, view.status.failure ?? ""))
      if attemptedAt[view.name].map({ .now - $0 > Self.restartDelay }) ?? true { await halt(view.name) }
    } else if member.keys.count > 1, view.status.configuration.member(member.id)?.key == member.keys[1].key {
      if change({ $0.members[index].keys.removeFirst() }) { await halt(view.name) }
    } else if seat?.awaitsKey == true, seat?.key == member.keys[0].key {
      guard member.keys.count == 1 else { return offerKey(view) }
      if change({ $0.members[index].keys.append(try SigningKey()) }) { await halt(view.name) }
    }
  }

  private func offerKey(_ view: View) {
    run("key of \(view.name)") {
      view.host.offerKey()
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  private func halt(_ name: String) async {
    attemptedAt[name] = nil
    isRestarting.update { $0 = true }
    await hosts.removeValue(forKey: name)?.stop(abdicates: true)
  }

  /// - Returns: whether it is on the disk.
  @discardableResult
  func change(_ edit: (inout SwarmRecord) throws -> Void) -> Bool {
    guard var changed = record else { return false }
    needsFollowUp = true
    attempt("files") {
      try edit(&changed)
      try folder.write(changed)
      record = changed
    }
    return problems["files"] == nil
  }

  /// Starts work unless it runs already. After a failure it rests before it can start again.
  func run(_ name: String, _ work: @escaping @Sendable () async throws -> Void) {
    guard jobs[name] == nil, !isStopped else { return }
    jobs[name] = Task {
      do {
        try await work()
        problems[name] = nil
      } catch {
        if !Task.isCancelled { report(name, error) }
        try? await Task.sleep(for: Self.restartDelay)
      }
      jobs[name] = nil
      wakeups.wake()
    }
  }

  /// Starts work unless it runs already, and forgets its last failure when it is no longer needed.
  func run(_ name: String, if isNeeded: Bool, _ work: @escaping @Sendable () async throws -> Void) {
    if isNeeded { run(name, work) } else if jobs[name] == nil { problems[name] = nil }
  }

  // MARK: Reading and writing

  /// A member that restarts would otherwise seem to have been removed.
  private func outlastRestart() async {
    while isRestarting.value, !Task.isCancelled { try? await isRestarting.wait { !$0 } }
  }

  /// After a crash, the members decide their last slot again once they hear each other. Until then, a change that a
  /// client has seen would seem to be missing.
  func outlastRecovery() async {
    let height = hosts.values.map(\.earlierHeight).max() ?? 0
    let left = (hosts.keys.compactMap { attemptedAt[$0] }.max() ?? startedAt) + Self.patience - .now
    // Without members, the request itself reports why.
    if left > .zero, height > 0 { _ = try? await state(within: left) { $0.height >= height } }
  }

  /// A job may have begun before its member restarted with a new key.
  private func presentHost(of member: View) async -> Host {
    await outlastRestart()
    return hosts[member.name] ?? member.host
  }

  func views() async -> [View] {
    await outlastRestart()
    guard !isSuspended else { return [] }
    var views: [View] = []
    for member in record?.members ?? [] {
      guard let host = hosts[member.name] else { continue }
      let (status, state) = await host.status(and: \.state)
      views.append(View(name: member.name, host: host, status: status, state: state))
    }
    return views
  }

  /// The member that has executed most.
  package func newest() async throws -> View {
    guard let view = await views().max(by: { $0.state.height < $1.state.height }) else { throw absence }
    return view
  }

  /// The newest state, once it meets the condition or the time is up.
  nonisolated func state(within time: Duration, where isMet: @escaping @Sendable (SwarmState) -> Bool) async throws
    -> SwarmState
  {
    if time > .zero {
      try await atMost(time) {
        while case let seen = self.changes.value, !isMet(try await self.newest().state) {
          try await self.changes.wait { $0 != seen }
        }
      }
    }
    return try await newest().state
  }

  /// The member with that name; without one, the first that can speak for this node.
  func member(_ name: String? = nil) async throws -> View {
    let views = await views()
    guard let name else {
      guard let view = views.first(where: { [.normal, .viewChange].contains($0.status.mode) }) ?? views.first else {
        throw absence
      }
      return view
    }
    guard let view = views.first(where: { $0.name == name }) else {
      throw APIError(.failedPrecondition, "member \(name.prefix(63)) does not run on this node")
    }
    return view
  }

  var absence: APIError {
    if isSuspended {
      return APIError(.unavailable, "swarm \(key.name) is stopped; start it with aether swarm start \(key.name)")
    }
    let cause =
      problems.sorted { $0.key < $1.key }.first.map { "\($0): \($1)" }
      ?? (record == nil ? "delete it, and join with a new token" : "all have been removed")
    return APIError(.unavailable, "no member of swarm \(key.name) runs on this node; \(cause)")
  }

  /// Returns when the operation is decided, and the member has executed it.
  @discardableResult
  nonisolated func submit(_ operation: Governance.Operation, _ fields: JSON, through member: View) async throws -> (
    result: JSON, receipt: Receipt?
  ) {
    let host = await presentHost(of: member)
    let payload = operation.payload(fields)
    let (answer, receipt): (Answer, Receipt?)
    do {
      (answer, receipt) = try await host.submit(
        payload, wantsReceipt: operation == .certify, timeout: Self.patience)
    } catch {
      if error == .tooLarge { throw APIError(.tooLarge, "the request is too large for a swarm") }
      let outcome = error == .notSent ? "nothing was changed" : "the request may still take effect"
      throw APIError(
        .unavailable, "swarm \(key.name) has no quorum at present, and \(outcome); see aether swarm status \(key.name)")
    }
    var state = await host.read(\.state)
    if state.height < answer.seq {
      try await atMost(.seconds(1)) { [seq = answer.seq] in try await self.untilExecuted(seq, by: host) }
      state = await host.read(\.state)
    }
    guard answer.outcome.code != .ok else { return (try JSON.parse(answer.outcome.value), receipt) }
    guard answer.outcome.code != .unauthorized else {
      throw APIError(.failedPrecondition, "\(member.name) is not a member of swarm \(key.name) at present")
    }
    // The copy refuses it for the same reason, and says which.
    _ = try state.perform(payload, by: member.name)
    throw APIError(.conflict, "swarm \(key.name) has changed meanwhile; try again")
  }

  private nonisolated func untilExecuted(_ seq: UInt64, by host: Host) async throws {
    while case let seen = changes.value, await host.read(\.state).height < seq {
      try await changes.wait { $0 != seen }
    }
  }
}

extension Seat {
  var contacts: [Contact] { keys.map { Contact(id: id, key: $0, address: address) } }
}
