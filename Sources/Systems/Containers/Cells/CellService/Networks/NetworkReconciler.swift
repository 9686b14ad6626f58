import AgentsSchema
import Async
import CommonSchema
import ContainersSchema
import Control
import Dialer
import JSON
import Logging
import MachinesSchema
import Model
import Node
import Store

/// Brings the node's networks to what the store declares, and, on the leader, writes their status.
actor NetworkReconciler: NetworkSource {
  /// Changes of members within this time share a write of the status.
  private static let debounceTime = Duration.milliseconds(100)
  /// For a network that has failed, or waits for its members to go.
  private static let retryTime = Duration.milliseconds(500)

  nonisolated let networks: DeclaredNetworks
  nonisolated let pool: IPNetwork
  private let store: ResourceStore
  private let membership: Membership
  private let changed = WorkQueue<NetworkKey>()
  /// The last declaration in line: an older specification must not overtake a newer one.
  private var last: Task<Void, Never>?
  private var retried: Set<NetworkKey> = []
  private let logger = Logger("networks")

  init(store: ResourceStore, membership: Membership, networks: DeclaredNetworks, pool: IPNetwork) {
    (self.store, self.membership, self.networks, self.pool) = (store, membership, networks, pool)
  }

  func prepare(_ keys: [NetworkKey]) async {
    // The task of `run` tries again, and reports.
    for key in keys { _ = try? await inLine { try await $0.declare(key) } }
  }

  nonisolated func membersChanged(_ network: NetworkKey) { changed.add([network]) }

  /// Until the task is cancelled.
  func run() async {
    async let following: Void = follow()
    await changed.run(pause: Self.debounceTime) { keys in
      for key in keys {
        do { if try await inLine({ try await $0.reconcile(key) }) { continue } } catch {
          logger.warning("cannot reconcile", ["resource": .init(key.resource), "error": .string("\(error)")])
        }
        retry(key)
      }
      return nil
    }
    await following
  }

  private func retry(_ key: NetworkKey) {
    guard retried.insert(key).inserted else { return }
    Task {
      try? await Task.sleep(for: Self.retryTime)
      retried.remove(key)
      membersChanged(key)
    }
  }

  /// A new leader lists all networks again, since their statuses and finalizers are its own now.
  private func follow() async {
    await withTaskGroup(of: Void.self) { group in
      if !membership.isLeader { group.addTask { await self.followChanges() } }
      _ = await membership.leadership()
      group.cancelAll()
    }
    await followChanges()
  }

  private func followChanges() async {
    await store.follow(ChangeFilter(kind: V1.Network.kind), logger: logger) {
      changed.add(try await store.all(kind: V1.Network.kind).map { NetworkKey($0.key) } + networks.keys)
    } take: { changes in
      for change in changes {
        let network = change.resource
        // The rest are writes of the status.
        if change.type == .deleted || !membership.isLeader || network.isDeleting
          || network.observedGeneration != network.metadata.generation
        {
          let key = NetworkKey(network.key)
          // The status of a network that admits this one says whether this one spans nodes.
          changed.add([key] + networks.networkKeys(admitting: key))
        }
      }
    }
  }

  private func inLine<Value: Sendable>(_ body: @escaping @Sendable (NetworkReconciler) async throws -> Value)
    async throws -> Value
  {
    let task = Task { [last] in
      await last?.value
      return try await body(self)
    }
    last = Task { _ = await task.result }
    return try await task.value
  }

  /// - Returns: the resource, and why the node does not have it as it is; `nil`: there is none.
  private func declare(_ key: NetworkKey) async throws -> (resource: Typed<V1.Network>, problem: String?)? {
    guard let resource = try await store.find(V1.Network.self, key.resource) else { return nil }
    do {
      try networks.declare(NetworkDefinition(resource), pool: pool)
      return (resource, nil)
    } catch {
      return (resource, (error as? APIError)?.message ?? "\(error)")
    }
  }

  /// Returns a sentence that says which of a network's rules for other networks do not hold across nodes, if any.
  private func crossNodeLimit(of resource: Typed<V1.Network>) async throws -> String? {
    guard membership.node != nil else { return nil }
    let definition = try NetworkDefinition(resource)
    var localNetworks: [String] = []
    for key in definition.admittedNetworks {
      guard let other = try await store.find(key.resource), !NetworkDefinition.spansNodes(other.spec) else { continue }
      localNetworks.append(key.name)
    }
    return definition.crossNodeLimit(localNetworks: localNetworks)
  }

  /// - Returns: whether nothing is left to do.
  private func reconcile(_ key: NetworkKey) async throws -> Bool {
    guard let (resource, problem) = try await declare(key) else { return try networks.remove(key) }
    guard membership.isLeader else { return problem == nil }
    var (phase, message) = (problem == nil ? "Ready" : "Failed", problem ?? "")
    if resource.isDeleting {
      // A stopped workload counts too, because it would come back without the network's policy.
      let users = try await store.declaredUsers(of: key.resource)
      if users.isEmpty, try networks.remove(key) {
        try await store.removeFinalizer(key.resource, KindDefinition.nodeFinalizer, uid: resource.metadata.uid)
        return true
      }
      phase = "Terminating"
      message = users.isEmpty ? "waiting for its members to end" : "is in use by \(users.summary(naming: 3))"
    }
    // Each node chooses its own ranges, and the status has those of the leader if it has members.
    let local = networks.status(of: key).flatMap { membership.node == nil || !$0.members.isEmpty ? $0 : nil }
    var status = V1.Network.Status(local?.json)
    status.phase = phase
    status.message = message.nonEmpty
    if phase == "Ready" { status.message = try await crossNodeLimit(of: resource) }
    status.conditions = resource.untyped.commonStatus.conditions
    status.conditions.set("Ready", phase == "Ready", reason: phase, message: message, at: .now())
    status.observedGeneration = resource.metadata.generation
    if status != resource.status {
      try await store.updateStatus(key.resource, uid: resource.metadata.uid, status: status.json)
    }
    return phase == "Ready"
  }
}
