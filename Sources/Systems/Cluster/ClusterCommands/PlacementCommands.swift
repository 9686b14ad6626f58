import Arguments
import Client
import ClusterSchema
import CommonSchema
import JSON
import Model

/// Commands that decide which work a node gets.
enum PlacementCommands {
  static let all = [cordon, uncordon, drain, spread, label, taint]

  private static let name = Operand("NAME", "node name", completion: .dynamic("kind:nodes"))

  private static let cordon = Command("cordon", "Mark a node as unschedulable", operands: [name]) { arguments in
    try await editNode(arguments, "cordoned") { $0.spec.cordoned = true }
  }

  private static let uncordon = Command(
    "uncordon", "Mark a node as schedulable again, after cordon or drain",
    discussion: "Workloads that have moved to other nodes do not move back until you run `aether node spread`.",
    operands: [name]
  ) { arguments in
    try await editNode(arguments, "uncordoned") { node in
      node.spec.cordoned = false
      node.spec.drain = false
    }
  }

  private static let drain = Command(
    "drain", "Move all workloads off a node, with their data",
    discussion: """
      It first names the replicas that must stop before their successors start, so that requests may fail.
      Draining continues after this command exits, until you run `aether node uncordon`.
      """,
    options: [
      .flag("dry-run", nil, "Only list the replicas that would stop first"),
      .flag("no-wait", nil, "Do not wait until the node is empty"),
      .value("timeout", nil, "TIME", "How long to wait", default: "30m"),
    ], operands: [name]
  ) { arguments in
    let (client, deadline) = (try APIClient(arguments), try Waiting.deadline(arguments))
    if arguments.flag("dry-run") {
      let replicas = try await downtime(arguments, client)
      var table = Table(["OWNER", "REPLICA", "STOPS FIRST BECAUSE"])
      for replica in replicas { table.add([replica.owner, replica.name, replica.reason].map(Readable.whole)) }
      try Output.write(replicas.isEmpty ? "no replica stops before its successor starts\n" : table.text)
      return 0
    }
    // An older daemon cannot tell, which must not prevent the drain.
    for replica in (try? await downtime(arguments, client)) ?? [] {
      let warning = "replica \(replica.name) of \(replica.owner) stops before its successor starts: \(replica.reason)"
      Output.error("warning: " + Readable.whole(warning))
    }
    _ = try await editNode(arguments, "is draining") { $0.spec.drain = true }
    guard !arguments.flag("no-wait") else { return 0 }
    var lastPrinted = ""
    var lastPrintedAt = ContinuousClock.now
    try await Waiting.poll(deadline) {
      let node = Fetched<V1.Node>(answer: try await client.resource(path(arguments)))
      guard node.spec.drain else { throw APIError(.conflict, "the drain was cancelled") }
      let status = node.status
      let left = status.allocated?.workloads ?? 0
      let isAway = status.phase == "Unreachable"
      let why = status.message ?? (isAway ? "the node is unreachable" : nil)
      let state = "\(left) left" + (why.map { "; \(Readable.whole($0))" } ?? "")
      if state != lastPrinted, lastPrintedAt + .seconds(1) < .now {
        Output.error(state)
        lastPrinted = state
        lastPrintedAt = .now
      }
      return (node.isObserved && (status.phase == "Drained" || isAway && left == 0), state)
    }
    try Output.write("node \(arguments.operand("NAME") ?? "") drained\n")
    return 0
  }

  /// Returns the replicas that a drain of the node would stop before their successors start.
  private static func downtime(_ arguments: ParsedArguments, _ client: APIClient) async throws -> [V1.NodeDowntime.Item]
  {
    V1.NodeDowntime(try await client.call("GET", path(arguments) + "/downtime")).items
  }

