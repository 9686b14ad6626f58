import CommonSchema
import ContainersSchema
import Control
import JSON
import Model
import Node

/// A cell of a deployment or a pod with all that is in it, as they are stored.
struct Replica: Sendable {
  static let versionLabel = "aether/version"
  /// The uid of the deployment or pod, which a worker's store does not have.
  static let wholeAnnotation = "aether/made-by-uid"
  /// The last part of the name of each process.
  static let processName = "main"

  /// A cell with its process. The replica of a deployment is its own only container.
  struct Container: Sendable {
    var name: String
    var isInit = false
    /// `nil` if somebody has deleted it.
    var process: Typed<V1.Process>?
    /// `nil`: it is not ready.
    var readySince: Timestamp?
    /// Why it is not ready.
    var problem: String

    var phase: String { process?.phase ?? "Pending" }
    var hasEnded: Bool { phase == "Completed" || phase == "Failed" }

    init(_ name: String, cell: Typed<V1.Cell>?, process: Typed<V1.Process>?) {
      self.name = name
      self.process = process?.isDeleting == false ? process : nil
      let ready = process?.untyped.commonStatus.conditions.first { $0.type == "Ready" && $0.isTrue }
      let isCellReady = cell?.isRunningCell == true
      readySince = self.process != nil && isCellReady ? ready?.since : nil
      let exit = process?.status.lastExit?.message
      let message = (isCellReady ? process?.status.message : cell?.status.message) ?? ""
      problem = exit.map { $0 == message || message.isEmpty ? $0 : "\(message) (last run: \($0))" } ?? message
    }
  }

  /// How a pod's replica has ended for good.
  enum End { case completed, failed }

  var key: ResourceKey
  var uid: String
  var version: String?
  var createdAt: Timestamp
  var isDeleting: Bool
  var addresses: [String]
  var containers: [Container]
  /// `nil`: it is not ready.
  var readySince: Timestamp?
  var end: End?
  /// It will not get ready, since a process is not started again.
  var hasFailed: Bool
  /// Why it is not ready.
  var problem: String
  /// The scheduler's reason, if no node takes it or its node is out of reach.
  var nodeProblem: String?
  /// `nil` then, and on a single machine.
  var node: String?
  var isLeaving: Bool
  var onlyNode: String?
  /// One of its cells has written over its image, or may have.
  var hasFiles: Bool
  /// Its cells stay, without their processes, for the sake of those files.
  var isStopped: Bool
  /// It is stopped, and nothing of it runs any more.
  var isAtRest: Bool
  /// Whether one of its cells has started without the files that it had written over its image.
  var hasLostFiles: Bool
  /// False if somebody has deleted one of them.
  var hasAllCells: Bool
  /// With `replicaVolumes`: the volumes that it mounts and that do not exist.
  var missingVolumes: Set<String> = []
  /// With `replicaVolumes`: the declared sizes of the volumes that it mounts, in bytes.
  var volumeSizes: [String: Int64] = [:]

  /// - Parameters:
  ///   - cells: by name; those inside `cell` are among them.
  ///   - processes: likewise.
  init(_ cell: Typed<V1.Cell>, cells: [String: Typed<V1.Cell>], processes: [String: Typed<V1.Process>]) {
    (key, uid, createdAt, isDeleting) = (cell.key, cell.metadata.uid, cell.metadata.createdAt, cell.isDeleting)
    version = cell.metadata.labels[Replica.versionLabel]
    addresses = cell.status.addresses
    isLeaving = cell.metadata.isLeaving
    onlyNode = cell.metadata.onlyNode
    let reason = cell.status.reason
    nodeProblem = reason == "Unschedulable" || cell.phase == "Unknown" ? reason : nil
    node = nodeProblem == nil ? cell.metadata.node : nil
    let names = ContainerOrder(cell.spec)?.all.map { "\(cell.metadata.name)/\($0)" } ?? [cell.metadata.name]
    hasFiles = names.contains { cells[$0].map(CellKind.hasOwnFiles) == true }
    hasLostFiles = names.contains { cells[$0]?.status.filesLostAt != nil }
    hasAllCells = names.allSatisfy { cells[$0]?.isDeleting == false }
    isStopped = cell.spec.stopped == true
    isAtRest =
      isStopped && !isDeleting && (["Stopped", "Failed"].contains(cell.phase) || nodeProblem != nil)
      && names.allSatisfy { processes["\($0)/\(Replica.processName)"] == nil }
    guard let order = ContainerOrder(cell.spec) else {
      let only = Container("", cell: cell, process: processes["\(cell.metadata.name)/\(Replica.processName)"])
      (containers, readySince, hasFailed, problem) = ([only], only.readySince, only.hasEnded, only.problem)
      return
    }
    containers = order.all.map { name in
      let path = "\(cell.metadata.name)/\(name)"
      var container = Container(name, cell: cells[path], process: processes["\(path)/\(Replica.processName)"])
      container.isInit = order.initial.contains(name)
      return container
    }
    let (main, failed) = (containers.filter { !$0.isInit }, containers.first { $0.phase == "Failed" })
    hasFailed = failed != nil
    if failed?.isInit == true || main.allSatisfy(\.hasEnded) { end = hasFailed ? .failed : .completed }
    let cause = failed ?? containers.first { $0.phase != "Completed" && ($0.isInit || $0.readySince == nil) }
    if cell.isRunningCell, main.allSatisfy({ $0.readySince != nil || $0.phase == "Completed" }) {
      readySince = main.compactMap(\.readySince).max()
    }
    problem =
      cell.isRunningCell
      ? cause.map { "container \($0.name)" + ($0.problem.isEmpty ? " is \($0.phase)" : ": \($0.problem)") } ?? ""
      : cell.status.message ?? ""
  }

