import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model

/// `aether scale`, which sets the number of replicas of a deployment or pod.
enum ScaleCommand {
  static let command = Command(
    "scale", "Set the number of replicas of a deployment or pod",
    discussion: """
      The next apply of its file sets the number in that file again.
      examples:
        aether scale web 3
        aether scale pod shop --replicas 0
      """,
    options: [
      .value("replicas", nil, "COUNT", "Number of replicas, instead of COUNT"),
      .flag("share-volumes", nil, "Let the replicas write to the same volumes at once; this destroys a database"),
      .json,
    ] + ControlCommands.waitOptions,
    operands: [
      Operand("NAME", "NAME or KIND/NAME", completion: .dynamic("workloads:scale")),
      Operand("COUNT", "number of replicas", .any),
    ]
  ) { arguments in
    var name = arguments.operand("NAME") ?? ""
    var counts = arguments.allOperands("COUNT") + arguments.all("replicas")
    // Accept `aether scale pod shop 3` as well as `aether scale pod/shop 3`.
    if counts.count == 2, ["deployment", "deployments", "pod", "pods"].contains(name) {
      name += "/" + counts.removeFirst()
    }
    guard counts.count == 1 else { throw UsageError("give either COUNT or --replicas", path: arguments.path) }
    guard let count = Int64(counts[0]), count >= 0 else {
      throw UsageError("COUNT is \"\(counts[0])\"; accepted: a number such as 3", path: arguments.path)
    }
    let deadline = try Waiting.deadline(arguments)
    let client = try APIClient(arguments)
    let target = try await client.part(of: name, for: .scale)
    var body: JSONObject = ["replicas": .integer(count)]
    if arguments.flag("share-volumes") { body["shareVolumes"] = true }
    let scaled = V1.Resource(try await client.call("POST", target.route, body: .object(body)))
    if let warning = scaled.commonStatus.notice { Output.error("warning: " + warning) }
    let waits = !arguments.flag("no-wait")
    if waits { try await RolloutCommands.follow(target, after: nil, client, deadline) }
    try await ControlCommands.report(target, waits ? "scaled to \(count)" : "is scaling to \(count)", arguments, client)
    return 0
  }
}
