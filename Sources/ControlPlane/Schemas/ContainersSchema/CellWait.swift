/// The status of a process or cell that waits for the cell around it.
public struct CellWait {
  /// The reason in the status while the surrounding cell is only starting.
  public static let starting = "CellStarting"
  /// The reason in the status while the surrounding cell cannot be created.
  public static let blocked = "CellNotReady"

  public let reason: String
  public let message: String

  /// - Parameter problem: what is wrong with that cell; empty while it is only starting.
  public init(for cell: String, problem: String) {
    reason = problem.isEmpty ? Self.starting : Self.blocked
    message = "\(cell) is not ready yet" + (problem.isEmpty ? "" : ": \(problem)")
  }
}
