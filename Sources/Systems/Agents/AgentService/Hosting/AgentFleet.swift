import AgentsSchema
import Async
import Clocks
import Control
import Egress
import Gateway
import HTTPServer
import Images
import JSON
import Logging
import Model
import Net
import Node
import NodeAPI
import Secrets
import Store
import Synchronization
import System

/// The agents of a node, and what they share.
package final class AgentFleet: Driver {
  package static let kinds = [ControlledKind(AgentKind.definition) { AgentCore(resource: $0) }]

  package struct Index {
    var byUID: [String: Agent] = [:]
    var byID: [String: Agent] = [:]
    var bySandbox: [String: Agent] = [:]
    var bySession: [String: Agent] = [:]
    package var byE2BID: [String: Agent] = [:]
    /// Open chats by user.
    var connections: [ExactString: Int] = [:]
  }

  package let settings: AgentSettings
  package let store: ResourceStore
  package let membership: Membership
  let clock: ObservedClock
  package let audit: AuditLog
  let node: NodeRuntime
  package let images: any ImageProvider
  let secrets: any SecretSource
  package let volumes: any VolumeProvider
  package let machines: any MachineSandboxHost
  let cells: CellSandboxes
  let remote: (any RemoteSandboxHost)?
  package let templates: Templates
  package let everywhere: AgentDirectory
  let accounting: Accounting
  package let loop: EventLoop
  /// Has a folder for each agent.
  let directory: String
  let staging: String
  package let index = Mutex(Index())
  /// The users who may have started processes in a sandbox of this node.
  let sandboxUsers = Mutex<Set<String>>([])
  let observations = AsyncStream.makeStream(of: NodeReport.self)
  /// Known once the daemon serves.
  let entrance = Monitor<(gateway: Gateway, router: Router)?>(nil)
  private let tls = Mutex<TLSContext?>(nil)
  private let tasks = Mutex<[Task<Void, Never>]>([])

  init(_ settings: AgentSettings, _ context: ServiceContext) async throws {
    clock = context.clock
    guard let node = context.service((any NodeProvider).self)?.node,
      let images = context.service((any ImageProvider).self),
      let secrets = context.service((any SecretSource).self),
      let volumes = context.service((any VolumeProvider).self),
      let workloadSockets = context.service((any WorkloadSocketProvider).self),
      let machines = context.service((any GuestProvider).self)?.sandboxes
    else { throw APIError(.internal, "agents need a node, images, secrets, volumes, identities and machines") }
    let (root, loop) = (context.folders.state + "/agents", try EventLoop(name: "agents"))
    for name in ["agents", "cells", "templates"] { try Files.makeDirectories("\(root)/\(name)", mode: 0o700) }
    (self.settings, self.node, self.images, self.secrets, self.machines, self.loop) = (
      settings, node, images, secrets, machines, loop
    )
    (store, membership, audit, directory) = (context.store, context.membership, context.audit, root + "/agents")
    remote = context.service((any RemoteSandboxProvider).self)?.sandboxes
    self.volumes = volumes
    staging = root + "/arriving"
    cells = CellSandboxes(
      directory: root + "/cells", node: node, images: images, volumes: volumes, workloadSockets: workloadSockets)
    everywhere = AgentDirectory(context.store)
    accounting = try Accounting(path: root + "/spending.jsonl", catalog: settings.catalog, context)
    templates = Templates(machines, directory: root + "/templates", sparesMax: settings.spares) {
      RuntimeLink(sandbox: $0, node: node, loop: loop)
    }

    let (revision, changes) = (
      store.revision, [machines.changes, cells.changes] + [remote?.changes].compactMap(\.self)
    )
    try await adopt()
    if !membership.isLeader { try await membership.beforeLeading { [self] in try await adoptRepresented() } }
    let watchers = changes.map { ids in
      Task {
        for await id in ids {
          if let agent = index.withLock({ $0.bySandbox[id] }) { Task { await agent.sandboxChanged() } }
        }
      }
    }
    tasks.withLock { $0 = watchers + [Task { await follow(from: revision) }, Task { await keepUp() }] }
  }

  /// Takes over what an earlier daemon left, and deletes what belongs to no agent.
  private func adopt() async throws {
    var (used, isCertain) = (Set(try templates.ids()), true)
    let stored = try await store.all(kind: V1.Agent.kind)
    for resource in stored {
      // One that has left while this daemon was away is adopted, so that the control loop erases it.
      let hasLeft = !membership.wouldRepresent(resource) && Files.exists("\(directory)/\(resource.metadata.uid)")
      guard membership.hosts(resource) || hasLeft else { continue }
      if let agent = try? await agent(resource, isHere: true), let ids = await agent.adopt() {
        used.formUnion(ids)
      } else {
        isCertain = false
      }
    }
    guard isCertain else {
      return Logger("agents").error("the record of an agent cannot be read; unused sandboxes are not deleted")
    }
    let storedUIDs = Set(stored.map(\.metadata.uid))
    for uid in try Files.names(in: directory) where agent(uid: uid) == nil {
      guard let ids = try await keepOrphan("\(directory)/\(uid)", storedUIDs: storedUIDs) else { return }
      used.formUnion(ids)
    }
    for host: any SandboxHost in [machines, cells] {
      for id in host.ids where !used.contains(id) {
        do { try await host.remove(id) } catch {
          Logger("agents").warning("cannot delete a sandbox", ["error": .string(error.reason)])
        }
      }
    }
    for holder in images.holders where holder.hasPrefix(Sandbox.prefix) && !used.contains(holder) {
      images.release(holder)
    }
  }

  /// Those on nodes without a daemon, which pass to a new leader.
  private func adoptRepresented() async throws {
    for resource in try await store.all(kind: V1.Agent.kind) where membership.wouldRepresent(resource) {
      // As at the start, one that cannot be read does not hold up the others.
      _ = try? await agent(resource, isHere: true).adopt()
    }
  }

  /// A deletion removes the record first, so one without a resource means that the store is from an older backup.
  ///
  /// - Returns: its sandboxes; `nil` if they are not known.
  private func keepOrphan(_ folder: String, storedUIDs: Set<String>) async throws -> [String]? {
    let stored = Result { try RecordFile.read(in: folder) }
    if case .success(nil) = stored {
      try Files.removeTree(folder)
      return []
    }
    let record = try? stored.get()
    // One in a pod is the leader's, which this daemon may yet become.
    if let uid = folder.split(separator: "/").last, record?.sandbox?.id == SandboxLocation.remoteID(String(uid)) {
      if !storedUIDs.contains(String(uid)) { try Files.removeTree(folder) }
      return []
    }
    Logger("agents").warning(
      "the store lacks an agent; its data is kept until this folder is deleted", ["path": .string(folder)])
    guard let record else { return nil }
    let host: any SandboxHost = record.lineage?.isMachine == true ? machines : cells
    if let id = record.sandbox?.id { Task { try await host.hibernate(id) } }
    return record.sandboxes
  }

  func shutDown() async {
    for task in tasks.withLock({ $0 }) { task.cancel() }
    await templates.dismissSpares()
    for agent in all() { await agent.detach() }
    await Thread.run(name: "spending") { [accounting] in accounting.ledger.sync() }
  }

  // MARK: Finding agents

  package func all() -> [Agent] { index.withLock { Array($0.byUID.values) } }
  package func agent(uid: String) -> Agent? { index.withLock { $0.byUID[uid] } }

  /// The agent, which knows of this version of its resource or a later one.
  ///
  /// One on another node is only a view of its resource: nothing here knows of it, or acts for it.
  package func agent(_ resource: Resource) async throws(APIError) -> Agent {
    let resource = try await placed(resource)
    return try await agent(resource, isHere: membership.hosts(resource))
  }

  private func agent(_ resource: Resource, isHere: Bool) async throws(APIError) -> Agent {
    let found = index.withLock { index in
      if let known = index.byUID[resource.metadata.uid] { return Optional(known) }
      guard let agent = try? Agent(resource, self) else { return nil }
      if isHere { (index.byUID[agent.uid], index.byID[agent.id]) = (agent, agent) }
      return agent
    }
    guard let found else {
      throw APIError(
        .failedPrecondition, "the specification of agent \(resource.metadata.name) is not valid in this version")
    }
    await found.take(resource)
    return found
  }

  /// In a cluster, the scheduler decides a moment after the creation whose agent it is.
  private func placed(_ resource: Resource) async throws(APIError) -> Resource {
    guard membership.node != nil, resource.metadata.node == nil else { return resource }
    do {
      return try await store.wait(for: resource) { $0.metadata.node != nil || $0.phase != nil } ?? resource
    } catch { throw APIError(.unavailable, "agent \(resource.metadata.name) has not been placed on a node") }
  }

  /// The agent that `spec.from` names.
  func source(_ from: V1.Agent.Spec.From, owner: String) async throws(APIError) -> Agent {
    try await agent(origin(from, owner: owner).untyped)
  }

  /// Its resource. The checkpoint is looked for only where the agent is.
  func origin(_ from: V1.Agent.Spec.From, owner: String) async throws(APIError) -> Typed<V1.Agent> {
    guard
      let resource = try? await store.get(V1.Agent.self, V1.Agent.key(owner: owner, name: from.agent)),
      !resource.isDeleting
    else {
      throw APIError(
        .failedPrecondition, "spec.from.agent: there is no agent \(from.agent)", field: "spec.from.agent")
    }
    guard remote == nil || remote?.node != resource.metadata.node else {
      throw APIError(
        .failedPrecondition,
        "spec.from.agent: agent \(resource.metadata.name) is on Kubernetes, where a pod cannot be copied; only agents on other nodes have forks",
        field: "spec.from.agent")
    }
    try AgentKind.refuseCopies(of: resource, "be forked")
    if let name = from.checkpoint, membership.hosts(resource.untyped) {
      _ = try await agent(resource.untyped).checkpoint(named: name)
    }
    return resource
  }

  package func gateway() throws -> (gateway: Gateway, router: Router) {
    guard let entrance = entrance.value else { throw APIError(.unavailable, "the daemon is starting") }
    return entrance
  }

  /// Waits until ``gateway()`` succeeds.
  package func waitUntilServing() async throws { try await entrance.wait { $0 != nil } }

  func clientTLS() throws -> TLSContext {
    try tls.withLock { kept in
      let context = try kept ?? TLSContext(client: .egress(trusting: .file(settings.authorities)))
      kept = context
      _ = try context.reloadIfChanged()
      return context
    }
  }

  // MARK: Background work

  /// The control loop waits for the step in progress; a deletion must not.
  private func follow(from start: Int64) async {
    await store.follow(ChangeFilter(kind: V1.Agent.kind), listedAt: start, logger: Logger("agents")) {
      for resource in try await store.all(kind: V1.Agent.kind) {
        await agent(uid: resource.metadata.uid)?.take(resource)
      }
    } take: { changes in
      for change in changes { await agent(uid: change.resource.metadata.uid)?.take(change.resource) }
    }
  }

  private func keepUp() async {
    for round in 0... {
      guard (try? await Task.sleep(for: .seconds(2))) != nil else { return }
      if index.withLock({ !$0.bySandbox.isEmpty }) { await relieveMemory() }
      do { if round % 1800 == 0 { try await templates.collect() } } catch {
        Logger("agents").warning("cannot delete old templates", ["error": .string(error.reason)])
      }
    }
  }

  /// Evicts the agent that has been unused for longest.
  private func relieveMemory() async {
    let words = ((try? Files.read("/proc/meminfo", limit: 128)) ?? []).split { $0 <= 32 }.map {
      String(decoding: $0, as: UTF8.self)
    }
    guard let available = Int64(words.drop { $0 != "MemAvailable:" }.dropFirst().first ?? ""),
      available << 10 < settings.freeMemoryBytes
    else { return }
    await templates.dismissSpares()
    var oldest: (agent: Agent?, since: Timestamp) = (nil, .now())
    for agent in all() {
      if let since = await agent.evictableSince, since < oldest.since { oldest = (agent, since) }
    }
    await oldest.agent?.evict()
  }

  // MARK: Driver

  package func perform(_ command: AgentCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    do {
      if let resource = command.resource {
        try await agent(resource).advance(command.dependencies)
      } else if let agent = agent(uid: command.workload) {
        // The control loop may have heard of a new agent before it has of its resource.
        let stored = try await store.find(agent.key)
        if let stored, stored.metadata.uid == agent.uid, !membership.hosts(stored) {
          if Files.exists(agent.context.folder) { try await agent.erase() } else { await agent.retire() }
        } else if stored?.metadata.uid != agent.uid || stored?.isDeleting == true {
          try await agent.erase()
        }
      }
    } catch { return .failure(NodeFailure(.node, code: "Failed", message: error.reason)) }
    return .success(await agent(uid: command.workload)?.observation)
  }

  package func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    var seen: [any WorkloadObservation] = []
    for agent in all() { seen.append(await agent.observation) }
    return .success(seen)
  }

  package func reports() -> AsyncStream<NodeReport> { observations.stream }

  package func usage(of workload: WorkloadID, in host: WorkloadID?) async -> WorkloadUsage? {
    guard let id = await agent(uid: workload)?.record.sandbox?.id else { return nil }
    return (try? await node.stats(cell: id)).map(WorkloadUsage.init)
  }

  package func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject] {
    var live: [WorkloadID: JSONObject] = [:]
    for uid in workloads { live[uid] = await agent(uid: uid)?.liveStatus }
    return live
  }
}
