import Control
import Model

/// Commands for the node about apps.
public enum AppCommand: NodeCommand, Equatable {
  /// Installs the app or updates it in place as specified, and starts it if it should run; an unchanged app keeps
  /// running.
  case applyApp(WorkloadID, ResourceKey, AppSpec)
  /// Stops and uninstalls the app and deletes its data.
  case removeApp(WorkloadID)
  /// Stops the app until it is applied again, and keeps its data.
  case setAppAside(WorkloadID)

  public var name: String {
    switch self {
    case .applyApp: "applyApp"
    case .removeApp: "removeApp"
    case .setAppAside: "setAppAside"
    }
  }

  public var isRemoval: Bool { if case .removeApp = self { true } else { false } }

  public var workload: WorkloadID {
    switch self {
    case .applyApp(let id, _, _), .removeApp(let id), .setAppAside(let id): id
    }
  }

  public var starter: String? { if case .applyApp(_, let key, _) = self { key.owner } else { nil } }
}
