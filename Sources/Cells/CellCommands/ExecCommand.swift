import Arguments
import Client

/// `aether exec`: runs a command inside a cell, connected to the streams of this program.
enum ExecCommand {
  static let exec = Command(
    "exec", "Run a command inside a cell",
    discussion: """
      examples:
        aether exec hello -- ps ax
        aether exec -it hello -- /bin/sh
      """,
    options: Attachment.options, operands: [Operand("CELL", "such as hello", completion: .dynamic("cells"))]
  ) { arguments in
    guard !arguments.rest.isEmpty else {
      throw UsageError("-- COMMAND is missing, as in: aether exec hello -- ps ax", path: arguments.path)
    }
    let variables = try arguments.all("env").compactMap { try RunOptions.variable($0, arguments) }.map { "\($0)=\($1)" }
    let query = [
      ("command", arguments.rest), ("user", arguments.all("user")), ("directory", arguments.all("workdir")),
      ("env", variables),
    ]
    return try await Attachment(
      "/v1/cells/\(APIClient.segment(arguments.operand("CELL") ?? ""))/exec",
      query: query.flatMap { name, values in values.map { "\(name)=\(APIClient.segment($0))" } },
      hasInput: arguments.flag("stdin") || arguments.flag("tty"), arguments, APIClient(arguments)
    ).run()
  }
}
