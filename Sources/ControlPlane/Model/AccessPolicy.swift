/// What somebody does with a resource; the same for every protocol.
public enum AccessAction: String, Sendable, CaseIterable {
  /// Reads it: specification, status, events, use of CPU and memory.
  case get
  /// Creates or changes it.
  case apply
  case delete
  /// Reads what it writes and shows: logs, traces, crash reports, its screen.
  case logs
  /// Runs commands inside.
  case exec
  /// Starts, stops, pauses or restarts what runs.
  case control
  /// Sends it input: commands, inputs, variables.
  case send
}

/// Who may do what with whose resources: the rules in `policy.access` of the configuration. A value without I/O.
///
/// Without rules everybody has all rights on their own resources, and none on those of others. A rule without `owners`
/// is about the resources of those whom it names: they have left what such rules allow. A rule with `owners` adds
/// access to the resources of these.
///
/// A workload that calls with its own identity has only what rules for workloads allow. If such a rule has no `owners`,
/// it is about the resources of the workload's owner.
public struct AccessPolicy: Sendable, Equatable {
  /// Who asks.
  public struct Requester: Sendable {
    public var user: String
    public var roles: Set<String>
    /// `spiffe://DOMAIN/client/ada`
    public var spiffeID: String?
    /// The owner of the requester, if that is a workload.
    public var workloadOwner: String?

    public init(user: String, roles: Set<String> = [], spiffeID: String? = nil, workloadOwner: String? = nil) {
      self.user = user
      self.roles = roles
      self.spiffeID = spiffeID
      self.workloadOwner = workloadOwner
    }
  }

  /// Which resources of a kind are concerned.
  public enum Scope: Sendable, Equatable {
    case one(String)
    /// All of them, as in a watch.
    case every
    /// Any of them, as for an upload before somebody says what it is for.
    case some
  }

  struct Rule: Sendable, Equatable {
    /// Such as `policy.access[2]`.
    var place: String
    var users: [TextPattern]
    var roles: [ExactString]
    var identities: [TextPattern]
    /// Names such as `Cell` after ``AccessPolicy/resolveKinds(_:)``; this and the following: `nil` for all.
    var kinds: [String]?
    var names: [TextPattern]?
    var actions: Set<AccessAction>?
    /// `nil`: the requester's own resources.
    var owners: [TextPattern]?
  }

  var rules: [Rule] = []

  public init() {}

  public var isEmpty: Bool { rules.isEmpty }

  /// Whether rules decide about the requester's access to an owner's resources.
  public func limits(_ requester: Requester, owner: String) -> Bool {
    if requester.workloadOwner != nil { return true }
    return !owner.isExactly(requester.user) || rules.contains { $0.owners == nil && $0.concerns(requester) }
  }

  /// Whether the requester has access to any resource of somebody else.
  public func reaches(_ owner: String, by requester: Requester) -> Bool {
    let isWorkload = requester.workloadOwner != nil
    return rules.contains { rule in
      (rule.owners != nil || isWorkload) && rule.covers(owner, of: requester) && rule.concerns(requester)
    }
  }

  /// - Parameter kind: such as `Cell`; `nil`: all kinds.
  public func allows(
    _ action: AccessAction, kind: String?, _ scope: Scope, owner: String, by requester: Requester
  ) -> Bool {
    guard limits(requester, owner: owner) else { return true }
    return rules.contains { rule in
      rule.concerns(requester) && rule.covers(owner, of: requester) && rule.allows(action, kind: kind, scope)
    }
  }

  /// - Throws: ``APIError`` `forbidden` that names the rules, and what they allow.
  public func check(
    _ action: AccessAction, kind: String?, _ scope: Scope, owner: String, by requester: Requester
  ) throws(APIError) {
    guard !allows(action, kind: kind, scope, owner: owner, by: requester) else { return }
    let kind = kind ?? "all kinds"
    let what =
      switch scope {
      case .one(let name): "\(kind) \"\(name.prefix(80))\""
      case .every: "every resource of \(kind)"
      case .some: "any resource of \(kind)"
      }
    let relevant = rules.filter { $0.concerns(requester) && $0.covers(owner, of: requester) }
    let accepted = relevant.isEmpty ? "nothing" : relevant.prefix(4).map(\.summary).joined(separator: "; ")
    let whose = owner.isExactly(requester.user) ? "" : " of \(owner.prefix(80))"
    throw APIError(
      .forbidden,
      "\(requester.user.prefix(80)) may not \(action.rawValue) \(what)\(whose); the daemon's configuration allows: "
        + accepted, accepted: accepted)
  }
}

extension AccessPolicy.Rule {
  func concerns(_ requester: AccessPolicy.Requester) -> Bool {
    if requester.workloadOwner != nil {
      return identities.contains { $0.namesWorkloads && $0.matches(requester.spiffeID ?? "") }
    }
    return users.contains { $0.matches(requester.user) }
      || roles.contains { role in requester.roles.contains { $0.isExactly(role.text) } }
      || requester.spiffeID.map { id in identities.contains { $0.matches(id) } } ?? false
  }

  func covers(_ owner: String, of requester: AccessPolicy.Requester) -> Bool {
    owners?.contains { $0.matches(owner) } ?? owner.isExactly(requester.workloadOwner ?? requester.user)
  }

  func allows(_ action: AccessAction, kind: String?, _ scope: AccessPolicy.Scope) -> Bool {
    guard actions?.contains(action) ?? true else { return false }
    if let kinds {
      guard let kind, kinds.contains(kind) else { return false }
    }
    guard let names else { return true }
    return switch scope {
    case .one(let name): names.contains { $0.matches(name) }
    case .every: names.contains { $0.matchesAll }
    case .some: true
    }
  }

  /// Such as `policy.access[2]: get, logs of Process named ci/*`.
  var summary: String {
    let actions = AccessAction.allCases.filter { self.actions?.contains($0) ?? true }.map(\.rawValue)
    let kinds = kinds?.joined(separator: ", ") ?? "all kinds"
    let names = names.map { " named " + $0.prefix(4).map(\.text).joined(separator: ", ") } ?? ""
    return "\(place): \(actions.joined(separator: ", ")) of \(kinds)\(names)"
  }
}

/// A text in which `*` stands for any characters, also none. Compared byte by byte, like keys in the store.
struct TextPattern: Sendable, Equatable {
  let text: String
  /// What is between the stars.
  private let parts: [[UInt8]]

  init(_ text: String) {
    self.text = text
    parts = text.utf8.split(separator: UInt8(ascii: "*"), omittingEmptySubsequences: false).map(Array.init)
  }

  /// Whether this pattern for SPIFFE IDs spells out `/workload/` after its trust domain. A wider pattern was written
  /// for users, and must not give permissions to workloads.
  var namesWorkloads: Bool { text.dropFirst("spiffe://".count).drop { $0 != "/" }.hasPrefix("/workload/") }

  var matchesAll: Bool { parts.count > 1 && parts.allSatisfy(\.isEmpty) }

  func matches(_ text: String) -> Bool {
    var rest = Array(text.utf8)[...]
    guard let first = parts.first, let last = parts.last, rest.starts(with: first) else { return false }
    rest = rest.dropFirst(first.count)
    if parts.count == 1 { return rest.isEmpty }
    // The first place where a part fits leaves the most for those after it.
    for part in parts.dropFirst().dropLast() where !part.isEmpty {
      while !rest.starts(with: part) {
        guard rest.count > part.count else { return false }
        rest = rest.dropFirst()
      }
      rest = rest.dropFirst(part.count)
    }
    return rest.count >= last.count && rest.suffix(last.count).elementsEqual(last)
  }
}
