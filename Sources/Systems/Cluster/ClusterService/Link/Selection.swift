import ContainersSchema
import MachinesSchema
import Model

/// Decides what a worker must be told: the resources that are placed on it, and those that they refer to. A value
/// without I/O.
struct Selection {
  /// To be sent in this order.
  struct Batch: Equatable {
    /// Inner ones first.
    var removed: [ResourceKey] = []
    /// Secrets and the like, whose present state is to be sent.
    var referenced: [ResourceKey] = []
    /// Outer ones first.
    var placed: [Resource] = []
    /// Secrets and the like that nothing on the node refers to any more.
    var released: [ResourceKey] = []
    /// Something with data has come, or has gone to another node.
    var movesData = false
  }

  private let node: String
  private let references: (Resource) -> Set<ResourceKey>
  private let keepsData: (Resource) -> Bool
  private var placed: [ResourceKey: (declared: Metadata, references: Set<ResourceKey>)] = [:]
  private var userCounts: [ResourceKey: Int] = [:]
  /// The last change of each referenced resource, without what only its status changes.
  private var seen: [ResourceKey: Metadata] = [:]

  private var removed: Set<ResourceKey> = []
  private var changed: [ResourceKey: Resource] = [:]
  private var touched: Set<ResourceKey> = []
  private var movesData = false

  init(node: String, references: @escaping (Resource) -> Set<ResourceKey>, keepsData: @escaping (Resource) -> Bool) {
    (self.node, self.references, self.keepsData) = (node, references, keepsData)
  }

  /// Takes a change of any resource of the store.
  mutating func take(_ resource: Resource, isRemoval: Bool = false) {
    let key = resource.key
    var declared = resource.metadata
    (declared.revision, declared.finalizers) = (0, [])
    if userCounts[key] != nil {
      if isRemoval || seen[key] != declared { touched.insert(key) }
      seen[key] = declared
    } else if isRemoval || declared.node != node {
      guard let before = placed.removeValue(forKey: key) else { return }
      count(before.references, -1)
      changed[key] = nil
      removed.insert(key)
      movesData = movesData || !isRemoval && keepsData(resource)
    } else if placed[key]?.declared != declared {
      movesData = movesData || placed[key] == nil && keepsData(resource)
      let now = references(resource)
      count(now, 1)
      count(placed.updateValue((declared, now), forKey: key)?.references ?? [], -1)
      changed[key] = resource
    } else if changed[key] != nil || resource.phase == "Unknown" {
      // The scheduler has taken the node for absent. The node answers with the status that it has.
      changed[key] = resource
    }
  }

  private mutating func count(_ keys: Set<ResourceKey>, _ step: Int) {
    for key in keys {
      let count = userCounts[key, default: 0] + step
      if count == 0 { seen[key] = nil }
      if count == 0 || userCounts[key] == nil { touched.insert(key) }
      userCounts[key] = count == 0 ? nil : count
    }
  }

  /// What has changed for the node since the last call.
  mutating func flush() -> Batch {
    defer { (removed, changed, touched, movesData) = ([], [:], [], false) }
    return Batch(
      removed: Self.outerFirst(removed).reversed(), referenced: touched.filter { userCounts[$0] != nil }.sorted(),
      placed: Self.outerFirst(changed.keys).compactMap { changed[$0] },
      released: touched.filter { userCounts[$0] == nil }.sorted(), movesData: movesData)
  }

  /// By depth of the name. Volumes and snapshots come before the cells and machines that need them.
  static func outerFirst(_ keys: some Sequence<ResourceKey>) -> [ResourceKey] {
    var levels: [Int: [ResourceKey]] = [:]
    for key in keys {
      let isData = key.kind == V1.Volume.kind || key.kind == V1.MachineSnapshot.kind
      levels[isData ? -1 : key.name.utf8.count { $0 == UInt8(ascii: "/") }, default: []].append(key)
    }
    return levels.sorted { $0.key < $1.key }.flatMap(\.value)
  }
}
