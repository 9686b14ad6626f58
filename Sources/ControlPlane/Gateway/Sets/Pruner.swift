import CommonSchema
import JSON
import Model
import Store

/// What happens to the members of a set that an apply no longer declares.
struct PruningPlan: Sendable {
  /// The members to delete, ordered by kind and then by name.
  var removed: [Resource] = []
  /// The members that stay, because they hold data or other resources need them.
  var kept: [(key: ResourceKey, reason: String)] = []
}

/// A service that decides whether the data of deleted resources is kept in the trash.
public protocol DataRetention: Sendable {
  /// Returns whether deleting the resource erases its data at once, instead of moving it to the trash.
  func erasesData(of resource: Resource) async -> Bool
}

/// Deletes the members of a ``ResourceSet`` that an apply no longer declares.
final class Pruner: Sendable {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let authorizer: Authorizer
  private let deleter: ResourceDeleter
  private let retention: (any DataRetention)?

  init(
    store: ResourceStore, kinds: KindRegistry, authorizer: Authorizer, deleter: ResourceDeleter, services: [any Service]
  ) {
    self.store = store
    self.kinds = kinds
    self.authorizer = authorizer
    self.deleter = deleter
    retention = services.compactMap { $0 as? any DataRetention }.first
  }

  /// Decides what to prune and authorizes it, before anything is written.
  ///
  /// - Parameter withData: whether members that hold data are pruned too.
  func plan(_ set: ResourceSet, keeping resources: [Resource], withData: Bool, by caller: Caller) async throws
    -> PruningPlan
  {
    var plan = PruningPlan()
    plan.removed = try await members(of: set, except: Set(resources.map(\.key)), readableBy: caller)
    // What a kept member contains or uses must be kept too, so this repeats until no further member is kept.
    var keptCount: Int
    repeat {
      keptCount = plan.kept.count
      let obstacles = PruningObstacles(
        store: store, kinds: kinds, authorizer: authorizer, declared: resources, leaving: plan.removed)
      var stillRemoved: [Resource] = []
      for member in plan.removed {
        if !withData, kinds[member.kind]?.keepsData(member) == true {
          plan.kept.append((member.key, "it holds data; delete it by its name, or prune with --with-data"))
        } else if let reason = try await obstacles.reason(toKeep: member, for: caller) {
          plan.kept.append((member.key, reason))
        } else {
          stillRemoved.append(member)
        }
      }
      plan.removed = stillRemoved
    } while plan.kept.count > keptCount
    for member in plan.removed {
      try authorizer.authorize(.delete, kind: member.kind, name: member.metadata.name, by: caller)
    }
    return plan
  }

  /// Carries out a plan, and returns a result for each member.
  ///
  /// Each deletion passes the approval gate. One that is held back or fails does not stop the others.
  func prune(_ plan: PruningPlan, isDryRun: Bool, by caller: Caller) async -> [JSON] {
    let removedKeys = Set(plan.removed.map(\.key))
    // A member that is inside another one is deleted with that one.
    func outermost(_ key: ResourceKey) -> ResourceKey {
      kinds.possibleContainers(of: key).last(where: removedKeys.contains) ?? key
    }
    var failures: [ResourceKey: APIError] = [:]
    for member in plan.removed where !isDryRun && outermost(member.key) == member.key {
      do {
        try await delete(member, by: caller)
      } catch {
        failures[member.key] = APIError(wrapping: error)
      }
    }
    var results = plan.kept.map {
      V1.ApplyResults.PrunedItem(kind: $0.key.kind, name: $0.key.name, action: "kept", notice: $0.reason).json
    }
    for member in plan.removed {
      let failure = failures[outermost(member.key)]
      let notice = await dataNotice(for: member)
      let item = V1.ApplyResults.PrunedItem(
        kind: member.kind, name: member.metadata.name, uid: member.metadata.uid,
        action: failure == nil ? "pruned" : "kept", notice: notice,
        error: failure.map { V1.Error($0.json()).error.json })
      results.append(item.json)
    }
    return results
  }

  private func members(of set: ResourceSet, except declared: Set<ResourceKey>, readableBy caller: Caller) async throws
    -> [Resource]
  {
    let selector = LabelSelector(terms: [.equals(ResourceSet.label, set.name)])
    // Approvers come last, since one can be deleted only after what relies on it.
    let orderedKinds = kinds.kinds.filter { !$0.approves } + kinds.kinds.filter(\.approves)
    var members: [Resource] = []
    for kind in orderedKinds {
      for resource in try await store.list(kind: kind.kind, owner: caller.user, selector: selector).items {
        guard ResourceSet.name(of: resource) == set.name, !resource.isDeleting else { continue }
        guard !declared.contains(resource.key), authorizer.allowsReading(resource.key, by: caller) else { continue }
        members.append(resource)
      }
    }
    return members
  }

  /// Deletes a member, unless it has been replaced or has changed its set since the plan was made.
  private func delete(_ member: Resource, by caller: Caller) async throws {
    guard let current = try await store.find(member.key) else { return }
    guard current.metadata.uid == member.metadata.uid, ResourceSet.name(of: current) == ResourceSet.name(of: member)
    else { throw APIError(.conflict, "it was declared again in the meantime") }
    try await deleter.delete(member.key, by: caller)
  }

  /// Returns a notice that says what pruning does to a member's data, or `nil` if it has none.
  private func dataNotice(for member: Resource) async -> String? {
    guard let kind = kinds[member.kind], kind.hasData(member) else { return nil }
    let subject = kind.keepsData(member) ? "its data" : "its writable layer"
    let isErased = await retention?.erasesData(of: member) ?? true
    return subject + (isErased ? " is erased" : " moves to the trash")
  }
}
