import Gateway
import HTTPServer
import Model
import Node

/// The parameters of a request to run a command.
extension ExecConnection {
  /// - Parameter further: parameters that the caller reads.
  public static func checkQuery(of request: HTTPRequest, further: Set<String> = []) throws(APIError) {
    let interactive = request.method == .post ? [] : ["tty", "stdin", "columns", "rows"]
    try request.checkQuery(further.union(interactive + ["user", "directory"]), repeatable: ["command", "env"])
  }

  public static func hasInput(_ request: HTTPRequest) throws(APIError) -> Bool {
    try request.queryFlag("stdin") || request.method == .post
  }

  public static func terminal(of request: HTTPRequest) throws(APIError) -> ProcessConfiguration.Terminal? {
    let columns = UInt16(try request.queryInteger("columns", 1...65_535) ?? 80)
    let rows = UInt16(try request.queryInteger("rows", 1...65_535) ?? 24)
    return try request.queryFlag("tty") ? .init(rows: rows, columns: columns) : nil
  }

  /// The program, its user, directory and variables.
  public static func command(of request: HTTPRequest, usesEntryPoint: Bool = false) throws(APIError)
    -> ProcessConfiguration
  {
    let words = request.query("command")
    guard words.count <= 256, usesEntryPoint || words.first?.isEmpty == false else {
      throw .invalid("command", "has \(words.count) words", accepted: "1 to 256, the first not empty")
    }
    var command = ProcessConfiguration(id: "exec", arguments: words)
    command.terminal = try terminal(of: request)
    command.inherited = [.directory, .user, .capabilities]
    if usesEntryPoint { command.inherited.insert(.entryPoint) }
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
