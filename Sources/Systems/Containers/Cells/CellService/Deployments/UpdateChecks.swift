import ClusterAPI
import ContainersSchema
import Control
import Gateway
import Images
import JSON
import Model
import Net
import Node
import NodeAPI
import Store

/// What the replicas of a new revision will need.
struct PreparationRequest: Sendable {
  var revision: Int64
  /// The cells and processes of each replica that the revision will have.
  var replicas: [[Resource]]
  /// The number of replicas that the spec asks for. ``replicas`` has only one of them if they are all alike.
  var wantedCount: Int
  /// Whether there are running replicas to protect. If not, the only purpose is to learn the digests of the images.
  var protectsReplicas: Bool
}

/// Pulls the images of a new revision and checks its secrets, quotas, volumes, ports and host paths, while the old
/// replicas run.
struct UpdateChecks: Sendable {
  /// The reason why a revision cannot start.
  struct Obstacle: Error {
    let message: String
  }

  let store: ResourceStore
  let values: ValueSupply
  let images: (any ImageProvider)?
  /// The call that prepares one node. It returns the message of an obstacle, or null.
  let nodeCall: NodeCall

  init(store: ResourceStore, values: ValueSupply, images: (any ImageProvider)?) {
    self.store = store
    self.values = values
    self.images = images
    nodeCall = NodeCall("prepare-update") { request, _ in
      do {
        try await NodePreparation(request).run(images: images)
        return .null
      } catch let obstacle as Obstacle {
        return .string(obstacle.message)
      }
    }
  }

  /// Makes one attempt. The cheap checks come first.
  ///
  /// - Throws: An ``Obstacle``, or an error of the store or of a node that does not answer.
  func run(_ request: PreparationRequest, _ command: DeploymentCommand, pins: ImagePins?, _ gateway: Gateway)
    async throws
  {
    let key = command.key
    let parts = request.replicas.first ?? []
    let cells = parts.compactMap(Typed<V1.Cell>.init(_:))
    guard request.protectsReplicas else {
      // A single node learns the digests when its cells pull the images.
      if try await gateway.daemons().count > 1 { _ = await resolveImages(of: cells, command, pins: pins) }
      return
    }
    try await checkValues(of: parts, owner: key.owner)
    try await checkQuotas(for: request, of: key, gateway)
    try await checkVolumes(of: request.replicas, for: key, gateway)

    let running = try await store.all(V1.Cell.self, inside: key).filter {
      $0.untyped.replicated == key && !$0.isDeleting && $0.phase != "Unknown" && gateway.backend(of: $0.untyped) == nil
    }
    let isInCluster = gateway.membership.node != nil
    let nodes = Set(running.map(\.metadata.node)).filter { $0 != nil || !isInCluster }
    var preparations: [(node: String?, work: NodePreparation)] = []
    for node in nodes {
      let present = running.filter { $0.metadata.node == node }
      var work = NodePreparation(owner: key.owner)
      work.ports = try await portsToTry(of: cells, beside: present, on: node, for: key)
      work.paths = Self.pathsToFind(of: cells, beside: present)
      preparations.append((node, work))
    }
    // Kubernetes pulls its images itself.
    guard !preparations.isEmpty else { return }

    let resolved = await resolveImages(of: cells, command, pins: pins)
    for (node, var work) in preparations {
      if node == gateway.membership.node {
        if let failure = resolved.failure { throw failure }
      } else {
        // A worker may reach a registry that this node does not, or need the image for another architecture.
        work.images = resolved.images
      }
      try await prepare(node, with: work, gateway)
    }
  }

  private func prepare(_ node: String?, with work: NodePreparation, _ gateway: Gateway) async throws {
    let place = node.map { "node \($0): " } ?? ""
    let answer: JSON
    do {
      answer = try await nodeCall(work.json, on: node, gateway)
    } catch let error as APIError {
      // A node of an earlier version does not have the call.
      if error.code == .notFound { return }
      if error.code == .unavailable { throw error }
      throw Obstacle(message: place + error.message)
    }
    if let message = answer.stringValue { throw Obstacle(message: place + message.prefix(500)) }
  }

  // MARK: Images

