import JSON

/// The node rights of users who are not administrators. A value without I/O.
public struct NodePolicy: Sendable, Equatable {
  /// What is allowed to everyone, to one user or to one role.
  struct Rules: Sendable, Equatable {
    struct Path: Sendable, Equatable {
      var path: String
      var isReadOnly: Bool
      /// As the configuration has it, if its links were resolved.
      var declared: String?
    }

    var paths: [Path] = []
    var ports: [ClosedRange<UInt16>] = []
    /// `nil`: all addresses.
    var addresses: [String]? = []
    /// Names, `*.DOMAIN` for all below a domain, or `*`.
    var hosts: [String] = []
    var namespaces: Set<String> = []
    var capabilities: Set<String> = []
    var allowsUnconfined = false
    var allowsOverlay = false
    var allowsRanges = false
  }

  private var everyone = Rules(ports: [1024...65_535], addresses: nil, hosts: ["*.localhost"])
  /// Keyed by the bytes of their names: names that only look alike are different users.
  private var users: [[UInt8]: Rules] = [:]
  private var roles: [[UInt8]: Rules] = [:]
  /// Who may do what with whose resources.
  public var access = AccessPolicy()
  public var approvals = ApprovalPolicy()

  public init() {}

  /// Capabilities that have no effect outside of a cell with its own user and network namespace: the default set of
  /// container engines.
  static let harmless: Set<String> = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "NET_RAW",
    "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
  ]

  private func rules(of user: String, roles held: Set<String>) -> [Rules] {
    let own = users[Array(user.utf8)].map { [$0] } ?? []
    return [everyone] + own + held.sorted().compactMap { roles[Array($0.utf8)] }
  }

  /// Where everyone may write, and where each user and each role may.
  var writablePaths: [[String]] {
    let common = everyone.writablePaths
    return [common] + (Array(users.values) + Array(roles.values)).map { common + $0.writablePaths }
  }

  public func pathLimit(of user: String, roles held: Set<String>) -> PathLimit {
    let writable = Set(writablePaths.joined())
    var limit = PathLimit()
    for rule in rules(of: user, roles: held).flatMap(\.paths) {
      let declared = Rules.Path(path: rule.declared ?? rule.path, isReadOnly: rule.isReadOnly)
      let resolved = Rules.Path(path: rule.path, isReadOnly: rule.isReadOnly)
      limit.allowed += declared == resolved ? [declared] : [declared, resolved]
      // There a cell can make links that belong to root.
      let isInWritable = writable.contains { outer in
        outer == "/" || declared.path.hasPrefix(outer + "/") || resolved.path.hasPrefix(outer + "/")
      }
      if !isInWritable { limit.followed.append(declared) }
    }
    return limit
  }

  /// Rejects a request that no rule allows.
  ///
  /// - Parameter look: looks up a file or directory of the node; `nil` when it does not exist.
  /// - Throws: ``APIError`` `forbidden` with the field, the rule, and the line of the configuration that would allow it.
  public func check(
    _ request: NodeRight.Request, user: String, roles held: Set<String>, look: (String) -> HostPath?
  ) throws(APIError) {
    let rules = rules(of: user, roles: held)
    let problem: String
    let setting: String
    switch request.right {
    case .path(let path, let isModest):
      if let found = look(path) {
        if isModest, found.isPublic { return }
        if rules.contains(where: { $0.allows(found.real, isModest: isModest) }) { return }
      } else if rules.contains(where: { $0.covers(missing: path, look) }) {
        throw .invalid(request.field, "is \(path.prefix(200)), which does not exist on the node")
      }
      problem =
        "is \(path.prefix(200)): only administrators may mount files and directories of the node, except those that "
        + "every account can read, mounted read-only"
      // Shows the path as given, not the target of its links, which the user may not be allowed to know.
      setting = "hostPaths: [\(NodePolicy.scalar(String(path.prefix(200))))]"
    case .laterMounts(let path):
      if let found = look(path), rules.contains(where: { $0.allows(found.real, isModest: false) }) { return }
      problem = "shows later mounts of the node, which need not be read-only or public: only administrators may set it"
      setting = "hostPaths: [\(NodePolicy.scalar(String(path.prefix(200))))]"
    case .sharedMounts:
      throw APIError(
        .forbidden,
        "\(request.field) is rshared, which lets the cell mount on the node: only administrators may set it; "
          + "rslave is enough to see the node's later mounts",
        field: request.field)
    case .portRange(let range):
      let allowed = rules.flatMap(\.ports)
      guard let refused = range.first(where: { port in !allowed.contains { $0.contains(port) } }) else { return }
      problem = "begins a range that includes \(refused): only administrators may use this port of the node"
      setting = "hostPorts: [\(range.lowerBound)-\(range.upperBound)]"
    case .port(let port):
      if rules.contains(where: { $0.ports.contains { $0.contains(port) } }) { return }
      problem = "is \(port): only administrators may use this port of the node"
      setting = "hostPorts: [\(port)]"
    case .address(let address):
      if rules.contains(where: { $0.addresses?.contains(address) ?? true }) { return }
      problem = "is \(address): only administrators may listen on this address"
      setting = "hostAddresses: [\"\(address)\"]"
    case .host(let name):
      if rules.flatMap(\.hosts).contains(where: { $0 == name || $0.hasPrefix("*") && name.hasSuffix($0.dropFirst()) }) {
        return
      }
      problem = "is \(name): only administrators may claim this host name"
      setting = "hosts: [\(NodePolicy.scalar(name))]"
    case .namespace(let name):
      if rules.contains(where: { $0.namespaces.contains(name) }) { return }
      problem = "shares the node's \(name) namespace, which only administrators may do"
      setting = "namespaces: [\(name)]"
    case .capability(let name):
      if NodePolicy.harmless.contains(name) || rules.contains(where: { $0.capabilities.contains(name) }) { return }
      problem = "is \(name), which has effects outside of the cell: only administrators may grant it"
      setting = "capabilities: [\(name)]"
    case .unconfined:
      if rules.contains(where: \.allowsUnconfined) { return }
      problem = "is unconfined, which only administrators may set"
      setting = "seccomp: unconfined"
    case .privileged:
      throw APIError(
        .forbidden,
        "\(request.field) makes the container root on the node, which only administrators may do; name the "
          + "capabilities and devices that it needs instead",
        field: request.field)
    case .otherOwners:
      throw APIError(
        .forbidden, "\(request.field) reads other owners' resources, which only administrators may do",
        field: request.field)
    case .overlay:
      if rules.contains(where: \.allowsOverlay) { return }
      problem = "is overlay on top of the node's own root, which only administrators may set"
      setting = "root: overlay"
    case .networkRange:
      if rules.contains(where: \.allowsRanges) { return }
      problem = "takes addresses from the node, which only administrators may do (without it, the node chooses a range)"
      setting = "networkRanges: any"
    }
    throw APIError(
      .forbidden,
      "\(request.field) \(problem); the daemon's configuration allows it with policy: {\(setting)}, "
        + "for this user alone with policy: {users: {\(NodePolicy.scalar(user)): {\(setting)}}}",
      field: request.field)
  }
}

