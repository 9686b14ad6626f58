import GRPC
import Images
import Linux
import Logging
import Node
import System

extension PodRuntime {
  nonisolated func holder(_ container: String) -> String { ImageHolder.kubernetesPrefix + container }

  func plan(_ container: Kept.Container, image: ImageConfiguration) throws(GRPCError) -> ContainerPlan {
    let resolver = resolverFile(of: container.sandboxId)
    return try ContainerPlan(
      id: container.id, container.config ?? .init(), in: try sandboxes.get(container.sandboxId), image: image,
      resolverFile: Files.exists(resolver) ? resolver : nil, on: traits)
  }

  /// Checks the configuration, and holds the image. The cell is made by ``startContainer(_:)``.
  func createContainer(_ config: CRI.ContainerConfig, in prefix: String) throws(GRPCError) -> String {
    let sandbox = try readySandbox(prefix)
    if let other = containers(of: sandbox.id).first(where: { $0.config?.metadata == config.metadata }) {
      throw GRPCError(
        .alreadyExists, "the name \(config.metadata?.name ?? "") with this attempt is reserved for \(other.id)")
    }
    var container = Kept.Container(id: Self.newID(), sandboxId: sandbox.id, config: config, createdAt: Self.now)
    do {
      let image = try images.store.image(config.image?.image ?? "", owner: traits.owner)
      let plan = try plan(container, image: image.configuration)
      _ = try target(of: plan, in: sandbox.id)
      (container.imageId, container.imageRef) = (image.digest, image.repoDigests.first ?? image.digest)
      container.logPath = plan.process.logFile ?? ""
      container.stopSignal = CRI.Signal(plan.cell.defaults.stopSignal ?? .terminate)
      try images.hold(image, by: holder(container.id))
      try containers.store(container)
    } catch {
      images.release(holder(container.id))
      throw GRPCError(error)
    }
    announce(.containerCreatedEvent, container.id, in: sandbox)
    return container.id
  }

  /// The cell whose pids a container shares.
  private func target(of plan: ContainerPlan, in sandbox: String) throws(GRPCError) -> String? {
    guard let wanted = plan.cell.pidsOf, wanted != sandbox else { return plan.cell.pidsOf }
    let target = try runningContainer(wanted)
    guard target.sandboxId == sandbox else { throw .invalid("target_id", "is a container of another sandbox") }
    return target.id
  }

  func startContainer(_ prefix: String) async throws(GRPCError) {
    let id = try containers.get(prefix).id
    try await inTurn(of: id) { runtime in
      var container = try runtime.containers.get(id)
      guard container.state == .containerCreated else {
        throw GRPCError(.failedPrecondition, "container \(id) has been started before")
      }
      let sandbox = try runtime.readySandbox(container.sandboxId)
      do {
        container.startedAt = Int64(clamping: try await runtime.launch(container).startedAt)
      } catch {
        await runtime.finish(id, .startFailed(step: "", message: GRPCError(error).message), at: wallTime())
        throw error
      }
      runtime.containers.note(container)
      runtime.announce(.containerStartedEvent, id, in: runtime.sandboxes[sandbox.id])
      runtime.audit("start", "Container", "\(sandbox.name)/\(container.config?.metadata?.name ?? "")", detail: id)
      runtime.follow(id)
    }
  }

  private func launch(_ container: Kept.Container) async throws -> ProcessState {
    let image = try images.store.image(container.imageId, owner: traits.owner)
    let plan = try plan(container, image: image.configuration)
    var cell = plan.cell
    cell.pidsOf = try target(of: plan, in: container.sandboxId)
    let upper = plan.security.readonlyRootfs ? nil : try images.snapshot(for: holder(container.id))
    cell.root = RootFileSystem(layers: image.layers, mode: upper.map { .overlay(upper: $0) } ?? .readOnly)
    cell.root.isImage = true
    // A source may be on a file server that does not answer.
    cell = try await Thread.run(name: "cri-mounts") { [cell] in
      Result { try NodeFiles.prepare(cell, logFile: plan.process.logFile) }
    }.get()
    let sandbox = try sandboxes.get(container.sandboxId)
    if sandbox.isInMachine {
      let machines = try host(for: sandbox)
      _ = try await machines.createCell(cell.sharedWithMachine, secrets: [])
      return try await machines.startProcess(cell: container.id, plan.process).state
    }
    let supervisor = try await node.createCell(cell).supervisorPid
    // Processes inherit it. With the same score, the kernel prefers them to their small supervisor.
    let score = container.config?.linux?.resources?.oomScoreAdj ?? 0
    if score > 0 || score < 0 && traits.capabilities.contains(.sysResource) {
      try Files.write("\(score)", to: "/proc/\(supervisor)/oom_score_adj")
    }
    return try await node.startProcess(cell: container.id, plan.process).state
  }

  func recover(_ container: Kept.Container, _ cell: CellStatus?) async throws {
    var container = container
    if container.state != .containerExited, let process = cell?.processes.first {
      if container.state == .containerCreated {
        container.startedAt = Int64(clamping: process.state.startedAt)
        containers.note(container)
      }
      if isInMachine(container.id) { return follow(container.id) }
      guard case .exited(let reason, _, let time) = process.state else { return follow(container.id) }
      await finish(container.id, reason, at: time)
    } else if container.state == .containerRunning {
      await finish(container.id, nil, at: wallTime())
    } else {
      try await node.host(of: container.id).removeCell(container.id)
      // A layer that was mounted once cannot be mounted again.
      if cell != nil { await finish(container.id, .startFailed(step: "", message: "the daemon ended"), at: wallTime()) }
    }
  }

