import CLinux

extension NodeRuntime {
  /// Maximum number of processes in one cell, including those that have ended and are still declared.
  public static let cellProcessesMax = Int(AI_PROCESSES_MAX)
}
