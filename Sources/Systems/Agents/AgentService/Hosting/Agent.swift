import AgentsSchema
import Bytes
import Control
import Egress
import Gateway
import JSON
import Logging
import Model
import NodeAPI
import Protobuf
import Store
import Synchronization
import System

/// One agent on the node: gathers the facts from which ``Lifecycle`` decides, and carries that out.
package actor Agent {
  private static let version: UInt32 = 1

  package nonisolated let uid: String
  package nonisolated let key: ResourceKey
  /// Aura Swarm's.
  package nonisolated let id: String
  nonisolated let userID: String
  package nonisolated let fleet: AgentFleet
  package nonisolated let journal: Journal
  package private(set) var resource: Resource
  package private(set) var spec: AgentSpec
  package var record = Kept.Agent(version: Agent.version)
  /// Why the record cannot be read; it is not overwritten then.
  private(set) var damage: String?
  var isErased = false
  /// Its files are being copied to another node.
  var isHalted = false
  package var facts = Facts()
  /// What routes have been told.
  var isServing = false
  /// The values of `spec.environment` that come from secrets and configs, as the runtime has them.
  var secretVariables: [String: String] = [:]
  /// The destinations of its egress rules that the runtime forwards from local ports.
  var forwarded: [String] = []
  var sessions: [String: Session] = [:]
  var leases: [Int: (purpose: Lease.Purpose, end: AsyncStream<StreamEnd>.Continuation)] = [:]
  /// These exist while it is up.
  package var proxy: (server: EgressProxy, task: Task<Void, Never>)?
  var remoteNetwork: RemoteNetwork?
  var toolServers: [String: ToolServer] = [:]
  /// Calls of automata and apps that a swarm has approved, and that have yet to be made.
  var passes: [(tool: String, arguments: JSON)] = []
  var keeper: Task<Void, Never>?
  var upSince: Timestamp?
  var heartbeatAt: Timestamp?
  var reportCount = 0
  /// Of the files of a cell, when they were last counted.
  var cellBytes: Int64 = 0
  package var e2b = E2BState()
  /// Waits for the end of the servers that have been taken out of `toolServers`.
  var toolServersEnding: Task<Void, Never>?
  /// The step in progress.
  package var work: Task<Void, any Error>?
  /// The sandbox has changed during it.
  var isStale = false
  var serial = 0
  private var watchers: [Int: AsyncStream<Void>.Continuation] = [:]
  private var reported: Facts?

  nonisolated var folder: String { "\(fleet.directory)/\(uid)" }
  package var host: any SandboxRunner { remote ?? localHost }
  var localHost: any SandboxHost { record.lineage?.isMachine == true ? fleet.machines : fleet.cells }
  package var link: RuntimeLink {
    RuntimeLink(sandbox: record.sandbox?.id ?? "", node: fleet.node, loop: fleet.loop, remote: remoteNetwork)
  }

  var isLeaving: Bool { isErased || resource.isDeleting }
  package var life: Lifecycle { Lifecycle(wish, facts, at: .now()) }

  package var wish: Wish {
    var wish = spec.wish
    wish.generation = resource.metadata.generation
    return wish
  }

  init(_ resource: Resource, _ fleet: AgentFleet) throws {
    (self.resource, self.fleet, spec) = (resource, fleet, try AgentSpec(resource.spec))
    (uid, key, id, userID) = (
      resource.metadata.uid, resource.key, PlatformID.agent(resource),
      Hex.encode(PlatformID.user(resource.metadata.owner))
    )
    journal = Journal(folder: "\(fleet.directory)/\(uid)")
  }

  // MARK: The record

  /// - Returns: its sandboxes; `nil` if they are not known.
  func adopt() async -> [String]? {
    do {
      try takeOver()
      if let bytes = try Files.readIfPresent(folder + "/record") {
        let stored = try Kept.Agent(serialized: bytes)
        guard stored.version == Self.version else {
          throw APIError(.internal, "its version is \(stored.version); this daemon reads \(Self.version)")
        }
        use(stored)
        if stored.sandbox?.diskBytes == 0 { noteDiskOfOldRecord() }
      } else if resource.agentStatus.isolation != nil, !resource.isDeleting {
        throw APIError(.internal, "it is missing; restore the folders agents and machines, or delete the agent")
      }
    } catch { damage = "\(folder)/record cannot be read: \(error.reason)" }
    loadSessions()
    await look()
    if facts.presence == .stopped, remote == nil, ["Running", "Idle"].contains(resource.phase) {
      journal.add("its sandbox exited while the daemon was down", level: "warn")
    }
    changed()
    return damage == nil ? record.sandboxes : nil
  }

  /// Its disk could not change when it was written.
  private func noteDiskOfOldRecord() {
    var new = record
    new.sandbox?.diskBytes = spec.diskBytes
    for index in new.checkpoints.indices { new.checkpoints[index].diskBytes = spec.diskBytes }
    use(new)
    do { try save { _ in } } catch { warn("cannot write the record", error) }
  }

  /// Nothing changes if it cannot be written.
  func save(_ change: (inout Kept.Agent) throws -> Void) throws {
    if let damage { throw APIError(.failedPrecondition, damage) }
    if isErased { throw gone }
    var new = record
    try change(&new)
    try Files.makeDirectory(folder, mode: 0o700)
    try Files.replace(folder + "/record", with: new.serialized(), mode: 0o600, durable: true)
    if record.sandbox == nil { try Files.sync(directory: fleet.directory) }
    use(new)
  }

  private func use(_ new: Kept.Agent) {
    fleet.index.withLock { [old = record.sandbox] index in
      if let old { index.bySandbox[old.id] = nil }
      if let sandbox = new.sandbox { index.bySandbox[sandbox.id] = self }
    }
    (record, facts.boot, facts.restartedAt) = (new, new.sandbox?.boot ?? "", new.restartedAt)
    facts.diskBytes = new.sandbox?.diskBytes ?? 0
  }

  package func warn(_ message: String, _ error: any Error) {
    Logger("agents").warning(message, ["agent": .string("\(key)"), "error": .string(error.reason)])
  }

  nonisolated var gone: APIError { APIError(.notFound, "agent \(key.name) is being deleted") }

  // MARK: The wish

  package func take(_ new: Resource) {
    if new.metadata.uid == uid, new.metadata.revision > resource.metadata.revision {
      let isChanged = new.metadata.generation != resource.metadata.generation
      (resource, spec) = (new, isChanged ? (try? AgentSpec(new.spec)) ?? spec : spec)
      guard isChanged else { return }
      record.changedAt = Timestamp.now().milliseconds
      if new.isDeleting || wish.goal != .running {
        closeSessions(new.isDeleting ? .deleted : wish.goal == .stopped ? .stopped : .hibernated)
      }
      // Access that is taken away does not wait for the step in progress. The next start reports a failure.
      try? updateRules(of: proxy?.server)
      pruneToolServers()
      interruptIfInVain()
    }
    watchTimeout()
    changed()
  }

  /// Breaking a step off kills the sandbox, so a start that is no longer wanted gets a moment to end by itself.
  private func interruptIfInVain() {
    if resource.isDeleting, facts.step != .erase { work?.cancel() }
    guard facts.step == .start,
      wish.goal == .stopped || wish.boot != facts.boot || wish.restartedAt != facts.restartedAt
    else { return }
    Task { [work] in
      try await Task.sleep(for: .seconds(5))
      work?.cancel()
    }
  }

  /// Writes what an operation asks for into the specification.
  ///
  /// - Parameter isWanted: decides on the state that the write is based on.
  /// - Returns: that state.
  @discardableResult
  package func request(
    _ operation: Operation, if isWanted: @Sendable (isolated Agent, AgentState) throws -> Bool = { _, _ in true }
  ) async throws -> AgentState {
    var state = life.state
    let isWritten = try await revise { spec in
      state = life.state
      guard try isWanted(self, state), operation.reboots(in: state) || operation.goal != wish.goal else { return .none }
      let wanted = spec.with(["state": operation.goal == .running ? .none : .string(operation.goal.rawValue)])
      return operation.reboots(in: state) ? wanted.with(["restartedAt": .string(Timestamp.now().description)]) : wanted
    }
    if isWritten, operation == .restart { closeSessions(.stopped) }
    return state
  }

  /// Changes the stored specification, for an operation that has been authorized.
  ///
  /// - Parameter edit: returns `.none` to leave it as it is.
  /// - Returns: whether it was written.
  @discardableResult
  func revise(_ edit: (JSON) throws -> JSON?) async throws -> Bool {
    for _ in 0..<100 {
      guard let stored = try await fleet.store.find(key), stored.metadata.uid == uid, !stored.isDeleting else {
        throw gone
      }
      take(stored)
      var wanted = resource
      guard let spec = try edit(wanted.spec) else { return false }
      wanted.spec = spec
      do {
        take(try await fleet.gateway().gateway.declare(wanted, expected: wanted.metadata.revision, isControl: true))
      } catch StoreError.conflict { continue }
      return true
    }
    throw APIError(.conflict, "the agent is being modified concurrently")
  }

  // MARK: Observers

  func changed() {
    noteServing()
    for watcher in watchers.values { watcher.yield() }
    guard reported != facts, !isErased else { return }
    reported = facts
    fleet.observations.continuation.yield(.observed(observation))
  }

  /// Returns as soon as the condition holds, with nothing in between.
  func until(_ isDone: () throws -> Bool) async throws {
    if try isDone() { return }
    serial += 1
    let (number, changes) = (serial, AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1)))
    watchers[number] = changes.continuation
    defer { watchers[number] = nil }
    for await _ in changes.stream where try isDone() { return }
    throw CancellationError()
  }

  /// Waits until the wish is in effect or has failed, but not longer.
  package nonisolated func settle(atMost time: Duration) async {
    try? await within(time) { try await self.untilSettled() }
  }

  private func untilSettled() async throws { try await until { life.isSettled || life.state == .error || isLeaving } }

  var observation: AgentObservation {
    let status = V1.Agent.Status(
      id: id, isolation: record.lineage.map { $0.isMachine ? .machine : .cell } ?? resource.agentStatus.isolation,
      isolationReason: record.lineage?.reason.nonEmpty, sandbox: record.sandbox?.id,
      controlPlane: remote == nil ? nil : fleet.membership.node,
      lastFault: facts.fault.map { .init(at: $0.at, message: $0.message) })
    return AgentObservation(workload: uid, facts: facts, time: SystemClock.monotonic, members: status.object)
  }

  /// The stored status follows a moment later.
  var liveStatus: JSONObject {
    guard !isLeaving else { return [:] }
    var status = V1.Agent.Status(object: observation.members)
    status.phase = life.state.phase
    status.busy = facts.work + (facts.streams > 0 ? ["connected"] : [])
    return status.object
  }
}