extension NodePolicy {
  /// As a YAML scalar, quoted where it would have another meaning.
  static func scalar(_ text: String) -> String {
    let isPlain =
      text.utf8.first.map { ($0 | 0x20) >= 0x61 && ($0 | 0x20) <= 0x7A || $0 == UInt8(ascii: "/") } == true
      && text.utf8.allSatisfy { byte in
        (0x61...0x7A).contains(byte | 0x20) || (0x30...0x39).contains(byte) || "/._@+-".utf8.contains(byte)
      } && !["true", "false", "null", "yes", "no", "on", "off"].contains(text.lowercased())
    return isPlain ? text : JSON.string(text).text()
  }

  /// Resolves symbolic links in the allowed paths now, so that users cannot redirect them later.
  public mutating func resolvePaths(_ look: (String) -> HostPath?) {
    everyone.resolvePaths(look)
    for name in users.keys { users[name]?.resolvePaths(look) }
    for name in roles.keys { roles[name]?.resolvePaths(look) }
  }
}

extension NodePolicy.Rules {
  fileprivate mutating func resolvePaths(_ look: (String) -> HostPath?) {
    for (index, rule) in paths.enumerated() {
      guard let real = look(rule.path)?.real, real != rule.path else { continue }
      paths[index] = Path(path: real, isReadOnly: rule.isReadOnly, declared: rule.path)
    }
  }

  /// Whether the user may know that a path does not exist: it is allowed itself, or lies in an allowed directory.
  func covers(missing path: String, _ look: (String) -> HostPath?) -> Bool {
    if paths.contains(where: { $0.path == path }) { return true }
    var parent = path[...]
    while let slash = parent.lastIndex(of: "/"), slash != parent.startIndex {
      parent = parent[..<slash]
      if let found = look(String(parent)) { return allows(found.real, isModest: true) }
    }
    return false
  }

  func allows(_ path: String, isModest: Bool) -> Bool {
    paths.contains { (isModest || !$0.isReadOnly) && path.lies(in: $0.path) }
  }

  var writablePaths: [String] {
    paths.filter { !$0.isReadOnly }.flatMap { rule in [rule.path] + (rule.declared.map { [$0] } ?? []) }
  }
}

// MARK: - Configuration

