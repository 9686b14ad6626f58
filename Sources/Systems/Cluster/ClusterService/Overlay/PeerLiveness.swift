/// Tracks whether one peer is alive, from the results of its probes.
///
/// A peer that has never answered may be down, or its firewall may drop the probes. In the second case its own probes
/// still arrive through the tunnel, so traffic from it counts as an answer. Once a peer has answered, only answers
/// count, because only they show that packets pass in both directions.
struct PeerLiveness {
  private(set) var hasAnswered = false
  /// The number of rounds since its last sign of life, or since the first probe.
  private(set) var misses = 0
  private var lastReceivedBytes: UInt64?

  /// Records the result of one round.
  ///
  /// - Parameter receivedBytes: The tunnel's counter of bytes from the peer, or `nil` if it has not been read.
  mutating func record(isAnswered: Bool, receivedBytes: UInt64?) {
    var hasSent = false
    if let receivedBytes, let lastReceivedBytes { hasSent = receivedBytes > lastReceivedBytes }
    lastReceivedBytes = receivedBytes
    if isAnswered { hasAnswered = true }
    let isAlive = hasAnswered ? isAnswered : hasSent
    misses = isAlive ? 0 : misses + 1
  }
}
