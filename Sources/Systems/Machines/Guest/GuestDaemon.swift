import Glibc
import Synchronization

/// The rest of aetherd in a guest: store, keys, API. It starts when it is first wanted, which spares most machines
/// its seconds of emulated time, its memory, and keys that their clones would share.
enum GuestDaemon {
  private enum State { case unwanted, starting, ready }

  private static let state = Mutex(State.unwanted)
  private static let wish = AsyncStream.makeStream(of: Never.self)

  static var hasStarted: Bool { state.withLock { $0 != .unwanted } }

  static func untilWanted() async { for await _ in wish.stream {} }

  static func want() {
    state.withLock { if $0 == .unwanted { $0 = .starting } }
    wish.continuation.finish()
  }

  static func noteReady() { state.withLock { $0 = .ready } }

  /// Returns when its API accepts requests.
  static func start() async throws {
    want()
    while state.withLock({ $0 != .ready }) { try await Task.sleep(for: .milliseconds(20)) }
  }

  /// Ends the process, after the daemon's own work.
  static func end() async throws {
    guard hasStarted else { exit(0) }
    try await start()
    kill(getpid(), SIGTERM)
  }
}
