import CommonSchema
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import KubernetesClient
import Model
import Node
import NodeAPI
import Store
import Tunnels
import WebSocket

/// A container of a pod, as the status of a cell or process names it.
struct ContainerAddress: Sendable {
  let client: KubernetesClient
  let pod: String
  /// `nil`: the pod as a whole.
  let container: String?

  init(_ view: some ResourceView, _ client: KubernetesClient) throws(APIError) {
    let resource = view.untyped
    guard let pod = resource.record.pod else {
      let message = resource.commonStatus.message ?? "on Kubernetes it exists only while a process runs in it"
      throw APIError(
        .failedPrecondition, "\(resource.kind.lowercased()) \(resource.metadata.name) is not running: \(message)")
    }
    (self.client, self.pod, container) = (client, pod, resource.record.container)
  }

  init(pod: String, container: String, _ client: KubernetesClient) {
    (self.client, self.pod, self.container) = (client, pod, container)
  }

  func exec(_ command: [String], hasInput: Bool, hasTerminal: Bool = false) async throws(APIError) -> PodCommand {
    guard container != nil else {
      throw APIError(.failedPrecondition, "a replica runs nothing itself; name a container")
    }
    do {
      return try await client.exec(
        pod: pod, container: container, command: command, hasInput: hasInput, hasTerminal: hasTerminal)
    } catch { throw APIError(error) }
  }

  func connect(toPort port: UInt16) async throws(APIError) -> PodPort {
    do { return try await client.portForward(pod: pod, port: port) } catch { throw APIError(error) }
  }
}

extension APIError {
  /// Its status is not passed on: a 401 or 403 there is about the daemon, not about our caller.
  init(_ error: KubernetesError) {
    self.init([400, 404].contains(error.code) ? .failedPrecondition : .unavailable, "Kubernetes: \(error.message)")
  }

  static func notOnKubernetes(_ parameter: String, _ advice: String) -> APIError {
    APIError(.invalid, "\(parameter) is not available on Kubernetes; \(advice)", field: parameter)
  }
}

/// The routes of cells, processes and volumes, for those on Kubernetes.
struct ContainerRequests: Sendable {
  let request: HTTPRequest
  let resource: Resource
  let client: KubernetesClient
  let store: ResourceStore

  /// - Returns: `nil` for a route that needs no node.
  func response(route pattern: String) async throws -> HTTPResponse? {
    switch pattern {
    case "/v1/processes/{name}/logs": return try logs()
    case "/v1/processes/{name}/control": return try await control()
    case "/v1/cells/{name}/exec": return try await exec()
    case "/v1/cells/{name}/port-forward": return try forwardPort()
    case "/v1/cells/{name}/files": return try await request.method == .put ? writeFiles() : readFiles()
    case "/v1/volumes/{name}/files":
      throw APIError(
        .failedPrecondition,
        "volume \(resource.metadata.name) is on Kubernetes; use `aether cp` with a cell that mounts it, or a VolumeSnapshot"
      )
    default: return try await machineResponse(route: pattern)
    }
  }

  private func logs() throws -> HTTPResponse {
    let log = try LogRequest(request, hasPrevious: true)
    guard log.query.stream == nil else { throw APIError.notOnKubernetes("stream", "its logs mix both") }
    guard !log.isPrevious || resource.restarts > 0 else {
      throw APIError(.failedPrecondition, "process \(resource.metadata.name) has no previous log: it has not restarted")
    }
    return log.response(ContainerLog(of: resource, log.query, onlyPrevious: log.isPrevious, client, store)) { [self] in
      try await store.wait(for: resource) {
        $0.observedGeneration == $0.metadata.generation && ["Completed", "Failed"].contains($0.phase)
      }
    }
  }

  /// Only restarts and reloads get here; the other actions change the specification.
  private func control() async throws -> HTTPResponse {
    guard try await request.document()["action"] == "restart" else {
      throw APIError.notOnKubernetes("reload", "it sends no signals; use `aether restart`, or `aether exec` with kill")
    }
    for _ in 0..<20 {
      let process = try await store.get(V1.Process.self, resource.key)
      // In the store, so that the request outlasts this daemon.
      var record = process.record
      record.turn += 1
      var status = process.status
      status.kubernetes = record
      if process.spec.stopped != true {
        status.phase = "Starting"
        status[.conditions] = nil
      }
      do throws(StoreError) {
        return .resource(
          try await store.updateStatus(process.key, expected: process.metadata.revision, status: status.json))
      } catch .conflict {}
    }
    throw APIError(.conflict, "process \(resource.metadata.name) keeps changing")
  }

  private func exec() async throws -> HTTPResponse {
    try ExecConnection.checkQuery(of: request)
    let (command, hasInput) = (try ExecConnection.command(of: request), try ExecConnection.hasInput(request))
    guard command.userName == nil else { throw APIError.notOnKubernetes("user", "commands run as the container's") }
    var words = command.arguments
    // Kubernetes takes nothing but the words.
    if !command.inherited.contains(.directory) {
      words = ["sh", "-c", #"cd -- "$0" && exec "$@""#, command.directory] + words
    }
    if !command.environment.isEmpty {
      words = ["env", "--"] + command.environment.map { "\($0)=\($1)" }.sorted() + words
    }
    let (address, terminal) = (try ContainerAddress(resource, client), command.terminal)
    return try await ExecConnection.response(to: request) { [words] client in
      do throws(APIError) {
        let session = ContainerCommand(try await address.exec(words, hasInput: hasInput, hasTerminal: terminal != nil))
        // Fails when the command has ended already.
        if let terminal { try? await session.resize(terminal) }
        return await ExecConnection.run(session, client)
      } catch { return error.json() }
    }
  }

  private func forwardPort() throws -> HTTPResponse {
    // Kubernetes connects from loopback in any case.
    let wanted = try PortRequest(request)
    return try wanted.response { [self] _, relay in
      await relay(try await ContainerAddress(resource, client).connect(toPort: wanted.port))
    }
  }
}
