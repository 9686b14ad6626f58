import ContainersSchema
import Control
import JSON
import KubernetesClient
import MachinesSchema
import Model
import OperationsSchema
import Store

/// Decides, from the resources on the node and the objects in the namespace, what to write to Kubernetes and to the store.
/// Level-triggered, and without I/O, clock or randomness. It keeps nothing that a restart would lose.
///
/// A *family* is an outermost resource with all that is inside it. A change plans only the families that it concerns.
struct BackendCore {
  /// How each kind of outermost resource is planned.
  static let planners: [String: @Sendable (inout Family) -> Void] = [
    V1.Cell.kind: { $0.planCell() }, V1.Volume.kind: { $0.planVolume() }, V1.Machine.kind: { $0.planMachine() },
  ]
  static var kinds: [String] { planners.keys.sorted() + [V1.Process.kind] }
  /// Stands for the family of what is wanted also while nothing runs.
  private static let installation = ResourceKey(owner: "", kind: "", name: "")
  private static let resyncInterval = Duration.seconds(120)
  private static let storeRetry = Duration.milliseconds(500)

  struct Step {
    var writes: [ObjectWrite] = []
    /// A transaction for each family.
    var transactions: [(family: ResourceKey, writes: [Write])] = []
    var events: [EventRecord] = []
    var wakeAt: Timestamp
  }

  let tenancy: Tenancy
  /// All kinds of the daemon, which know how resources belong together.
  let allKinds: KindRegistry
  private(set) var resources: [ResourceKey: Resource] = [:]
  /// By the cell around them, whether that is on this node or not.
  private(set) var children: [ResourceKey: Set<ResourceKey>] = [:]
  /// Who refers to a secret, config, network, registry, volume, pod or deployment.
  private(set) var users: [ResourceKey: Set<ResourceKey>] = [:]
  private(set) var supplies: [ResourceKey: Supply] = [:]
  /// What must be given to ``supply(_:_:)`` before the next step.
  private(set) var unread: Set<ResourceKey> = []
  private(set) var ledger = Ledger()
  /// The last warning of Kubernetes about an object.
  private(set) var warnings: [ObjectKey: JSON] = [:]
  private var changed: Set<ResourceKey> = []
  private var retries: [ResourceKey: Timestamp] = [:]
  private var resyncedAt: Timestamp?

  init(_ tenancy: Tenancy, allKinds: KindRegistry) {
    self.tenancy = tenancy
    self.allKinds = allKinds
    changed = [Self.installation]
  }

  // MARK: Events

  /// - Parameter resource: `nil`: it is gone, or on another node.
  mutating func declare(_ key: ResourceKey, _ resource: Resource?) {
    let old = resources[key]
    if let old, let resource, old.metadata.revision >= resource.metadata.revision { return }
    resources[key] = resource
    changed.insert(key)
    if let parent = allKinds.container(of: key) {
      Self.set(key, isMember: resource != nil, of: &children[parent])
      changed.insert(parent)
    }
    if (old == nil) != (resource == nil) { changed.formUnion(children[key] ?? []) }
    changed.formUnion(users[key] ?? [])
    guard old?.spec != resource?.spec else { return }
    let before = old.map(dependencies) ?? []
    let after = resource.map(dependencies) ?? []
    for reference in before.symmetricDifference(after) {
      Self.set(key, isMember: after.contains(reference), of: &users[reference])
      if reference.kind == V1.Volume.kind {
        changed.insert(reference)
      } else if users[reference] == nil {
        supplies[reference] = nil
        unread.remove(reference)
      } else if supplies[reference] == nil {
        unread.insert(reference)
      }
    }
  }

  /// Something that cells may refer to has changed in the store; `nil`: any may have.
  mutating func invalidate(_ key: ResourceKey?) {
    guard let key else { return unread.formUnion(supplies.keys) }
    if supplies[key] != nil { unread.insert(key) }
    guard key.kind == V1.Secret.kind else { return }
    unread.formUnion(supplies.keys.filter { $0.kind == Supply.registry && $0.owner == key.owner })
  }

