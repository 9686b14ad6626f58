import Arguments
import Client
import ClusterSchema
import CommonSchema
import JSON
import Model

/// Commands that add machines to a cluster, and take them out.
enum JoinCommands {
  static let all = [token, tokens, revoke, join, status, leave, remove, recover]

  private static let timeout = Option.value("timeout", nil, "TIME", "How long to wait", default: "2m")

  private static let token = Command(
    "token", "Create a token that lets a host join the cluster",
    discussion: """
      For administrators, on a control plane. Anyone who has the token can add a node, which then receives
      workloads and their secrets.

      example:
        aether node token | ssh new-host sudo aether node join -
      """,
    options: [
      .value("ttl", nil, "TIME", "How long the token is valid", default: "1h").aliased("for"),
      .value("uses", nil, "COUNT", "Number of hosts that may join with the token", default: "1"),
      .value("label", nil, "KEY=VALUE", "Label for the nodes that join with the token", isRepeatable: true),
      .flag("control-plane", nil, "Create a token for an additional control plane; needs etcd"), .json,
    ]
  ) { arguments in
    let (ttl, count) = (arguments.value("ttl") ?? "", arguments.value("uses") ?? "")
    guard let milliseconds = Quantity.parse(ttl, .duration), (1000...31_536_000_000).contains(milliseconds) else {
      throw UsageError("--ttl is \"\(ttl)\"; accepted: 1s to 365d", path: arguments.path)
    }
    guard let uses = Int64(count) else {
      throw UsageError("--uses is \"\(count)\"; accepted: a number", path: arguments.path)
    }
    let body: JSON = [
      "lifetimeSeconds": .integer(milliseconds / 1000), "uses": .integer(uses), "labels": try labels(arguments),
      "controlPlane": .bool(arguments.flag("control-plane")),
    ]
    let answer = try await APIClient(arguments).call("POST", "/v1/cluster/tokens", body: body)
    try Output.write(answer, arguments, or: (V1.JoinToken(answer).token ?? "") + "\n")
    return 0
  }

