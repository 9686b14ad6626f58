import CommonSchema
import Control
import JSON
import Model
import Store

/// The resources that were applied under one name. Pruning removes those that an apply of the set no longer declares.
public struct ResourceSet: Sendable {
  /// Has the name of the set; empty: the resource is kept out of all sets.
  static let label = "aether/set"
  /// Has the kind and name under which the resource joined. What inherits the metadata of a member is thus no member.
  static let proof = "aether/set-member"

  let name: String

  init(_ name: String) throws(APIError) {
    guard ResourceName.isValid(name), !name.contains("/") else {
      throw .invalid("set", "is \"\(name.prefix(80))\"", accepted: "1 to 63 of a-z, A-Z, 0-9 and -")
    }
    self.name = name
  }

  private static func identity(_ resource: Resource) -> String { "\(resource.kind)/\(resource.metadata.name)" }

  static func name(of resource: Resource) -> String? {
    guard resource.metadata.annotations[proof] == identity(resource) else { return nil }
    return resource.metadata.labels[label].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// The resource as a member. One of another set changes over only if its label says so.
  func joined(by resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    let (field, given) = ("metadata.labels.\(ResourceSet.label)", resource.metadata.labels[ResourceSet.label])
    if given == "" { return resource }
    if let given, given != name {
      throw .invalid(field, "is \"\(given.prefix(80))\"", accepted: "\(name), the set that is applied, or \"\"")
    }
    if given == nil, let other = previous.flatMap(ResourceSet.name), other != name {
      throw APIError(
        .conflict,
        "\(resource.kind) \"\(resource.metadata.name)\" belongs to the set \(other); the label "
          + "\(ResourceSet.label): \(name) moves it", field: "metadata.name")
    }
    var resource = resource
    resource.metadata.labels[ResourceSet.label] = name
    resource.metadata.annotations[ResourceSet.proof] = ResourceSet.identity(resource)
    return resource
  }

  /// A write that says nothing about sets leaves a member in its set.
  static func keepingMembership(_ resource: Resource, previous: Resource?) -> Resource {
    guard let name = previous.flatMap(name), resource.metadata.labels[label] ?? name == name else { return resource }
    var resource = resource
    resource.metadata.labels[label] = name
    resource.metadata.annotations[proof] = identity(resource)
    return resource
  }
}

/// The members of a set that an apply no longer declares.
struct Pruning: Sendable {
  /// By kind, then by name.
  var removed: [Resource] = []
  /// Their deletion would take others with them, or something from others.
  var kept: [(key: ResourceKey, reason: String)] = []
}

extension Gateway {
  /// Decides what to prune, and checks the rights for it, before anything is written.
  func pruning(_ set: ResourceSet, keeping resources: [Resource], withData: Bool, by caller: Caller) async throws
    -> Pruning
  {
    let declared = Set(resources.map(\.key))
    let selector = LabelSelector(terms: [.equals(ResourceSet.label, set.name)])
    var members: [Resource] = []
    // An approver can be deleted only after what relies on it.
    for kind in kinds.kinds.filter({ !$0.approves }) + kinds.kinds.filter(\.approves) {
      let found = try await store.list(kind: kind.kind, owner: caller.user, selector: selector).items.filter {
        ResourceSet.name(of: $0) == set.name && !$0.isDeleting && !declared.contains($0.key)
          && allows(.get, kind: $0.kind, name: $0.metadata.name, by: caller)
      }
      members += found
    }
    var pruning = Pruning()
    pruning.removed = members
    // What a kept member contains or uses must be kept too, so this repeats until no further member is kept.
    var keptCount: Int
    repeat {
      keptCount = pruning.kept.count
      let obstacles = PruningObstacles(self, declared: resources, leaving: pruning.removed)
      var stillRemoved: [Resource] = []
      for member in pruning.removed {
        if !withData, kinds[member.kind]?.keepsData(member) == true {
          pruning.kept.append((member.key, "it holds data; delete it by its name, or prune with --with-data"))
        } else if let reason = try await obstacles.reason(toKeep: member, for: caller) {
          pruning.kept.append((member.key, reason))
        } else {
          stillRemoved.append(member)
        }
      }
      pruning.removed = stillRemoved
    } while pruning.kept.count > keptCount
    for member in pruning.removed { try authorize(.delete, kind: member.kind, name: member.metadata.name, by: caller) }
    return pruning
  }

  /// Each deletion passes the approval gate; one that is held back or fails does not stop the others.
  ///
  /// - Returns: a result for each member.
  func prune(_ pruning: Pruning, isDryRun: Bool, by caller: Caller) async -> [JSON] {
    var results = pruning.kept.map {
      V1.ApplyResults.PrunedItem(kind: $0.key.kind, name: $0.key.name, action: "kept", notice: $0.reason).json
    }
    var failures: [ResourceKey: APIError] = [:]
    let all = Set(pruning.removed.map(\.key))
    func outermost(_ key: ResourceKey) -> ResourceKey {
      kinds.possibleContainers(of: key).last(where: all.contains) ?? key
    }
    for member in pruning.removed where !isDryRun && outermost(member.key) == member.key {
      do {
        // It may have been replaced, or have changed its set, in the meantime.
        guard let now = try await present(member.key) else { continue }
        guard now.metadata.uid == member.metadata.uid, ResourceSet.name(of: now) == ResourceSet.name(of: member) else {
          throw APIError(.conflict, "it was declared again in the meantime")
        }
        try await delete(member.key, by: caller)
      } catch { failures[member.key] = APIError(wrapping: error) }
    }
    for member in pruning.removed {
      let failure = failures[outermost(member.key)]
      results.append(
        V1.ApplyResults.PrunedItem(
          kind: member.kind, name: member.metadata.name, uid: member.metadata.uid,
          action: failure == nil ? "pruned" : "kept", notice: loss(of: member),
          error: failure.map { V1.Error($0.json()).error.json }
        ).json)
    }
    return results
  }

  private func loss(of member: Resource) -> String? {
    guard let kind = kinds[member.kind], kind.hasData(member) else { return nil }
    return kind.keepsData(member) ? "its data is erased" : "its writable layer moves to the trash"
  }
}
