import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model

/// `aether network` and its subcommands.
enum NetworkCommands {
  static let command = Command(
    "network", "Manage networks, in which workloads reach each other by name",
    subcommands: [create] + KindCommands.all("networks") + [KindCommands.inspect("networks"), PruneCommand.networks]
  ).advising([
    "connect disconnect": "change spec.network of the workload with aether edit, or networks in its Compose file"
  ])

  private static let create = Command(
    "create", "Create a network",
    discussion: """
      examples:
        aether network create proxy
        aether network create --subnet 172.28.0.0/16 --internal backend
      For policies and bandwidth limits, declare it with `aether apply`; see `aether explain network`.
      """,
    options: [
      .value(
        "subnet", nil, "CIDR", "Range of addresses, for IPv4 or IPv6 [default: chosen by the node]", isRepeatable: true),
      .flag("internal", nil, "Block outbound traffic through this network"),
      .flag("ipv6", nil, "Also give members an IPv6 address"),
      .value("label", nil, "NAME=VALUE", "Add a label", isRepeatable: true),
      .value(
        "driver", "d", "NAME", "Either is a bridge, which spans the nodes of a cluster", choices: ["bridge", "overlay"]),
      .flag("attachable", nil, "Accepted for compatibility; every workload of the owner can join"),
    ],
    operands: [Operand("NAME", "name of the network")]
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let metadata = V1.Manifest.Metadata(name: name, labels: try labels(arguments))
    let manifest = V1.Manifest(
      apiVersion: "aether/v1", kind: V1.Network.kind, metadata: metadata, spec: try spec(arguments).json)
    _ = try await APIClient(arguments).call("POST", "/v1/networks", body: manifest.json)
    try Output.write("network \(name) created\n")
    return 0
  }.advising(["--gateway --ip-range": "the first address of --subnet is the gateway, and members get the others"])

  private static func spec(_ arguments: ParsedArguments) throws(UsageError) -> V1.Network.Spec {
    var spec = V1.Network.Spec.empty
    for subnet in arguments.all("subnet") {
      let field: V1.Network.Spec.Field = subnet.contains(":") ? .range6 : .range
      guard spec[field] == nil else {
        throw UsageError("--subnet is given twice; accepted: one for IPv4, and one for IPv6", path: arguments.path)
      }
      spec[field] = .string(subnet)
    }
    if arguments.flag("internal") { spec.internal = true }
    if arguments.flag("ipv6") { spec.ipv6 = true }
    return spec
  }

  private static func labels(_ arguments: ParsedArguments) throws(UsageError) -> V1.Labels {
    var labels: V1.Labels = [:]
    for text in arguments.all("label") {
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard !parts[0].isEmpty else {
        throw UsageError("--label is \"\(text)\"; accepted: NAME=VALUE", path: arguments.path)
      }
      labels[parts[0]] = parts.count > 1 ? parts[1] : ""
    }
    return labels
  }
}