  private func follow(_ id: String) {
    if isInMachine(id) { return followInMachine(id) }
    Task {
      // Without the process, somebody else has recorded its end.
      guard let state = try? await node.waitForExit(cell: id, process: ContainerPlan.processID) else { return }
      try? await settle(id, state)
    }
  }

  func settle(_ id: String, _ state: ProcessState) async throws(GRPCError) {
    guard case .exited(let reason, _, let time) = state, !isStopped else { return }
    try await inTurn(of: id) { await $0.finish(id, reason, at: time) }
  }

  /// Records the end and removes the cell, with whatever still runs in it.
  private func finish(_ id: String, _ exit: ExitReason?, at time: WallTime) async {
    guard var container = containers[id], container.state != .containerExited else { return }
    // Whoever sees the end expects the whole log.
    await logCopies.removeValue(forKey: id)?.finish()
    container.end(exit, at: time)
    containers.note(container)
    // It closes the log, with a last line that has no newline. A cell that is lost has no process.
    try? await node.host(of: id).removeProcess(cell: id, process: processID(of: id))
    for attachment in attachments.removeValue(forKey: id) ?? [] { await attachment.end() }
    // It fails only for an id that is not valid, or in a machine that is ended for it.
    try? await node.host(of: id).removeCell(id)
    announce(.containerStoppedEvent, id, in: sandboxes[container.sandboxId])
  }

  /// The grace period passes outside of the container's turn, so that a later call can shorten it.
  func stopContainer(_ prefix: String, grace: Duration) async throws(GRPCError) {
    guard let id = try containers.find(prefix)?.id,
      try await inTurn(of: id, { $0.containers[id]?.state == .containerRunning })
    else { return }
    let stopping = Task {
      try await node.host(of: id).stopProcess(cell: id, process: processID(of: id), signal: nil, grace: grace)
    }
    switch await stopping.result {
    case .success(let state): try await settle(id, state)
    case .failure(let error):
      // It may have ended by itself meanwhile.
      if try await inTurn(of: id, { $0.containers[id]?.state == .containerRunning }) { throw GRPCError(error) }
    }
  }

  func removeContainer(_ prefix: String) async throws(GRPCError) {
    guard let id = try containers.find(prefix)?.id else { return }
    try await inTurn(of: id) { runtime in
      guard let container = runtime.containers[id] else { return }
      if container.state == .containerRunning { await runtime.finish(id, .signal(9), at: wallTime()) }
      try Files.removeTree(runtime.logMark(of: id))
      try runtime.containers.remove(id)
      runtime.images.release(runtime.holder(id))
      runtime.samples.forget(id)
      runtime.announce(.containerDeletedEvent, id, in: runtime.sandboxes[container.sandboxId])
    }
  }

  func update(_ prefix: String, _ change: CRI.LinuxContainerResources) async throws(GRPCError) {
    let id = try containers.get(prefix).id
    try await inTurn(of: id) { runtime in
      var container = try runtime.containers.get(id)
      var linux = container.config?.linux ?? .init()
      let resources = (linux.resources ?? .init()).updated(by: change)
      let limits = try ContainerResources(resources, on: runtime.traits).limits
      if container.state == .containerRunning {
        _ = try await runtime.node.host(of: id).updateCell(id, limits: limits, ports: [], labels: [:])
      }
      linux.resources = resources
      container.config?.linux = linux
      try runtime.containers.store(container)
    }
  }

  func reopenLog(_ prefix: String) async throws(GRPCError) {
    let id = try containers.get(prefix).id
    try await inTurn(of: id) { runtime in
      let path = try runtime.runningContainer(id).logPath
      if path.isEmpty { return }
      if runtime.isInMachine(id) { return try LogCopy.append([], to: path) }
      try await runtime.node.reopenLog(cell: id, process: ContainerPlan.processID, at: path)
    }
  }

  // MARK: Sessions

  func exec(_ prefix: String, _ arguments: [String], hasTerminal: Bool) async throws(GRPCError) -> any CommandSession {
    let container = try runningContainer(prefix)
    do {
      let image = try images.store.image(container.imageId, owner: traits.owner)
      let command = try plan(container, image: image.configuration).command(arguments, hasTerminal: hasTerminal)
      return try await node.host(of: container.id).exec(cell: container.id, command)
    } catch { throw GRPCError(error) }
  }

  func attach(_ id: String, writes: Bool) async throws(GRPCError) -> Attachment {
    try await inTurn(of: id) { runtime in
      let container = try runtime.runningContainer(id)
      let attachment = try await Attachment(
        to: id, on: runtime.node, closesInput: writes && container.config?.stdinOnce == true)
      runtime.attachments[id] = (runtime.attachments[id] ?? []).filter { !$0.isDetached } + [attachment]
      return attachment
    }
  }
}

extension ProcessState {
  fileprivate var startedAt: WallTime {
    switch self {
    case .running(_, let time) where time > 0, .exited(_, let time, _) where time > 0: time
    default: wallTime()
    }
  }
}
