import CommonSchema
import Model

/// The status of a process or cell that waits for the cell around it.
public enum CellWait {
  public static let reason = "CellNotReady"

  /// - Parameter problem: of that cell; empty while it is only starting.
  public static func message(_ cell: String, problem: String) -> String {
    "\(cell) is not ready yet" + (problem.isEmpty ? "" : ": \(problem)")
  }

  /// Whether it waits, and nothing is wrong with that cell.
  public static func isHopeful(_ status: V1.ResourceStatus) -> Bool {
    status.reason == reason && status.message?.contains(":") == false
  }
}
