import Synchronization
import System

/// Tells blocking work that its task has been cancelled.
public final class Cancellation: Sendable {
  private let flag = Atomic(false)

  public var isRequested: Bool { flag.load(ordering: .relaxed) }
  public func check() throws { if isRequested { throw CancellationError() } }

  /// Runs `work` on a thread of its own, with a flag that is set when the calling task is cancelled.
  public static func onThread<Value: Sendable>(_ work: @escaping @Sendable (Cancellation) throws -> Value) async throws
    -> Value
  {
    try Task.checkCancellation()
    let cancellation = Cancellation()
    return try await withTaskCancellationHandler {
      try await Thread.attempt(name: "backup") { try work(cancellation) }
    } onCancel: {
      cancellation.flag.store(true, ordering: .relaxed)
    }
  }
}
