import Glibc

/// The time at which a test stops waiting for something that must happen. Only a failing test reaches it.
public struct TestDeadline: Sendable {
  /// One minute, or as many seconds as `AETHER_PATIENCE` says if that is more. The scenarios use the same rule.
  public static let seconds = max(60, getenv("AETHER_PATIENCE").flatMap { Int(String(cString: $0)) } ?? 0)
  public static let timeout = Duration.seconds(seconds)

  private let end = ContinuousClock.now + timeout

  public init() {}

  public var hasPassed: Bool { .now >= end }
}
