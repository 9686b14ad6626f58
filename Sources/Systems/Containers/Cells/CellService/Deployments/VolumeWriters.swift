import ContainersSchema
import Logging
import Model
import NodeAPI
import Store

/// Keeps a second replica from writing to a volume that a single replica has written, unless the user consents.
///
/// Two servers on the files of one database destroy them, and their lock files do not help, since each has its own
/// process IDs. The volume records who has written to it, so that the rule outlasts the pod or deployment.
struct VolumeWriters: Sendable {
  /// The label of a volume that Compose has declared. Compose marks all of these as shared, whatever the user wants.
  private static let composeLabel = "compose/project"
  /// The maximum number of workloads that a volume records. The oldest record is dropped first.
  private static let recordsMax = 64

  let store: ResourceStore

  // MARK: Admission

  /// Refuses a pod or deployment whose replicas would write together to a volume that a single replica has written.
  func validate(_ resource: Resource, previous: Resource?, among batch: [ResourceKey: Resource]) async throws {
    let workload = ReplicatedWorkload(expecting: resource)
    guard workload.spec.replicas > 1, workload.spec.shareVolumes != true else { return }
    let earlier = previous.map(ReplicatedWorkload.init(expecting:))
    for name in workload.template.writtenVolumes {
      let isWrittenNow = earlier?.template.writtenVolumes.contains(name) == true
      if isWrittenNow, let earlier, earlier.spec.replicas > 1 { continue }
      let key = V1.Volume.key(owner: workload.key.owner, name: name)
      guard let stored = try await store.find(V1.Volume.self, key) else { continue }
      let declared = batch[key].flatMap(Typed<V1.Volume>.init(_:)) ?? stored
      if Self.isSharedByUser(declared) { continue }
      var records = Self.records(of: stored)
      // The record is written a moment after the replica is created.
      if isWrittenNow, earlier?.hasRun == true { records.append(Record(workload: workload.key.name, replicas: 1)) }
      guard try await hasSingleWriter(records, for: workload.key, isShared: declared.spec.shared == true) else {
        continue
      }
      throw APIError(
        .failedPrecondition,
        "spec.replicas is \(workload.spec.replicas), but volume \(name) has been written by a single replica, and a "
          + "second writer can destroy its data; if the program can share its files, \(Self.consent(for: workload))",
        field: "spec.replicas")
    }
  }

  /// Returns whether the files on a volume, as a workload will find them, are those of a single replica.
  private func hasSingleWriter(_ records: [Record], for workload: ResourceKey, isShared: Bool) async throws -> Bool {
    if let own = records.first(where: { $0.workload == workload.name }) { return own.replicas == 1 }
    guard !records.isEmpty, records.allSatisfy({ $0.replicas == 1 }) else { return false }
    guard isShared else { return true }
    // One service of a project may fill a volume for the replicas of another. A writer that is gone was renamed.
    for record in records {
      let key = V1.Pod.key(owner: workload.owner, name: record.workload)
      if try await store.find(key) != nil { return false }
    }
    return true
  }

  /// Returns a warning if replicas write to the same files without the user's consent, or if an update stops the old
  /// replica first although the spec asks for the opposite.
  func warning(about resource: Resource, among batch: [ResourceKey: Resource]) async throws -> String? {
    let workload = ReplicatedWorkload(expecting: resource)
    let spec = workload.spec
    guard spec.shareVolumes != true, spec.replicas > 1 || spec.rollout.surge ?? 0 > 0 else { return nil }
    let advice = "if the program can share its files, \(Self.consent(for: workload))"
    for name in workload.template.writtenVolumes {
      let key = V1.Volume.key(owner: workload.key.owner, name: name)
      let stored = try await store.find(V1.Volume.self, key)
      if let declared = batch[key].flatMap(Typed<V1.Volume>.init(_:)) ?? stored, Self.isSharedByUser(declared) {
        continue
      }
      if spec.replicas > 1 {
        return "\(spec.replicas) replicas write to volume \(name) at once, which destroys a database; \(advice)"
      }
      if let stored, Self.allowsSeveralWriters(stored, of: workload.key) { continue }
      return "an update stops the old replica first, since it writes to volume \(name); \(advice)"
    }
    guard spec.everyNode != true, let path = workload.declaredCells.flatMap(CellKind.writtenHostPaths).first else {
      return nil
    }
    let writers = spec.replicas > 1 ? "replicas on the same node" : "during an update, the old and the new replica"
    return "\(writers) write to \(path) at once, which destroys a database; \(advice)"
  }