  mutating func supply(_ key: ResourceKey, _ supply: Supply) {
    guard unread.remove(key) != nil, supplies[key] != supply else { return }
    assert(users[key] != nil, "a supply is read only while a resource refers to it")
    assert(key.kind != V1.Volume.kind, "a volume is planned as a family, and is never a supply")
    supplies[key] = supply
    changed.formUnion(users[key] ?? [])
  }

  mutating func observe(_ key: ObjectKey, _ object: JSON?) {
    if object?.objectUID != ledger.objects[key]?.objectUID { warnings[key] = nil }
    ledger.observe(key, object)
    changed.formUnion(ledger.users(of: key))
  }

  /// - Parameter event: of Kubernetes.
  mutating func warn(_ key: ObjectKey, _ event: JSON) {
    guard (event["involvedObject"]?["uid"]).text == ledger.objects[key]?.objectUID else { return }
    if warnings[key]?["reason"] != "Evicted" { warnings[key] = event.members("reason", "message") }
    changed.formUnion(ledger.users(of: key))
  }

  mutating func finish(_ key: ObjectKey, failure: KubernetesError?, at now: Timestamp) {
    ledger.finish(key, failure: failure, at: now)
    changed.formUnion(ledger.users(of: key))
  }

  /// The store has not taken the transaction of a family.
  mutating func retry(_ family: ResourceKey, at now: Timestamp) { retries[family] = now + Self.storeRetry }

  // MARK: Decisions

  /// Call it first when all resources and all objects have been given, or those that are missing count as deleted.
  mutating func step(at now: Timestamp) -> Step {
    if resyncedAt.map({ now < $0 || now >= $0 + Self.resyncInterval }) ?? true {
      resyncedAt = now
      changed.formUnion(resources.keys)
      ledger.resync(at: now)
    }
    for key in ledger.wake(at: now) { changed.formUnion(ledger.users(of: key)) }
    changed.formUnion(retries.filter { $0.value <= now }.keys)
    var step = Step(wakeAt: (resyncedAt ?? now) + Self.resyncInterval)
    let roots = Set(changed.map(root))
    for key in changed.subtracting(roots) {
      // It may have been outermost until the cell around it arrived.
      ledger.want([:], for: key, rank: now)
      retries[key] = nil
    }
    changed = []
    for root in roots.sorted() {
      let outcome = plan(root, at: now)
      retries[root] = nil
      ledger.want(outcome.wants, for: root, rank: resources[root]?.metadata.createdAt ?? now)
      if !outcome.writes.isEmpty { step.transactions.append((root, outcome.writes)) }
      step.events += outcome.events
    }
    assert(retries.values.allSatisfy { $0 > now }, "a step leaves no retry that is already due")
    step.writes = ledger.writes(at: now)
    step.wakeAt = [step.wakeAt, ledger.wakeAt, retries.values.min()].compactMap { $0 }.min() ?? now
    return step
  }

  /// A function of its own, so that the family's copy of this value is gone before the next change.
  private func plan(_ root: ResourceKey, at now: Timestamp) -> Family.Outcome {
    var family = Family(key: root, core: self, now: now)
    if root == Self.installation { family.want(Networking.denial(tenancy)) }
    Self.planners[root.kind]?(&family)
    return family.outcome
  }

  private func root(of key: ResourceKey) -> ResourceKey {
    guard let parent = allKinds.container(of: key), key.kind == V1.Process.kind || resources[parent] != nil else {
      return key
    }
    return root(of: parent)
  }

  /// Returns what the objects of a resource are made from: the secrets, configs, volumes and networks that it uses, the
  /// login for its image's registry, and the pod or deployment whose placement it has.
  private func dependencies(of resource: Resource) -> Set<ResourceKey> {
    var keys = allKinds.targets(of: resource) { !$0.approves }
    let image = Typed<V1.Cell>(resource)?.spec.root.image ?? Typed<V1.Machine>(resource)?.spec.image
    if let registry = resource.registry(ofImage: image) { keys.insert(registry) }
    if resource.kind == V1.Cell.kind, let maker = allKinds.maker(of: resource) { keys.insert(maker) }
    return keys
  }

  private static func set(_ key: ResourceKey, isMember: Bool, of members: inout Set<ResourceKey>?) {
    var all = members.take() ?? []
    if isMember { all.insert(key) } else { all.remove(key) }
    members = all.isEmpty ? nil : all
  }
}
