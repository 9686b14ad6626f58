import AgentsSchema
import Async
import Gateway
import Images
import JSON
import Model
import Node
import NodeAPI
import Synchronization
import System

/// The steps towards the wish, and the end of an agent.
extension Agent {
  /// Decides anew, since a request may have changed the wish after the control loop has planned.
  func advance(_ supply: Supply) async {
    if supply != facts.supply {
      // What has failed for lack of it need not wait for the next attempt.
      if supply.obstacle == nil, facts.supply.obstacle != nil || supply.values != facts.supply.values {
        facts.fault = nil
      }
      facts.supply = supply
      changed()
    }
    guard !isLeaving, let step = life.step else { return }
    let wish = wish
    // A failure becomes a fact.
    try? await perform(step, for: wish) { agent in
      let (host, id) = (agent.host, agent.link.sandbox)
      switch step {
      case .create: try await agent.create()
      case .start: try await agent.start()
      case .hibernate:
        await agent.disconnect(.hibernated)
        try await host.hibernate(id)
        agent.journal.add("hibernated")
        // It may sleep before each heartbeat.
        Task { try await agent.checkDisk() }
      case .stop:
        await agent.disconnect(wish.goal == .stopped ? .stopped : .restart)
        try await host.stop(id)
        agent.journal.add("stopped")
      case .kill:
        await agent.disconnect(.restart)
        await host.kill(id)
        throw APIError(.unavailable, Lifecycle.silence)
      case .doze:
        // One that does not answer is saved as it is.
        try? await agent.probe()
        try await agent.request(.hibernate) { agent, _ in
          var facts = agent.facts
          facts.step = nil
          return Lifecycle(agent.wish, facts, at: .now()).step == .doze
        }
      case .look, .copy, .rollBack, .erase: break
      }
    }
  }

  /// Runs one step after the one in progress, to its end or its bound even if the caller leaves.
  ///
  /// - Parameter wish: which a failure counts against.
  func perform(_ step: Step, for wish: Wish? = nil, _ body: @escaping @Sendable (isolated Agent) async throws -> Void)
    async throws
  {
    try await until { facts.step == nil }
    if isLeaving, step != .erase { throw gone }
    if isHalted, ![.stop, .look, .erase].contains(step) {
      throw APIError(.unavailable, "agent \(key.name) is moving to another node")
    }
    let (host, id) = (host, link.sandbox)
    let task = Task {
      try await within(step.bound) {
        try await withTaskCancellationHandler {
          try await body(self)
        } onCancel: {
          // Calls that wait for a guest end only with it.
          Task { await host.kill(id) }
        }
      }
    }
    (facts.step, work) = (step, task)
    changed()
    let result = await task.result
    work = nil
    if case .failure(let error) = result, let wish, !task.isCancelled {
      fail(step == .kill ? error.reason : "\(step): \(error.reason)", wish)
    }
    repeat { await look() } while exchange(&isStale, with: false)
    (facts.step, record.changedAt) = (nil, Timestamp.now().milliseconds)
    changed()
    do { try result.get() } catch  where isLeaving && step != .erase { throw gone }
  }

  package func fail(_ message: String, _ wish: Wish) {
    facts.fail(message, wish, at: .now())
    journal.add(message, level: "error")
  }

  // MARK: What the sandbox does by itself

  func sandboxChanged() async {
    guard facts.step == nil else {
      isStale = true
      return
    }
    // Every step looks at its end. A pod may be found only after its agent has been adopted.
    if facts.isUp || remote != nil { try? await perform(.look) { _ in } }
  }

  /// Brings the facts in line with the sandbox.
  func look() async {
    guard record.sandbox != nil, !isErased else { return }
    if facts.presence == .ready, let loss = await link.loss(on: host) {
      await disconnect(.restart)
      facts.configuration = ""
      fail(loss, wish)
    }
    switch await host.state(link.sandbox) {
    case .up: if facts.presence != .ready { facts.presence = .started }
    case let state:
      await disconnect(.restart)
      // A cell that has been lost still has its volumes.
      fleet.volumes.release(link.sandbox)
      (facts.presence, facts.missedHeartbeats) = (state == .hibernated ? .asleep : .stopped, 0)
      if state != .hibernated { (facts.configuration, facts.work) = ("", []) }
    }
  }

  // MARK: Beginning and end

