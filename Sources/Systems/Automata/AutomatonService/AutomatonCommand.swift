import Control
import Model

/// Commands to the node about automata.
public enum AutomatonCommand: NodeCommand, Equatable {
  /// Runs an automaton as specified; does not disturb one that already runs so.
  case applyAutomaton(WorkloadID, ResourceKey, AutomatonSpec)
  /// Restarts an automaton that a script error has stopped.
  case restartAutomaton(WorkloadID)
  /// Stops one that the store does not know, and keeps its snapshot.
  case suspendAutomaton(WorkloadID)
  /// Stops an automaton and deletes its snapshot and traces.
  case removeAutomaton(WorkloadID)

  public var name: String {
    switch self {
    case .applyAutomaton: "applyAutomaton"
    case .restartAutomaton: "restartAutomaton"
    case .suspendAutomaton: "suspendAutomaton"
    case .removeAutomaton: "removeAutomaton"
    }
  }

  public var isRemoval: Bool { if case .removeAutomaton = self { true } else { false } }

  public var workload: WorkloadID {
    switch self {
    case .applyAutomaton(let id, _, _), .restartAutomaton(let id), .suspendAutomaton(let id), .removeAutomaton(let id):
      id
    }
  }

  public var starter: String? { if case .applyAutomaton(_, let key, _) = self { key.owner } else { nil } }
}
