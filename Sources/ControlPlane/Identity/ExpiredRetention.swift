import Crypto

/// Decides when the record of an expired token or certificate may be forgotten.
///
/// A record that is forgotten while the clock is ahead is missing once the clock is corrected: the token would be
/// refused, and a revoked certificate accepted again.
public struct ExpiredRetention: Sendable {
  private static let period = Duration.seconds(30 * 86_400)

  private let observedAge: @Sendable (UnixTime) -> Duration

  /// - Parameter observedAge: Returns the time that has been seen to pass since a date. By default none has, so that
  ///   nothing is forgotten.
  public init(observedAge: @escaping @Sendable (UnixTime) -> Duration = { _ in .zero }) {
    self.observedAge = observedAge
  }

  /// Returns whether the expiry is a month ago, both by the wall clock and by the time that has been seen to pass.
  func isOver(forExpiry expiry: UnixTime, now: UnixTime) -> Bool {
    expiry.adding(Self.period) < now && observedAge(expiry) >= Self.period
  }
}
