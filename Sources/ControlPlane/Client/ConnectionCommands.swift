import Arguments
import CommonSchema
import JSON
import Model

/// The commands that list and close the gateway's long-lived connections.
enum ConnectionCommands {
  static let list = Command(
    "connections", "List open terminals, tunnels and streams",
    options: [.json]
  ) { arguments in
    let answer = V1.OpenConnections(try await APIClient(arguments).call("GET", "/v1/connections"))
    var table = Table(["ID", "USER", "FROM", "AGE", "PATH"])
    let now = Timestamp.now()
    for item in answer.items {
      let age = Readable.age(now - (Timestamp(item.startedAt) ?? now))
      table.add([item.id, item.user, item.address, age, item.path].map { Readable.line($0) })
    }
    let text = answer.items.isEmpty ? "no connection is open\n" : table.text
    try Output.write(answer.json, arguments, or: text)
    return 0
  }

  static let end = Command(
    "disconnect", "Close open connections",
    operands: [Operand("ID", "connection ID from `aether user connections`", .atLeastOne)]
  ) { arguments in
    let client = try APIClient(arguments)
    for id in arguments.allOperands("ID") {
      _ = try await client.call("DELETE", "/v1/connections/" + APIClient.segment(id))
      try Output.write("connection \(id) ended\n")
    }
    return 0
  }
}
