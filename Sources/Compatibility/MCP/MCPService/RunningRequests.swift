import JSON
import Synchronization

/// The requests that are being worked on, so that a later message can cancel them. Their number is bounded by the
/// quota of concurrent requests.
final class RunningRequests: Sendable {
  /// Whose requests they are. Clients number theirs alike, so the account alone would not tell them apart.
  struct Sender: Sendable, Equatable {
    var account: [UInt8]
    var session: String?
  }

  typealias Request = (sender: Sender, id: JSON)

  private let tasks = Mutex<[Task<JSON, any Error>: Request]>([:])

  func run(_ request: Request, _ work: @escaping @Sendable () async throws -> JSON) async throws -> JSON {
    let task = Task(operation: work)
    tasks.withLock { $0[task] = request }
    defer { tasks.withLock { $0[task] = nil } }
    return try await withTaskCancellationHandler {
      try await task.value
    } onCancel: {
      task.cancel()
    }
  }

  func cancel(where isMeant: (Request) -> Bool) {
    for (task, request) in tasks.withLock({ $0 }) where isMeant(request) { task.cancel() }
  }
}