  private func create() async throws {
    if let damage { throw APIError(.failedPrecondition, damage) }
    if let remote { return try await createRemotely(on: remote) }
    let spec = spec
    var sandbox = Kept.Copy(id: Templates.newID(), boot: spec.wish.boot, diskBytes: spec.diskBytes)
    var lineage = Kept.Lineage()
    if let from = spec.fields.from {
      (sandbox, lineage) = try await arrivedSource(from).fork(from.checkpoint)
    } else {
      if spec.fields.isolation != .cell { try await fleet.machines.waitUntilBuilt() }
      do { lineage.isMachine = try spec.fields.isolation != .cell && !fleet.machines.edition().isEmpty } catch
        where spec.fields.isolation == .auto
      {
        lineage.reason = error.reason
      }
      var origin = Templates.Origin(owner: key.owner, size: spec.size, diskBytes: spec.diskBytes)
      if let name = spec.fields.image {
        let image = try await leavable { [fleet, key] in
          try await fleet.images.image(name, owner: key.owner, pull: .missing)
        }
        let defaults = ProcessDefaults(image.configuration)
        (origin.image, lineage.command, lineage.directory) = (
          image, defaults.entryPoint + defaults.arguments, defaults.directory ?? ""
        )
      }
      if lineage.isMachine {
        // The machine's disk is a copy, so the image is needed only until that is made.
        let holder = sandbox.id
        if let image = origin.image { try fleet.images.hold(image, by: holder) }
        defer { fleet.images.release(holder) }
        if spec.fields.mounts.isEmpty {
          sandbox.id = try await fleet.templates.take(origin)
        } else {
          // A copy of a template has booted without them.
          try await fleet.machines.create(holder, owner: key.owner, image: origin.image, diskBytes: spec.diskBytes)
        }
      } else {
        try await fleet.cells.discarding(sandbox.id) {
          try await fleet.cells.create(sandbox.id, owner: key.owner, image: origin.image, diskBytes: spec.diskBytes)
          if AgentKind.writesOverNode(spec.fields) { try fleet.cells.makeRootWritable(sandbox.id) }
        }
      }
    }
    let host: any SandboxHost = lineage.isMachine ? fleet.machines : fleet.cells
    try await host.discarding(sandbox.id) {
      try save { ($0.sandbox, $0.lineage, $0.restartedAt) = (sandbox, lineage, spec.wish.restartedAt) }
    }
    journal.add(
      spec.fields.from.map { "forked from \($0.agent)" }
        ?? "created in a \(lineage.isMachine ? "machine" : "cell")")
  }

  /// A fork may have drawn its source to this node, whose files then arrive later.
  private func arrivedSource(_ from: V1.Agent.Spec.From) async throws -> Agent {
    let deadline = ContinuousClock.now + .seconds(600)
    while true {
      let source = try await fleet.source(from, owner: key.owner)
      let hasRun = await source.resource.agentStatus.isolation != nil
      guard fleet.membership.node != nil, hasRun, await source.record.sandbox == nil, .now < deadline else {
        return source
      }
      try await Task.sleep(for: .milliseconds(200))
    }
  }

  private func start() async throws {
    try checkPlacement()
    let (spec, before, supply) = (spec, facts.presence, facts.supply)
    // The specification has changed since this step was chosen; the next one stops the sandbox.
    guard before == .stopped || facts.boot == spec.wish.boot else { return }
    if before == .stopped, (facts.boot, facts.restartedAt) != (spec.wish.boot, spec.wish.restartedAt) {
      try save {
        $0.sandbox?.boot = spec.wish.boot
        $0.restartedAt = spec.wish.restartedAt
      }
    }
    if before == .stopped, facts.diskBytes < spec.diskBytes { try await grow(to: spec.diskBytes) }
    var isUp = false
    if remote == nil, case .up(main: .running)? = await localHost.state(link.sandbox) { isUp = true }
    // A cell that is made again has another network.
    if before != .ready { await disconnect(.restart) }
    if let remote {
      try await startRemotely(on: remote)
    } else {
      do {
        try await localHost.start(
          link.sandbox, spec.size, main: RuntimeLink.main, supplies(spec, labels: supply.labels, isUp: isUp))
      } catch {
        guard before == .asleep, !Task.isCancelled, case .stopped(let loss?) = await localHost.state(link.sandbox)
        else {
          throw error
        }
        return try await boot(afterLosingMemory: loss)
      }
    }
    if before != .ready { facts.presence = .started }
    try await openProxy()
    let recorded = record.recordSeq
    defer { if remote != nil, record.recordSeq < recorded { journal.add(Self.volumeLoss, level: "error") } }
    // A runtime that wakes still knows its configuration.
    if before != .asleep || facts.configuration != spec.wish.configuration || facts.supplied != supply.version {
      try await configure(spec, isUp: isUp)
    }
    facts.supplied = supply.version
    (facts.presence, facts.configuration, facts.activeAt, facts.isLeft) = (
      .ready, spec.wish.configuration, .now(), false
    )
    if before != .ready { beginHeartbeats() }
    journal.add(before == .ready ? "configured" : before == .asleep ? "woke" : "started")
  }

