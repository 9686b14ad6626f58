import Glibc
import Synchronization
import System

/// Serves each connection on a thread of its own, which was started before the connection came.
///
/// Starting and ending a thread run much code, which a machine that has just woken must first load or translate. So a
/// thread waits for another connection when its own has ended, and new ones are started only when none is left waiting.
final class Acceptor: Sendable {
  /// The number of threads that wait for connections. A chat may come while the connection that has configured the
  /// agent is still being closed, and must not take the last thread.
  private static let spareThreads = 3

  private let listener: Int32
  private let serve: @Sendable (Stream) -> Void
  private let waitingCount = Mutex(0)
  /// This signal is raised when no thread is left waiting, so that `run` starts more.
  private let needsThreads: Signal

  /// - Parameter serve: Handles one connection. It must not change its thread's state, such as the signal mask or the
  ///   user.
  init(_ listener: Int32, serve: @escaping @Sendable (Stream) -> Void) throws {
    self.listener = listener
    self.serve = serve
    needsThreads = try Signal()
  }

  /// Keeps enough threads waiting for connections. It never returns.
  func run() throws -> Never {
    while true {
      needsThreads.clear()
      // At the limit of processes, connections wait in the listener's queue.
      let hasEnoughThreads = (try? startThreads()) != nil
      _ = try ready([(needsThreads.descriptor.raw, POLLIN)], within: hasEnoughThreads ? nil : .milliseconds(100))
    }
  }

  /// Starts threads until `spareThreads` of them are waiting.
  private func startThreads() throws {
    while reserveWaitingSlot() {
      do { try Thread.start(name: "connection", stackBytes: 1 << 20) { self.serveWhileNeeded() } } catch {
        waitingCount.withLock { $0 -= 1 }
        throw error
      }
    }
  }

  /// Counts one more thread as waiting, or returns `false` if enough are waiting already.
  private func reserveWaitingSlot() -> Bool {
    waitingCount.withLock { count in
      guard count < Self.spareThreads else { return false }
      count += 1
      return true
    }
  }

  /// Serves one connection after another, and returns when enough other threads are waiting.
  private func serveWhileNeeded() {
    repeat { serveOne() } while reserveWaitingSlot()
  }

  /// Accepts and serves one connection. The last waiting thread first asks `run` for more threads.
  private func serveOne() {
    let stream = Stream.next(from: listener)
    let wasLast = waitingCount.withLock { count in
      count -= 1
      return count == 0
    }
    if wasLast { needsThreads.raise() }
    serve(stream)
  }
}