  /// Brings the images to this node and pins them, so that the revision records their digests.
  ///
  /// - Returns: What other nodes must fetch, and the first failure.
  private func resolveImages(of cells: [Typed<V1.Cell>], _ command: DeploymentCommand, pins: ImagePins?) async -> (
    images: [NodePreparation.Image], failure: Obstacle?
  ) {
    guard let images, let pins, let resolvedAt = command.imageTime else { return ([], nil) }
    let owner = command.key.owner
    var needed: [NodePreparation.Image] = []
    var failure: Obstacle?
    for cell in cells {
      guard let name = cell.spec.root.image else { continue }
      let key = ImagePins.key(name, resolvedAt: resolvedAt)
      var pull = cell.spec.root.pull.flatMap { PullPolicy(rawValue: $0.rawValue) } ?? .missing
      if let digest = command.images[name] { pins.pin(digest, owner: owner, as: key, of: command.workload) }
      if !pins.has(key, of: command.workload) {
        do throws(ImageError) {
          let image = try await images.image(name, owner: owner, pull: pull)
          pins.pin(image.digest, owner: owner, as: key, of: command.workload)
        } catch { failure = failure ?? Obstacle(message: "image \(name): \(error)") }
      }
      let digest = pins.digest(key, of: command.workload)
      // The registry has just been asked.
      if digest != nil, pull == .always { pull = .missing }
      needed.append(NodePreparation.Image(name: name, digest: digest, pull: pull))
    }
    return (needed, failure)
  }

  // MARK: Secrets and configs

  private func checkValues(of parts: [Resource], owner: String) async throws {
    do throws(NodeFailure) {
      for cell in parts.compactMap(Typed<V1.Cell>.init(_:)) {
        _ = try await values.files(cell.spec.mounts.compactMap(ValueMount.init), owner: owner)
      }
      for process in parts.compactMap(Typed<V1.Process>.init(_:)) {
        let references = process.spec.environment.dictionary.compactMapValues { ValueReference($0) }
        _ = try await values.variables(references, owner: owner)
      }
    } catch { throw Obstacle(message: error.message) }
  }

  // MARK: Quotas

  /// Throws an ``Obstacle`` if a quota would refuse the successors of the present replicas, even once those are gone.
  ///
  /// Further replicas are not counted, since no replica stops for them.
  private func checkQuotas(for request: PreparationRequest, of workload: ResourceKey, _ gateway: Gateway) async throws {
    func amounts(of resources: [Resource]) -> QuotaAmounts {
      resources.reduce(into: QuotaAmounts()) { sum, resource in
        sum += gateway.kinds[resource.kind]?.amounts?(resource.spec) ?? QuotaAmounts()
      }
    }
    let cells = try await store.all(V1.Cell.self, inside: workload).map(\.untyped).filter { $0.replicated == workload }
    let processes = try await store.all(V1.Process.self, inside: workload).map(\.untyped)
    let presentCount = cells.count { !$0.isDeleting && ResourceName.parent($0.metadata.name) == workload.name }
    let successorCount = Int64(min(presentCount, request.wantedCount))
    let released = amounts(of: cells + processes.filter { $0.replicated == workload })
    let perSuccessor = amounts(of: request.replicas.first ?? [])
    let limits = gateway.limits(of: workload.owner)
    let used = try await store.use(of: workload.owner)
    for quota in [Quota.memory, .cpu, .processes, .logs] {
      let total = used[quota] - released[quota] + successorCount * perSuccessor[quota]
      guard total > limits[quota] else { continue }
      let refusal = StoreError.quotaExceeded(quota, owner: workload.owner, amount: total, limit: limits[quota])
      throw Obstacle(message: gateway.message(for: refusal))
    }
  }

  // MARK: Volumes

  private func checkVolumes(of replicas: [[Resource]], for workload: ResourceKey, _ gateway: Gateway) async throws {
    let parts = replicas.flatMap { $0 }
    let createdWithReplica = Set(parts.filter { $0.kind == V1.Volume.kind }.map(\.key))
    let mounts = parts.compactMap(Typed<V1.Cell>.init(_:)).flatMap(\.spec.mounts).compactMap(VolumeMount.init)
    for name in Set(mounts.map(\.name)).sorted() {
      let key = V1.Volume.key(owner: workload.owner, name: name)
      if createdWithReplica.contains(key) { continue }
      let volume = try await readyVolume(key, gateway)
      let isWritten = mounts.contains { $0.name == name && $0.isWritable }
      let isShared = volume.spec.shared ?? volume.status.sharedByDefault
      guard isWritten, !isShared, gateway.backend(of: volume.untyped) == nil else { continue }
      if let writer = try await otherWriter(of: key, than: workload) {
        throw Obstacle(message: "volume \(name) is mounted for writing by \(writer.label)")
      }
    }
  }

