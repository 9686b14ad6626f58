import Logging
import Model

/// Decides the ``PathLimit`` that is stored with a resource, which bounds the host paths that the resource may reach.
final class PathLimiter: Sendable {
  /// The number of paths that stay exempt after they have left the spec. A failed rollout returns to a revision that
  /// still has them.
  private static let formerPathsMax = 32

  private let policy: NodePolicy
  private let access: Access

  init(policy: NodePolicy, access: Access) {
    self.policy = policy
    self.access = access
  }

  /// Returns the limit for a resource that has been authorized, or `nil` if it needs none.
  func limit(of resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller) -> PathLimit? {
    let storedLimit = previous?.metadata.pathLimit
    let paths = kind.hostPaths(of: resource).map(\.path)
    guard !paths.isEmpty || storedLimit != nil else { return nil }
    let owner = resource.metadata.owner
    if isUnrestricted(owner: owner, hasStoredLimit: storedLimit != nil, caller: caller) {
      // An administrator of another issuer gets an explicit limit, since the next start would take them for a user.
      return access.isListedAdministrator(owner) ? nil : .everything
    }
    let isUnchanged = previous.map { kind.haveSameSpec($0, resource) } ?? false
    if isUnchanged, let storedLimit { return storedLimit }
    if isUnchanged || caller.isAdministrator { return limitByAdministrator(of: resource, kind, previous: previous) }
    let policy = caller.grant?.policy ?? self.policy
    var limit = policy.pathLimit(of: caller.account, roles: caller.roles)
    let exempt = storedLimit?.exempt ?? kind.hostPaths(of: previous).map(\.path)
    limit.exempt = exempt.filter { !paths.contains($0) }
    return limit
  }

  /// Returns the limit for a user's resource that an administrator declares. The paths that they add are exempt.
  func limitByAdministrator(of resource: Resource, _ kind: KindDefinition, previous: Resource?) -> PathLimit {
    let storedLimit = previous?.metadata.pathLimit
    let current = kind.hostPaths(of: resource)
    let former = kind.hostPaths(of: previous)
    let owner = access.caller(owning: resource.metadata.owner)
    var limit = storedLimit ?? policy.pathLimit(of: owner.account, roles: owner.roles)
    let added = storedLimit == nil ? current + former : current.filter { !former.contains($0) }
    var seen: Set<String> = []
    let exempt = (added.map(\.path) + limit.exempt).filter { seen.insert($0).inserted }
    let currentPaths = current.map(\.path)
    let stillDeclared = exempt.filter { currentPaths.contains($0) }
    let noLongerDeclared = exempt.filter { !currentPaths.contains($0) }
    limit.exempt = stillDeclared + noLongerDeclared.prefix(Self.formerPathsMax)
    return limit
  }

  /// Whether an administrator declares their own resource, or another administrator's that has no limit yet.
  private func isUnrestricted(owner: String, hasStoredLimit: Bool, caller: Caller) -> Bool {
    guard caller.isAdministrator else { return false }
    if owner.isExactly(caller.account) { return true }
    return !hasStoredLimit && access.caller(owning: owner).isAdministrator
  }
}

extension NodePolicy {
  /// Returns the policy with the symbolic links in `hostPaths` resolved, except those that a user can have made.
  func resolved(among folders: UserFolders) -> NodePolicy {
    var policy = self
    policy.resolvePaths { path in
      let target = folders.protectedTarget(of: path)
      if target == nil, HostPath(at: path) != nil {
        Logger("gateway").warning(
          "an entry of policy.hostPaths has a symbolic link that a user can change; list its target instead",
          ["path": .string(path)])
      }
      return target
    }
    return policy
  }
}

/// A host path in the spec of a resource.
struct DeclaredPath: Equatable {
  var path: String
  /// Whether it is mounted read-only, with the access of an unprivileged account.
  var isModest: Bool
}

extension KindDefinition {
  /// Returns the host paths that a resource of this kind declares.
  func hostPaths(of resource: Resource?) -> [DeclaredPath] {
    guard let resource else { return [] }
    return rights(resource).compactMap { request in
      guard case .path(let path, let isModest) = request.right else { return nil }
      return DeclaredPath(path: path, isModest: isModest)
    }
  }
}
