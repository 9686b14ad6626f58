@preconcurrency import Dispatch
import Synchronization

/// Runs file operations for many automata. Writes run in call order on one queue. Reads have their own queue, so that
/// they do not wait for slow writes; they wait only while files of the same automaton are being removed.
final class FileQueue: Sendable {
  let reader: DispatchQueue
  private let writer: DispatchQueue
  /// Pending removals of files, by automaton.
  private let removals = Mutex<[String: Int]>([:])

  init(_ label: String) {
    writer = DispatchQueue(label: label)
    reader = DispatchQueue(label: label + "-readers")
  }

  /// Runs an operation later, after all earlier writes.
  func write(_ body: @escaping @Sendable () -> Void) { writer.async { body() } }

  /// Runs an operation after all earlier writes and returns its result. It is queued before the caller is suspended.
  func writing<Result: Sendable>(
    isolation: isolated (any Actor)? = #isolation, _ body: @escaping @Sendable () -> Result
  ) async -> Result {
    await FileQueue.run(on: writer, body)
  }

  /// - Parameter id: the automaton whose files are read.
  func reading<Result: Sendable>(_ id: String, _ body: @escaping @Sendable () -> Result) async -> Result {
    await FileQueue.run(on: isRemoving(id) ? writer : reader, body)
  }

  func isRemoving(_ id: String) -> Bool { removals.withLock { $0[id] != nil } }

  func removing(_ id: String, _ body: @escaping @Sendable () -> Void) async {
    await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
      // Queued under the lock, so that a read that finds the removal pending is queued after it.
      removals.withLock {
        $0[id, default: 0] += 1
        writer.async { continuation.resume(returning: body()) }
      }
    }
    removals.withLock { removals in
      let rest = (removals[id] ?? 1) - 1
      removals[id] = rest == 0 ? nil : rest
    }
  }

  private static func run<Result: Sendable>(
    on queue: DispatchQueue, isolation: isolated (any Actor)? = #isolation, _ body: @escaping @Sendable () -> Result
  ) async -> Result {
    await withCheckedContinuation { continuation in queue.async { continuation.resume(returning: body()) } }
  }
}
