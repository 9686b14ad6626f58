import Async
import ClusterAPI
import ContainersSchema
import Control
import Gateway
import Images
import JSON
import Logging
import Model
import Node
import Store
import Synchronization

/// Creates and deletes the cells and processes of deployments and pods in the store, where they are resources like any
/// other.
final class DeploymentDriver: Driver {
  static let templates: [any ReplicaTemplate.Type] = [DeploymentTemplate.self, PodTemplate.self]
  static let kinds = [
    ControlledKind(DeploymentKind.definition) { DeploymentCore<DeploymentTemplate>(resource: $0) },
    ControlledKind(PodKind.definition) { DeploymentCore<PodTemplate>(resource: $0) },
  ]

  /// The reason in the status when the store refuses a command, as for a quota.
  static let refusal = "ReplicasRefused"
  /// The maximum number of replicas, as in the schema.
  private static let replicasMax = 100

  let store: ResourceStore
  /// The gateway, which has the quotas and the policy. It is set a moment after the control loop has started.
  let gateway = Monitor<Gateway?>(nil)

  /// The pinned images of revisions, by kind.
  let pins: [String: ImagePins]

  /// The checks that prepare an update. It is `nil` in a driver that only observes.
  let checks: UpdateChecks?
  let activities = Mutex(Activities())

  /// What the driver has done for each workload since the daemon started, apart from writing to the store.
  struct Activities {
    struct Activity {
      var preparation: PreparationState?
      var task: Task<Void, Never>?
      var isInTrash = false
    }

    private var byWorkload: [WorkloadID: Activity] = [:]
    /// Counts the changes, which orders observations of the same revision of the store.
    private(set) var version = 0

    subscript(workload: WorkloadID) -> Activity {
      get { byWorkload[workload] ?? Activity() }
      set {
        byWorkload[workload] = newValue
        version += 1
      }
    }

    mutating func forget(_ workload: WorkloadID) { byWorkload.removeValue(forKey: workload)?.task?.cancel() }
    func cancelAll() { for activity in byWorkload.values { activity.task?.cancel() } }
  }

  private let node: NodeRuntime?
  private let isInCluster: Bool
  private let reporter = Mutex<AsyncStream<NodeReport>.Continuation?>(nil)
  /// The cell of each workload's last replica, whose notices are shown for the workload.
  private let samples = Mutex<[WorkloadID: WorkloadID]>([:])

  init(
    _ store: ResourceStore, node: NodeRuntime? = nil, images: ImageStore? = nil, checks: UpdateChecks? = nil,
    isInCluster: Bool = false
  ) {
    self.store = store
    self.checks = checks
    self.isInCluster = isInCluster
    self.node = node
    pins = Self.kinds.map(\.definition.kind).reduce(into: [:]) { pins, kind in
      pins[kind] = images.map { ImagePins($0, kind: kind) }
    }
  }