  /// Returns how the user consents to several writers.
  private static func consent(for workload: ReplicatedWorkload) -> String {
    workload.metadata.labels[composeLabel] == nil
      ? "set spec.shareVolumes, as `aether scale --share-volumes` does"
      : "give the service x-aether: {shareVolumes: true}"
  }

  // MARK: Rollouts

  /// Returns those of the volumes that several replicas of a workload may write to without ``ReplicatedSpec/shareVolumes``.
  func shared(among names: Set<String>, of workload: ResourceKey) async throws(StoreError) -> Set<String> {
    var shared: Set<String> = []
    for name in names {
      let volume = try await store.find(V1.Volume.self, V1.Volume.key(owner: workload.owner, name: name))
      if let volume, Self.allowsSeveralWriters(volume, of: workload) { shared.insert(name) }
    }
    return shared
  }

  private static func isSharedByUser(_ volume: Typed<V1.Volume>) -> Bool {
    volume.spec.shared == true && volume.metadata.labels[composeLabel] == nil
  }

  private static func allowsSeveralWriters(_ volume: Typed<V1.Volume>, of workload: ResourceKey) -> Bool {
    isSharedByUser(volume) || records(of: volume).contains { $0.workload == workload.name && $0.replicas > 1 }
  }

  // MARK: Records

  /// A pod or deployment that has written to a volume, and its number of replicas when it first did.
  private struct Record {
    var workload: String
    var replicas: Int64
  }

  private static func records(of volume: Typed<V1.Volume>) -> [Record] {
    let entries = volume.metadata.annotations[Metadata.volumeWritersAnnotation]?.split(separator: " ") ?? []
    return entries.compactMap { entry in
      let parts = entry.split(separator: "=")
      guard parts.count == 2, let replicas = Int64(parts[1]) else { return nil }
      return Record(workload: String(parts[0]), replicas: replicas)
    }
  }

  /// Records the workloads of a kind on the volumes that they write to, until the task is cancelled.
  func follow(kind: String) async {
    await store.follow(ChangeFilter(kind: kind), logger: Logger("deployments")) {
      for resource in try await store.all(kind: kind) { try await record(ReplicatedWorkload(expecting: resource)) }
    } take: { changes in
      for change in changes where change.type != .deleted {
        try await record(ReplicatedWorkload(expecting: change.resource))
      }
    }
  }

  private func record(_ workload: ReplicatedWorkload) async throws {
    let status = workload.status
    // A stopped workload wants no replicas, and still declares how many it had.
    let wanted = workload.spec.stopped == true ? workload.spec.replicas : status.replicas?.wanted ?? 0
    guard workload.hasRun, !workload.isDeleting, wanted > 0,
      let revision = status.history.last(where: { $0.revision == status.revision }), revision.preparation == nil
    else { return }
    for name in workload.template(of: revision)?.writtenVolumes ?? [] {
      let record = Record(workload: workload.key.name, replicas: wanted)
      try await add(record, to: V1.Volume.key(owner: workload.key.owner, name: name))
    }
  }

  /// Adds a record to a volume, unless the volume already has one of that workload.
  private func add(_ record: Record, to key: ResourceKey) async throws {
    while var volume = try await store.find(V1.Volume.self, key), !volume.isDeleting {
      let records = Self.records(of: volume)
      if records.contains(where: { $0.workload == record.workload }) { return }
      let entries = (records + [record]).suffix(Self.recordsMax).map { "\($0.workload)=\($0.replicas)" }
      volume.metadata.annotations[Metadata.volumeWritersAnnotation] = entries.joined(separator: " ")
      do throws(StoreError) {
        _ = try await store.transaction([.update(volume.untyped, expected: volume.metadata.revision)])
        return
      } catch {
        guard case .conflict = error else { throw error }
      }
    }
  }
}

extension ReplicaTemplate {
  /// The names of the volumes that every replica writes to, in order. They do not include ``replicaVolumes``.
  var writtenVolumes: [String] {
    let written = mounts.compactMap(VolumeMount.init).filter(\.isWritable).map(\.name)
    return Set(written).subtracting(replicaVolumes.map(\.name)).sorted()
  }
}

extension ReplicatedWorkload {
  /// Whether the workload has replicas, or has had some.
  fileprivate var hasRun: Bool {
    status.replicas?.cells.isEmpty == false || status.history.contains { $0.outcome == .complete }
  }
}
