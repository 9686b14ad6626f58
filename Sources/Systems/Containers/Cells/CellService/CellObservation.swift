import Control
import Model
import Node

/// The observed state of a cell on the node.
public struct CellObservation: WorkloadObservation, Equatable {
  public var workload: WorkloadID
  /// The cell that contains it.
  public var host: WorkloadID?
  /// ``CellSpec/fingerprint`` of the specification it was created from.
  public var fingerprint: Fingerprint
  /// ``CellSpec/liveFingerprint`` of the limits and ports in effect; `nil` when the node does not know.
  public var liveFingerprint: Fingerprint?
  public var isPaused: Bool
  public var createdAt: Timestamp
  /// What is missing at present although the cell runs, as a message for users.
  public var notice: String?
  /// In its network.
  var addresses: [String] = []
  /// See ``WorkloadSummary/hostAddress``.
  var hostAddress: String?
  var serving = CellStatus.Serving(isOn: true)
  /// Of the secrets and configs that are mounted; `nil`: none, or an earlier version has created the cell.
  var filesVersion: String?
  /// What it writes over its image outlasts it.
  var hasFiles = false
  /// Whether it was created without the writable layer that it had before.
  var hasLostFiles = false

  public init(
    workload: WorkloadID, host: WorkloadID? = nil, fingerprint: Fingerprint, liveFingerprint: Fingerprint?,
    isPaused: Bool, createdAt: Timestamp, notice: String? = nil
  ) {
    self.workload = workload
    self.host = host
    self.fingerprint = fingerprint
    self.liveFingerprint = liveFingerprint
    self.isPaused = isPaused
    self.createdAt = createdAt
    self.notice = notice
  }

  public var isRunning: Bool { true }
  public func isOlder(than other: CellObservation) -> Bool {
    (createdAt, serving.changeCount) < (other.createdAt, other.serving.changeCount)
  }
  public var removal: any NodeCommand { CellCommand.removeCell(workload) }
}
