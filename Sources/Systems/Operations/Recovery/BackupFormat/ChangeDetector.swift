import Glibc
import System

/// Tells from a file's change time whether it has been written since a backup began.
public struct ChangeDetector: Sendable {
  /// File times lag behind the clock by up to a tick, and some file systems store only whole seconds.
  private static let marginSeconds = 2
  /// A file server stamps files with its own clock, which may be behind this host's.
  private static let networkMarginSeconds = 300

  /// The time from which files count as changed, in seconds since 1970. The file systems must be synced after it, so
  /// that writes through memory mappings update the times of files again.
  public private(set) var since: Int
  /// The change times, in nanoseconds, that files already had at the start although they lie in the future. Such files
  /// were written while the clock was ahead, and would otherwise count as changed in every backup.
  private var futureTimes: Set<Int> = []

  /// Creates a detector for a backup that begins now.
  public init() { since = Int(SystemClock.wall / 1_000_000_000) - Self.marginSeconds }

  /// Allows for the clock of a file server.
  public mutating func allowForNetworkFileSystem() { since -= Self.networkMarginSeconds }

  /// Takes note of a file before the base snapshot reads it.
  public mutating func noteBeforeBase(_ status: stat) {
    guard status.st_ctim.tv_sec >= since else { return }
    let isInFuture = status.st_ctim.tv_sec > Int(SystemClock.wall / 1_000_000_000) + Self.networkMarginSeconds
    if isInFuture { futureTimes.insert(Self.changeTime(of: status)) }
  }

  public func hasChanged(_ status: stat) -> Bool {
    status.st_ctim.tv_sec >= since && !futureTimes.contains(Self.changeTime(of: status))
  }

  /// Returns whether a file has changed, or cannot be examined.
  public func hasChanged(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) != 0 || hasChanged(status)
  }

  private static func changeTime(of status: stat) -> Int {
    status.st_ctim.tv_sec &* 1_000_000_000 &+ status.st_ctim.tv_nsec
  }
}
