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
    if let previous, kind.schema.fillingDefaults(previous.spec) == kind.schema.fillingDefaults(resource.spec) {
      return earlier
    }
    if caller.isAdministrator {
      guard earlier != nil || !caller.user.isExactly(caller.account) else { return nil }
      return administeredLimit(of: resource, kind, previous: previous)
    }
    let policy = caller.grant?.policy ?? configuration.policy
    var limit = policy.pathLimit(of: caller.account, roles: caller.roles)
    let exempt = earlier?.exempt ?? kind.hostPaths(of: previous).map(\.path)
    limit.exempt = exempt.filter { !paths.contains($0) }
    return limit
  }

  /// The paths that an administrator adds are exempt, except those that lie and stay where the owner may write.
  private func administeredLimit(of resource: Resource, _ kind: KindDefinition, previous: Resource?) -> PathLimit? {
    let earlier = previous?.metadata.pathLimit
    let now = kind.hostPaths(of: resource)
    let before = kind.hostPaths(of: previous)
    let owner = access.caller(owning: resource.metadata.owner)
    guard earlier != nil || !owner.isAdministrator else { return nil }
    var limit = earlier ?? configuration.policy.pathLimit(of: owner.account, roles: owner.roles)
    let added = earlier == nil ? now + before : now.filter { !before.contains($0) }
    let free = added.filter {
      !limit.isWritable($0.path) || (try? limit.resolve($0.path, isModest: $0.isModest)) == nil
    }
    guard earlier != nil || free.count < added.count else { return nil }
    var seen: Set<String> = []
    let exempt = (free.map(\.path) + limit.exempt).filter { seen.insert($0).inserted }
    let paths = now.map(\.path)
    limit.exempt =
      exempt.filter { paths.contains($0) } + exempt.filter { !paths.contains($0) }.prefix(Self.formerPathsMax)
    return limit
  }

  /// Gives a limit to resources that were stored without one, by an earlier version or before the policy allowed their
  /// paths. Who has declared them is unknown, so they count as an administrator's.
  public func limitStoredPaths() async {
    guard !configuration.policy.writablePaths.isEmpty, await membership.leadership() else { return }
    for kind in kinds.kinds {
      do throws(StoreError) {
        var next: String?
        repeat {
          let page = try await store.list(kind: kind.kind, limit: Int(Self.pageSizeMax), continue: next)
          for resource in page.items { try await limitPaths(of: resource, kind) }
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
      guard !kind.hostPaths(of: resource).isEmpty, let limit = administeredLimit(of: resource, kind, previous: nil)
      else { return }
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
