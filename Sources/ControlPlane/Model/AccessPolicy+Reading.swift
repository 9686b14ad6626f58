import JSON

extension AccessPolicy {
  /// Administrators have all rights, whatever rules say.
  private static let administrator = "admin"

  /// Reads the list of rules.
  public init(_ items: [JSON], path: String) throws(APIError) {
    for (index, item) in items.enumerated() { rules.append(try Rule(item, path: "\(path)[\(index)]")) }
  }

  /// Replaces the names of kinds in the rules, such as `cells`, by `Cell`.
  ///
  /// - Throws: an error for the first kind that does not exist.
  public mutating func resolveKinds(_ registry: KindRegistry) throws(APIError) {
    for (index, rule) in rules.enumerated() {
      rules[index].kinds = try registry.resolved(rule.kinds, field: "\(rule.place).kinds")
    }
  }

  fileprivate static func requireNoAdministrator(_ roles: [String], _ field: String) throws(APIError) {
    guard let index = roles.firstIndex(of: administrator) else { return }
    throw .invalid(
      "\(field)[\(index)]", "is \(administrator), and administrators have all permissions", accepted: "another role")
  }
}

extension AccessPolicy.Rule {
  fileprivate init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    place = path
    users = try reader.stringArray("users").map { TextPattern($0) }
    let roles = try reader.stringArray("roles")
    try AccessPolicy.requireNoAdministrator(roles, reader.path("roles"))
    self.roles = roles.map { ExactString($0) }
    identities = []
    for (index, text) in try reader.stringArray("identities").enumerated() {
      identities.append(try Self.identity(text, reader.path("identities[\(index)]")))
    }
    guard !users.isEmpty || !roles.isEmpty || !identities.isEmpty else {
      throw .invalid(path, "does not say whom it applies to", accepted: "users, roles or identities")
    }
    kinds = reader.optional("kinds") == nil ? nil : try reader.stringArray("kinds")
    names = reader.optional("names") == nil ? nil : try reader.stringArray("names").map { TextPattern($0) }
    owners = reader.optional("owners") == nil ? nil : try reader.stringArray("owners").map { TextPattern($0) }
    if reader.optional("actions") != nil {
      var actions: Set<AccessAction> = []
      for (index, word) in try reader.stringArray("actions").enumerated() {
        guard let action = AccessAction(rawValue: word) else {
          throw .invalid(
            reader.path("actions[\(index)]"), "is \"\(word.prefix(80))\"",
            accepted: AccessAction.allCases.map(\.rawValue).joined(separator: ", "))
        }
        actions.insert(action)
      }
      self.actions = actions
    } else {
      actions = nil
    }
    try reader.refuseUnknown()
  }

  /// The trust domain has to be complete: `spiffe://example.org*` would match `spiffe://example.org.evil/…`.
  private static func identity(_ text: String, _ field: String) throws(APIError) -> TextPattern {
    let scheme = "spiffe://"
    let rest = text.utf8.dropFirst(scheme.utf8.count)
    let domain = rest.prefix { $0 != UInt8(ascii: "/") }
    guard text.utf8.starts(with: scheme.utf8), !domain.isEmpty, domain.count < rest.count,
      !domain.contains(UInt8(ascii: "*"))
    else {
      throw .invalid(
        field, "is \"\(text.prefix(80))\"", accepted: "a SPIFFE ID such as spiffe://aether.local/client/ci-*")
    }
    return TextPattern(text)
  }
}
