import NodeClient
import Arguments
import Client

/// `aether exec`: runs a command inside a workload, connected to the streams of this program.
enum ExecCommand {
  static let exec = Command(
    "exec", "Run a command inside a workload",
    discussion: """
      examples:
        aether exec hello ps ax
        aether exec -it machine/dev /bin/sh
        aether exec shop/api -- ls -l /data    a container in one replica of a pod; shop alone: its first
      Options of aether go before the command; -- makes the boundary explicit.
      """,
    options: Attachment.options,
    operands: [Operand("NAME", "NAME, KIND/NAME or POD/CONTAINER", completion: .dynamic("workloads:exec"))],
    runsCommand: true
  ) { arguments in
    guard let program = arguments.rest.first else {
      throw UsageError("COMMAND is missing, as in: aether exec hello ps ax", path: arguments.path)
    }
    guard !program.hasPrefix("-") else { throw UsageError("unknown option \(program)", path: arguments.path) }
    let query = try Attachment.query(ofCommand: arguments)
    let client = try APIClient(arguments)
    let place = try await client.part(of: arguments.operand("NAME") ?? "", for: .exec)
    return try await Attachment(
      place.route, query: query,
      hasInput: arguments.flag("stdin") || arguments.flag("tty"), arguments, client
    ).run()
  }
}
