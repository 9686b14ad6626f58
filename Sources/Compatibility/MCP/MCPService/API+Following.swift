import Async
import Gateway
import HTTPServer
import Model
import Store

extension API {
  /// The pause before a log is opened again, which limits how often that happens.
  private static let reopenDelay = Duration.seconds(2)

  /// Calls `onChange` whenever the log may have a new last line, until the task is cancelled.
  ///
  /// A restart or a new part of the workload may bring a log that the open response does not have, so it is opened again
  /// after changes of the owner's resources.
  func follow(logOf target: Target, _ onChange: @escaping @Sendable () -> Void) async throws {
    let filter = ChangeFilter(owner: try owner)
    while true {
      let revision = store.revision
      let change: @Sendable () async throws -> Void = { try await store.nextChange(after: revision, filter) }
      try await race([change, { try await read(logOf: target, onChange) }])
      try await Task.sleep(for: Self.reopenDelay)
      onChange()
    }
  }

  /// Follows the log and calls `onChange` for each piece of it. It returns only after a failure that a retry may
  /// overcome, and otherwise waits until it is cancelled.
  private func read(logOf target: Target, _ onChange: @escaping @Sendable () -> Void) async throws {
    do {
      // The last line is requested too, in case it was written just before.
      let query = [("tail", "1"), ("follow", "true")]
      try await send(.get, route(of: .logs, target), query, accept: "text/plain").read { _ in onChange() }
    } catch {
      guard (error as? APIError)?.code == .notFound else { return }
    }
    try await untilCancelled()
  }
}
