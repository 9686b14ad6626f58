import Calendar
import Model

/// Decides which complete backups are kept. It has no I/O or clock.
///
/// It follows the order in which the backups were made. Their dates only say which hour, day, week, month or year they
/// belong to, and a wrong date cannot push a backup out before its time.
public struct Retention: Sendable {
  /// A kind of period in which one backup is kept. The names are those of `spec.keep`.
  public enum Period: String, Sendable {
    case last, hourly, daily, weekly, monthly, yearly

    /// The length of the shortest period of this kind. A day can lose an hour to daylight saving time.
    fileprivate var shortest: Duration {
      switch self {
      case .last: .zero
      case .hourly: .seconds(3600)
      case .daily: .seconds(23 * 3600)
      case .weekly: .seconds(7 * 86_400 - 3600)
      case .monthly: .seconds(28 * 86_400 - 3600)
      case .yearly: .seconds(365 * 86_400 - 3600)
      }
    }

    /// Returns a number that all times in one period share, or `nil` if each backup counts by itself.
    fileprivate func number(of time: CivilTime) -> Int64? {
      switch self {
      case .last: nil
      case .hourly: time.seconds.flooredQuotient(3600)
      case .daily: time.date.days
      // Weeks begin on Monday, and day 0 was a Thursday.
      case .weekly: (time.date.days + 3).flooredQuotient(7)
      case .monthly: Int64(time.date.year * 12 + time.date.month)
      case .yearly: Int64(time.date.year)
      }
    }
  }

  private let counts: [Period: Int]
  private let zone: ZoneRule

  public init(counts: [Period: Int], zone: ZoneRule) {
    self.counts = counts
    self.zone = zone
  }

  /// Returns the indices of the backups to keep, which always include the last one.
  ///
  /// - Parameters:
  ///   - dates: When the backups began according to the wall clock, in the order in which they were made.
  ///   - age: Returns the time that has been seen to pass since a date.
  public func kept(of dates: [Timestamp], age: (Timestamp) -> Duration) -> Set<Int> {
    var kept = Set(dates.indices.suffix(1))
    for (period, count) in counts {
      // With a correct clock, all the later periods but the current one have passed when a backup loses its place.
      let minimumAge = period.shortest * (count - 1)
      for (place, index) in lastOfEach(period, among: dates).enumerated() {
        if place < count || age(dates[index]) < minimumAge { kept.insert(index) }
      }
    }
    return kept
  }

  /// Returns the index of the last backup of each period, newest first.
  private func lastOfEach(_ period: Period, among dates: [Timestamp]) -> [Int] {
    let numbers = dates.map { period.number(of: zone.localTime(at: $0.milliseconds / 1000)) }
    return dates.indices.reversed().filter { index in
      numbers[index] == nil || index == dates.count - 1 || numbers[index] != numbers[index + 1]
    }
  }
}