  /// The `2` of `web/v7-2`.
  var number: Int { ReplicaSlot(cell: key.name)?.number ?? 0 }

  /// False if somebody has deleted a part of it.
  var isWhole: Bool { containers.allSatisfy { $0.process != nil } }

  /// One of its processes has failed, restarted or been stopped.
  var hasSetback: Bool {
    containers.contains {
      ["BackOff", "Failed", "Stopped"].contains($0.phase) || $0.process?.status.restarts ?? 0 > 0
    }
  }

  /// Whether it has been ready for so long, or has done its work.
  func isAvailable(after duration: Duration, at now: Timestamp) -> Bool {
    end == .completed || readySince.map { $0 + duration <= now } ?? false
  }
}

extension Typed<V1.Cell> {
  fileprivate var isRunningCell: Bool { phase == "Running" || phase == "Degraded" }
}

extension Resource {
  /// The deployment or pod of whose replicas this is a part.
  var replicated: ResourceKey? {
    for template in DeploymentDriver.templates {
      guard let name = metadata.labels[template.label] else { continue }
      return ResourceKey(owner: metadata.owner, kind: template.definition.kind, name: name)
    }
    return nil
  }
}

/// The replicas of a deployment or a pod.
struct DeploymentObservation: WorkloadObservation {
  var workload: WorkloadID
  var key: ResourceKey
  /// Of the store, before they were read.
  var revision: Int64
  var replicas: [Replica]
  var nodes: EveryNode?
  /// Orders the observations of the same ``revision``.
  var activityVersion = 0
  var preparation: PreparationState?
  /// Whether the deleted workload has been offered to the trash.
  var isInTrash = false
  /// The pinned digests by the names of the images, for each time at which tags were resolved.
  var images: [Timestamp: [String: String]] = [:]
  /// The volumes that several replicas may write to even without `shareVolumes`.
  var sharedVolumes: Set<String> = []
  var isInCluster = false

  var isRunning: Bool { false }
  func isOlder(than other: DeploymentObservation) -> Bool {
    (revision, activityVersion) < (other.revision, other.activityVersion)
  }
  var removal: any NodeCommand { DeploymentCommand(workload: workload, key: key, step: .remove([])) }
}

struct DeploymentCommand: NodeCommand {
  enum Step {
    /// The volumes, cells and processes of each.
    case create([[Resource]])
    case remove([Replica])
    case stop([Replica])
    /// Each with its new processes.
    case start([(Replica, [Resource])])
    /// Volumes of replicas, with their new sizes.
    case grow([Typed<V1.Volume>])
    /// Starts the preparation of a revision, whose result is observed later.
    case prepare(PreparationRequest)
    case moveToTrash
  }

  var workload: WorkloadID
  var key: ResourceKey
  var step: Step
  /// Of the revision whose replicas are created.
  var imageTime: Timestamp?
  /// The digests that the same revision has recorded, by the names of the images.
  var images: [String: String] = [:]
  /// The files in the trash that new replicas get.
  var restoredFiles: [V1.RestoredFiles] = []
  /// The grace periods that replace their own for replicas that are removed, by their uids.
  var graceSeconds: [String: Int64] = [:]

  var name: String {
    switch step {
    case .create: "createReplicas"
    case .remove: "removeReplicas"
    case .stop: "stopReplicas"
    case .start: "startReplicas"
    case .grow: "growVolumes"
    case .prepare: "prepareUpdate"
    case .moveToTrash: "keepDefinition"
    }
  }
  var isRemoval: Bool { false }
  var starter: String? { nil }
}