  private func boot(afterLosingMemory reason: String) async throws {
    report(reason)
    facts.presence = .stopped
    facts.configuration = ""
    try await start()
  }

  private func grow(to bytes: Int64) async throws {
    do {
      // A sandbox whose files are missing must not be replaced by an empty one.
      if remote == nil, await localHost.state(link.sandbox) != nil {
        try await localHost.create(link.sandbox, owner: key.owner, image: nil, diskBytes: bytes)
      }
      journal.add("its disk grows to \(bytes >> 20)Mi")
    } catch {
      // Its files must stay within reach.
      report("its disk keeps its size: \(error.reason)")
    }
    try save { $0.sandbox?.diskBytes = bytes }
  }

  /// Clients that wait for the agent get no error; its status and its log tell of it.
  private func report(_ fault: String) {
    journal.add(fault, level: "warn")
    facts.fault = Facts.Fault(message: fault, at: .now(), generation: -1, count: 0)
  }

  /// - Parameter isUp: it keeps the files of a secret that has been deleted, and still follows its network.
  private func supplies(_ spec: AgentSpec, labels: [String: String], isUp: Bool) async throws -> Sandbox.Supplies {
    var supplies = Sandbox.Supplies()
    supplies.user = VolumeUser(key)
    supplies.volumes = spec.dependencies.volumes
    for mount in spec.dependencies.files {
      do { supplies.files += try await ValueSupply(fleet.secrets).files([mount], owner: key.owner) } catch {
        guard isUp else { throw error }
        journal.add("keeps its mounted files: \(error.message)", level: "warn")
      }
    }
    supplies.network = spec.network?.network(of: key)
    supplies.network?.labels = labels
    return supplies
  }

  /// Deletes everything, checks that it is gone, and writes that into the audit log.
  func erase() async throws {
    work?.cancel()
    try await perform(.erase) { agent in
      await agent.disconnect(.deleted)
      let (fleet, host, isRemote) = (agent.fleet, agent.host, agent.remote != nil)
      let ids = isRemote ? [Self.remoteID(agent.uid)] : agent.record.sandboxes + agent.record.discarded
      for id in ids { try await host.remove(id) }
      let paths = (isRemote ? [] : ids.map(agent.localHost.folder)) + [agent.folder]
      for id in ids where (try? await fleet.node.status(cell: id)) != nil {
        throw APIError(.internal, "sandbox \(id) still runs")
      }
      agent.isErased = true
      agent.journal.close()
      try Files.removeTree(agent.folder)
      for path in paths {
        try Files.sync(directory: String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]))
        if Files.exists(path) { throw APIError(.internal, "\(path) is still there") }
      }
      let detail =
        agent.damage == nil
        ? "no processes; gone: " + (isRemote ? "its pod and its volume claim, " : "") + paths.joined(separator: " ")
        : "its sandboxes are unknown, and are deleted at the daemon's next start"
      fleet.audit.record(
        .init(
          time: .now(), user: agent.key.owner, kind: V1.Agent.kind, name: agent.key.name, event: "erased",
          detail: detail))
      fleet.index.withLock { [sessions = agent.sessions.keys] index in
        (index.byUID[agent.uid], index.byID[agent.id]) = (nil, nil)
        for id in ids { index.bySandbox[id] = nil }
        for id in sessions { index.bySession[id] = nil }
      }
    }
  }

  /// When the daemon ends.
  func detach() async {
    e2b.timer?.task.cancel()
    await disconnect(.restart)
  }
}
