import JSON

extension Metadata {
  private static let approvalAnnotation = "aether/approval"

  /// Who must agree to every change of the resource, such as `swarm/grants`. Stored among the annotations.
  public var approval: String? {
    get { annotations[Self.approvalAnnotation] }
    set { annotations[Self.approvalAnnotation] = newValue }
  }
}

/// Resources that need approval whatever they declare: the rules in `policy.approvals`. The first that matches decides.
public struct ApprovalPolicy: Sendable, Equatable {
  private struct Rule: Sendable, Equatable {
    var place: String
    var approval: String
    /// This and the following: `nil` for all.
    var kinds: [String]?
    var names: [TextPattern]?
    var owners: [TextPattern]?

    func covers(_ owner: String) -> Bool { owners?.contains { $0.matches(owner) } ?? true }
  }

  private var rules: [Rule] = []

  public init() {}

  public init(_ items: [JSON], path: String) throws(APIError) {
    for (index, item) in items.enumerated() {
      let place = "\(path)[\(index)]"
      var reader = try FieldReader(item, path: place)
      func list(_ name: String) throws(APIError) -> [String]? {
        reader.optional(name) == nil ? nil : try reader.stringArray(name)
      }
      let (kinds, names, owners) = (try list("kinds"), try list("names"), try list("owners"))
      rules.append(
        Rule(
          place: place, approval: try reader.string("approval"), kinds: kinds, names: names?.map(TextPattern.init),
          owners: owners?.map(TextPattern.init)))
      try reader.refuseUnknown()
    }
  }

  /// Replaces the names of kinds in the rules, such as `cells`, by `Cell`.
  public mutating func resolveKinds(_ registry: KindRegistry) throws(APIError) {
    for (index, rule) in rules.enumerated() {
      _ = try registry.approver(rule.approval, owner: "", field: "\(rule.place).approval")
      rules[index].kinds = try registry.resolved(rule.kinds, field: "\(rule.place).kinds")
    }
  }

  public func concerns(_ owner: String) -> Bool { rules.contains { $0.covers(owner) } }

  public func approval(of key: ResourceKey) -> String? {
    rules.first { rule in
      rule.covers(key.owner) && rule.kinds?.contains(key.kind) != false
        && rule.names?.contains { $0.matches(key.name) } != false
    }?.approval
  }

  /// The place of a rule that relies on this approver, such as `policy.approvals[0]`.
  public func rule(naming approval: String, of owner: String) -> String? {
    rules.first { $0.approval == approval && $0.covers(owner) }?.place
  }
}

extension KindRegistry {
  /// The resource that a value of `metadata.approval` names.
  public func approver(_ approval: String, owner: String, field: String) throws(APIError) -> ResourceKey {
    let (parts, able) = (approval.split(separator: "/", maxSplits: 1).map(String.init), kinds.filter(\.approves))
    guard parts.count == 2, let kind = able.first(where: { $0.singular == parts[0] }), ResourceName.isValid(parts[1])
    else {
      throw .invalid(
        field, "is \"\(approval.prefix(80))\"", accepted: able.map { "\($0.singular)/NAME" }.joined(separator: ", "))
    }
    return ResourceKey(owner: owner, kind: kind.kind, name: parts[1])
  }

  func resolved(_ names: [String]?, field: String) throws(APIError) -> [String]? {
    guard let names else { return nil }
    return try names.enumerated().map { number, name throws(APIError) in
      guard let kind = self[name] else {
        throw .invalid(
          "\(field)[\(number)]", "is \"\(name.prefix(80))\"", accepted: kinds.map(\.plural).joined(separator: ", "))
      }
      return kind.kind
    }
  }
}
