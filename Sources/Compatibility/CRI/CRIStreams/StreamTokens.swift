import Crypto

/// Requests that wait for their client. Each is handed out once.
struct StreamTokens<Request> {
  static var lifetime: Duration { .seconds(60) }
  static var countMax: Int { 1000 }

  /// Oldest first.
  private var entries: [(token: String, request: Request, expiry: ContinuousClock.Instant)] = []

  /// When there are too many, the oldest goes: clients connect at once, so that one has most likely been given up.
  mutating func insert(_ request: Request, as token: String, now: ContinuousClock.Instant) {
    entries.removeAll { $0.expiry <= now }
    if entries.count == Self.countMax { entries.removeFirst() }
    entries.append((token, request, now + Self.lifetime))
  }

  mutating func take(_ token: String, now: ContinuousClock.Instant) -> Request? {
    entries.removeAll { $0.expiry <= now }
    return entries.firstIndex { constantTimeEqual($0.token.utf8, token.utf8) }.map { entries.remove(at: $0).request }
  }
}
