import Async
import Gateway
import HTTPServer
import Model
import Store

extension API {
  /// Bounds how often a log is opened again.
  private static let reopeningPause = Duration.seconds(2)

  /// Calls `notice` whenever the log may have another last line, until the task is cancelled.
  ///
  /// A restart or a new part of the workload may bring a log that the open response does not have, so it is opened again
  /// after changes of the owner's resources.
  func follow(logOf target: Target, _ notice: @escaping @Sendable () -> Void) async throws {
    let filter = ChangeFilter(owner: try owner)
    while true {
      let revision = store.revision
      let change: @Sendable () async throws -> Void = { try await store.nextChange(after: revision, filter) }
      try await race([change, { try await read(logOf: target, notice) }])
      try await Task.sleep(for: Self.reopeningPause)
      notice()
    }
  }

  /// Returns only after a failure that another attempt may get past.
  private func read(logOf target: Target, _ notice: @escaping @Sendable () -> Void) async throws {
    do {
      // With the last line, in case that was written just before.
      let query = [("tail", "1"), ("follow", "true")]
      try await send(.get, route(of: .logs, target), query, accept: "text/plain").read { _ in notice() }
    } catch {
      guard (error as? APIError)?.code == .notFound else { return }
    }
    try await untilCancelled()
  }
}
