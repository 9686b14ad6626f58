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
    while true {
      do {
        let found = try await pods()
        if outageDeadline.update({ $0.take() }) != nil { Progress.print("the daemon answers again") }
        return found
      } catch {
        try Task.checkCancellation()
        let known = error as? APIError
        if known?.code == .unauthenticated || known?.code == .forbidden { throw error }
        let earlier: ContinuousClock.Instant? = outageDeadline.update { deadline in
          defer { deadline = deadline ?? .now + Self.outageMax }
          return deadline
        }
        if let earlier, earlier < .now { throw error }
        if earlier == nil {
          Progress.warn("\(known?.message ?? "\(error)"); retrying for \(Self.outageMax.components.seconds) seconds")
        }
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
