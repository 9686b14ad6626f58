import Control
import GuestProtocol
import MachineRuntime
import Model

/// One step for a machine or a snapshot.
struct MachineCommand: NodeCommand {
  enum Step {
    case allocate(ResourceKey, MachineSpec)
    case boot(ResourceKey, MachineSpec)
    /// Ports, network and size.
    case update(ResourceKey, MachineSpec)
    /// Replaces its process.
    case run(ResourceKey, MachineSpec)
    /// Gives mounted secrets and configs their present values.
    case replaceFiles(ResourceKey, MachineSpec)
    /// Opens or closes the Workload API in the guest, and the API of its daemon.
    case setUpIdentity(ResourceKey, MachineSpec)
    case wake(MachineSpec)
    case pause, resume, hibernate, stop, free
    case snapshot(of: ResourceKey)
    case deleteSnapshot
  }

  var workload: WorkloadID
  var step: Step

  var name: String {
    switch step {
    case .allocate: "allocate"
    case .boot: "boot"
    case .update: "update"
    case .wake: "wake"
    case .run: "run"
    case .replaceFiles: "replaceFiles"
    case .setUpIdentity: "setUpIdentity"
    case .snapshot: "snapshot"
    default: "\(step)"
    }
  }

  var isRemoval: Bool {
    switch step {
    case .free, .deleteSnapshot: true
    default: false
    }
  }

  var starter: String? { if case .boot(let key, _) = step { key.owner } else { nil } }
}

struct MachineObservation: DataObservation {
  var record: Wire.Record
  /// By a monotonic clock.
  var time: Int64 = 0
  var pid: Int32?
  var addresses: [String] = []
  var notice: String?

  var workload: WorkloadID { record.workload }
  var isRunning: Bool { pid != nil }
  var removal: any NodeCommand { MachineCommand(workload: workload, step: .free) }
  var hasData: Bool { true }
  /// One that is hibernated keeps its memory.
  var halting: (any NodeCommand)? { record.isUp ? MachineCommand(workload: workload, step: .stop) : nil }
  func isOlder(than other: Self) -> Bool { time < other.time }
}

struct SnapshotObservation: DataObservation {
  var record: Wire.Record

  var workload: WorkloadID { record.workload }
  var isRunning: Bool { false }
  var removal: any NodeCommand { MachineCommand(workload: workload, step: .deleteSnapshot) }
  var hasData: Bool { true }
  var halting: (any NodeCommand)? { nil }
  func isOlder(than other: Self) -> Bool { false }
}
