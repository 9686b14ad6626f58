import Async
import Client
import ComposePlanning
import ComposeTranslation
import HTTP
import Model
import WebSocket

/// Methods that follow a project for a long time, even while the daemon restarts.
extension Application {
  /// How long the daemon may be down. This is longer than an upgrade of the daemon takes.
  private static let outageMax = Duration.seconds(120)

  /// Calls `onChange` whenever the project's pods or their processes may have changed, until the task is cancelled.
  func watch(_ onChange: () -> Void) async throws {
    let sockets = try SocketClient(client)
    let path = "/v1/watch?kinds=pods,processes&selector=" + PercentCoding.encode("\(Names.projectLabel)=\(name)")
    while true {
      // Errors are ignored, because the caller's next listing reports them. If access rules forbid only the watch, this
      // loop polls.
      if let socket = try? await sockets.connect(path) {
        while (try? await socket.receive()) != nil { onChange() }
      }
      onChange()
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// Returns the project's pods, and retries while the daemon is down.
  ///
  /// - Throws: If the daemon refuses the caller, or stays down for longer than ``outageMax``.
  func podsAfterOutage() async throws -> [Pod] {
    while true {
      do {
        let found = try await pods()
        noteAnswer()
        return found
      } catch {
        try tolerateOutage(error)
      }
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// Ends an outage, if there was one.
  func noteAnswer() {
    if outageDeadline.update({ $0.take() }) != nil { Progress.print("the daemon answers again") }
  }

  /// Returns if a failed request should be sent again, and warns at the start of an outage.
  func tolerateOutage(_ error: any Error) throws {
    try Task.checkCancellation()
    let apiError = error as? APIError
    if apiError?.code == .unauthenticated || apiError?.code == .forbidden { throw error }
    let earlierDeadline: ContinuousClock.Instant? = outageDeadline.update { deadline in
      defer { deadline = deadline ?? .now + Self.outageMax }
      return deadline
    }
    if let earlierDeadline, earlierDeadline < .now { throw error }
    if earlierDeadline == nil {
      Progress.warn("\(apiError?.message ?? "\(error)"); retrying for \(Self.outageMax.components.seconds) seconds")
    }
  }
}
