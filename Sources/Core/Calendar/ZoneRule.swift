/// How a time zone's clocks differ from UTC, year after year: a POSIX TZ string such as `CET-1CEST,M3.5.0,M10.5.0/3`,
/// with the extensions of RFC 8536, section 3.3.1. Instants are Unix time in seconds.
public struct ZoneRule: Sendable, Equatable {
  /// The TZ string, as UTF-8.
  public let text: [UInt8]
  /// Seconds east of UTC.
  let standardOffset: Int
  let daylight: Daylight?

  struct Daylight: Sendable, Equatable {
    var offset: Int
    var start: Change
    var end: Change
  }

  /// When in a year the clocks change.
  struct Change: Sendable, Equatable {
    enum Day: Sendable, Equatable {
      /// `Jn`: from 1; February 29 is not counted.
      case julian(Int)
      /// `n`: from 0.
      case ordinal(Int)
      /// `Mm.w.d`: week 5 is the last one, weekday 0 is Sunday.
      case weekday(month: Int, week: Int, weekday: Int)
    }

    var day: Day
    /// On the clock as it was before the change; may be negative or beyond the day.
    var second: Int

    func localSeconds(in year: Int) -> Int64 {
      let newYear = CivilDate(year: year, month: 1, day: 1)
      let days: Int64
      switch day {
      case .julian(let number): days = newYear.days + Int64(number - (newYear.isInLeapYear && number >= 60 ? 0 : 1))
      case .ordinal(let number): days = newYear.days + Int64(number)
      case .weekday(let month, let week, let weekday):
        let first = CivilDate(year: year, month: month, day: 1)
        let later = (weekday + 7 - first.weekday) % 7 + (week - 1) * 7
        days = first.days + Int64(later < first.daysInMonth ? later : later - 7)
      }
      return days * 86_400 + Int64(second)
    }
  }

  /// The instants at which clocks show a time.
  public enum Instants: Sendable, Equatable {
    case once(Int64)
    /// The clocks were set back and show it twice.
    case repeated(first: Int64, second: Int64)
    /// The clocks were set forward past it, at this instant.
    case skipped(at: Int64)

    /// The first instant at which clocks show this time or a later one: when a daily job is due, once on every day.
    public var first: Int64 {
      switch self {
      case .once(let instant), .repeated(let instant, _), .skipped(let instant): instant
      }
    }
  }

  public static var utc: ZoneRule { ZoneRule(text: [0x55, 0x54, 0x43, 0x30], standardOffset: 0, daylight: nil) }

  /// Seconds east of UTC at an instant.
  public func offset(at instant: Int64) -> Int {
    guard let daylight else { return standardOffset }
    var latest = (instant: Int64.min, offset: standardOffset)
    forEachChange(of: daylight, around: instant) { change, offset in
      if change <= instant, change >= latest.instant { latest = (change, offset) }
    }
    return latest.offset
  }

  /// The first instant after `instant` at which daylight saving time starts or ends; `nil` in a zone without it.
  public func nextChange(after instant: Int64) -> Int64? {
    guard let daylight else { return nil }
    var next = Int64.max
    forEachChange(of: daylight, around: instant) { change, _ in
      if change > instant { next = min(next, change) }
    }
    return next
  }

  /// What clocks show at an instant.
  public func localTime(at instant: Int64) -> CivilTime { CivilTime(seconds: instant + Int64(offset(at: instant))) }

  public func instants(of time: CivilTime) -> Instants {
    let local = time.seconds
    guard let daylight, daylight.offset != standardOffset else { return .once(local - Int64(standardOffset)) }
    let early = local - Int64(max(standardOffset, daylight.offset))
    let late = local - Int64(min(standardOffset, daylight.offset))
    switch (early + Int64(offset(at: early)) == local, late + Int64(offset(at: late)) == local) {
    case (true, true): return .repeated(first: early, second: late)
    case (true, false): return .once(early)
    case (false, true): return .once(late)
    case (false, false): return .skipped(at: nextChange(after: early) ?? late)
    }
  }

  /// A change may lie up to a week outside of its year, so two years on each side cover the last and the next one.
  private func forEachChange(of daylight: Daylight, around instant: Int64, _ body: (Int64, _ offset: Int) -> Void) {
    let year = CivilDate(days: instant.flooredQuotient(86_400)).year
    for year in year - 2...year + 2 {
      body(daylight.start.localSeconds(in: year) - Int64(standardOffset), daylight.offset)
      body(daylight.end.localSeconds(in: year) - Int64(daylight.offset), standardOffset)
    }
  }
}
