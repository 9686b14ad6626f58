import Glibc
import Hypervisors
import Synchronization

/// Stops and starts the processors of a guest. Calls block.
///
/// They also stop while the node has no space for the guest's writes. This class knows whether the node wants them to run
/// otherwise, so that new space never resumes a guest that is paused or being saved.
final class Processors: Sendable {
  /// The time in which a write that is tried again has usually failed, if there is still no space.
  private static let retryMicroseconds: UInt32 = 300_000

  private enum State {
    case paused
    case running
    /// The node has stopped them before its disk is full, because the hypervisor would not wait for space.
    case heldForSpace
  }

  private let driver: any Hypervisor
  private let sockets: Sockets
  /// Its lock is held during each request that changes it, so that the hypervisor gets them in the same order.
  private let state = Mutex(State.paused)

  init(_ driver: any Hypervisor, _ sockets: Sockets) {
    self.driver = driver
    self.sockets = sockets
  }

  func boot(_ hardware: Hardware) throws {
    try state.withLock { state in
      state = .running
      try driver.boot(hardware, sockets)
    }
  }

  func setPaused(_ isPaused: Bool) throws {
    try state.withLock { state in
      state = isPaused ? .paused : .running
      try driver.setPaused(isPaused, sockets)
    }
  }

  /// Tries again the writes for which the node had no space.
  ///
  /// - Returns: `nil` if there were none. Otherwise, whether they have succeeded.
  func retryWrites() throws -> Bool? {
    guard state.withLock({ $0 == .running }), try driver.isWaitingForSpace(sockets) else { return nil }
    try state.withLock { if $0 == .running { try driver.setPaused(false, sockets) } }
    usleep(Self.retryMicroseconds)
    return try !driver.isWaitingForSpace(sockets)
  }

  /// Stops a running guest while the node's disk is nearly full, and lets it continue afterwards.
  ///
  /// - Returns: `nil` if the guest is not held for space. Otherwise, whether it continues now.
  func hold(whileDiskIsNearlyFull isNearlyFull: Bool) throws -> Bool? {
    try state.withLock { state in
      switch (state, isNearlyFull) {
      case (.paused, _), (.running, false):
        return nil
      case (.heldForSpace, true):
        return false
      case (.running, true):
        try driver.setPaused(true, sockets)
        state = .heldForSpace
        return false
      case (.heldForSpace, false):
        try driver.setPaused(false, sockets)
        state = .running
        return true
      }
    }
  }
}