  private static let tokens = Command("tokens", "List the join tokens that can still be used", options: [.json]) {
    arguments in
    let answer = try await APIClient(arguments).call("GET", "/v1/cluster/tokens")
    var table = Table(["ID", "FOR", "USES LEFT", "EXPIRES", "CREATED BY", "LABELS"])
    for token in V1.ListJoinTokensAnswer(answer).items {
      table.add([
        token.id, token.controlPlane ? "control plane" : "worker", "\(token.uses)", "\(token.expiresAt)",
        Readable.whole(token.createdBy), token.labels.map { "\($0)=\($1)" }.joined(separator: ","),
      ])
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }

  private static let revoke = Command(
    "revoke", "Revoke a join token; nodes that joined with it are not affected",
    operands: [Operand("ID", "token ID from `aether node tokens`")]
  ) { arguments in
    let id = arguments.operand("ID") ?? ""
    _ = try await APIClient(arguments).call("DELETE", "/v1/cluster/tokens/" + APIClient.segment(id))
    try Output.write("token \(id) revoked\n")
    return 0
  }

  private static let join = Command(
    "join", "Join this host to a cluster",
    discussion: """
      Run this on the new host. Its daemon must be running and have no resources, and restarts in place.
      On an existing worker, it fetches a new certificate and the current addresses of the control planes.
      """,
    options: [
      .value("name", nil, "NAME", "Name of the node [default: the host name]"),
      .value("label", nil, "KEY=VALUE", "Label for the node", isRepeatable: true),
      .value(
        "through", nil, "HOST:PORT", "Always connect to the control planes at this address, such as a load balancer",
        isRepeatable: true),
      .value(
        "listen", nil, "ADDRESS:PORT",
        "Address at which an additional control plane listens for nodes [default: 0.0.0.0:7444]"),
      .value(
        "address", nil, "HOST",
        "Name or IP address at which other control planes reach this one [default: the one from which it connects]"),
      timeout,
    ],
    operands: [
      Operand("TOKEN", "token from `aether node token`, or - for standard input, which hides it from other accounts")
    ]
  ) { arguments in
    let (client, deadline) = (try APIClient(arguments), try Waiting.deadline(arguments))
    var token = arguments.operand("TOKEN") ?? ""
    if token == "-" { token = String(decoding: try File.read("-") ?? [], as: UTF8.self) }
    let body = V1.ClusterJoin(
      token: token, name: arguments.value("name"), labels: Members(try labels(arguments)),
      through: arguments.all("through"),
      listen: arguments.value("listen"), address: arguments.value("address"))
    let name = V1.ClusterChange(try await client.call("POST", "/v1/cluster/join", body: body.json)).node
    try await waitForRestart(client, deadline) { $0.connected == true }
    try Output.write("node \(name) joined\n")
    await AvailabilityCommands.warnAboutMembers(client)
    return 0
  }

  private static let status = Command("status", "Show this host's role and status in its cluster", options: [.json]) {
    arguments in
    let state = V1.ClusterPlace(try await APIClient(arguments).call("GET", "/v1/cluster"))
    let lines = [statusLine(state)] + AvailabilityCommands.statusLines(state)
    try Output.write(state.json, arguments, or: lines.joined(separator: "\n") + "\n")
    return state.connected == false ? 1 : 0
  }

  private static let leave = Command(
    "leave", "Leave the cluster and make this worker a standalone host again",
    discussion: "Run this on the worker, after `aether node drain`. The daemon restarts in place.",
    options: [.flag("force", nil, "Stop the remaining workloads and delete their data"), timeout]
  ) { arguments in
    let (client, deadline) = (try APIClient(arguments), try Waiting.deadline(arguments))
    let answer = V1.ClusterChange(
      try await client.call("POST", "/v1/cluster/leave", body: ["force": .bool(arguments.flag("force"))]))
    try await waitForRestart(client, deadline) { !$0.clustered }
    let name = answer.node
    try Output.write("node \(name) left\n")
    if answer.removed != true {
      Output.error(
        "the cluster still lists it; unless another host is \(name), run `aether node remove \(name)` there")
    }
    return 0
  }

  private static let remove = Command(
    "remove", "Remove a node from the cluster; a worker's certificate is revoked immediately", aliases: ["delete"],
    discussion: """
      Run `aether node drain` first to move workloads with their data. Otherwise, workloads with
      onNodeLoss: move start on other nodes without their data. Those with onNodeLoss: wait, the default
      for resources with data, stay Unknown until you delete them or set move.
      A removed control plane loses its access to etcd and no longer starts, so its data cannot move afterwards.
      One that still has data is removed only with --force. If its daemon runs, it erases its keys.
      """,
    options: [.flag("force", nil, "Remove a control plane even if it has data"), timeout],
    operands: [Operand("NAME", "node name", completion: .dynamic("kind:nodes"))]
  ) { arguments in
    let (client, deadline) = (try APIClient(arguments), try Waiting.deadline(arguments))
    let name = arguments.operand("NAME") ?? ""
    let path = "/v1/nodes/" + APIClient.segment(name)
    let query = arguments.flag("force") ? "?purge=true" : ""
    let removed = V1.Resource(try await client.call("DELETE", path + query)).metadata
    if let cause = removed.annotations["aether/etcd-access"] {
      Output.error("warning: \(name) can still read and write etcd, since \(cause); revoke its access there")
    }
    try await Waiting.poll(deadline) {
      do {
        let node = try await client.resource(path)
        return (node.metadata.uid != removed.uid, "node \(name) is revoked; \(node.commonStatus.message ?? "")")
      } catch let error as APIError where error.code == .notFound { return (true, "") }
    }
    try Output.write("node \(name) removed\n")
    await AvailabilityCommands.warnAboutMembers(client)
    return 0
  }

  private static let recover = Command(
    "recover", "After a restore, recreate the resources for data that workers have but the store lacks",
    discussion: """
      Workers that have seen later changes than the restored store leave their workloads untouched and
      wait for this command. It recreates their volumes, agents, machines, automata and apps from the
      workers' copies. Run it when all workers are connected.
      """,
    options: [
      .flag("dry-run", nil, "Only list the resources"),
      .value(
        "prefer", nil, "NODE", "Keep this node's copy when several nodes have one", isRepeatable: true,
        completion: .dynamic("kind:nodes")),
      .flag("discard", nil, "Delete the resources and their data instead"), .json,
    ]
  ) { arguments in
    let isDryRun = arguments.flag("dry-run")
    let body: JSON = [
      "discard": .bool(arguments.flag("discard")), "dryRun": .bool(isDryRun),
      "prefer": .array(arguments.all("prefer").map(JSON.string)),
    ]
    let answer = V1.ClusterRecovery(try await APIClient(arguments).call("POST", "/v1/cluster/recover", body: body))
    let (nodes, items) = (answer.nodes.joined(separator: ", "), answer.items)
    var table = Table(["OWNER", "KIND", "NAME", "NODE", "CHANGE", "KEPT", "ALSO ON"])
    for item in items {
      table.add(
        [item.owner, item.kind, item.name, item.node, item.change].map(Readable.whole)
          + [item.kept ? "yes" : "no", item.rivals.joined(separator: ",")])
    }
    let counts = "\(items.count(where: \.kept)) of \(items.count) \(isDryRun ? "would be " : "")kept"
    let summary = nodes.isEmpty ? "no connected worker waits for recovery" : "\(nodes): \(counts)"
    try Output.write(answer.json, arguments, or: (items.isEmpty ? "" : table.text) + summary + "\n")
    return 0
  }

  private static func statusLine(_ state: V1.ClusterPlace) -> String {
    guard state.clustered else { return "a standalone node" }
    let start = "node \(state.node ?? ""), \(state.role)"
    guard state.role != "leader" else { return start }
    return state.connected == true
      ? "\(start), connected to \(Readable.whole(state.leader ?? ""))"
      : "\(start), not connected: \(Readable.whole(state.problem ?? "it is connecting"))"
  }

  /// Polls the restarting daemon until it answers with a cluster state that satisfies `isDone`.
  private static func waitForRestart(
    _ client: APIClient, _ deadline: ContinuousClock.Instant, until isDone: (V1.ClusterPlace) -> Bool
  ) async throws {
    try await Waiting.poll(deadline) {
      guard let state = try? V1.ClusterPlace(await client.call("GET", "/v1/cluster")) else {
        return (false, "the daemon has not responded since its restart; see its log")
      }
      return (isDone(state), statusLine(state))
    }
  }

  /// Parses the `--label KEY=VALUE` options into a JSON object.
  private static func labels(_ arguments: ParsedArguments) throws(UsageError) -> JSON {
    var labels: JSONObject = [:]
    for word in arguments.all("label") {
      let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2 else {
        throw UsageError("--label is \"\(word)\"; accepted: KEY=VALUE", path: arguments.path)
      }
      labels[parts[0]] = .string(parts[1])
    }
    return .object(labels)
  }
}
