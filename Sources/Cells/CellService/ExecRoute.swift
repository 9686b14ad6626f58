import NodeAPI
import Gateway
import HTTPServer
import JSON
import Model
import Node

extension CellRoutes {
  /// Runs a command inside a cell.
  @Sendable func exec(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: "Cell", context)
    try ExecConnection.checkQuery(of: request)
    let command = try ExecConnection.command(of: request)
    let hasInput = try ExecConnection.hasInput(request)
    let cell = try await gateway.find(key).metadata.uid
    return try await ExecConnection.response(to: request) { [node] client in
      await ExecConnection.run(command, hasInput: hasInput, in: cell, of: node.host(of: cell), client)
    }
  }

}
