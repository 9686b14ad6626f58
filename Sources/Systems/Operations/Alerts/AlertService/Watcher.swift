import Async
import Control
import Gateway
import JSON
import Logging
import Model
import Store

/// Feeds one alert with the resources, disks and credentials that it watches. It runs on the leader.
actor Watcher {
  /// How often it reads what announces no changes: disks, credentials and the roles of the owner.
  private static let pollInterval = Duration.seconds(10)

  /// The result of listing the watched resources.
  private struct Listing {
    var generation: Int64
    var scope: WatchScope
    /// The revision of the store before the list.
    var start: Int64
    /// The revisions of the listed resources that were written after `start`.
    var later: [ResourceKey: Int64]

    func contains(_ change: Change) -> Bool { change.revision <= later[change.resource.key] ?? start }
  }

  private let key: ResourceKey
  private let uid: String
  private let environment: AlertEnvironment
  private let notifier: Notifier
  private let logger = Logger("alerts")
  private var store: ResourceStore { environment.store }

  init(_ alert: Resource, _ environment: AlertEnvironment) {
    let key = alert.key
    let uid = alert.metadata.uid
    self.key = key
    self.uid = uid
    self.environment = environment
    notifier = Notifier(key, environment) { status in
      do throws(StoreError) { try await environment.store.updateStatus(key, uid: uid, status: status) } catch {
        switch error {
        case .notFound, .replaced: break
        default: throw error
        }
      }
    }
  }

  /// Runs until the alert is deleted or the task is cancelled.
  func run() async {
    let watching = Task {
      await watch()
      notifier.finish()
    }
    await notifier.run()
    watching.cancel()
    await watching.value
  }

  /// Follows the store, and starts again from a list whenever the privilege of the owner changes.
  private func watch() async {
    var privilegeHasChanged = true
    while privilegeHasChanged, !Task.isCancelled {
      let privilege = Privilege(of: key.owner, environment.access)
      privilegeHasChanged = await withTaskGroup(of: Bool.self) { group in
        group.addTask {
          await self.follow(privilege)
          return false
        }
        group.addTask { await self.poll(while: privilege) }
        defer { group.cancelAll() }
        return await group.next() ?? false
      }
    }
  }

  /// Reads disks and credentials regularly. Returns `true` when the privilege has changed, and `false` if cancelled.
  private func poll(while privilege: Privilege) async -> Bool {
    while (try? await Task.sleep(for: Self.pollInterval)) != nil {
      guard let core = await notifier.core else { continue }
      // The notifier may have seen a change that has been undone since.
      let isCurrent = core.symptoms.scope.privilege == privilege
      guard isCurrent, Privilege(of: key.owner, environment.access) == privilege else { return true }
      // After a failed read the symptoms stay as they are, since nothing is known to be resolved.
      if let pressures = try? await environment.diskPressures() {
        await notifier.update { $0.observeDisks(pressures, at: $1) }
      }
      if core.spec.expiring != nil, let credentials = try? await environment.credentials() {
        await notifier.update { $0.observeCredentials(credentials, at: $1) }
      }
    }
    return false
  }

  private func follow(_ privilege: Privilege) async {
    var listing: Listing?
    await store.follow(privilege == .user ? ChangeFilter(owner: key.owner) : .all, logger: logger) {
      listing = try await list(privilege)
    } take: { changes in
      if let current = listing, changes.contains(where: { changesAlert($0, since: current) }) {
        listing = try await list(privilege)
      }
      guard let listing else { return }
      let watched = changes.filter { change in
        change.resource.key != key && listing.scope.includes(owner: change.resource.metadata.owner)
          && !listing.contains(change) && environment.kinds.contains(change.resource.kind)
      }
      guard !watched.isEmpty else { return }
      await notifier.update { symptoms, now in
        for change in watched {
          if change.type == .deleted {
            symptoms.forget(symptoms.scope.subject(of: change.resource))
          } else {
            symptoms.observe(change.resource, at: now)
          }
        }
      }
    }
  }

  /// Returns whether a change gives the alert another spec or deletes it.
  private func changesAlert(_ change: Change, since listing: Listing) -> Bool {
    let resource = change.resource
    guard resource.key == key, !listing.contains(change) else { return false }
    return resource.metadata.generation != listing.generation || resource.isDeleting || change.type == .deleted
  }

  /// Reads the alert and all that it watches. If the alert is deleted, it ends the notifier and returns `nil`.
  private func list(_ privilege: Privilege) async throws -> Listing? {
    let start = store.revision
    let alert = try await store.find(key).flatMap { $0.metadata.uid == uid ? $0 : nil }
    guard let alert, !alert.isDeleting else {
      if alert != nil { try await store.removeFinalizer(key, KindDefinition.nodeFinalizer, uid: uid) }
      notifier.finish()
      return nil
    }
    let spec = try AlertSpec(alert.spec)
    let scope = WatchScope(owner: key.owner, requestedOwners: spec.owners, privilege: privilege)
    let resources = try await resources(watchedBy: spec, in: scope)
    let pressures = try await environment.diskPressures()
    let credentials = spec.expiring == nil ? [] : try await environment.credentials()
    let generation = alert.metadata.generation
    await notifier.load(spec, generation: generation, status: alert.status, privilege: privilege) { symptoms, now in
      symptoms.keepOnly(Set(resources.map(scope.subject(of:))))
      for resource in resources { symptoms.observe(resource, isListed: true, at: now) }
      symptoms.observeDisks(pressures, at: now)
      symptoms.observeCredentials(credentials, at: now)
    }
    let later = ([alert] + resources).filter { $0.metadata.revision > start }.map { ($0.key, $0.metadata.revision) }
    return Listing(generation: generation, scope: scope, start: start, later: Dictionary(later, uniquingKeysWith: max))
  }

  private func resources(watchedBy spec: AlertSpec, in scope: WatchScope) async throws -> [Resource] {
    var resources: [Resource] = []
    for kind in environment.kinds where spec.kinds.isEmpty || spec.kinds.contains(kind) {
      for owner in scope.ownersToList {
        resources += try await store.all(kind: kind, owner: owner).filter { $0.key != key }
      }
    }
    return resources
  }
}
