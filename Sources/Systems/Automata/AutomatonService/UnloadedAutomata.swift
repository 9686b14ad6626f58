import Control
import Model
import Synchronization

/// An automaton that has a snapshot on this node, and that this daemon has not loaded.
struct StoredSnapshot: DataObservation {
  var workload: WorkloadID

  var isRunning: Bool { false }
  var hasData: Bool { true }
  var halting: (any NodeCommand)? { nil }
  var removal: any NodeCommand { AutomatonCommand.removeAutomaton(workload) }

  func isOlder(than other: StoredSnapshot) -> Bool { false }
}

/// The automata that the daemon has found at its start and may never load, because they are being deleted or the leader
/// has taken them off this node. The control loop must know of their snapshots to move them to the trash.
final class UnloadedAutomata: Sendable {
  private let ids: Mutex<Set<WorkloadID>>

  init(_ ids: [WorkloadID] = []) { self.ids = Mutex(Set(ids)) }

  var observations: [StoredSnapshot] { ids.withLock { $0.map(StoredSnapshot.init) } }

  func remove(_ id: WorkloadID) { ids.withLock { _ = $0.remove(id) } }
}
