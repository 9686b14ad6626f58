import Control
import Logging
import Model
import Store

/// Gives a ``PathLimit`` to the resources of users that an earlier version has stored without one.
///
/// It is unknown who has declared them, so they count as declared by an administrator.
struct PathLimitMigration {
  let store: ResourceStore
  let kinds: KindRegistry
  let membership: Membership
  let access: Access
  let userFolders: UserFolders
  let pathLimiter: PathLimiter
  private let logger = Logger("gateway")

  /// Waits until this daemon leads, then migrates all kinds. A failure is logged and skips the rest of its kind.
  func run() async {
    guard await membership.leadership() else { return }
    let hasUsers = !access.users.users.isEmpty || access.hasOtherIssuers
    guard hasUsers else { return }
    for kind in kinds.kinds where kind.fixedOwner == nil {
      do {
        try await migrate(kind)
      } catch {
        logger.error("cannot limit host paths", ["kind": .string(kind.kind), "error": .init(error)])
      }
    }
  }

  private func migrate(_ kind: KindDefinition) async throws(StoreError) {
    if let all = await store.sharedListIfKept(kind: kind.kind) { return try await migrate(all, of: kind) }
    var continuation: String?
    repeat {
      let page = try await store.list(kind: kind.kind, limit: Int(ResourceLister.pageSizeMax), continue: continuation)
      try await migrate(page.items, of: kind)
      continuation = page.continue
    } while continuation != nil
  }

  private func migrate(_ resources: [Resource], of kind: KindDefinition) async throws(StoreError) {
    let limitedOwners = Set(resources.map(\.metadata.owner)).filter { !access.caller(owning: $0).isAdministrator }
    for resource in resources where limitedOwners.contains(resource.metadata.owner) {
      try await addLimit(to: resource, kind)
    }
  }

  /// Stores a limit with a resource that has host paths and no limit yet, and records the directories that its owner
  /// can write to.
  private func addLimit(to listed: Resource, _ kind: KindDefinition) async throws(StoreError) {
    var stored: Resource? = listed
    while var resource = stored, resource.metadata.pathLimit == nil, !resource.isDeleting {
      let paths = kind.hostPaths(of: resource)
      guard !paths.isEmpty else { return }
      let limit = pathLimiter.limitByAdministrator(of: resource, kind, previous: nil)
      recordWritable(paths, by: resource.metadata.owner, within: limit)
      resource.metadata.pathLimit = limit
      do throws(StoreError) {
        _ = try await store.update(resource, expected: resource.metadata.revision)
        return
      } catch {
        // The loop tries again only if the resource was written in the meantime.
        stored = try await store.find(resource.key)
        if stored?.metadata.revision == resource.metadata.revision { throw error }
      }
    }
  }

  /// Records the directories that the owner can write to. This cannot wait for the next start of the owner's cells,
  /// since those of the earlier version are already running.
  private func recordWritable(_ paths: [DeclaredPath], by owner: String, within limit: PathLimit) {
    for declared in paths where !declared.isModest {
      guard let realPath = try? userFolders.resolve(declared.path, isModest: false, within: limit) else { continue }
      do {
        try userFolders.note(realPath, writableBy: owner, within: limit)
      } catch {
        logger.error("cannot record a directory of a user", ["path": .string(realPath), "error": .init(error)])
      }
    }
  }
}
