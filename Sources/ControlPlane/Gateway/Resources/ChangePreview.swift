import CommonSchema
import Control
import JSON
import Model
import Store

/// Describes what writing resources would do, as far as the caller may know it.
final class ChangePreview: Sendable {
  /// The number of other resources that one list in a result names.
  private static let affectedCountMax = 256

  private let store: ResourceStore
  private let kinds: KindRegistry
  private let controller: Controller
  private let authorizer: Authorizer

  init(store: ResourceStore, kinds: KindRegistry, controller: Controller, authorizer: Authorizer) {
    self.store = store
    self.kinds = kinds
    self.controller = controller
    self.authorizer = authorizer
  }

  /// Returns the fields that writing a resource would change. Their values are hidden from a caller who may not read
  /// the stored resource.
  func changes(to resource: Resource, by caller: Caller) async throws -> [V1.ApplyResults.Result.Change] {
    let previous = try await store.find(resource.key)
    let kind = try kinds.require(resource.kind)
    // The URLs of an approver may hold keys.
    let showsValues = previous == nil || (!kind.approves && authorizer.allowsReading(resource.key, by: caller))
    return FieldChange.between(previous, resource, isConfidential: kind.isConfidential).map { change in
      var change = change
      if !showsValues { change.hidesValues = true }
      return .init(change.json)
    }
  }

  /// Returns, for each resource of an apply, what writing it does to the stored one and to running workloads.
  ///
  /// - Parameter pruned: the resources that the same apply deletes. They are not named as affected.
  func effects(
    of resources: [Resource], without pruned: Set<ResourceKey>, isDryRun: Bool, by caller: Caller
  ) async throws -> [V1.ApplyResults.Result] {
    func references(to keys: [ResourceKey]) -> [V1.Reference]? {
      let visible = keys.filter { !pruned.contains($0) && authorizer.allowsReading($0, by: caller) }
      guard !visible.isEmpty else { return nil }
      return visible.prefix(Self.affectedCountMax).map { V1.Reference(kind: $0.kind, name: $0.name) }
    }
    var effects: [V1.ApplyResults.Result] = []
    for resource in resources {
      let kind = try kinds.require(resource.kind)
      let previous = try await store.find(resource.key)
      var effect = V1.ApplyResults.Result.empty
      if let previous, isDryRun || kind.nests {
        let current = isDryRun ? await controller.withLiveStatus([previous])[0] : previous
        if let notice = kind.consequence(resource, current) {
          if isDryRun { effect.notice = notice }
          if let restarts = references(to: try await activeKeys(inside: resource.key)) { effect.restarts = restarts }
        }
      }
      if isDryRun { try addPlan(for: resource, kind, previous: previous, to: &effect, by: caller) }
      if kind.isOnlyStored, let previous, previous.spec != resource.spec {
        if let usedBy = references(to: try await activeUsers(of: resource.key)) { effect.usedBy = usedBy }
      }
      effects.append(effect)
    }
    return effects
  }

  /// Adds what only a dry run reports: the planned action and the changed fields.
  private func addPlan(
    for resource: Resource, _ kind: KindDefinition, previous: Resource?, to effect: inout V1.ApplyResults.Result,
    by caller: Caller
  ) throws {
    if previous?.isDeleting == true { throw StoreError.deleting(resource.key) }
    let changes = FieldChange.between(previous, resource, isConfidential: kind.isConfidential)
    if previous == nil {
      effect.planned = "created"
    } else {
      effect.planned = changes.isEmpty ? "unchanged" : "updated"
    }
    if authorizer.allows(.get, kind: kind.kind, name: resource.metadata.name, by: caller) {
      effect.changes = changes.map { .init($0.json) }
    }
  }

  private func activeKeys(inside outer: ResourceKey) async throws -> [ResourceKey] {
    var active: [ResourceKey] = []
    for key in try await store.keys(inside: outer, among: kinds) where try await store.find(key)?.isActive == true {
      active.append(key)
    }
    return active
  }

  /// Returns the running workloads that a change of a resource affects: its users, and what runs inside them.
  private func activeUsers(of key: ResourceKey) async throws -> [ResourceKey] {
    var affected: [ResourceKey] = []
    for user in try await store.users(of: key) where user.isActive && kinds.maker(of: user) == nil {
      // A workload is not affected by a change of the swarm that only approves it.
      guard let kind = kinds[user.kind], !kind.isOnlyStored,
        kind.references(inSpecOf: user).contains(where: { $0.target == key })
      else { continue }
      affected.append(user.key)
      if kind.nests { affected += try await activeKeys(inside: user.key) }
    }
    return affected
  }
}

extension Resource {
  /// Whether the resource runs something on the node that a change elsewhere can disturb.
  fileprivate var isActive: Bool {
    !isDeleting
      && ["Running", "Idle", "Starting", "Paused", "Degraded", "BackOff", "Unready", "Progressing"].contains(phase)
  }
}
