import Async
import CommonSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import KubernetesClient
import MachinesSchema
import Model
import Node
import NodeAPI
import Store

/// The routes of machines, for those on Kubernetes.
extension ContainerRequests {
  func machineResponse(route pattern: String) async throws -> HTTPResponse? {
    switch pattern {
    case "/v1/machines/{name}/logs": return try machineLogs()
    case "/v1/machines/{name}/exec": return try await machineExec()
    case "/v1/machines/{name}/console", "/v1/machines/{name}/api":
      throw APIError(.failedPrecondition, "Kubernetes gives no access to a pod's guest; use `aether machine exec`")
    default: return nil
    }
  }

  private func machineLogs() throws -> HTTPResponse {
    let log = try LogRequest(request, further: ["console"])
    guard log.query.stream == nil else { throw APIError.notOnKubernetes("stream", "its logs mix both") }
    guard try !request.queryFlag("console"), Typed<V1.Machine>(resource)?.spec.process != nil else {
      throw APIError.notOnKubernetes("console", "a machine there has only the log of its spec.process")
    }
    return log.response(ContainerLog(of: resource, log.query, client, store)) { [self] in
      try await store.wait(for: resource) { $0.phase == "Stopped" }
    }
  }

  private func machineExec() async throws -> HTTPResponse {
    try ExecConnection.checkQuery(of: request, further: ["entrypoint", "remove"])
    for name in ["entrypoint", "remove"] where try request.queryFlag(name) {
      throw APIError.notOnKubernetes(name, "declare a machine with spec.process and spec.autoRemove")
    }
    let (command, hasInput) = (try ExecConnection.command(of: request), try ExecConnection.hasInput(request))
    return try await ExecConnection.response(to: request) { [self] peer in
      do {
        let address = try await ContainerAddress(running(peer), client)
        let session = try await ToolboxCommand(command, in: address)
        try await peer.send(.ready, [])
        return await ExecConnection.run(command, hasInput: hasInput, peer) { session }
      } catch { return APIError(wrapping: error).json() }
    }
  }

  /// Waits while it starts.
  private func running(_ peer: any ExecClient) async throws -> Typed<V1.Machine> {
    var machine = resource
    while machine.isStarting {
      try await peer.requirePresence()
      try await withTimeout(.seconds(1)) { try await store.wait(for: resource) { !$0.isStarting } }
      machine = try await store.get(resource.key)
    }
    guard let running = Typed<V1.Machine>(machine), running.status.booted != nil else {
      let reason = [machine.phase ?? "", machine.commonStatus.message ?? ""].filter { !$0.isEmpty }.joined(
        separator: ": ")
      throw APIError(.failedPrecondition, "machine \(machine.metadata.name) is not running: \(reason)")
    }
    return running
  }
}

extension Resource {
  fileprivate var isStarting: Bool { observedGeneration < metadata.generation || phase == "Starting" }
}
