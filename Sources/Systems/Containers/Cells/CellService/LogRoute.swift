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
  @Sendable func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Process.kind, context)
    let log = try LogRequest(request)
    let process = try await gateway.find(key)
    guard let cell = await gateway.controller.host(of: process.metadata.uid) else {
      throw APIError(.failedPrecondition, "process \(process.metadata.name) has not been started yet")
    }
    let lines: any LogSource
    do {
      lines = try await node.host(of: cell).readLog(cell: cell, process: process.metadata.uid, log.query)
    } catch { throw APIError(node: error) }
    return log.response(lines) { [self] in try await gateway.store.wait(for: process) { $0.hasEnded } }
  }
}

extension Resource {
  /// Whether the process has ended and will not run again as it is declared now.
  fileprivate var hasEnded: Bool {
    commonStatus.observedGeneration == metadata.generation && (phase == "Completed" || phase == "Failed")
  }
}