  func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject] {
    let cells = samples.withLock { all in workloads.compactMap { id in all[id].map { (workload: id, cell: $0) } } }
    let notices = await node?.exposures(of: cells.map(\.cell)) ?? [:]
    var statuses: [WorkloadID: JSONObject] = [:]
    for (workload, cell) in cells { statuses[workload] = notices[cell].map { ["notice": .string($0)] } }
    return statuses
  }

  func perform(_ command: DeploymentCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    do throws(StoreError) {
      try await carryOut(command)
      return .success(try await observe(command.key).flatMap { $0.workload == command.workload ? $0 : nil })
    } catch {
      let message = gateway.value?.message(for: error) ?? error.apiError.message
      return .failure(NodeFailure(.node, code: Self.refusal, message: message))
    }
  }

  /// Applies a command to the store. It is not optimised: Swift 6.3 would allocate too small a frame for it, which
  /// corrupts the heap.
  @inline(never) @_optimize(none) private func carryOut(_ command: DeploymentCommand) async throws(StoreError) {
    switch command.step {
    // One by one, so that those start that a quota allows.
    case .create(let replicas):
      for resources in replicas { try await create(pinned(resources, command), after: [], command) }
    case .start(let replicas):
      for (replica, processes) in replicas {
        guard let change = try await change(replica, { $0.spec.stopped = nil }) else { continue }
        try await create(processes, after: [change], command)
      }
    case .grow(let volumes):
      let quota = try await servingGateway().storeQuota(of: command.key.owner)
      let writes = try await resizing(of: volumes)
      if !writes.isEmpty { _ = try await store.transaction(writes, within: quota) }
    case .prepare(let request): beginPreparation(request, command)
    case .moveToTrash: try await moveToTrash(command)
    case .stop(let replicas): for replica in replicas { try await stop(replica) }
    case .remove(let replicas):
      let purges = try await store.find(command.key)?.metadata.skipsTrash == true
      for replica in replicas {
        if let seconds = command.graceSeconds[replica.uid] { try await setGracePeriod(of: replica, seconds: seconds) }
        try await remove(replica, purges: purges)
      }
    }
  }

  /// Returns the parts with their cells annotated with the revision's image digests. Images are pinned on first use.
  private func pinned(_ parts: [Resource], _ command: DeploymentCommand) -> [Resource] {
    guard let pins = pins[command.key.kind], let time = command.imageTime else { return parts }
    return parts.map { part in
      guard var cell = Typed<V1.Cell>(part) else { return part }
      pins.assign(to: &cell, of: command.workload, resolvedAt: time, recorded: command.images)
      return cell.untyped
    }
  }

  /// Returns the gateway, waiting up to five seconds for it to be set.
  func servingGateway() async throws(StoreError) -> Gateway {
    await gateway.wait(atMost: .seconds(5)) { $0 != nil }
    guard let gateway = gateway.value else { throw .closed }
    return gateway
  }

  /// Creates the parts of a replica in one transaction with `changes`. Volumes that exist are resized instead.
  private func create(_ parts: [Resource], after changes: [Write], _ command: DeploymentCommand)
    async throws(StoreError)
  {
    let key = command.key
    let gateway = try await servingGateway()
    // A replica that was scaled away has missed changes of their sizes.
    let resizes = try await resizing(of: parts.compactMap(Typed<V1.Volume>.init(_:)))
    var parts = parts
    for volume in parts where volume.kind == V1.Volume.kind {
      guard let present = try await store.find(volume.key) else {
        do { try await gateway.requireRoom(for: volume) } catch { throw .refused(APIError(wrapping: error)) }
        continue
      }
      guard !present.isDeleting else { throw .deleting(volume.key) }
      parts.removeAll { $0.key == volume.key }
    }
    if let approval = gateway.configuration.policy.approvals.approval(of: key) {
      for index in parts.indices { parts[index].metadata.approval = approval }
    }
    let writes: [Write] = try await changes + resizes + creations(of: parts, restoring: command.restoredFiles)
    _ = try await store.transaction(writes, within: gateway.storeQuota(of: key.owner))
  }

  /// Returns the writes that give existing volumes their declared sizes. A size is lowered only if the node has failed
  /// to provide it.
  private func resizing(of volumes: [Typed<V1.Volume>]) async throws(StoreError) -> [Write] {
    var writes: [Write] = []
    for volume in volumes {
      let wanted = volume.spec.size
      guard var stored = try await store.find(V1.Volume.self, volume.key), !stored.isDeleting,
        stored.spec.size != wanted
      else {
        continue
      }
      let grows = (stored.spec.size ?? .max) < (wanted ?? 0)
      if !grows, try await objection(of: volume.key, toSize: volume.spec[.size]) != nil { continue }
      stored.spec[.size] = volume.spec[.size]
      writes.append(.update(stored.untyped, expected: stored.metadata.revision))
    }
    return writes
  }

  /// Refuses a new size in `replicaVolumes` that one of the existing volumes would refuse.
  func checkVolumeSizes(of resource: ReplicatedWorkload, previous: ReplicatedWorkload?) async throws(APIError) {
    for (index, volume) in resource.spec.replicaVolumes.enumerated() {
      let earlier = previous?.spec.replicaVolumes.first { $0.name == volume.name }
      guard volume.size != earlier?.size else { continue }
      for number in 1...Self.replicasMax {
        let name = DeploymentTemplate.volumeName(volume.name, of: resource.metadata.name, number)
        let key = ResourceKey(owner: resource.metadata.owner, kind: V1.Volume.kind, name: name)
        let problem: String?
        do throws(StoreError) { problem = try await objection(of: key, toSize: volume[.size]) } catch {
          throw error.apiError
        }
        if let problem {
          throw .invalid("spec.replicaVolumes[\(index)].size", "does not suit volume \(name), whose \(problem)")
        }
      }
    }
  }

  /// Returns the reason why an existing volume would refuse a new size, or `nil` if it would accept it.
  private func objection(of key: ResourceKey, toSize size: JSON?) async throws(StoreError) -> String? {
    guard let present = try await store.find(V1.Volume.self, key), !present.isDeleting else { return nil }
    let kind = try await servingGateway().kinds[key.kind]
    var changed = present
    changed.spec[.size] = size
    do throws(APIError) { try kind?.check(changed.untyped, previous: present.untyped) } catch { return error.message }
    return nil
  }

  /// Returns a write that applies `edit` to a replica's cell, or `nil` if the cell is gone or being deleted.
  private func change(_ replica: Replica, _ edit: (inout Typed<V1.Cell>) -> Void) async throws(StoreError) -> Write? {
    guard var cell = try await store.find(V1.Cell.self, replica.key), cell.metadata.uid == replica.uid, !cell.isDeleting
    else {
      return nil
    }
    edit(&cell)
    return .update(cell.untyped)
  }

  /// Marks a replica's cell as stopped and deletes its processes. A replica without files to keep is removed instead.
  private func stop(_ replica: Replica) async throws(StoreError) {
    // Kubernetes keeps no files of a container that has ended.
    guard replica.hasFiles, let cell = try await store.find(replica.key),
      try await servingGateway().backend(of: cell) == nil
    else { return try await remove(replica, purges: false) }
    guard let change = try await change(replica, { $0.spec.stopped = true }) else { return }
    let processes = try await store.keys(of: V1.Process.kind, inside: replica.key)
    _ = try await store.transaction([change] + processes.map { .delete($0) })
  }

  /// Stores the grace period with a replica's processes, so that it reaches their node and outlasts the daemon.
  private func setGracePeriod(of replica: Replica, seconds: Int64) async throws(StoreError) {
    var writes: [Write] = []
    for var process in try await store.all(V1.Process.self, inside: replica.key) where !process.isDeleting {
      process.metadata.annotations[StopRule.graceAnnotation] = String(seconds)
      writes.append(.update(process.untyped))
    }
    if !writes.isEmpty { _ = try await store.transaction(writes) }
  }

  /// Deletes a replica's cell. The control loop then deletes its processes.
  ///
  /// - Parameter purges: Whether its files are erased instead of moved to the trash.
  private func remove(_ replica: Replica, purges: Bool) async throws(StoreError) {
    if purges, let mark = try await change(replica, { $0.metadata.skipsTrash = true }) {
      // A full store refuses that; but then the trash keeps nothing anyway.
      do { _ = try await store.transaction([mark]) } catch { guard case .storageFull = error else { throw error } }
    }
    do throws(StoreError) { _ = try await store.delete(replica.key, uid: replica.uid) } catch {
      if try await store.find(replica.key)?.metadata.uid == replica.uid { throw error }
    }
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    do throws(StoreError) {
      var all: [any WorkloadObservation] = []
      for kind in Self.kinds {
        for resource in try await store.all(kind: kind.definition.kind) {
          if let observed = try await observe(resource.key) { all.append(observed) }
        }
      }
      return .success(all)
    } catch { return .failure(NodeFailure(.node, code: "Store", message: error.description)) }
  }

  func reports() -> AsyncStream<NodeReport> {
    let (stream, continuation) = AsyncStream.makeStream(of: NodeReport.self)
    let start = store.revision
    reporter.withLock { $0 = continuation }
    let tasks = [Task { await follow(since: start, continuation) }, Task { await followNodes(continuation) }]
    continuation.onTermination = { _ in for task in tasks { task.cancel() } }
    return stream
  }

  /// Tells the control loop the present state of a workload.
  func report(_ key: ResourceKey) async {
    let report: NodeReport?
    do { report = try await observe(key).map(NodeReport.observed) } catch { report = .stale }
    if let report { reporter.withLock { _ = $0?.yield(report) } }
  }

  /// Reports the workloads with `everyNode` whenever their eligible nodes change. That depends on the nodes and on the
  /// workload's placement.
  private func followNodes(_ reports: AsyncStream<NodeReport>.Continuation) async {
    let kinds = Self.kinds.map(\.definition.kind)
    var known: [ResourceKey: (uid: String, nodes: EveryNode?)] = [:]
    func refresh(_ keys: some Sequence<ResourceKey>) async throws(StoreError) {
      for key in keys {
        guard let resource = try await store.find(key).flatMap(ReplicatedWorkload.init(_:)),
          let nodes = try await nodes(for: resource)
        else {
          known[key] = nil
          continue
        }
        guard known[key]?.uid != resource.metadata.uid || known[key]?.nodes != nodes,
          let observed = try await observe(key)
        else { continue }
        known[key] = (observed.workload, observed.nodes)
        reports.yield(.observed(observed))
      }
    }
    await store.follow(logger: Logger("deployments")) {
      for kind in kinds {
        let all = try await store.all(kind: kind).compactMap(ReplicatedWorkload.init(_:))
        try await refresh(all.filter { $0.spec.everyNode == true }.map(\.key))
      }
    } take: { changes in
      for change in changes where change.type == .deleted && kinds.contains(change.resource.kind) {
        activities.withLock { $0.forget(change.resource.metadata.uid) }
      }
      let own = changes.compactMap { ReplicatedWorkload($0.resource) }.filter {
        $0.spec.everyNode == true || known[$0.key] != nil
      }
      try await refresh(
        Set(own.map(\.key)).union(changes.contains { $0.resource.kind == NodeRecord.kind } ? Array(known.keys) : []))
    }
  }

  /// Returns the eligible nodes of a workload with `everyNode`, and `nil` for other workloads.
  private func nodes(for resource: ReplicatedWorkload) async throws(StoreError) -> EveryNode? {
    guard resource.spec.everyNode == true else { return nil }
    let all = try await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner).map(NodeRecord.init)
    // The gateway has validated it.
    let placement = (try? resource.metadata.placement()) ?? Placement()
    guard !all.isEmpty else { return EveryNode(present: [nil]) }
    var nodes = EveryNode(present: [])
    for node in all where node.suits(placement) && node.kinds.contains(V1.Cell.kind) {
      if let obstacle = node.obstacle(to: placement) {
        nodes.absent.append(node.name)
        nodes.obstacles.append("\(node.name) (\(obstacle))")
      } else {
        nodes.present.append(node.name)
      }
    }
    return nodes
  }

  /// Reports a deployment or pod whenever a part of one of its replicas changes.
  private func follow(since start: Int64, _ reports: AsyncStream<NodeReport>.Continuation) async {
    let filter = ChangeFilter(selector: LabelSelector(terms: [.exists(Replica.versionLabel)]))
    // Changes come in bursts, and one reading has seen all up to its revision.
    var readings: [ResourceKey: Int64] = [:]
    var latest: Int64 = 0
    await store.follow(filter, listedAt: start, logger: Logger("deployments")) {
      readings = [:]
      reports.yield(.stale)
    } take: { changes in
      for change in changes {
        if change.revision > latest { readings = [:] }
        guard let key = change.resource.replicated, readings[key] ?? 0 < change.revision,
          let observed = try await observe(key)
        else { continue }
        readings[key] = observed.revision
        latest = observed.revision
        reports.yield(.observed(observed))
      }
    }
  }

  /// Reads the replicas of a deployment or pod, and pins the images that they run.
  ///
  /// - Returns: `nil` if there is no such deployment or pod.
  func observe(_ key: ResourceKey) async throws(StoreError) -> DeploymentObservation? {
    let revision = store.revision
    guard ResourceName.isValid(key.name), let resource = try await store.find(key).flatMap(ReplicatedWorkload.init(_:))
    else { return nil }
    func byName<Kind>(_ all: [Typed<Kind>]) -> [String: Typed<Kind>] {
      all.reduce(into: [:]) { $0[$1.metadata.name] = $1 }
    }
    // Cells first: they are created together with their processes.
    let all = try await store.all(V1.Cell.self, inside: key)
    let cells = byName(all)
    let processes = byName(try await store.all(V1.Process.self, inside: key))
    var replicas = all.filter { ResourceName.parent($0.metadata.name) == key.name && $0.untyped.replicated == key }
      .map { Replica($0, cells: cells, processes: processes) }
    if !resource.spec.replicaVolumes.isEmpty {
      for index in replicas.indices { replicas[index] = try await withVolumes(replicas[index], cells: cells) }
    }
    pins[key.kind]?.adopt(from: all, of: resource)
    // This is read before the pins, which a preparation makes before it passes.
    let (activity, activityVersion) = activities.withLock { ($0[resource.metadata.uid], $0.version) }
    let sample = replicas.last?.uid
    samples.withLock { $0[resource.metadata.uid] = sample }
    var observation = DeploymentObservation(
      workload: resource.metadata.uid, key: key, revision: revision, replicas: replicas,
      nodes: try await nodes(for: resource))
    observation.activityVersion = activityVersion
    observation.preparation = activity.preparation
    observation.isInTrash = activity.isInTrash
    observation.images = pins[key.kind]?.digests(of: resource.metadata.uid) ?? [:]
    observation.sharedVolumes = try await sharedVolumes(of: resource)
    observation.isInCluster = isInCluster
    return observation
  }

  /// Returns the volumes that several replicas may write to, among those of the spec and of the revisions that can run.
  private func sharedVolumes(of workload: ReplicatedWorkload) async throws(StoreError) -> Set<String> {
    let status = workload.status
    let current = status.history.last { $0.revision == status.revision }
    let lastComplete = status.history.last { $0.outcome == .complete }
    var names = Set(workload.template.writtenVolumes)
    for case let revision? in [current, lastComplete] {
      names.formUnion(workload.template(of: revision)?.writtenVolumes ?? [])
    }
    return try await VolumeWriters(store: store).shared(among: names, of: workload.key)
  }

  /// Returns the replica with the sizes of its volumes, and the names of those that are missing.
  ///
  /// - Parameter cells: The cells, by name. They were read first, so a volume that was created with them is found.
  private func withVolumes(_ replica: Replica, cells: [String: Typed<V1.Cell>]) async throws(StoreError) -> Replica {
    let key = replica.key
    let paths: [String] = [key.name] + replica.containers.map { "\(key.name)/\($0.name)" }
    let mounts = paths.compactMap { cells[$0] }.flatMap { $0.spec.mounts }
    var replica = replica
    for name in Set(mounts.compactMap(\.volume)) {
      guard let volume = try await store.find(V1.Volume.self, V1.Volume.key(owner: key.owner, name: name)) else {
        replica.missingVolumes.insert(name)
        continue
      }
      if !volume.isDeleting { replica.volumeSizes[name] = volume.spec.size }
    }
    return replica
  }
}
