import JSON
import Synchronization
import System

/// Tracks the directories of this node in which users can write, to decide which symbolic links a host path may have.
///
/// Links that a cell creates can belong to root, so only their location tells who may have made them. They outlast the
/// cell and the policy's entry, so the node records every directory that it has ever mounted writable for a user.
public final class UserFolders: Sendable {
  /// The error for a host path that must not be used.
  public struct Refusal: Error {
    /// The message names the declared path and not the target of its links, which the user may not be allowed to know.
    public let message: String
  }

  /// The directories that this node has mounted writable for users, as its file stores them.
  private struct Record: Equatable {
    /// The writable `hostPaths` that each owner's cells have had.
    var byOwner: [String: Set<String>] = [:]
    /// The other directories that administrators have made writable for users.
    var given: Set<String> = []

    var groups: [[String]] { byOwner.values.map(Array.init) + given.map { [$0] } }
  }

  private let file: String?
  /// The directories that the policy makes writable, in one group for everyone and one for each user and role.
  private let policyGroups: [[String]]
  private let record: Mutex<Record>

  /// Creates an empty list, for a node without users.
  public init() {
    file = nil
    policyGroups = []
    record = Mutex(Record())
  }

  /// Collects the directories that the policy makes writable, and those that are recorded in `file`.
  public init(policy: NodePolicy, file: String) throws {
    var stored = Record()
    if let bytes = try Files.readIfPresent(file, limit: 64 << 20) {
      guard let json = try? JSON.parse(bytes) else { throw APIError(.invalid, "\(file) is not valid JSON") }
      for member in json["owners"]?.objectValue?.members ?? [] {
        stored.byOwner[member.name] = Set(member.value.arrayValue?.compactMap(\.stringValue) ?? [])
      }
      stored.given = Set(json["given"].words)
    }
    let declared = policy.writablePaths
    let targets = declared.joined().compactMap { HostPath(at: $0)?.real }
    let all = declared + stored.groups + [targets]
    policyGroups = declared.map { paths in paths + paths.compactMap { Self.protectedTarget(of: $0, among: all)?.real } }
    record = Mutex(stored)
    self.file = file
  }

  /// All writable directories. Each group holds those that one user can write to.
  private var groups: [[String]] { policyGroups + record.withLock { $0.groups } }

  /// Resolves an entry of `hostPaths`. Returns `nil` if it is missing, or if a user could have changed one of its
  /// links.
  public func protectedTarget(of path: String) -> HostPath? { Self.protectedTarget(of: path, among: groups) }

  private static func protectedTarget(of path: String, among groups: [[String]]) -> HostPath? {
    guard let found = HostPath(at: path) else { return nil }
    return found.links.allSatisfy { $0.isProtected && !groups.contains(where: $0.isReplaceable) } ? found : nil
  }

  /// Resolves the links of a declared path. The caller must open the result without following any link.
  ///
  /// - Parameters:
  ///   - isModest: The flag of the same name in ``NodeRight/path(_:isModest:)``.
  ///   - limit: The limit of the resource, or `nil` if the path is an administrator's own.
  public func resolve(_ path: String, isModest: Bool, within limit: PathLimit?) throws(Refusal) -> String {
    guard let found = HostPath(at: path) else {
      if limit == nil { return path }
      throw Refusal(message: "\(path) does not exist on the node")
    }
    if isModest, found.isPublic { return found.real }
    let rules = limit.map(rules(of:))
    let isAllowed = rules?.allows(found.real, isModest: isModest) ?? true
    guard isAllowed || limit?.applies(to: path) == false else {
      throw Refusal(
        message: "\(path) leads outside of what policy.hostPaths allowed when it was declared, because a symbolic link "
          + "or a file's mode has changed, or is different on this node")
    }
    for link in found.links {
      let writers = (groups + [rules?.writablePaths ?? []]).filter(link.isReplaceable)
      let isHarmless: Bool
      if writers.isEmpty {
        isHarmless = isAllowed || link.isProtected
      } else {
        // Every user who can change the link can already write to its target.
        isHarmless = writers.allSatisfy { $0.contains(where: found.real.lies) }
      }
      guard isHarmless else {
        throw Refusal(
          message: "\(path) has a symbolic link that a user can change, and that leads out of this user's directories; "
            + "declare the path of its target instead")
      }
    }
    return found.real
  }

  /// Returns the paths that a limit allows on this node.
  private func rules(of limit: PathLimit) -> NodePolicy.Rules {
    let targets = limit.followed.compactMap { rule in
      protectedTarget(of: rule.path).map { NodePolicy.Rules.Path(path: $0.real, isReadOnly: rule.isReadOnly) }
    }
    return NodePolicy.Rules(paths: limit.allowed + targets)
  }

  /// Records that a user can write to a resolved path. It must have returned before the user's cell gets that access.
  public func note(_ real: String, writableBy owner: String, within limit: PathLimit) throws(SystemError) {
    let writable = rules(of: limit).writablePaths
    guard let file, !writable.contains("/"), Files.isDirectory(real) else { return }
    try record.withLock { record throws(SystemError) in
      var changed = record
      if writable.contains(where: real.lies) {
        changed.byOwner[owner, default: []].formUnion(writable)
      } else {
        changed.given.insert(real)
      }
      guard changed != record else { return }
      var owners = JSONObject()
      for (name, paths) in changed.byOwner.sorted(by: { $0.key < $1.key }) { owners[name] = paths.sorted().json }
      let json: JSON = ["owners": .object(owners), "given": changed.given.sorted().json]
      try Files.replace(file, with: json.bytes(), mode: 0o600)
      record = changed
    }
  }
}

extension HostPath.Link {
  /// Returns whether someone who can write in these folders can replace the link. No cell can change the links that
  /// udev makes, and someone who may write in `/` gains nothing from a link.
  fileprivate func isReplaceable(byWritersOf folders: [String]) -> Bool {
    if path.lies(in: "/dev"), !path.lies(in: "/dev/shm") { return false }
    return folders.contains { $0 != "/" && !path.isExactly($0) && path.lies(in: $0) }
  }
}
