/// A day of the proleptic Gregorian calendar.
public struct CivilDate: Sendable, Hashable {
  public var year: Int
  /// From 1 to 12.
  public var month: Int
  /// From 1.
  public var day: Int

  public init(year: Int, month: Int, day: Int) {
    self.year = year
    self.month = month
    self.day = day
  }

  /// The date `days` after 1970-01-01, computed in eras of 400 years that start in March.
  public init(days: Int64) {
    let shifted = days + 719_468
    let era = shifted.flooredQuotient(146_097)
    let dayOfEra = Int(shifted - era * 146_097)
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let monthFromMarch = (5 * dayOfYear + 2) / 153
    month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
    year = Int(truncatingIfNeeded: era * 400) + yearOfEra + (month <= 2 ? 1 : 0)
    day = dayOfYear - (153 * monthFromMarch + 2) / 5 + 1
  }

  /// Days since 1970-01-01.
  public var days: Int64 {
    let year = Int64(month <= 2 ? year - 1 : year)
    let era = year.flooredQuotient(400)
    let yearOfEra = year - era * 400
    let dayOfYear = Int64((153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1)
    return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
  }

  /// As in ISO 8601: 1 is Monday, 7 is Sunday.
  public var weekday: Int {
    let sinceMonday = days + 3
    return Int(sinceMonday - sinceMonday.flooredQuotient(7) * 7) + 1
  }

  /// From 1 to 366.
  public var dayOfYear: Int { Int(days - CivilDate(year: year, month: 1, day: 1).days) + 1 }

  public var isInLeapYear: Bool { year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) }

  /// The length of its month.
  public var daysInMonth: Int {
    switch month {
    case 2: isInLeapYear ? 29 : 28
    case 4, 6, 9, 11: 30
    default: 31
    }
  }

  /// Whether the calendar has this day.
  public var isValid: Bool { month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth }
}

/// What a calendar and a clock show, in no particular time zone. There are no leap seconds, as in Unix time.
public struct CivilTime: Sendable, Hashable {
  public var date: CivilDate
  public var hour: Int
  public var minute: Int
  public var second: Int

  public init(date: CivilDate, hour: Int = 0, minute: Int = 0, second: Int = 0) {
    self.date = date
    self.hour = hour
    self.minute = minute
    self.second = second
  }

  /// The time `seconds` after 1970-01-01 00:00; for Unix time, that is the time in UTC.
  public init(seconds: Int64) {
    let days = seconds.flooredQuotient(86_400)
    let rest = Int(seconds - days * 86_400)
    self.init(date: CivilDate(days: days), hour: rest / 3600, minute: rest / 60 % 60, second: rest % 60)
  }

  /// Seconds since 1970-01-01 00:00 on the same clock.
  public var seconds: Int64 { date.days * 86_400 + Int64(secondOfDay) }

  public var secondOfDay: Int { (hour * 60 + minute) * 60 + second }
}

extension Int64 {
  /// The quotient, rounded down also for negative numbers. `divisor` is positive.
  public func flooredQuotient(_ divisor: Int64) -> Int64 { self / divisor - (self % divisor < 0 ? 1 : 0) }
}
