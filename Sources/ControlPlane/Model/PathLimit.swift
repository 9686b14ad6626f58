import JSON

/// The limit on the host paths of a resource: `policy.hostPaths` as it applied when the resource was declared.
///
/// Symbolic links can change at any time, so each use of a path checks it again. The limit is stored with the resource,
/// since the node that uses it may know neither the policy nor who has declared it.
public struct PathLimit: Sendable, Equatable {
  /// The annotation that stores the limit. Only the daemon sets it.
  public static let annotation = "aether/host-paths"
  public static let everything = PathLimit(allowed: [.init(path: "/", isReadOnly: false)])

  var allowed: [NodePolicy.Rules.Path] = []
  /// The allowed paths whose links are resolved again on each node, since their targets may differ between nodes.
  var followed: [NodePolicy.Rules.Path] = []
  /// The declared paths that an administrator chose, which need not be allowed. ``UserFolders`` checks their links.
  public var exempt: [String] = []

  /// Whether a declared path must stay within the limit. Exempt paths and `/` need not.
  public func applies(to path: String) -> Bool { path != "/" && !exempt.contains(path) }
}

extension PathLimit {
  /// Decodes a limit. Malformed JSON gives a limit that allows nothing.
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

  /// The stored form. It always has a suffix, since the target of a link may itself end in `:ro`.
  fileprivate var text: String { path + (isReadOnly ? ":ro" : ":rw") }
}

extension Metadata {
  /// The limit that is stored in the annotations. It is `nil` if the resource has no host paths, or if they are an
  /// administrator's own.
  public var pathLimit: PathLimit? {
    get { annotations[PathLimit.annotation].map { text in PathLimit(json: (try? JSON.parse(text)) ?? [:]) } }
    set { annotations[PathLimit.annotation] = newValue?.json.text() }
  }
}
