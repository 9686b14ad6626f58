import JSON
import Model
import SwarmSchema

/// A configuration of Aether Swarm, and the Swarm that it describes.
public struct SwarmTemplate: Sendable {
  public enum Preset: String, Sendable, CaseIterable {
    case basic, advanced, production
    case publicGoods = "public-goods"
  }

  private enum Form: String {
    case text = "a string"
    case count = "a whole number from 0"
    case number = "a number"
    case flag = "true or false"
    case words = "a list of strings"

    func fits(_ json: JSON) -> Bool {
      switch self {
      case .text: json.stringValue != nil
      case .count: json.integerValue ?? -1 >= 0
      case .number: json.doubleValue != nil
      case .flag: json.boolValue != nil
      case .words: json.arrayValue?.allSatisfy { $0.stringValue != nil } == true
      }
    }
  }

  private static let stakeMax: Int64 = 1_000_000_000_000
  /// What Aether Swarm requires and a Swarm has no use for.
  private static let unusedFields: KeyValuePairs<String, Form> = [
    "agents.resources.cpu_limit": .text, "agents.resources.memory_limit": .text, "consensus.stake_weight": .flag,
    "public_goods.budget": .count, "public_goods.impact_metrics": .words, "cortensor.api_endpoint": .text,
    "cortensor.model_preferences": .words, "cortensor.inference_timeout": .count, "cortensor.proof_of_inference": .flag,
  ]

  /// A valid resource name.
  public let name: String
  /// With `name` and, if there is a budget, `stake`.
  public let voters: [JSON]
  /// `spec.voting`.
  public let voting: JSON
  public let categories: [String]
  /// For its author: what was changed, and what has no effect.
  public let notes: [String]

  /// It has no members yet, and its voters have no keys.
  public var swarm: JSON {
    [
      "kind": .string(V1.Swarm.kind), "metadata": ["name": .string(name)],
      "spec": ["voters": .array(voters), "voting": voting],
    ]
  }

  public static func recognizes(_ json: JSON) -> Bool {
    json["kind"] == nil && ["agents", "consensus", "swarm_configuration"].contains { Fields(json).find($0) != nil }
  }

  /// Names may be in snake_case or camelCase. The variant in Aether Swarm's guide and its scenarios need only `name`
  /// and `agents.count`.
  ///
  /// - Parameter name: instead of that in the document.
  public init(_ json: JSON, name: String? = nil) throws(APIError) {
    guard json.objectValue != nil else { throw .invalid("the document", "is \(json.typeName)", accepted: "object") }
    var (fields, notes) = (Fields(json), [String]())
    fields.root = fields.find("swarm_configuration") == nil ? "" : "swarm_configuration."
    let isComplete =
      fields.root.isEmpty && json["publicGoods"] == nil
      && ["version", "network", "consensus.timeout"].allSatisfy { fields.find($0) == nil }

    let given = try fields.use("name", .text, isRequired: true).text
    self.name = name ?? Self.slug(given, 63)
    guard ResourceName.isValid(self.name), !self.name.contains("/") else {
      throw .invalid("name", "is \"\((name ?? given).prefix(80))\"", accepted: "up to 63 of a-z, A-Z, 0-9 and -")
    }
    if name == nil, self.name != given { notes.append("the name becomes \(self.name)") }

    let count = try fields.use("agents.count", .count, isRequired: true).whole
    guard (1...256).contains(count) else { throw fields.fault("agents.count", accepted: "1 to 256") }
    let roles = try fields.use("agents.templates", .words, isRequired: isComplete).words.map { Self.slug($0, 59) }
    let budget = try fields.use("agents.resources.inference_budget", .count, isRequired: isComplete)?.integerValue
    guard (1...Self.stakeMax).contains((budget ?? count) / count) else {
      throw fields.fault("agents.resources.inference_budget", accepted: "1 to \(Self.stakeMax) for each agent")
    }
    voters = (0..<Int(count)).map { index in
      let role = roles.isEmpty ? "" : roles[index % roles.count]
      let voter: JSON = ["name": .string("\(role.isEmpty ? "agent" : role)-\(index + 1)")]
      return voter.with(["stake": budget.map { .integer($0 / count) }])
    }

    let algorithm = try fields.use("consensus.algorithm", .text, isRequired: isComplete)?.stringValue
    let tally = ["pbft", "stake_weighted", "hybrid"].first { Fields.folded($0) == Fields.folded(algorithm ?? "hybrid") }
    if tally == nil { notes.append("consensus.algorithm is not pbft, stake_weighted or hybrid, and counts as hybrid") }
    let threshold = try fields.use("consensus.threshold", .number, isRequired: isComplete)
    guard (0.01...1).contains(threshold?.doubleValue ?? 1) else {
      throw fields.fault("consensus.threshold", accepted: "0.01 to 1")
    }
    let period = try fields.period(isRequired: isComplete)
    if period ?? 1000 < 1000 { notes.append("the timeout becomes 1s, the shortest voting period") }
    // Aether Swarm asks for no participation beyond the threshold.
    voting = (["tally": .string(tally ?? "hybrid"), "participation": 0] as JSON).with([
      "threshold": threshold,
      "period": period.map { max($0, 1000) }.map { .string($0 % 1000 == 0 ? "\($0 / 1000)s" : "\($0)ms") },
      "quadratic": try fields.use("public_goods.quadratic_funding", .flag, isRequired: isComplete),
    ])

    categories = try fields.check("public_goods.categories", .words, isRequired: isComplete).words
    for (path, form) in Self.unusedFields where isComplete { _ = try fields.check(path, form, isRequired: true) }
    let unused = fields.unused(in: json, at: "")
    self.notes = notes + (unused.isEmpty ? [] : ["no effect here: " + unused.joined(separator: ", ")])
  }

