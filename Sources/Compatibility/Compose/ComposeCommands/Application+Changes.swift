import Async
import Client
import ComposePlanning
import ComposeTranslation
import HTTP
import Model
import WebSocket

/// Following a project for a long time, also while the daemon restarts.
extension Application {
  /// Longer than an upgrade of the daemon takes.
  private static let outageMax = Duration.seconds(120)

  /// Calls `wake` whenever its pods or their processes may have changed, until the task is cancelled.
  func watch(_ wake: () -> Void) async throws {
    let sockets = try SocketClient(client)
    let path = "/v1/watch?kinds=pods,processes&selector=" + PercentCoding.encode("\(Names.projectLabel)=\(name)")
    while true {
      // The next listing tells what is wrong. If access rules forbid only the watch, this polls.
      if let socket = try? await sockets.connect(path) {
        while (try? await socket.receive()) != nil { wake() }
      }
      wake()
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// Its pods, as soon as the daemon answers.
  ///
  /// - Throws: if the daemon refuses the caller, or stays down.
  func podsAfterOutage() async throws -> [Pod] {
    var deadline: ContinuousClock.Instant?
    while true {
      do {
        let found = try await pods()
        if deadline != nil { Progress.print("the daemon answers again") }
        return found
      } catch {
        try Task.checkCancellation()
        let known = error as? APIError
        if known?.code == .unauthenticated || known?.code == .forbidden { throw error }
        if let deadline, deadline < .now { throw error }
        if deadline == nil {
          Progress.warn("\(known?.message ?? "\(error)"); retrying for \(Self.outageMax.components.seconds) seconds")
          deadline = .now + Self.outageMax
        }
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
