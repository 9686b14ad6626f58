import ContainersSchema
import Control
import JSON
import Model

/// What the node has of a volume.
struct VolumeObservation: DataObservation {
  var workload: WorkloadID
  /// Counts its changes.
  var version: Int
  var sizeBytes: Int64?
  var hasData: Bool
  /// Cells can mount it.
  var isReady: Bool
  /// It takes no new users.
  var isClosed: Bool
  /// What keeps it from being deleted, as in `used by cell db`; `nil`: nothing.
  var use: String?
  var isShared = false

  var isRunning: Bool { false }
  func isOlder(than other: VolumeObservation) -> Bool { version < other.version }
  var removal: any NodeCommand { VolumeCommand.remove(workload) }
  var halting: (any NodeCommand)? { nil }
}

enum VolumeCommand: NodeCommand {
  /// Creates, mounts and grows it, as far as is needed.
  case prepare(WorkloadID, ResourceKey, sizeBytes: Int64?, isShared: Bool)
  case close(WorkloadID)
  case remove(WorkloadID)

  var workload: WorkloadID {
    switch self {
    case .prepare(let id, _, _, _), .close(let id), .remove(let id): id
    }
  }

  var name: String {
    switch self {
    case .prepare: "prepare volume"
    case .close: "close volume"
    case .remove: "remove volume"
    }
  }

  var isRemoval: Bool { if case .remove = self { true } else { false } }
  var starter: String? { if case .prepare(_, let key, _, _) = self { key.owner } else { nil } }
}

/// Decides the next step for one volume.
///
/// Phases: `Pending`, `Ready`, `Degraded` (usable, but not yet of its new size), `Failed` (retried), `Terminating`.
struct VolumeCore: WorkloadCore {
  /// The reason of a failure that has left no data.
  static let notCreated = "NotCreated"

  private var declared: Declared<VolumeSpec>
  /// Version 0.1.0 shared every volume, and wrote no `dataOn`.
  private let isSharedByDefault: Bool

  init(resource: Resource) {
    declared = Declared(resource)
    let status = Typed<V1.Volume>(expecting: resource).status
    isSharedByDefault =
      status.sharedByDefault || ["Ready", "Degraded"].contains(resource.phase) && status.dataOn == nil
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  var summary: WorkloadSummary {
    WorkloadSummary(workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let volume = view.observation as? VolumeObservation
    var plan = Plan()
    let progress = decide(volume, view, &plan)
    assert(!plan.isReleased || (declared.isDeleting && volume?.use == nil), "only a deleted, unused volume is released")
    let members = V1.Volume.Status(size: volume?.sizeBytes, sharedByDefault: isSharedByDefault ? true : nil).object
    let isReady = volume?.isReady == true && !declared.isDeleting
    plan.status = declared.status(progress, isReady: isReady, view, members: members)
    return plan
  }

  private func decide(_ volume: VolumeObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if declared.isDeleting {
      if volume?.isClosed == false {
        (plan.command, plan.isTransient) = (VolumeCommand.close(declared.workload), true)
        return Progress(phase: "Terminating", reason: "Deleted")
      }
      guard let use = volume?.use else { return plan.delete(view) }
      return Progress(phase: "Terminating", reason: "InUse", message: use)
    }
    guard let spec = declared.spec else { return declared.invalid }
    let isReady = volume?.isReady == true
    let isShared = spec.isShared ?? isSharedByDefault
    if isReady, volume?.sizeBytes == spec.sizeBytes, volume?.isShared == isShared {
      return Progress(phase: "Ready", reason: "Ready")
    }
    plan.command = VolumeCommand.prepare(declared.workload, declared.key, sizeBytes: spec.sizeBytes, isShared: isShared)
    if let failure = view.failure { return Progress(phase: isReady ? "Degraded" : "Failed", failure) }
    plan.isTransient = true
    return Progress(phase: "Pending", reason: "Preparing", message: "the node is preparing it", isUpdated: false)
  }
}
