public typealias Milliseconds = Int64

/// The clocks at an event.
public struct Moment: Sendable {
  public var monotonic: Milliseconds
  /// Since 1970. It may jump.
  public var wall: Milliseconds

  public init(monotonic: Milliseconds, wall: Milliseconds) { (self.monotonic, self.wall) = (monotonic, wall) }
}

/// Must be the same at all members. The defaults are for a LAN.
public struct Parameters: Sendable {
  /// K: slots from one checkpoint to the next.
  public var checkpointInterval: UInt64 = 128
  public var sessionsMax = 4096
  /// How long a request may wait before the primary is suspected.
  public var requestTimeout: Milliseconds = 500
  public var viewChangeTimeout: Milliseconds = 1000
  public var statusInterval: Milliseconds = 250
  public var clientTimeout: Milliseconds = 300
  /// An idle primary proposes empty batches, which carry the time.
  public var heartbeat: Milliseconds = 1000
  /// How long the primary waits for more requests while a proposal is in flight.
  public var linger: Milliseconds = 100
  public var clockTolerance: Milliseconds = 10_000

  public init() {}

  public static var wan: Parameters {
    var wan = Parameters()
    (wan.requestTimeout, wan.viewChangeTimeout, wan.statusInterval) = (4000, 6000, 1000)
    (wan.clientTimeout, wan.heartbeat) = (3000, 5000)
    // Its proposals wait for the network, not for the processor.
    wan.linger = 25
    return wan
  }

  /// L: slots above the stable checkpoint that may be used.
  public var window: UInt64 { 2 * checkpointInterval }
  /// P: how far votes may run ahead of execution.
  public var pipeline: UInt64 { checkpointInterval / 2 }
}
