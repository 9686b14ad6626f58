import ClusterAPI
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Linux
import Model
import Node
import NodeAPI
import Store

extension CellRoutes {
  private enum Action: String, CaseIterable { case start, stop, restart, reload }

  /// Starts, stops, restarts or reloads a process, a deployment or a pod.
  func control(_ kind: String, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: kind, context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    var reader = try FieldReader(try await request.document(), path: "")
    let word = try reader.string("action")
    let isProcess = kind == V1.Process.kind
    let signal = isProcess && word == Action.reload.rawValue ? try reader.optionalString("signal") : nil
    let grace = isProcess && word == Action.stop.rawValue ? try reader.optionalInteger("graceSeconds") : nil
    try reader.refuseUnknown()
    if let signal, SignalName.number(signal) == nil {
      throw APIError.invalid("signal", "is \"\(signal.prefix(80))\"", accepted: "a name such as SIGUSR1")
    }
    if let grace, !StopRule.graceSeconds.contains(grace) {
      throw APIError.invalid("graceSeconds", "is \(grace)", accepted: "0 to \(StopRule.graceSeconds.upperBound)")
    }
    guard let action = Action(rawValue: word) else {
      throw APIError.invalid(
        "action", "is \"\(word.prefix(80))\"", accepted: Action.allCases.map(\.rawValue).joined(separator: ", "))
    }
    let resource = try await gateway.store.get(key)
    // A container of a pod may be stopped where it is, which keeps its files and logs.
    if action == .stop, kind == V1.Process.kind, let whole = resource.replicated, whole.kind != V1.Pod.kind {
      throw APIError(
        .failedPrecondition,
        "process \(key.name) is a replica; stop \(whole.kind.lowercased()) \(whole.name), or lower its replicas")
    }
    let process = Typed<V1.Process>(resource)
    let wasStopped = (process?.spec.stopped ?? ReplicatedWorkload(resource)?.spec.stopped) == true
    if action == .reload {
      try await reload(resource, signal: signal, context)
    } else if wasStopped != (action == .stop) {
      return .resource(try await setStopped(action == .stop, resource, graceSeconds: grace))
    } else if grace == 0, process?.status.pid != nil {
      // Cuts short the grace period of an earlier stop. It fails if the process has just ended.
      try? await reload(resource, signal: "SIGKILL", context)
    } else if action == .restart || (action == .start && ["Completed", "Failed", "BackOff"].contains(resource.phase)) {
      if kind == V1.Process.kind, try await gateway.relay(action: "restart", of: resource, context) {
        return .resource(resource)
      }
      if kind != V1.Process.kind { await waitForPresentValues(of: resource) }
      await gateway.controller.restart(resource.metadata.uid)
    }
    return .resource(resource)
  }

  /// Waits until the control loop knows the present secrets and configs of a pod or deployment. If a restart overtook
  /// a change of them, that change would replace the replicas a second time.
  private func waitForPresentValues(of resource: Resource) async {
    let supplies = driver.supplies
    // A value that changes again in the meantime never arrives.
    let deadline = ContinuousClock.now + .seconds(5)
    for key in Set(gateway.kinds.references(of: resource).map(\.target)) {
      guard let kind = ValueReference.Kind.allCases.first(where: { $0.name == key.kind }),
        let digests = await supplies.changes?.digests(of: key, kind, supplies.values)
      else { continue }
      await gateway.controller.waitForValues(digests, of: key, atMost: deadline - .now)
    }
  }

  /// Sets `spec.stopped`. The grace period is stored with it, so that it reaches the node and outlasts the daemon.
  private func setStopped(_ isStopped: Bool, _ given: Resource, graceSeconds: Int64?) async throws -> Resource {
    guard var process = Typed<V1.Process>(given),
      graceSeconds != nil || given.metadata.annotations[StopRule.graceAnnotation] != nil
    else {
      return try await gateway.setStopped(isStopped, given)
    }
    for attempt in 1... {
      process.metadata.annotations[StopRule.graceAnnotation] = graceSeconds.map { String($0) }
      process.spec.stopped = isStopped ? true : nil
      do {
        return try await gateway.declare(process.untyped, expected: process.metadata.revision, isControl: true)
      } catch StoreError.conflict where attempt < 10 {
        process = try await gateway.store.get(V1.Process.self, process.key)
      }
    }
    return process.untyped
  }

  /// Sends the reload signal to a process, or to the running containers of all replicas of a deployment or pod.
  ///
  /// - Parameter name: The name of a signal to send instead of `reload.signal`.
  private func reload(_ resource: Resource, signal name: String?, _ context: HTTPContext) async throws {
    var processes = [resource].compactMap(Typed<V1.Process>.init(_:))
    if resource.kind != V1.Process.kind {
      let replicas = try await DeploymentDriver(gateway.store).observe(resource.key)?.replicas ?? []
      processes = replicas.filter { !$0.isDeleting }.flatMap(\.containers).filter { !$0.isInit }.compactMap(\.process)
    }
    // A node without a daemon reports no pid.
    processes.removeAll { $0.status.pid == nil && ($0.phase != "Running" || gateway.backend(of: $0.untyped) == nil) }
    guard !processes.isEmpty else {
      throw APIError(.failedPrecondition, "\(resource.kind.lowercased()) \(resource.metadata.name) is not running")
    }
    for process in processes
    where try await !gateway.relay(action: "reload", signal: name, of: process.untyped, context) {
      let uid = process.metadata.uid
      let signal = PosixSignal(
        rawValue: try name.flatMap { SignalName.number($0) } ?? ProcessSpec(process.untyped.spec).reloadSignal)
      guard let cell = await gateway.controller.host(of: uid) else { continue }
      do { try await node.host(of: cell).signal(cell: cell, process: uid, signal) } catch {
        throw APIError(node: error)
      }
    }
  }
}
