import Logging
import Model
import Synchronization

/// The last failure of each activity of a swarm. It is shown in the swarm's status until the activity succeeds.
final class Problems: Sendable {
  private let logger: Logger
  private let messages = Mutex<[Activity: String]>([:])

  init(logger: Logger) { self.logger = logger }

  subscript(activity: Activity) -> String? { messages.withLock { $0[activity] } }

  var isEmpty: Bool { messages.withLock { $0.isEmpty } }

  /// Returns a line of the form `ACTIVITY: MESSAGE` for each problem, sorted by the name of the activity.
  func lines(where isIncluded: (Activity) -> Bool = { _ in true }) -> [String] {
    let included = messages.withLock { $0 }.filter { isIncluded($0.key) }
    return included.sorted { $0.key.description < $1.key.description }.map { "\($0.key): \($0.value)" }
  }

  /// Records a failure, and logs it unless it is the same as the last one.
  func report(_ activity: Activity, _ error: any Error) {
    let message = (error as? APIError)?.message ?? "\(error)"
    let previous = messages.withLock { $0.updateValue(message, forKey: activity) }
    if previous != message { logger.warning("\(activity): \(message)") }
  }

  /// Records a problem without logging it.
  func set(_ activity: Activity, to message: String) { messages.withLock { $0[activity] = message } }

  func clear(_ activity: Activity) { messages.withLock { $0[activity] = nil } }

  /// Clears the problems of agents that no longer run on this node.
  func clearAgents(besides names: Set<String>) {
    messages.withLock { messages in
      for case .agent(let name) in messages.keys where !names.contains(name) { messages[.agent(name)] = nil }
    }
  }

  /// Runs `work`. A failure is reported as a problem of the activity, and a success clears that problem.
  ///
  /// - Returns: whether the work has succeeded.
  @discardableResult
  func attempt(_ activity: Activity, _ work: () throws -> Void) -> Bool {
    do {
      try work()
      clear(activity)
      return true
    } catch {
      report(activity, error)
      return false
    }
  }
}
