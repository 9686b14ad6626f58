import Control
import Gateway
import Images
import JSON
import Model

/// A long-lived program to talk to, in a sandbox of its own.
package enum AgentKind {
  package static let name = "Agent"
  /// What a fork takes from its source unless it says otherwise.
  static let inherited = [
    "image", "isolation", "disk", "memory", "cpu", "model", "tools", "egress", "speaks", "command", "environment",
    "sleepAfter", "permissions", "permissionTimeout",
  ]

  static let definition: KindDefinition = {
    var definition = KindDefinition.embedded(
      name, plural: "agents", singular: "agent", shortNames: [],
      summary: "A long-lived agent in a sandbox, asleep when it is idle.",
      schema: PackageResources.agent_json,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("ISOLATION", "status.isolation"),
        PrinterColumn("BUSY", "status.busy", .list), PrinterColumn("MEMORY", "status.usage.memory", .bytes),
        PrinterColumn("AGE", "metadata.createdAt", .age), PrinterColumn("MODEL", "spec.model.name", isWide: true),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ], validate: validate, rights: rights, consequence: consequence)
    (definition.lendsPath, definition.allowsUnderscores) = (true, true)
    definition.site = .node { resource in
      var needs = NodeNeeds()
      let (spec, tools) = (resource.spec, resource.spec["tools"])
      needs.tie(resource, to: name, spec["from"]?["agent"]?.stringValue)
      for automaton in (tools?["automata"]).items { needs.tie(resource, to: "Automaton", automaton.stringValue) }
      for app in (tools?["apps"]).items { needs.tie(resource, to: "App", app.stringValue) }
      if spec["isolation"] == "machine" { needs.features = [NodeNeeds.machines] }
      needs.keepsData = true
      return needs
    }
    definition.amounts = { spec in
      var amounts = QuotaAmounts()
      amounts[.agents] = 1
      guard spec["state"] ?? "running" == "running" else { return amounts }
      amounts[.memory] = QuotaAmounts.bounded(spec.quantity("memory", .bytes) ?? 512 << 20)
      amounts[.cpu] = QuotaAmounts.bounded(spec.quantity("cpu", .cpu) ?? 500)
      for size in (spec["tools"]?["servers"]).items.map(ToolServerSpec.size) {
        amounts[.memory] += QuotaAmounts.bounded(size.memoryBytes)
        amounts[.cpu] += QuotaAmounts.bounded(size.millicores)
      }
      return amounts
    }
    return definition
  }()

  /// A fork is checked once it has what it inherits.
  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    if resource.metadata.name.contains("/") {
      throw .invalid("metadata.name", "has a /", accepted: "1 to 63 of a-z, A-Z, 0-9, - and _")
    }
    if resource.spec["from"] == nil { try check(resource.spec, against: previous?.spec) }
  }

  /// - Parameter earlier: the specification for which its sandbox was made.
  static func check(_ declared: JSON, against earlier: JSON?) throws(APIError) {
    let spec = try AgentSpec(declared)
    let json = spec.json
    let bounds: [(String, Int64?, ClosedRange<Int64>, String)] = [
      ("memory", spec.size.memoryBytes >> 20, AgentSpec.memoryMebibytes, "128Mi to 8Gi"),
      ("cpu", spec.size.millicores, AgentSpec.millicores, "100m to 4"),
      ("disk", spec.diskBytes >> 20, 256...100 << 10, "256Mi to 100Gi"),
      ("sleepAfter", json.quantity("sleepAfter", .duration), 0...365 * 86_400_000, "up to 365d; 0s for never"),
      ("tools.timeout", json["tools"]?.quantity("timeout", .duration), 1000...86_400_000, "1s to 24h"),
      ("permissionTimeout", json.quantity("permissionTimeout", .duration), 1000...86_400_000, "1s to 24h"),
    ]
    for case (let field, let value?, let range, let accepted) in bounds where !range.contains(value) {
      throw .invalid("spec." + field, value < range.lowerBound ? "is too small" : "is too large", accepted: accepted)
    }
    try check(image: json["image"], "spec.image")
    if json["speaks"] == nil, json["command"] != nil {
      throw .invalid("spec.command", "needs spec.speaks", accepted: "text, json, acp, websocket")
    }
    if json["permissions"] == "ask", json["speaks"] != "acp" {
      throw .invalid(
        "spec.permissions", "is ask, but only a program that speaks acp asks", accepted: "allow, or spec.speaks: acp")
    }
    if json["speaks"] != nil, json["command"] == nil, json["image"] == nil {
      throw .invalid("spec.speaks", "needs spec.command or spec.image")
    }
    try check(variables: json["environment"], "spec.environment")
    if let name = json["displayName"]?.stringValue, let problem = PlatformName.problem(name) {
      throw .invalid("spec.displayName", problem)
    }
    _ = try spec.egressRules(owner: "")
    _ = try ToolServerSpec.all(of: json, owner: "")
    if let model = json["model"] { _ = try ModelSpec(model, path: "spec.model", owner: "") }

    guard let old = earlier.flatMap({ try? AgentSpec($0) }) else { return }
    if let field = ["image", "isolation", "from", "displayName"].first(where: { json[$0] != old.json[$0] })
      ?? (spec.diskBytes == old.diskBytes ? nil : "disk")
    {
      throw .invalid(
        "spec." + field, "cannot be changed", accepted: "\(old.json[field]?.text() ?? "no value"); or a new agent")
    }
  }

  static func check(image: JSON?, _ path: String) throws(APIError) {
    if let image = image?.stringValue, !image.trimmingPrefix("sha256:").allSatisfy(\.isHexDigit) {
      do { _ = try ImageReference(image) } catch { throw .invalid(path, "cannot be used: \(error.message)") }
    }
  }

  static func check(variables: JSON?, _ path: String) throws(APIError) {
    for member in variables?.objectValue?.members ?? []
    where member.name.isEmpty || member.name.contains("=")
      || (member.name + Optional(member.value).text).utf8.contains(0)
    {
      throw .invalid(
        "\(path).\(member.name.prefix(80))", "cannot be a variable", accepted: "a name without =, and no NUL")
    }
  }

  /// All that may name a secret or a private host, with its place in the specification.
  private static func endpoints(_ spec: JSON) -> [(field: String, json: JSON)] {
    func items(_ list: JSON?, _ path: String) -> [(field: String, json: JSON)] {
      list.items.enumerated().map { ("\(path)[\($0)]", $1) }
    }
    var all = [("spec.model", spec["model"] ?? [:])] + items(spec["egress"], "spec.egress")
    for (path, server) in items(spec["tools"]?["servers"], "spec.tools.servers") {
      all += [(path, server)] + items(server["egress"], path + ".egress")
      for member in server["secrets"]?.objectValue?.members ?? [] { all.append((path + ".secrets", member.value)) }
    }
    return all
  }

  @Sendable private static func rights(_ resource: Resource) -> [NodeRight.Request] {
    endpoints(resource.spec).filter { $1["private"] == true }.map {
      .init($0.field + ".private", .namespace("network"))
    } + (writesOverNode(resource.spec) ? [.init("spec.e2b", .overlay)] : [])
  }

  /// Scripts for E2B install packages, and write anywhere.
  static func writesOverNode(_ spec: JSON) -> Bool {
    spec["e2b"] != nil && spec["isolation"] == "cell" && spec["image"] == nil && spec["from"] == nil
  }

  static func accesses(of spec: JSON, isNew: Bool) -> [ResourceAccess] {
    var accesses: [ResourceAccess] = endpoints(spec).compactMap { $1["secret"]?.stringValue }.map {
      (.get, "Secret", $0)
    }
    for (plural, kind) in [("automata", "Automaton"), ("apps", "App")] {
      accesses += (spec["tools"]?[plural]).words.flatMap { [(.send, kind, $0), (.get, kind, $0)] }
    }
    if isNew, let source = spec["from"]?["agent"]?.stringValue { accesses.append((.exec, name, source)) }
    return accesses
  }

  @Sendable private static func consequence(_ resource: Resource, _ previous: Resource) -> String? {
    let boots = [resource, previous].map { (try? AgentSpec($0.spec).wish).map { $0.boot + $0.restartedAt } }
    return boots[0] == boots[1]
      ? nil : "the agent is restarted: it keeps its files and its conversation, and loses its processes"
  }
}