  /// Returns a volume that can be mounted. It waits for one that its node is still creating or restoring.
  private func readyVolume(_ key: ResourceKey, _ gateway: Gateway) async throws -> Typed<V1.Volume> {
    // A volume that is on no node yet, or on Kubernetes, may wait for its first user.
    @Sendable func isKeptByDaemon(_ volume: Resource) -> Bool {
      gateway.membership.node == nil || (volume.metadata.node != nil && gateway.backend(of: volume) == nil)
    }
    var found = try await store.find(key)
    if let volume = found, isKeptByDaemon(volume) {
      found = try await store.wait(for: volume) { $0.isDeleting || !["Pending", nil].contains($0.phase) }
    }
    guard let volume = found.flatMap(Typed<V1.Volume>.init(_:)), !volume.isDeleting else {
      throw Obstacle(message: "volume \(key.name) does not exist, or is being deleted")
    }
    if volume.phase == "Failed" { throw Obstacle(message: "volume \(key.name): \(volume.status.message ?? "")") }
    return volume
  }

  /// Returns another workload that has a volume mounted for writing, and whose spec does not give it up.
  private func otherWriter(of volume: ResourceKey, than workload: ResourceKey) async throws -> ResourceKey? {
    func writes(_ resource: Resource) -> Bool {
      store.kinds.references(of: resource).contains { $0.target == volume && $0.isWritable }
    }
    for user in try await store.users(of: volume) where ReplicatedWorkload(user) == nil {
      guard !user.isDeleting, ["Running", "Degraded", "Paused"].contains(user.phase), writes(user) else { continue }
      let outermost = try await store.workload(of: user.key)
      guard outermost != workload else { continue }
      if let maker = user.replicated, try await store.find(maker).map(writes) != true { continue }
      return outermost
    }
    return nil
  }

  // MARK: Ports and paths

  /// Returns the ports that a revision adds on a node, and that the node must try to open.
  ///
  /// - Throws: An ``Obstacle`` if another workload keeps one of them.
  private func portsToTry(
    of cells: [Typed<V1.Cell>], beside present: [Typed<V1.Cell>], on node: String?, for workload: ResourceKey
  ) async throws -> [V1.Cell.Spec.Port] {
    let held = present.flatMap(\.hostPorts)
    var added = cells.flatMap(\.spec.ports).filter { port in
      port.hostPort != 0 && !held.contains { $0.overlaps(PublishedPort(spec: port).host) }
    }
    guard !added.isEmpty else { return [] }
    for other in try await store.all(V1.Cell.self)
    where other.metadata.node == node && other.untyped.replicated != workload && other.spec.stopped != true {
      for port in other.hostPorts where added.contains(where: { PublishedPort(spec: $0).host.overlaps(port) }) {
        if try await keeps(other, port) {
          let holder = PortHolder(port: port, key: other.untyped.replicated ?? other.key)
          throw Obstacle(message: holder.message(to: workload.owner))
        }
        // It is about to be free, as when two pods exchange their ports.
        added.removeAll { PublishedPort(spec: $0).host.overlaps(port) }
      }
    }
    // Outside a cluster, a pod or deployment holds its ports even while it has no replica.
    for kind in DeploymentDriver.kinds where node == nil {
      for other in try await store.all(kind: kind.definition.kind) where other.key != workload && !other.isDeleting {
        let replicated = ReplicatedWorkload(expecting: other)
        guard replicated.status.replicas?.wanted == 0 else { continue }
        let ports = replicated.declaredCells.flatMap(\.hostPorts)
        if let port = ports.first(where: { port in added.contains { PublishedPort(spec: $0).host.overlaps(port) } }) {
          throw Obstacle(message: PortHolder(port: port, key: other.key).message(to: workload.owner))
        }
      }
    }
    return added
  }

  /// Returns whether a cell, or the replica that succeeds it, goes on publishing a port.
  private func keeps(_ cell: Typed<V1.Cell>, _ port: HostPort) async throws -> Bool {
    guard let key = cell.untyped.replicated else { return !cell.isDeleting }
    guard let maker = try await store.find(key).flatMap(ReplicatedWorkload.init(_:)), !maker.isDeleting else {
      return false
    }
    let hasFailedUpdate = maker.status.history.last?.outcome == .rolledBack && !cell.isDeleting
    return hasFailedUpdate || maker.declaredCells.flatMap(\.hostPorts).contains(port)
  }

  /// Returns the paths of the node that a revision adds as mounts.
  private static func pathsToFind(of cells: [Typed<V1.Cell>], beside present: [Typed<V1.Cell>]) -> [String] {
    // A link could otherwise tell a user what exists outside the directories that they may mount.
    guard cells.allSatisfy({ [nil, .everything].contains($0.metadata.pathLimit) }) else { return [] }
    let mounted = present.flatMap(\.spec.mounts).compactMap(\.source)
    return Set(cells.flatMap(\.spec.mounts).compactMap(\.source)).subtracting(mounted).sorted()
  }
}

extension Typed<V1.Cell> {
  fileprivate var hostPorts: [HostPort] { spec.ports.map { PublishedPort(spec: $0).host } }
}
