import JSON
import System

/// Where the host paths of a resource may lead: `policy.hostPaths` as it applied when the resource was declared.
///
/// Symbolic links can change at any time, so each use of a path checks it again. The limit is stored with the resource,
/// since the node that uses it may know neither the policy nor who has declared it.
public struct PathLimit: Sendable, Equatable {
  public struct Refusal: Error {
    /// Names the path as declared, not the target of its links, which the user may not be allowed to know.
    public let message: String
  }

  /// Only the daemon sets it.
  public static let annotation = "aether/host-paths"

  var allowed: [NodePolicy.Rules.Path] = []
  /// Allowed paths whose own links count, since those may differ between nodes.
  var followed: [NodePolicy.Rules.Path] = []
  /// Declared paths that an administrator has chosen, which may lead anywhere.
  public var exempt: [String] = []

  public func applies(to path: String) -> Bool { path != "/" && !exempt.contains(path) }

  /// Whether a path lies where the owner may write, and so can be replaced by a link.
  public func isWritable(_ path: String) -> Bool { NodePolicy.Rules(paths: allowed).allows(path, isModest: false) }

  /// Resolves the links of a declared path. The caller must open the result without following any link.
  ///
  /// - Parameter isModest: as in ``NodeRight/path(_:isModest:)``.
  public func resolve(_ path: String, isModest: Bool) throws(Refusal) -> String {
    guard applies(to: path) else { return Files.resolved(path) }
    guard let found = HostPath(at: path) else { throw Refusal(message: "\(path) does not exist on the node") }
    if isModest, found.isPublic { return found.real }
    var rules = NodePolicy.Rules(paths: allowed)
    for rule in followed {
      guard let real = HostPath.resolvingProtectedLinks(rule.path) else { continue }
      rules.paths.append(.init(path: real, isReadOnly: rule.isReadOnly))
    }
    if rules.allows(found.real, isModest: isModest) { return found.real }
    throw Refusal(
      message: "\(path) leads outside of what policy.hostPaths allowed when it was declared, because a symbolic link "
        + "or a file's mode has changed, or is different on this node")
  }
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
  /// `nil`: its host paths may lead anywhere. Stored among the annotations.
  public var pathLimit: PathLimit? {
    get { annotations[PathLimit.annotation].map { text in PathLimit(json: (try? JSON.parse(text)) ?? [:]) } }
    set { annotations[PathLimit.annotation] = newValue?.json.text() }
  }
}