  private static let spread = Command(
    "spread", "Move replicas from crowded nodes to emptier ones, such as one that is new or back",
    discussion: """
      Each replica leaves when its replacement is ready. Replicas that have data or `rollout.surge: 0`,
      and workloads that are not replicas, stay where they are.
      """,
    options: [
      .flag("dry-run", nil, "Only list the replicas"), .flag("no-wait", nil, "Do not wait until they have left"),
      .value("timeout", nil, "TIME", "How long to wait", default: "30m"), .json,
    ]
  ) { arguments in
    let client = try APIClient(arguments)
    let deadline = try Waiting.deadline(arguments)
    func spread(isDryRun: Bool) async throws -> V1.ClusterSpread {
      V1.ClusterSpread(try await client.call("POST", "/v1/cluster/spread", body: ["dryRun": .bool(isDryRun)]))
    }
    let answer = try await spread(isDryRun: arguments.flag("dry-run"))
    let items = answer.items
    var table = Table(["OWNER", "REPLICA", "LEAVES"])
    for item in items { table.add([item.owner, item.name, item.node].map(Readable.whole)) }
    try Output.write(answer.json, arguments, or: items.isEmpty ? "no replica has a better node\n" : table.text)
    guard !items.isEmpty, !arguments.flag("dry-run"), !arguments.flag("no-wait") else { return 0 }
    var lastPrinted = items.count
    try await Waiting.poll(deadline) {
      let left = try await spread(isDryRun: true).items.count(where: \.leaving)
      if exchange(&lastPrinted, with: left) != left, left > 0 { Output.error("\(left) left") }
      if left > 0 { try await Task.sleep(for: .seconds(1)) }
      return (left == 0, "\(left) replicas wait for their replacements")
    }
    Output.error("replicas spread")
    return 0
  }

  private static let label = Command(
    "label", "Set or remove node labels, which workloads use to select nodes",
    operands: [name, Operand("LABEL", "KEY=VALUE, or KEY- to remove it", .atLeastOne)]
  ) { arguments in
    try await editNode(arguments, "labelled") { node in
      var labelled = node.untyped
      for word in arguments.allOperands("LABEL") {
        let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        if parts.count == 2 {
          labelled.metadata.labels[parts[0]] = parts[1]
        } else if word.hasSuffix("-") {
          guard labelled.metadata.labels[String(word.dropLast())].take() != nil else {
            throw APIError(.notFound, "the node has no declared label \(word.dropLast())")
          }
        } else {
          throw UsageError("LABEL is \"\(word)\"; accepted: KEY=VALUE, KEY-", path: arguments.path)
        }
      }
      node = Fetched(answer: labelled)
    }
  }

  private static let taint = Command(
    "taint", "Set or remove taints, which repel workloads that do not tolerate them",
    discussion: """
      EFFECT is noSchedule (the default), preferNoSchedule, or noExecute, which also evicts running
      workloads.
      """,
    operands: [name, Operand("TAINT", "KEY[=VALUE][:EFFECT], or KEY- to remove it", .atLeastOne)]
  ) { arguments in
    try await editNode(
      arguments, arguments.allOperands("TAINT").allSatisfy { $0.hasSuffix("-") } ? "untainted" : "tainted"
    ) { node in
      var taints = node.spec.taints
      for word in arguments.allOperands("TAINT") {
        let isRemoval = word.hasSuffix("-")
        let parts = word.dropLast(isRemoval ? 1 : 0).split(
          separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        let pair = parts[0].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard !isRemoval || taints.contains(where: { $0.key == pair[0] }) else {
          throw APIError(.notFound, "the node has no taint \(pair[0])")
        }
        taints.removeAll { $0.key == pair[0] }
        guard !isRemoval else { continue }
        var taint = V1.Node.Spec.Taint(key: pair[0], value: pair.count == 2 ? pair[1] : nil)
        // Kubernetes spells them with a capital.
        if parts.count == 2 { taint[.effect] = .string(parts[1].prefix(1).lowercased() + parts[1].dropFirst()) }
        taints.append(taint)
      }
      node.spec.taints = taints
    }
  }

  private static func path(_ arguments: ParsedArguments) -> String {
    "/v1/nodes/" + APIClient.segment(arguments.operand("NAME") ?? "")
  }

  /// Reads the node, applies `edit`, writes it back and prints "node NAME RESULT". It starts over if somebody else has
  /// written in between.
  private static func editNode(
    _ arguments: ParsedArguments, _ result: String, _ edit: (inout Fetched<V1.Node>) throws -> Void
  ) async throws -> Int32 {
    let client = try APIClient(arguments)
    try await Waiting.poll(.now + .seconds(30)) {
      var node = Fetched<V1.Node>(answer: try await client.resource(path(arguments)))
      try edit(&node)
      do {
        _ = try await client.call(
          "PUT", path(arguments), body: node.untyped.json, headers: ["if-match": "\"\(node.metadata.revision)\""])
        return (true, "")
      } catch let error as APIError where error.code == .conflict { return (false, error.message) }
    }
    try Output.write("node \(arguments.operand("NAME") ?? "") \(result)\n")
    return 0
  }
}
