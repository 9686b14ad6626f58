import AgentsSchema
import Async
import Control
import Crypto
import Gateway
import HTTP
import JSON
import Model
import Net
import NodeAPI
import Store
import Synchronization

/// One agent on this node. Routes and the control loop call this actor, which passes the work on to its parts.
///
/// The parts are not `Sendable`, and their asynchronous functions take the caller's isolation. They all run on this
/// actor, so a call from one part to another is not a suspension point. See docs/internals/agents.md.
package actor Agent {
  private static let wakeTimeout = Duration.seconds(60)
  private static let writeAttemptsMax = 100

  nonisolated let context: AgentContext
  private let indexEntries: IndexEntries
  private let declaration: Declaration
  private let recordFile: RecordFile
  private let location: SandboxLocation
  private let tracker: StateTracker
  private let sessions: SessionTable
  private let leases: LeaseTable
  private let network: SandboxNetwork
  private let monitor: RuntimeMonitor
  private let configurator: RuntimeConfigurator
  private let tools: AgentTools
  private let runtimeRequests: RuntimeRequests
  private let connection: RuntimeConnection
  private let controller: SandboxController
  private let steps: StepRunner
  private let copies: SandboxCopies
  private let e2bTimeout: E2BTimeout
  private let e2bStartCommand: E2BStartCommand
  private let e2bMetrics: E2BMetrics
  private var e2bRateLimit = E2BRateLimit()

  init(_ resource: Resource, _ fleet: AgentFleet) throws {
    declaration = try Declaration(Typed(expecting: resource))
    context = AgentContext(resource, fleet)
    indexEntries = IndexEntries(context)
    recordFile = RecordFile(context, indexEntries)
    location = SandboxLocation(context, declaration, recordFile)
    tracker = StateTracker(context, declaration, recordFile, location)
    sessions = SessionTable(context, indexEntries, tracker)
    leases = LeaseTable(tracker, sessions)
    network = SandboxNetwork(context, declaration, recordFile, location)
    monitor = RuntimeMonitor(context, declaration, recordFile, tracker, network)
    configurator = RuntimeConfigurator(context, recordFile, location, network, monitor)
    let swarmCalls = SwarmCalls(context, declaration)
    tools = AgentTools(context, declaration, tracker, network, swarmCalls)
    runtimeRequests = RuntimeRequests(context, declaration, monitor, tools, swarmCalls)
    connection = RuntimeConnection(tracker, leases, network, monitor, configurator, tools)
    controller = SandboxController(context, declaration, recordFile, location, tracker, connection)
    steps = StepRunner(context, recordFile, location, tracker, controller)
    copies = SandboxCopies(context: context, declaration: declaration, recordFile: recordFile, location: location)
    e2bTimeout = E2BTimeout(context)
    e2bStartCommand = E2BStartCommand(context, declaration, monitor)
    e2bMetrics = E2BMetrics(context, declaration, recordFile, network, monitor)
    indexEntries.attach(self)
  }

  // MARK: Reading

  package nonisolated var uid: String { context.uid }
  package nonisolated var key: ResourceKey { context.key }
  /// The agent's id in Aura Swarm's API.
  package nonisolated var id: String { context.id }
  package nonisolated var journal: Journal { context.journal }
  private nonisolated var fleet: AgentFleet { context.fleet }

  package var resource: Typed<V1.Agent> { declaration.resource }
  package var spec: AgentSpec { declaration.spec }
  package var desired: DesiredState { declaration.desired }
  package var observed: ObservedState { tracker.observed }
  package var record: Kept.Agent { recordFile.record }
  /// Whether this daemon runs the agent. An agent of another node is only a view of its resource.
  package var isHere: Bool { location.isHere }
  /// The agent as a sandbox of E2B's API, or `nil` if it is none or is being deleted.
  package var sandbox: E2BSandbox? { recordFile.isClosed ? nil : E2BSandbox(resource.untyped) }

  var lifecycle: Lifecycle { tracker.lifecycle }
  var isLeaving: Bool { tracker.isLeaving }
  var observation: AgentObservation { tracker.observation }
  var liveStatus: JSONObject { tracker.liveStatus }
  var host: any SandboxRunner { location.host }
  var sandboxID: String { location.sandboxID }
  /// What Kubernetes is doing with the agent's pod, if it has one.
  var podProgress: String? { location.remoteHost?.progress(of: location.sandboxID) }
  var upSince: Timestamp? { monitor.upSince }
  var lastReportAt: Timestamp? { monitor.lastReportAt }
  var secretVariables: [String: String] { configurator.secretVariables }

  /// Returns the environment of the programs in the sandbox, without ``secretVariables``.
  func environment() throws -> [String: String] { try configurator.environment(of: spec) }

  /// Returns the model that the specification names, or else the daemon's default.
  package func model(_ spec: AgentSpec) throws -> ModelSpec { try context.model(of: spec) }

  /// Writes a warning into the daemon's log.
  package func warn(_ message: String, _ error: any Error) { context.warn(message, error) }

  // MARK: The desired state

  /// Updates the agent from a version of its resource, unless a newer one is known. Access that the new version revokes
  /// ends at once, even during a step.
  package func take(_ new: Resource) {
    switch declaration.update(to: Typed(expecting: new)) {
    case .sameGeneration: return
    case .ignored: break
    case .newGeneration:
      recordFile.updateInMemory { $0.changedAt = Timestamp.now().milliseconds }
      if new.isDeleting {
        closeSessions(.deleted)
      } else if desired.state != .running {
        closeSessions(desired.state == .stopped ? .stopped : .hibernated)
      }
      // If the new rules fail, the next start reports it.
      try? network.updateRules()
      tools.pruneServers()
      steps.cancelIfUnwanted(by: desired, isDeleting: new.isDeleting)
    }
    updateE2BSandbox()
    tracker.publish()
  }

  /// Writes the state that an operation asks for into the specification. The control loop then brings it about.
  ///
  /// - Parameter isWanted: Decides whether to write, from the state that the write is based on.
  /// - Returns: That state.
  @discardableResult
  package func request(
    _ operation: Operation, if isWanted: @Sendable (isolated Agent, AgentState) throws -> Bool = { _, _ in true }
  ) async throws -> AgentState {
    var state = lifecycle.state
    let isWritten = try await updateSpec { spec in
      state = lifecycle.state
      let target = operation.desiredState
      let reboots = operation.reboots(in: state)
      guard try isWanted(self, state), reboots || target != desired.state else { return .none }
      let new = spec.with(["state": target == .running ? .none : .string(target.rawValue)])
      return reboots ? new.with(["restartedAt": .string(Timestamp.now().description)]) : new
    }
    if isWritten, operation == .restart { closeSessions(.stopped) }
    if operation == .start, state == .idle {
      tracker.apply(.startedWhileIdle)
      tracker.publish()
    }
    return state
  }

  /// Changes the stored specification for an operation that has been authorized, and tries again after a conflict.
  ///
  /// - Parameter edit: Returns the new specification, or `.none` to leave it as it is.
  /// - Returns: Whether the specification was written.
  @discardableResult
  func updateSpec(_ edit: (JSON) throws -> JSON?) async throws -> Bool {
    for _ in 0..<Self.writeAttemptsMax {
      guard let stored = try await fleet.store.find(key), stored.metadata.uid == uid, !stored.isDeleting else {
        throw context.beingDeletedError
      }
      take(stored)
      var new = resource.untyped
      guard let spec = try edit(new.spec) else { return false }
      new.spec = spec
      do {
        take(try await fleet.gateway().gateway.declare(new, expected: new.metadata.revision, isControl: true))
      } catch StoreError.conflict { continue }
      return true
    }
    throw APIError(.conflict, "the agent is being modified concurrently")
  }

  /// Waits until a condition holds, which is checked whenever the desired or the observed state changes.
  func wait(until isDone: () throws -> Bool) async throws { try await tracker.wait(until: isDone) }

  /// Waits until the desired state is in effect or has failed, or until the time is over.
  package nonisolated func settle(atMost time: Duration) async {
    try? await within(time) { try await self.waitUntilSettled() }
  }

  private func waitUntilSettled() async throws {
    try await wait { lifecycle.isSettled || lifecycle.state == .error || isLeaving }
  }

  // MARK: Waking

  /// Wakes the agent and opens a connection to its runtime with `connect`. If that fails, it is tried once more.
  package nonisolated func open<Value: Sendable>(
    for purpose: Lease.Purpose = .request, on loop: EventLoop,
    _ connect: @escaping @Sendable (RuntimeLink) async throws -> Value
  ) async throws -> (Lease, Value) {
    var isFirstAttempt = true
    while true {
      let lease = try await lease(for: purpose, on: loop)
      do { return (lease, try await lease.run { try await connect(lease.link) }) } catch {
        guard isFirstAttempt, !Task.isCancelled else {
          throw APIError.unavailable("the runtime does not answer: \(error.reason)")
        }
        isFirstAttempt = false
        if error is NetError { await invalidateConfiguration() }
      }
    }
  }

  /// Wakes the agent, and returns a lease that keeps it awake.
  ///
  /// - Parameter wakes: If `false`, a hibernated agent refuses the request instead.
  package nonisolated func lease(for purpose: Lease.Purpose, wakes: Bool = true, on loop: EventLoop) async throws
    -> Lease
  {
    do {
      return try await within(Self.wakeTimeout) { try await self.wakeAndLease(for: purpose, wakes: wakes, on: loop) }
    } catch let error as APIError where error.code == .requestTimeout {
      throw APIError.unavailable("agent \(key.name) is still starting; try again")
    }
  }

  func releaseLease(_ number: Int) { leases.release(number) }

  /// Sets `spec.state` to `running`, waits until the control loop has run the start step, and grants a lease.
  private func wakeAndLease(for purpose: Lease.Purpose, wakes: Bool, on loop: EventLoop) async throws -> Lease {
    try leases.beginWaiting()
    defer { leases.endWaiting() }
    // Somebody may hibernate the agent again during the wait. It is then woken once more.
    repeat {
      if desired.state == .hibernated {
        guard wakes else { throw APIError(.conflict, "agent \(key.name) is hibernating") }
        try await request(.wake) { agent, _ in agent.desired.state == .hibernated }
      }
      try await wait { try isReady(for: purpose) || desired.state == .hibernated }
    } while desired.state == .hibernated
    var link = network.link
    link.loop = loop
    return Lease(self, link, leases.grant(for: purpose))
  }

  /// Returns whether the desired state is in effect far enough for a lease, and throws if it is no use waiting for
  /// that.
  private func isReady(for purpose: Lease.Purpose) throws -> Bool {
    if isLeaving { throw context.beingDeletedError }
    if case .session(let id) = purpose, !sessions.isActive(id) { throw Session.notActive }
    if desired.state == .stopped {
      throw APIError(.conflict, "agent \(key.name) is stopped; aether agent start starts it")
    }
    let lifecycle = lifecycle
    let observed = observed
    if let obstacle = lifecycle.obstacle { throw APIError.unavailable(obstacle.message) }
    // After a single crash the agent is back in a moment, so only a lasting fault ends the wait.
    if desired.state == .running, lifecycle.state == .error, let fault = observed.fault, fault.isLasting {
      // A command needs only the sandbox, and may repair the runtime.
      if purpose == .command, observed.isUp, observed.step == nil { return true }
      throw APIError.unavailable(fault.message)
    }
    return lifecycle.isSettled && observed.step == nil
  }

  /// Makes the control loop run the start step again, which finds out whether the runtime is gone. Requests wait for
  /// it.
  private func invalidateConfiguration() {
    tracker.apply(.configurationInvalidated)
    tracker.publish()
  }

  // MARK: Steps

  /// Runs the next step towards the desired state, for the control loop. The step is chosen again here, since a request
  /// may have changed the desired state after the control loop has planned.
  func advance(_ dependencies: DependencyStatus) async {
    if dependencies != observed.dependencies {
      tracker.apply(.dependenciesChanged(dependencies))
      tracker.publish()
    }
    if lifecycle.step != nil { await waitForTurn() }
    guard !isLeaving, let step = lifecycle.step else { return }
    let desired = desired
    // A failure is recorded as a fault in the observed state.
    try? await perform(step, for: desired) { try await $0.carryOut(step, for: desired) }
  }

  /// Waits until the host of the agent's pod, if it has one, has time for a step. This must come before the step, whose
  /// time limit would otherwise kill a healthy pod when thousands of agents are waiting.
  private func waitForTurn() async { await location.remoteHost?.waitForTurn(SandboxLocation.remoteID(uid)) }

  /// Refreshes the observed state after the sandbox has changed by itself, for example by exiting.
  func sandboxChanged() async { await steps.sandboxChanged() }

  /// Kills the sandbox because a monitor outside has reported a fault.
  func kill(reporting fault: String) async throws {
    try await perform(.refresh) { agent in
      await agent.controller.kill()
      agent.tracker.fail(fault, against: agent.desired)
    }
  }

  /// Runs `body` on this actor as a step. See ``StepRunner/run(_:for:isolation:_:)``.
  private func perform(
    _ step: Step, for desired: DesiredState? = nil, _ body: @escaping @Sendable (isolated Agent) async throws -> Void
  ) async throws {
    try await steps.run(step, for: desired) { try await body(self) }
  }

  /// Does the work of a step that ``Lifecycle`` has chosen.
  private func carryOut(_ step: Step, for desired: DesiredState) async throws {
    switch step {
    case .create: try await controller.create()
    case .start:
      let delegate = AgentProxyDelegate(context: context, agent: self)
      try await controller.start(.init(proxyDelegate: delegate, heartbeatLoop: { await self.supervise() }))
    case .hibernate:
      try await controller.hibernate()
      // An agent that always hibernates before its first heartbeat would otherwise never be checked.
      Task { try await checkDisk() }
    case .stop: try await controller.stop(desired.state == .stopped ? .stopped : .restart, logging: "stopped")
    case .kill:
      await controller.kill()
      throw APIError(.unavailable, Lifecycle.silence)
    case .doze:
      // A runtime that does not answer is hibernated as it is.
      try? await probe()
      try await request(.hibernate) { agent, _ in agent.isDueToHibernate }
    case .refresh, .copy, .rollBack, .erase: assertionFailure("Lifecycle does not choose the step \(step)")
    }
  }

  /// Whether ``Lifecycle`` would choose the doze step if that were not in progress already.
  private var isDueToHibernate: Bool {
    var observed = observed
    observed.step = nil
    return Lifecycle(desired, observed, at: .now()).step == .doze
  }

  // MARK: Supervision

  /// Sends heartbeats until the task is cancelled. After each, it saves the counters and checks the disk.
  private func supervise() async {
    var due = SuspendingClock.now
    var savedRecord = record
    while true {
      due = max(due + fleet.settings.heartbeat, .now)
      guard (try? await Task.sleep(until: due, clock: .suspending)) != nil else { return }
      guard await monitor.sendHeartbeat() else { continue }
      do {
        if savedRecord != record {
          savedRecord = record
          try recordFile.save()
        }
        try await checkDisk()
        try await sample()
      } catch { warn("cannot supervise an agent", error) }
    }
  }

  /// Asks a ready runtime for its work, counters and log lines.
  package func probe() async throws { try await monitor.probe() }

  /// Records that a user may start processes in the sandbox. See ``endWork(of:)``.
  package func noteUse(by user: String) throws {
    guard isHere, !record.usedBy.contains(user) else { return }
    if record.sandbox == nil {
      // The record is written when the sandbox has been created.
      recordFile.updateInMemory { $0.usedBy.append(user) }
    } else {
      try recordFile.save { $0.usedBy.append(user) }
    }
  }

  /// Cancels the turns that these users have begun, and restarts the sandbox if one of them has used it. A process can
  /// detach itself from whoever started it, so only a restart is sure to end theirs.
  func endWork(of users: [String]) async throws {
    guard let user = record.usedBy.first(where: users.contains) else { return }
    guard record.sandbox != nil else { return recordFile.updateInMemory { $0.usedBy.removeAll(where: users.contains) } }
    if observed.presence == .ready, observed.isInTurn, !spec.servesItself {
      // A runtime that does not answer must not prevent the restart.
      let link = network.link
      _ = try? await within(.seconds(2)) {
        try await link.call(.post, "/cancellations", body: ["authors": users.json])
      }
    }
    if desired.state != .stopped {
      journal.add("the sandbox boots again, to end the processes of the removed user \(user)", level: "warn")
      // An agent that hibernates is not woken. It boots when it is next used.
      try await updateSpec { $0.with(["restartedAt": .string(Timestamp.now().description)]) }
    }
    try recordFile.save { $0.usedBy.removeAll(where: users.contains) }
  }

  /// Counts a message from a client as a turn until the runtime reports.
  func noteMessage() { monitor.assumeTurn() }

  /// Stops a cell whose files exceed `spec.disk`. Nothing else limits them.
  package func checkDisk() async throws {
    guard record.lineage?.isMachine == false, !location.isRemote else { return }
    let usedBytes = try await fleet.cells.usedBytes(location.sandboxID)
    e2bMetrics.cellDiskBytes = usedBytes
    guard usedBytes > spec.diskBytes else { return }
    let message = "evicted: its files take \(usedBytes >> 20)Mi, more than spec.disk; start it and delete some"
    tracker.fail(message, against: desired)
    try await request(.stop)
  }

  /// When the agent was last used, or `nil` if the node may not hibernate it to free memory.
  var evictableSince: Timestamp? {
    let observed = observed
    guard observed.presence == .ready, !observed.isBusy, !observed.isEvicted else { return nil }
    guard desired.sleepAfter != nil, !location.isRemote else { return nil }
    return max(observed.activeAt, observed.sessionsUntil)
  }

  /// Makes the agent hibernate as soon as it is unused.
  func evict() {
    journal.add("evicted: the node has less memory available than agents.freeMemory", level: "warn")
    tracker.apply(.evicted)
    tracker.publish()
  }

  // MARK: Sessions, ports and tools

  func createSession() throws -> Session { try sessions.create() }
  func currentSessions() -> [String: Session] { sessions.current() }

  /// Closes a session and ends its streams.
  ///
  /// - Parameter unlessConnected: Keeps the session open if another client still uses it.
  func closeSession(_ id: String, unlessConnected: Bool = false) {
    guard !unlessConnected || sessions.isDisconnected(id) else { return }
    leases.endStreams(.closed, for: .session(id))
    sessions.close(id)
  }

  /// Closes all sessions, and ends all streams with the reason `end`.
  private func closeSessions(_ end: StreamEnd) {
    leases.endStreams(end)
    sessions.closeAll()
  }

  /// Ends the streams for a purpose, or all streams.
  func endStreams(_ end: StreamEnd, for purpose: Lease.Purpose? = nil) { leases.endStreams(end, for: purpose) }

  /// Creates the key that signs the URLs of the agent's ports, unless it exists.
  package func makePortKey() throws {
    if record.portKey.isEmpty { try recordFile.save { $0.portKey = SecureRandom.bytes(32) } }
  }

  /// Revokes all URLs and tokens that the key has signed.
  func deletePortKey() throws { try recordFile.save { $0.portKey = [] } }

  /// Throws if the agent is in a pod and forwards this port for an egress rule. Visitors of a pod come from loopback,
  /// so the runtime would take them for the agent's own programs.
  func refuseVisitors(atPort port: UInt16) throws(APIError) {
    guard location.isRemote, configurator.isForwarding(port: port) else { return }
    throw APIError(.forbidden, "port \(port) is used for spec.egress")
  }

  func listTools() async throws -> (tools: [JSON], servers: [JSON]) { try await tools.list() }

  /// Answers a request that the sandbox has sent to the node. See ``RuntimeRequests``.
  func answerRuntime(_ head: HTTPRequestHead, content: [UInt8]) async throws -> RuntimeRequests.Response {
    try await runtimeRequests.answer(head, content: content)
  }

  // MARK: Copies

  /// Returns the checkpoint with this name, or the newest one if the name is `nil`.
  func checkpoint(named name: String?) throws(APIError) -> Kept.Copy { try copies.checkpoint(named: name) }

  /// Returns a sandbox for another agent: a copy of a checkpoint, or of this agent as it is now.
  func fork(_ checkpoint: String?) async throws -> (Kept.Copy, Kept.Lineage) {
    let result = Mutex(Kept.Copy())
    try await perform(.copy) { agent in
      let copy = try await agent.copies.fork(checkpoint: checkpoint)
      result.withLock { $0 = copy }
    }
    var lineage = record.lineage ?? .init()
    // Only a machine is copied with its processes, and those of a template belong to whoever starts it.
    if lineage.isMachine, spec.fields.e2bTemplate == nil { lineage.sourceUsedBy = record.usedBy }
    return (result.withLock { $0 }, lineage)
  }

  package func takeCheckpoint(_ name: String) async throws {
    try await perform(.copy) { try await $0.copies.takeCheckpoint(name) }
  }

  package func deleteCheckpoint(_ name: String) async throws {
    try await perform(.copy) { try await $0.copies.deleteCheckpoint(name) }
  }

  /// Replaces the sandbox with a copy of a checkpoint, closes all sessions, and deletes the old sandbox.
  func rollBack(to name: String) async throws {
    try await perform(.rollBack) { agent in
      try await agent.copies.restoreCheckpoint(name)
      agent.closeSessions(.rolledBack)
      await agent.connection.close(.rolledBack)
      agent.tracker.apply(.rolledBack)
      agent.journal.add("rolled back to checkpoint \(name)")
      try await agent.copies.removeDiscarded()
    }
  }

  // MARK: E2B

  /// The recent metrics of a sandbox of E2B's API, oldest first.
  package var samples: [JSON] { e2bMetrics.history }

  /// Adds a sample to ``samples`` if the agent is a sandbox of E2B's API and is up.
  package func sample() async throws {
    if sandbox != nil { try await e2bMetrics.sample() }
  }

  /// Delays a call into the sandbox that exceeds the rate, and refuses one that would wait too long.
  package func pace(perSecond: Double, burst: Double) async throws {
    let delay = try e2bRateLimit.reserve(perSecond: perSecond, burst: burst)
    if delay > .zero { try await Task.sleep(for: delay) }
  }

  /// Waits until the ready command of the sandbox's template has succeeded.
  package func untilStartCommandIsReady(_ lease: Lease) async throws { try await e2bStartCommand.waitUntilReady(lease) }

  /// Waits a limited time for the ready command of the sandbox's template, and only logs a failure.
  package func awaitStartCommandBriefly(_ lease: Lease) async {
    await e2bStartCommand.waitBriefly { try await self.untilStartCommandIsReady(lease) }
  }

  /// Brings the index and the timer in line with `spec.e2b`.
  private func updateE2BSandbox() {
    let sandbox = fleet.agent(uid: uid) === self ? sandbox : nil
    indexEntries.setIsE2BSandbox(sandbox != nil)
    e2bTimeout.schedule(sandbox?.activeTimeout) { try await self.expire(at: $0) }
  }

  // MARK: Arriving and leaving

  /// Takes over the record, the sessions and the sandbox that an earlier daemon or another node has left.
  ///
  /// - Returns: The ids of the agent's sandboxes, or `nil` if its record cannot be read.
  func adopt() async -> [String]? {
    controller.loadRecord()
    sessions.load()
    await controller.refresh()
    if observed.presence == .stopped, !location.isRemote, ["Running", "Idle"].contains(resource.phase) {
      journal.add("its sandbox exited while the daemon was down", level: "warn")
    }
    tracker.publish()
    return recordFile.readFailure == nil ? record.sandboxes : nil
  }

  /// Stops the agent and keeps it stopped until ``resume()``, so that its files can be copied to another node.
  ///
  /// - Returns: Its record, which names everything that is to be copied.
  func halt() async throws -> Kept.Agent {
    try recordFile.requireReadable()
    steps.isHalted = true
    try await perform(.stop) { agent in
      // A machine that is hibernated with volumes still has processes on this node.
      let keepsProcesses = agent.observed.presence == .asleep && !agent.spec.dependencies.volumes.isEmpty
      guard agent.observed.isUp || keepsProcesses else { return }
      try await agent.controller.stop(.restart, logging: "stopped, to move to another node")
    }
    return record
  }

  /// Allows steps again after ``halt()``.
  func resume() { steps.isHalted = false }

  /// Closes what the daemon has open for the agent. Its sandbox keeps running.
  func detach() async {
    e2bTimeout.cancel()
    await connection.close(.restart)
  }

  /// Makes the fleet forget this object. The agent's files stay.
  func retire() async {
    recordFile.close()
    journal.close()
    await detach()
    indexEntries.removeRetired(sandboxes: record.sandboxes, sessions: sessions.ids)
    tracker.publish()
  }

  /// Deletes the agent's sandboxes and files, and makes the fleet forget it.
  func erase() async throws {
    steps.cancel()
    await waitForTurn()
    try await perform(.erase) { agent in
      await agent.connection.close(.deleted)
      let eraser = AgentEraser(context: agent.context, recordFile: agent.recordFile, location: agent.location)
      let sandboxes = try await eraser.erase()
      agent.indexEntries.removeErased(sandboxes: sandboxes, sessions: agent.sessions.ids)
    }
  }
}
