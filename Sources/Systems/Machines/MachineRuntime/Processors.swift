import Glibc
import Hypervisors
import Synchronization

/// Stops and starts the processors of a guest. Calls block.
///
/// A hypervisor also stops them by itself when the node has no space for a write. This class knows whether the node wants
/// them to run, so that a retry of that write never resumes a guest that is paused or being saved.
final class Processors: Sendable {
  /// The time in which a write that is tried again has usually failed, if there is still no space.
  private static let retryMicroseconds: UInt32 = 300_000

  private let driver: any Hypervisor
  private let sockets: Sockets
  private let shouldRun = Mutex(false)

  init(_ driver: any Hypervisor, _ sockets: Sockets) {
    self.driver = driver
    self.sockets = sockets
  }

  func boot(_ hardware: Hardware) throws {
    shouldRun.withLock { $0 = true }
    try driver.boot(hardware, sockets)
  }

  func setPaused(_ isPaused: Bool) throws {
    shouldRun.withLock { $0 = !isPaused }
    try driver.setPaused(isPaused, sockets)
  }

  /// Tries again the writes for which the node had no space.
  ///
  /// - Returns: `nil` if there were none. Otherwise, whether they have succeeded.
  func retryWrites() throws -> Bool? {
    guard shouldRun.withLock({ $0 }), try driver.isWaitingForSpace(sockets) else { return nil }
    // The lock makes a pause wait until this request has been answered.
    try shouldRun.withLock { if $0 { try driver.setPaused(false, sockets) } }
    usleep(Self.retryMicroseconds)
    return try !driver.isWaitingForSpace(sockets)
  }
}
