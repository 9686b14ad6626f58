import Dialer
import GRPC
import JSON
import Logging
import Node
import System

extension PodRuntime {
  func runSandbox(_ config: CRI.PodSandboxConfig, handler: String) async throws(GRPCError) -> String {
    let isInMachine = try RuntimeHandler(named: handler) == .machine
    var sandbox = Kept.Sandbox(id: Self.newID(), config: config, createdAt: Self.now, runtimeHandler: handler)
    let (id, plan) = (sandbox.id, try SandboxPlan(id: sandbox.id, config, isInMachine: isInMachine, on: traits))
    if let other = sandboxes.items.values.first(where: { $0.config?.metadata == config.metadata }) {
      throw GRPCError(.alreadyExists, "the name \(sandbox.name) with this uid and attempt is reserved for \(other.id)")
    }
    if let cni, !config.hasNodeNetwork {
      sandbox.plugins = try cni.network().requests(for: config, ranges: ranges).map { $0.text() }
    }
    // Before anything exists that a killed daemon would leave behind.
    do { try sandboxes.store(sandbox) } catch { throw GRPCError(error) }
    do throws(GRPCError) {
      try await inTurn(of: id) { try await $0.create(id, plan) }
      if Task.isCancelled { throw GRPCError(.cancelled) }
    } catch {
      await abandon(id)
      throw error
    }
    audit("run", "PodSandbox", sandbox.name, detail: id)
    return id
  }

  private func create(_ id: String, _ plan: SandboxPlan) async throws {
    var sandbox = try sandboxes.get(id)
    // A network of cells has a resolver of its own.
    if let text = plan.resolver ?? (plan.cell.network == nil ? try? Files.text("/etc/resolv.conf") + "\n" : nil) {
      try Files.replace(resolverFile(of: id), with: Array(text.utf8), mode: 0o644, durable: false)
    }
    let cell = try await host(for: sandbox).createCell(plan.cell, secrets: [])
    sandbox.addresses = node.addresses(cell: id).map(\.description)
    if let call = call(for: sandbox, pid: cell.supervisorPid) {
      let result = try await call.add()
      (sandbox.pluginResult, sandbox.addresses) = (result.text(), CNINetwork.addresses(in: result))
      if sandbox.addresses.isEmpty { throw GRPCError(.unknown, "the CNI plugins have given the pod no address") }
      if sandbox.isInMachine {
        let addresses = sandbox.addresses.compactMap { IPNetwork($0) }
        try await node.machines?.handOver(addresses, on: CNINetwork.interface, to: id)
      }
    }
    guard try await node.status(cell: id).phase == .running else { throw GRPCError(.aborted, "the sandbox was killed") }
    sandbox.phase = .ready
    try sandboxes.store(sandbox)
    for type in [CRI.ContainerEventType.containerCreatedEvent, .containerStartedEvent] {
      announce(type, id, in: sandbox)
    }
  }

  nonisolated func resolverFile(of sandbox: String) -> String {
    "\(folder)/\(Kept.Sandbox.noun)/\(sandbox).resolv.conf"
  }

  private func call(for sandbox: Kept.Sandbox, pid: Int32?) -> CNICall? {
    guard !sandbox.plugins.isEmpty else { return nil }
    return CNICall(folders: cni ?? CNIFolders(), sandbox: sandbox, pid: pid, scratch: "\(folder)/\(sandbox.id).output")
  }

  /// Removes a sandbox whose id no caller has got. If its plugins fail, it is listed as not ready, so that the kubelet
  /// tries again and no address is lost.
  func abandon(_ id: String) async {
    do throws(GRPCError) { try await removeSandbox(id) } catch {
      CRIService.logger.warning(
        "cannot remove an unfinished sandbox", ["id": .string(id), "error": .string("\(error)")])
    }
  }

  func noteLoss(ofSandbox id: String) {
    guard var sandbox = sandboxes[id], sandbox.phase == .ready else { return }
    sandbox.phase = .stopped
    // A network of cells may give them to another pod now.
    if sandbox.plugins.isEmpty { sandbox.addresses = [] }
    sandboxes.note(sandbox)
    announce(.containerStoppedEvent, id, in: sandbox)
  }

  func stopSandbox(_ prefix: String) async throws(GRPCError) {
    guard let id = try sandboxes.find(prefix)?.id else { return }
    try await inTurn(of: id) { try await $0.tearDown(id) }
  }

  private func tearDown(_ id: String) async throws {
    guard var sandbox = sandboxes[id] else { return }
    // First, so that no further container starts.
    let wasReady = sandbox.phase == .ready
    if sandbox.phase != .stopped {
      sandbox.phase = .stopped
      sandboxes.note(sandbox)
    }
    for container in containers(of: id) { try await stopContainer(container.id, grace: .zero) }
    let cell = try? await node.status(cell: id)
    try await call(for: sandbox, pid: cell?.phase == .running ? cell?.supervisorPid : nil)?.delete()
    (sandbox.plugins, sandbox.pluginResult, sandbox.addresses) = ([], "", [])
    if sandbox != sandboxes[id] { sandboxes.note(sandbox) }
    try await node.host(of: id).removeCell(id)
    samples.forget(id)
    if wasReady { announce(.containerStoppedEvent, id, in: sandbox) }
  }

  func removeSandbox(_ prefix: String) async throws(GRPCError) {
    guard let id = try sandboxes.find(prefix)?.id else { return }
    try await inTurn(of: id) { runtime in
      try await runtime.tearDown(id)
      guard let sandbox = runtime.sandboxes[id] else { return }
      for container in runtime.containers(of: id) { try await runtime.removeContainer(container.id) }
      try Files.removeTree(runtime.resolverFile(of: id))
      try runtime.sandboxes.remove(id)
      runtime.announce(.containerDeletedEvent, id, in: sandbox)
      runtime.audit("remove", "PodSandbox", sandbox.name, detail: id)
    }
  }

  /// The kubelet has changed the pod's control group itself, and tells the runtime afterwards.
  func noteResources(_ request: CRI.UpdatePodSandboxResourcesRequest) async throws(GRPCError) {
    let id = try sandboxes.get(request.podSandboxId).id
    try await inTurn(of: id) { runtime in
      var sandbox = try runtime.sandboxes.get(id)
      var linux = sandbox.config?.linux ?? .init()
      (linux.resources, linux.overhead) = (request.resources, request.overhead)
      sandbox.config?.linux = linux
      try runtime.sandboxes.store(sandbox)
    }
  }
}
