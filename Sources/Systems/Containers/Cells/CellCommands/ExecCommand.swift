import NodeClient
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
        aether exec shop/api -- ls /data    a container in one replica of a pod; shop alone: its first
      """,
    options: Attachment.options,
    operands: [
      Operand(
        "CELL", "such as hello; or a deployment, pod, POD/CONTAINER, machine or agent", completion: .dynamic("cells"))
    ]
  ) { arguments in
    guard !arguments.rest.isEmpty else {
      throw UsageError("-- COMMAND is missing, as in: aether exec hello -- ps ax", path: arguments.path)
    }
    let (query, client) = (try Attachment.query(ofCommand: arguments), try APIClient(arguments))
    let place = try await client.part(of: arguments.operand("CELL") ?? "", for: .exec)
    return try await Attachment(
      place.route, query: query,
      hasInput: arguments.flag("stdin") || arguments.flag("tty"), arguments, client
    ).run()
  }
}
