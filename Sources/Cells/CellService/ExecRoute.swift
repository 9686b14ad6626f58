import Gateway
import HTTPServer
import JSON
import Model
import Node
import WebSocket

extension CellRoutes {
  /// Runs a command inside a cell over a WebSocket.
  @Sendable func exec(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: "Cell", context)
    try request.checkQuery(["tty", "stdin", "columns", "rows", "user", "directory"], repeatable: ["command", "env"])
    let command = try CellRoutes.command(of: request)
    let hasInput = try request.queryFlag("stdin")
    let cell = try await gateway.find(key).metadata.uid
    // A request that is not a WebSocket upgrade must not start anything, so the command starts after the handshake.
    return try WebSocketUpgrade.response(to: request, configuration: ExecConnection.configuration) { [node] socket in
      let exit = await ExecConnection.run(command, hasInput: hasInput, in: cell, of: node, socket)
      try await socket.send([ExecChannel.exit.rawValue] + exit.bytes())
    }
  }

  static func terminal(of request: HTTPRequest) throws(APIError) -> ProcessConfiguration.Terminal? {
    let columns = UInt16(try request.queryInteger("columns", 1...65_535) ?? 80)
    let rows = UInt16(try request.queryInteger("rows", 1...65_535) ?? 24)
    return try request.queryFlag("tty") ? .init(rows: rows, columns: columns) : nil
  }

  /// The program, its user, directory and variables.
  private static func command(of request: HTTPRequest) throws(APIError) -> ProcessConfiguration {
    let words = request.query("command")
    guard (1...256).contains(words.count), words.first?.isEmpty == false else {
      throw .invalid("command", "has \(words.count) words", accepted: "1 to 256, the first not empty")
    }
    var command = ProcessConfiguration(id: "exec", arguments: words)
    command.terminal = try terminal(of: request)
    command.inherited = [.directory, .user, .capabilities]
    command.userName = request.query("user").first
    if let directory = request.query("directory").first {
      command.directory = directory
      command.inherited.remove(.directory)
    }
    for variable in request.query("env") {
      let name = String(variable.prefix { $0 != "=" })
      guard !name.isEmpty, name.count < variable.count else {
        throw .invalid("env", "is \"\(variable.prefix(80))\"", accepted: "NAME=VALUE")
      }
      command.environment[name] = String(variable.dropFirst(name.count + 1))
    }
    return command
  }
}
