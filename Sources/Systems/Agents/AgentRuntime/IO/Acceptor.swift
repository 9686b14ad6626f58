import Glibc
import Synchronization
import System

/// Serves each connection on a thread of its own, which was started before the connection came.
///
/// Starting a thread runs much code, which a machine that has just woken must first load or translate. So a thread that
/// is taken is replaced only when its connection has ended, unless it was the last one.
final class Acceptor: Sendable {
  private static let spareThreads = 2

  private let listener: Int32
  private let serve: @Sendable (Stream) -> Void
  private let waitingCount = Atomic(0)
  /// Raised when threads are to be started.
  private let demand: Signal

  init(_ listener: Int32, serve: @escaping @Sendable (Stream) -> Void) throws {
    self.listener = listener
    self.serve = serve
    demand = try Signal()
  }

  /// All threads are started from this one, so none inherits what a connection has done to its thread.
  func run() throws -> Never {
    while true {
      demand.clear()
      // At the limit of processes, connections wait in the listener's queue.
      let isComplete = (try? startThreads()) != nil
      _ = try ready([(demand.descriptor.raw, POLLIN)], within: isComplete ? nil : .milliseconds(100))
    }
  }

  private func startThreads() throws {
    while waitingCount.load(ordering: .sequentiallyConsistent) < Self.spareThreads {
      waitingCount.add(1, ordering: .sequentiallyConsistent)
      do { try Thread.start(name: "connection", stackBytes: 1 << 20) { self.serveOne() } } catch {
        waitingCount.subtract(1, ordering: .sequentiallyConsistent)
        throw error
      }
    }
  }

  private func serveOne() {
    let stream = Stream.next(from: listener)
    if waitingCount.subtract(1, ordering: .sequentiallyConsistent).newValue == 0 { demand.raise() }
    serve(stream)
    demand.raise()
  }
}
