import Control
import JSON
import Model

/// An app as observed on the node.
public struct AppObservation: DataObservation, Equatable {
  public enum State: Sendable, Equatable {
    /// Installed and never started.
    case installed
    case starting
    case running
    case stopping
    /// Stopped by a user.
    case stopped
    /// It ended with code 0.
    case completed
    /// It failed and will be restarted automatically.
    case backOff
    /// It failed and stays stopped.
    case failed
  }

  public var workload: WorkloadID
  /// ``AppSpec/fingerprint`` of the specification applied last; empty until the first is applied.
  public var fingerprint: Fingerprint
  /// Increases with each report.
  public var number: UInt64
  public var state: State
  /// The last failure; "" if there was none.
  public var failure: String
  /// Why the previous version runs instead of the specified one; `nil`: the specified one runs.
  public var rollback: String?
  /// Further fields of the status: version, sha256, capabilities and so on.
  public var details: JSONObject
  /// It was stopped because the store did not know it.
  public var isSetAside = false
  /// Whether `spec.stopped` is in effect.
  public var isDisabled = false

  public init(
    workload: WorkloadID, fingerprint: Fingerprint, number: UInt64, state: State, failure: String = "",
    rollback: String? = nil, details: JSONObject = [:]
  ) {
    self.workload = workload
    self.fingerprint = fingerprint
    self.number = number
    self.state = state
    self.failure = failure
    self.rollback = rollback
    self.details = details
  }

  public var isRunning: Bool { state == .running }
  public func isOlder(than other: AppObservation) -> Bool { number < other.number }
  public var removal: any NodeCommand { AppCommand.removeApp(workload) }
  public var hasData: Bool { !fingerprint.text.isEmpty }
  public var halting: (any NodeCommand)? { AppCommand.setAppAside(workload) }

  /// The phase of the resource in this state.
  var phase: String {
    switch state {
    case .installed: "Installed"
    case .starting: "Starting"
    case .running: "Running"
    case .stopping: "Stopping"
    case .stopped: "Stopped"
    case .completed: "Completed"
    case .backOff: "BackOff"
    case .failed: "Failed"
    }
  }
}
