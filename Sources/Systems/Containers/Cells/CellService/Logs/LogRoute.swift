import ClusterAPI
import CommonSchema
import ContainersSchema
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Node
import NodeAPI
import Store

extension CellRoutes {
  /// Serves the log of a process. It relays the request itself, since a previous log may be on another node than the
  /// process.
  @Sendable func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Process.kind, context)
    let log = try LogRequest(request, hasPrevious: true)
    if log.isPrevious { return try await previousLog(of: key, log, request, context) }
    return try await currentLog(of: gateway.store.get(key), log, request, context)
  }

  func currentLog(of process: Resource, _ log: LogRequest, _ request: HTTPRequest, _ context: HTTPContext)
    async throws -> HTTPResponse
  {
    if let response = try await relayLog(of: process, request, context) { return response }
    return log.response(try await readLog(of: process, log.query)) { [self] in
      try await gateway.store.wait(for: process) { $0.hasEnded }
    }
  }

  /// Forwards the request to the node of the process. Returns `nil` if the process is on this node.
  func relayLog(of process: Resource, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse? {
    try await gateway.relay?.respond(to: request, context, route: "/v1/processes/{name}/logs", about: process)
  }

  func readLog(of process: Resource, _ query: LogQuery) async throws -> any LogSource {
    guard let cell = await gateway.controller.host(of: process.metadata.uid) else {
      throw APIError(.failedPrecondition, "process \(process.metadata.name) has not been started yet")
    }
    do { return try await node.host(of: cell).readLog(cell: cell, process: process.metadata.uid, query) } catch {
      throw APIError(node: error)
    }
  }
}

extension Resource {
  /// Whether the process has ended and will not run again as it is declared now.
  fileprivate var hasEnded: Bool {
    commonStatus.observedGeneration == metadata.generation && (phase == "Completed" || phase == "Failed")
  }
}
