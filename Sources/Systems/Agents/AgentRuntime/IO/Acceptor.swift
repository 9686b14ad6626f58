import Glibc
import Synchronization
import System

/// Serves each connection on a thread of its own, which was started before the connection came.
///
/// Starting and ending a thread run much code, which a machine that has just woken must first load or translate. So a
/// thread waits for another connection when its own has ended, and new ones are started only when the last is taken.
final class Acceptor: Sendable {
  /// A chat may come while the connection that has configured the agent is being closed, and must not take the last.
  private static let spareThreads = 3

  private let listener: Int32
  private let serve: @Sendable (Stream) -> Void
  private let waitingCount = Mutex(0)
  /// Raised when threads are to be started.
  private let demand: Signal

  /// - Parameter serve: must leave its thread as it was, such as its signal mask and its user.
  init(_ listener: Int32, serve: @escaping @Sendable (Stream) -> Void) throws {
    self.listener = listener
    self.serve = serve
    demand = try Signal()
  }

  func run() throws -> Never {
    while true {
      demand.clear()
      // At the limit of processes, connections wait in the listener's queue.
      let isComplete = (try? startThreads()) != nil
      _ = try ready([(demand.descriptor.raw, POLLIN)], within: isComplete ? nil : .milliseconds(100))
    }
  }

  private func startThreads() throws {
    while addWaiting() {
      do { try Thread.start(name: "connection", stackBytes: 1 << 20) { self.serveWhileNeeded() } } catch {
        waitingCount.withLock { $0 -= 1 }
        throw error
      }
    }
  }

  /// Counts one more thread as waiting, unless there are enough.
  private func addWaiting() -> Bool {
    waitingCount.withLock { count in
      guard count < Self.spareThreads else { return false }
      count += 1
      return true
    }
  }

  private func serveWhileNeeded() {
    repeat { serveOne() } while addWaiting()
  }

  private func serveOne() {
    let stream = Stream.next(from: listener)
    let wasLast = waitingCount.withLock { count in
      count -= 1
      return count == 0
    }
    if wasLast { demand.raise() }
    serve(stream)
  }
}
