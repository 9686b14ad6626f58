import Model

/// Limits the number of concurrent starts per owner. Further starts wait in the owner's own queue.
///
/// A thousand starts at once would fill the sockets to the node, and memory with the state of each start.
struct StartQueue {
  static let atOnceMax = 32

  private struct Line {
    var runningCount = 0
    var waiting: [any NodeCommand] = []
    /// Index of the next waiting command.
    var next = 0
  }

  private var lines: [ExactString: Line] = [:]

  /// - Returns: whether to run the command now; otherwise ``finish(_:)`` returns it later.
  mutating func begin(_ command: any NodeCommand) -> Bool {
    guard let owner = command.starter.map(ExactString.init) else { return true }
    if lines[owner, default: Line()].runningCount < StartQueue.atOnceMax {
      lines[owner, default: Line()].runningCount += 1
      return true
    }
    lines[owner]?.waiting.append(command)
    return false
  }

  /// - Returns: the command to run next.
  mutating func finish(_ command: any NodeCommand) -> (any NodeCommand)? {
    guard let owner = command.starter.map(ExactString.init), var line = lines[owner] else { return nil }
    guard line.next < line.waiting.count else {
      line.runningCount -= 1
      line.waiting = []
      line.next = 0
      lines[owner] = line.runningCount == 0 ? nil : line
      return nil
    }
    lines[owner]?.next += 1
    return line.waiting[line.next]
  }
}
