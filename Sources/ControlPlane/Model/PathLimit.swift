import JSON

/// Where the host paths of a resource may lead: `policy.hostPaths` as it applied when the resource was declared.
///
/// Symbolic links can change at any time, so each use of a path checks it again. The limit is stored with the resource,
/// since the node that uses it may know neither the policy nor who has declared it.
public struct PathLimit: Sendable, Equatable {
  /// Only the daemon sets it.
  public static let annotation = "aether/host-paths"
  public static let everything = PathLimit(allowed: [.init(path: "/", isReadOnly: false)])

  var allowed: [NodePolicy.Rules.Path] = []
  /// Allowed paths whose own links count, since those may differ between nodes.
  var followed: [NodePolicy.Rules.Path] = []
  /// Declared paths that an administrator has chosen, which need not be allowed. ``UserFolders`` checks their links.
  public var exempt: [String] = []

  public func applies(to path: String) -> Bool { path != "/" && !exempt.contains(path) }
}

extension PathLimit {
  /// What cannot be read allows nothing.
  public init(json: JSON) {
    allowed = json["allowed"].words.map { .init(text: $0) }
    followed = json["followed"].words.map { .init(text: $0) }
    exempt = json["exempt"].words
  }

  public var json: JSON {
    ["allowed": allowed.map(\.text).json, "followed": followed.map(\.text).json, "exempt": exempt.json]
  }
}

extension NodePolicy.Rules.Path {
  fileprivate init(text: String) {
    let isReadOnly = text.hasSuffix(":ro")
    self.init(path: String(text.dropLast(3)), isReadOnly: isReadOnly)
  }

  /// Always with a suffix, since the target of a link may itself end in `:ro`.
  fileprivate var text: String { path + (isReadOnly ? ":ro" : ":rw") }
}

extension Metadata {
  /// `nil`: it has no host paths, or they are an administrator's own. Stored among the annotations.
  public var pathLimit: PathLimit? {
    get { annotations[PathLimit.annotation].map { text in PathLimit(json: (try? JSON.parse(text)) ?? [:]) } }
    set { annotations[PathLimit.annotation] = newValue?.json.text() }
  }
}