  private static func slug(_ text: String, _ count: Int) -> String {
    let words = text.unicodeScalars.map(Character.init).split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    let slug = ResourceName.isValid(text) && !text.contains("/") ? text : String(words.joined(separator: "-"))
    return String(slug.prefix(count).reversed().drop { $0 == "-" }.reversed())
  }

  /// Finds fields in either spelling, and remembers which have an effect.
  private struct Fields {
    let json: JSON
    /// What all paths begin with.
    var root = ""
    private var used: [String] = []

    init(_ json: JSON) { self.json = json }

    static func folded(_ name: some StringProtocol) -> String { name.lowercased().filter { $0 != "_" && $0 != "-" } }

    /// - Returns: also the path as the document spells it.
    func find(_ path: String) -> (value: JSON, path: String)? {
      var (value, names) = (json, [String]())
      for name in (root + path).split(separator: ".").map(Self.folded) {
        guard let member = value.objectValue?.members.first(where: { Self.folded($0.name) == name }),
          !member.value.isNull
        else { return nil }
        (value, names) = (member.value, names + [member.name])
      }
      return (value, names.joined(separator: "."))
    }

    func fault(_ path: String, accepted: String) -> APIError {
      guard let (value, path) = find(path) else { return .invalid(root + path, "is missing", accepted: accepted) }
      return .invalid(path, "is \(value.text().prefix(80))", accepted: accepted)
    }

    func check(_ path: String, _ form: Form, isRequired: Bool) throws(APIError) -> JSON? {
      let value = find(path)?.value
      guard value.map(form.fits) ?? !isRequired else { throw fault(path, accepted: form.rawValue) }
      return value
    }

    mutating func use(_ path: String, _ form: Form, isRequired: Bool) throws(APIError) -> JSON? {
      if let found = find(path) { used.append(found.path) }
      return try check(path, form, isRequired: isRequired)
    }

    /// In milliseconds. The guide's `timeout` may have a unit.
    mutating func period(isRequired: Bool) throws(APIError) -> Int64? {
      let path = find("consensus.timeout_ms") == nil && !isRequired ? "consensus.timeout" : "consensus.timeout_ms"
      let form = path == "consensus.timeout" && find(path)?.value.stringValue != nil ? Form.text : .count
      guard let value = try use(path, form, isRequired: isRequired) else { return nil }
      guard let period = Quantity.parse(value.stringValue ?? "\(value.integerValue ?? 0)ms", .duration) else {
        throw fault(path, accepted: "milliseconds, such as 30000")
      }
      return period
    }

    /// A section of which nothing is used is named as a whole.
    func unused(in value: JSON, at prefix: String) -> [String] {
      (value.objectValue?.members ?? []).flatMap { member -> [String] in
        let path = prefix + member.name
        if used.contains(path) || member.value.isNull { return [] }
        return used.contains { $0.hasPrefix(path + ".") } ? unused(in: member.value, at: path + ".") : [path]
      }
    }
  }
}

extension SwarmTemplate.Preset {
  /// As Aether Swarm writes it.
  public var json: JSON {
    func list(_ words: [String]) -> JSON { .array(words.map { .string($0) }) }
    let (isProduction, isBroad) = (self == .production, self == .production || self == .publicGoods)
    let roles =
      isProduction ? ["scout", "scout", "verifier", "executor", "executor"] : ["scout", "verifier", "executor"]
    let resources: JSON = [
      "cpu_limit": isProduction ? "4" : "2", "memory_limit": isProduction ? "8GB" : "4GB",
      "inference_budget": .integer(isProduction || self == .advanced ? 50000 : 10000),
    ]
    let agents: JSON = [
      "count": .integer(self == .advanced ? 7 : Int64(roles.count)), "templates": list(roles), "resources": resources,
    ]
    let consensus: JSON = [
      "algorithm": self == .advanced ? "pbft" : "hybrid", "threshold": .number(isProduction ? 0.75 : 0.7),
      "timeout_ms": .integer(isProduction ? 60000 : 30000), "stake_weight": true,
    ]
    let categories = ["depin", "climate", "education", "healthcare", "open_source"].prefix(isBroad ? 5 : 3)
    let metrics = ["reach", "sustainability", "cost_effectiveness", "community_adoption"].prefix(isProduction ? 4 : 2)
    let publicGoods: JSON = [
      "categories": list(Array(categories)), "budget": .integer(isBroad ? 500_000 : 100_000),
      "impact_metrics": list(Array(metrics)), "quadratic_funding": true,
    ]
    let cortensor: JSON = [
      "api_endpoint": "https://api.cortensor.com",
      "model_preferences": list(isProduction ? ["gpt-4", "claude-3-sonnet", "llama-2-70b"] : ["gpt-4", "claude-3"]),
      "inference_timeout": .integer(isProduction ? 45000 : 30000), "proof_of_inference": true,
      "stake_pool_id": isProduction ? "pool_public_goods_001" : "pool_123",
    ]
    return [
      "name": .string("\(rawValue)-swarm"), "agents": agents, "consensus": consensus, "public_goods": publicGoods,
      "cortensor": cortensor,
    ]
  }
}