extension NodePolicy {
  /// Reads the section `policy` of the configuration.
  public init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    try everyone.read(&reader)
    users = try NodePolicy.named("users", &reader)
    roles = try NodePolicy.named("roles", &reader)
    access = try AccessPolicy(try reader.array("access"), path: reader.path("access"))
    approvals = try ApprovalPolicy(try reader.array("approvals"), path: reader.path("approvals"))
    try reader.refuseUnknown()
  }

  private static func named(_ name: String, _ reader: inout FieldReader) throws(APIError) -> [[UInt8]: Rules] {
    var result: [[UInt8]: Rules] = [:]
    for member in try reader.optionalObject(name)?.objectValue?.members ?? [] {
      var inner = try FieldReader(member.value, path: "\(reader.path(name)).\(member.name)")
      var rules = Rules()
      try rules.read(&inner)
      try inner.refuseUnknown()
      result[Array(member.name.utf8)] = rules
    }
    return result
  }
}

extension NodePolicy.Rules {
  static let namespaceNames = ["mount", "pid", "network", "ipc", "uts", "cgroup", "user"]

  /// Given ports, addresses and hosts replace the defaults; everything else is added to them.
  fileprivate mutating func read(_ reader: inout FieldReader) throws(APIError) {
    for (index, text) in try reader.stringArray("hostPaths").enumerated() {
      let isReadOnly = text.hasSuffix(":ro")
      var path = isReadOnly ? String(text.dropLast(3)) : text
      while path.count > 1, path.hasSuffix("/") { path.removeLast() }
      guard path.hasPrefix("/"), !path.contains(":"),
        !path.split(separator: "/").contains(where: { $0 == "." || $0 == ".." })
      else {
        throw .invalid(
          reader.path("hostPaths[\(index)]"), "is \"\(text.prefix(80))\"",
          accepted: "an absolute path, with the suffix :ro to allow only reading")
      }
      paths.append(Path(path: path, isReadOnly: isReadOnly))
    }
    if let value = reader.optional("hostPorts") {
      guard let items = value.arrayValue else {
        throw .invalid(reader.path("hostPorts"), "is not a list", accepted: "ports such as [80, 8000-8999]")
      }
      ports = []
      for (index, item) in items.enumerated() {
        guard let range = Self.ports(item) else {
          throw .invalid(
            reader.path("hostPorts[\(index)]"), "is \(item.text().prefix(80))",
            accepted: "a port such as 80, or a range such as 8000-8999")
        }
        ports.append(range)
      }
    }
    if reader.optional("hostAddresses") != nil { addresses = try reader.stringArray("hostAddresses") }
    if reader.optional("hosts") != nil { hosts = try reader.stringArray("hosts") }
    for (index, name) in hosts.enumerated() where name != "*" && !HostPattern.isValid(name) {
      throw .invalid(
        reader.path("hosts[\(index)]"), "is \"\(name.prefix(80))\"", accepted: "\(HostPattern.accepted), or *")
    }
    for (index, name) in try reader.stringArray("namespaces").enumerated() {
      guard Self.namespaceNames.contains(name) else {
        throw .invalid(
          reader.path("namespaces[\(index)]"), "is \"\(name.prefix(80))\"",
          accepted: Self.namespaceNames.joined(separator: ", "))
      }
      namespaces.insert(name)
    }
    for (index, name) in try reader.stringArray("capabilities").enumerated() {
      guard LinuxCapability.names.contains(LinuxCapability.plain(name)) else {
        throw .invalid(
          reader.path("capabilities[\(index)]"), "is \"\(name.prefix(80))\"",
          accepted: LinuxCapability.names.sorted().joined(separator: ", "))
      }
      capabilities.insert(LinuxCapability.plain(name))
    }
    allowsUnconfined = try Self.word("seccomp", ["default", "unconfined"], &reader)
    allowsOverlay = try Self.word("root", ["readOnly", "overlay"], &reader)
    allowsRanges = try Self.word("networkRanges", ["chosen", "any"], &reader)
  }

  private static func ports(_ value: JSON) -> ClosedRange<UInt16>? {
    if let port = value.integerValue.flatMap({ UInt16(exactly: $0) }), port > 0 { return port...port }
    let parts = (value.stringValue ?? "").split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
    guard parts.count <= 2, let first = parts.first ?? nil, let last = parts.last ?? nil, 0 < first, first <= last
    else {
      return nil
    }
    return first...last
  }

  /// Whether the second value was chosen.
  private static func word(_ name: String, _ words: [String], _ reader: inout FieldReader) throws(APIError) -> Bool {
    guard let text = try reader.optionalString(name) else { return false }
    guard let index = words.firstIndex(of: text) else {
      throw .invalid(reader.path(name), "is \"\(text.prefix(80))\"", accepted: words.joined(separator: ", "))
    }
    return index == 1
  }
}
