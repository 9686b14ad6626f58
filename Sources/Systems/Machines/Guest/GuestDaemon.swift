import Async
import Glibc
import System

/// The rest of aetherd in a guest: store, keys, API. It starts when it is first wanted, which spares most machines
/// its seconds of emulated time, its memory, and keys that their clones would share.
enum GuestDaemon {
  private enum State { case unwanted, starting, ready }

  private static let state = Monitor(State.unwanted)

  static var hasStarted: Bool { state.value != .unwanted }

  static func untilWanted() async { try? await state.wait { $0 != .unwanted } }

  static func want() { state.update { if $0 == .unwanted { $0 = .starting } } }

  static func noteReady() { state.update { $0 = .ready } }

  /// Returns when its API accepts requests.
  static func start() async throws {
    want()
    try await state.wait { $0 == .ready }
  }

  /// Ends the process, after the daemon's own work.
  static func end() async throws {
    guard hasStarted else { exitProcess(0) }
    try await start()
    kill(getpid(), SIGTERM)
  }
}
