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
    try reader.refuseUnknown()
    guard let action = Action(rawValue: word) else {
      throw APIError.invalid(
        "action", "is \"\(word.prefix(80))\"", accepted: Action.allCases.map(\.rawValue).joined(separator: ", "))
    }
    let resource = try await gateway.find(key)
    // A container of a pod may be stopped where it is, which keeps its files and logs.
    if action == .stop, kind == V1.Process.kind, let whole = resource.replicated, whole.kind != V1.Pod.kind {
      throw APIError(
        .failedPrecondition,
        "process \(key.name) is a replica; stop \(whole.kind.lowercased()) \(whole.name), or lower its replicas")
    }
    // Deployments and pods have the same field.
    let wasStopped = resource.processSpec.stopped == true
    if action == .reload {
      try await reload(resource, context)
    } else if wasStopped != (action == .stop) {
      return .resource(try await gateway.setStopped(action == .stop, resource))
    } else if action == .restart || (action == .start && ["Completed", "Failed", "BackOff"].contains(resource.phase)) {
      if kind == V1.Process.kind, try await gateway.relay(action: "restart", of: resource, context) {
        return .resource(resource)
      }
      await gateway.controller.restart(resource.metadata.uid)
    }
    return .resource(resource)
  }

  private func reload(_ resource: Resource, _ context: HTTPContext) async throws {
    var processes = [resource]
    if resource.kind != V1.Process.kind {
      let replicas = try await DeploymentDriver(gateway.store).observe(resource.key)?.replicas ?? []
      processes = replicas.filter { !$0.isDeleting }.flatMap(\.containers).filter { !$0.isInit }.compactMap(\.process)
    }
    // A node without a daemon reports no pid.
    processes.removeAll { $0.processStatus.pid == nil && ($0.phase != "Running" || gateway.backend(of: $0) == nil) }
    guard !processes.isEmpty else {
      throw APIError(.failedPrecondition, "\(resource.kind.lowercased()) \(resource.metadata.name) is not running")
    }
    for process in processes where try await !gateway.relay(action: "reload", of: process, context) {
      let (uid, signal) = (process.metadata.uid, PosixSignal(rawValue: try ProcessSpec(process.spec).reloadSignal))
      guard let cell = await gateway.controller.host(of: uid) else { continue }
      do { try await node.host(of: cell).signal(cell: cell, process: uid, signal) } catch {
        throw APIError(node: error)
      }
    }
  }
}
