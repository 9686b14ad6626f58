import Logging
import Model
import Store

/// Decides the ``PathLimit`` that is stored with a resource.
extension Gateway {
  /// Exempt paths that the specification no longer has, for the revision that a failed rollout returns to.
  private static let formerPathsMax = 32

  /// - Parameter resource: it has been authorized.
  func pathLimit(of resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller) -> PathLimit? {
    let earlier = previous?.metadata.pathLimit
    let paths = kind.hostPaths(of: resource).map(\.path)
    guard !paths.isEmpty || earlier != nil else { return nil }
    let owner = resource.metadata.owner
    let isOwn = caller.isAdministrator && owner.isExactly(caller.account)
    if isOwn || earlier == nil && caller.isAdministrator && access.caller(owning: owner).isAdministrator {
      // The next start could not tell an administrator of another issuer from a user.
      return access.isListedAdministrator(owner) ? nil : .everything
    }
    let isSame = previous.map { kind.schema.fillingDefaults($0.spec) == kind.schema.fillingDefaults(resource.spec) }
    if isSame == true, let earlier { return earlier }
    if isSame == true || caller.isAdministrator { return administeredLimit(of: resource, kind, previous: previous) }
    let policy = caller.grant?.policy ?? configuration.policy
    var limit = policy.pathLimit(of: caller.account, roles: caller.roles)
    let exempt = earlier?.exempt ?? kind.hostPaths(of: previous).map(\.path)
    limit.exempt = exempt.filter { !paths.contains($0) }
    return limit
  }

  /// The paths that an administrator adds for a user are exempt.
  private func administeredLimit(of resource: Resource, _ kind: KindDefinition, previous: Resource?) -> PathLimit {
    let earlier = previous?.metadata.pathLimit
    let now = kind.hostPaths(of: resource)
    let before = kind.hostPaths(of: previous)
    let owner = access.caller(owning: resource.metadata.owner)
    var limit = earlier ?? configuration.policy.pathLimit(of: owner.account, roles: owner.roles)
    let added = earlier == nil ? now + before : now.filter { !before.contains($0) }
    var seen: Set<String> = []
    let exempt = (added.map(\.path) + limit.exempt).filter { seen.insert($0).inserted }
    let paths = now.map(\.path)
    limit.exempt =
      exempt.filter { paths.contains($0) } + exempt.filter { !paths.contains($0) }.prefix(Self.formerPathsMax)
    return limit
  }

  /// Gives a limit to users' resources that an earlier version has stored. Who has declared them is unknown, so they
  /// count as declared by an administrator.
  public func limitStoredPaths() async {
    guard await membership.leadership(), !access.users.users.isEmpty || access.hasOtherIssuers else { return }
    for kind in kinds.kinds where kind.fixedOwner == nil {
      do throws(StoreError) {
        var next: String?
        repeat {
          let page = try await store.list(kind: kind.kind, limit: Int(Self.pageSizeMax), continue: next)
          let owners = Set(page.items.map(\.metadata.owner)).filter { !access.caller(owning: $0).isAdministrator }
          for resource in page.items where owners.contains(resource.metadata.owner) {
            try await limitPaths(of: resource, kind)
          }
          next = page.continue
        } while next != nil
      } catch {
        logger.error("cannot limit host paths", ["kind": .string(kind.kind), "error": .init(error)])
      }
    }
  }

  private func limitPaths(of listed: Resource, _ kind: KindDefinition) async throws(StoreError) {
    var stored: Resource? = listed
    while var resource = stored, resource.metadata.pathLimit == nil, !resource.isDeleting {
      let paths = kind.hostPaths(of: resource)
      guard !paths.isEmpty else { return }
      let limit = administeredLimit(of: resource, kind, previous: nil)
      noteWritable(paths, by: resource.metadata.owner, within: limit)
      resource.metadata.pathLimit = limit
      do throws(StoreError) {
        _ = try await store.update(resource, expected: resource.metadata.revision)
        return
      } catch {
        stored = try await store.find(resource.key)
        // Otherwise it was written or removed meanwhile.
        if stored?.metadata.revision == resource.metadata.revision { throw error }
      }
    }
  }

  /// The cells of an earlier version run already.
  private func noteWritable(_ paths: [DeclaredPath], by owner: String, within limit: PathLimit) {
    for declared in paths where !declared.isModest {
      guard let real = try? userFolders.resolve(declared.path, isModest: false, within: limit) else { continue }
      do { try userFolders.note(real, writableBy: owner, within: limit) } catch {
        logger.error("cannot record a directory of a user", ["path": .string(real), "error": .init(error)])
      }
    }
  }
}

extension NodePolicy {
  /// With the links in `hostPaths` resolved, as far as no user can have made them.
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

private struct DeclaredPath: Equatable {
  var path: String
  var isModest: Bool
}

extension KindDefinition {
  fileprivate func hostPaths(of resource: Resource?) -> [DeclaredPath] {
    (resource.map(rights) ?? []).compactMap { request in
      guard case .path(let path, let isModest) = request.right else { return nil }
      return DeclaredPath(path: path, isModest: isModest)
    }
  }
}
