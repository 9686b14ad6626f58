import Calendar

/// Where an automaton is: its time zone and its place.
public struct Site: Sendable, Equatable {
  /// As its author wrote it, for example `Europe/Berlin`.
  public var zoneName: Name
  /// Part of the model, so that a run does not depend on the time zone database of the machine.
  public var zone: ZoneRule
  public var place: Place?

  public init(zoneName: Name, zone: ZoneRule, place: Place? = nil) {
    self.zoneName = zoneName
    self.zone = zone
    self.place = place
  }

  /// Unix seconds of a wall-clock time in milliseconds. Times from snapshots and traces may be anything, so they are
  /// limited to some thousand years.
  static func seconds(_ wall: Int64) -> Int64 { max(-(1 << 37), min(1 << 37, wall.flooredQuotient(1000))) }
}

/// A time on the local clock, or a distance from sunrise or sunset.
public struct TimeOfDay: Sendable, Equatable {
  public enum Anchor: UInt8, Sendable {
    case midnight = 0
    case sunrise = 1
    case sunset = 2
  }

  public var anchor: Anchor
  /// In seconds: less than a day after midnight, or at most 12 hours before or after the sun.
  public var offset: Int32

  public init(anchor: Anchor = .midnight, offset: Int32 = 0) {
    self.anchor = anchor
    self.offset = offset
  }

  public var isValid: Bool { anchor == .midnight ? offset >= 0 && offset < 86_400 : offset.magnitude <= 43_200 }

  /// Parses `06:30`, `06:30:15`, `sunrise` or `sunset - 1h30m`.
  public init?(_ text: Name) {
    let text = text.filter { $0 != 0x20 }
    var rest = text[...]
    func number() -> Int32? {
      let digits = rest.prefix(5).prefix { $0 &- 48 < 10 }
      rest = rest.dropFirst(digits.count)
      return digits.isEmpty ? nil : digits.reduce(0) { $0 * 10 + Int32($1 - 48) }
    }
    func take(_ word: StaticString) -> Bool {
      guard rest.starts(with: Name(word)) else { return false }
      rest = rest.dropFirst(word.utf8CodeUnitCount)
      return true
    }
    self.init(anchor: take("sunrise") ? .sunrise : take("sunset") ? .sunset : .midnight)
    if anchor == .midnight {
      guard let hour = number(), take(":"), let minute = number(), let second = take(":") ? number() : 0, minute < 60,
        second < 60
      else { return nil }
      offset = hour * 3600 + minute * 60 + second
    } else if !rest.isEmpty {
      guard let sign: Int32 = take("+") ? 1 : take("-") ? -1 : nil else { return nil }
      repeat {
        guard let count = number(), let unit: Int32 = take("h") ? 3600 : take("m") ? 60 : take("s") ? 1 : nil else {
          return nil
        }
        offset += sign * count * unit
      } while !rest.isEmpty && isValid
    }
    guard rest.isEmpty, isValid else { return nil }
  }

  /// The shortest text that parses to this time.
  public var text: Name {
    func digits(_ number: UInt32) -> Name { [UInt8(48 + number / 10 % 10), UInt8(48 + number % 10)] }
    let seconds = offset.magnitude
    let (hour, minute, second) = (seconds / 3600, seconds / 60 % 60, seconds % 60)
    if anchor == .midnight {
      return digits(hour) + [0x3A] + digits(minute) + (second == 0 ? [] : [0x3A] + digits(second))
    }
    var text = anchor == .sunrise ? Name("sunrise") : Name("sunset")
    if offset != 0 { text += offset < 0 ? Name("-") : Name("+") }
    for (count, unit) in [(hour, Name("h")), (minute, Name("m")), (second, Name("s"))] where count > 0 {
      text += digits(count).suffix(count < 10 ? 1 : 2) + unit
    }
    return text
  }

  /// When it is on a day, in Unix seconds; `nil` for the sun at a site without a place.
  func instant(on date: CivilDate, at site: Site) -> Place.Crossing? {
    guard anchor != .midnight else {
      let time = CivilTime(seconds: date.days * 86_400 + Int64(offset))
      return Place.Crossing(instant: site.zone.instants(of: time).first, happens: true)
    }
    guard let place = site.place else { return nil }
    var sun = anchor == .sunrise ? place.sunrise(on: date, in: site.zone) : place.sunset(on: date, in: site.zone)
    sun.instant += Int64(offset)
    return sun
  }
}

/// When a calendar timer is due: at a time of day, on the days that match all three sets.
public struct Schedule: Sendable, Equatable {
  public var time: TimeOfDay
  /// Bit 0 is Monday, January and the first of the month; no bit stands for all.
  public var weekdays: UInt32 = 0
  public var months: UInt32 = 0
  public var days: UInt32 = 0

  public init(time: TimeOfDay = TimeOfDay()) { self.time = time }

  /// Whether its numbers are in range, and one of its months has one of its days.
  public var isValid: Bool {
    guard time.isValid, weekdays >> 7 == 0, months >> 12 == 0, days >> 31 == 0 else { return false }
    let firstDay = days == 0 ? 1 : days.trailingZeroBitCount + 1
    return (1...12).contains { Schedule.has(months, $0) && CivilDate(year: 2000, month: $0, day: firstDay).isValid }
  }

  /// The first time after `wall` at which it is due, both in milliseconds since 1970; `nil` if there is none.
  public func next(after wall: Int64, at site: Site) -> Int64? {
    let now = Site.seconds(wall)
    let today = site.zone.localTime(at: now).date.days
    // Yesterday's sunset may lie ahead. February 29 falls on a given weekday at least every 40 years.
    for day in today - 2...today + 40 * 366 {
      let date = CivilDate(days: day)
      guard Schedule.has(months, date.month), Schedule.has(days, date.day), Schedule.has(weekdays, date.weekday),
        let due = time.instant(on: date, at: site), due.happens, due.instant > now
      else { continue }
      return due.instant * 1000
    }
    return nil
  }

  private static func has(_ set: UInt32, _ number: Int) -> Bool { set == 0 || set >> UInt32(number - 1) & 1 == 1 }
}

extension Site {
  /// The local time of day of `time` on a day, in seconds; for the sun it may lie outside of the day.
  func clockSeconds(of time: TimeOfDay, on date: CivilDate) -> Int64? {
    guard time.anchor != .midnight else { return Int64(time.offset) }
    return time.instant(on: date, at: self).map { zone.localTime(at: $0.instant).seconds - date.days * 86_400 }
  }

  /// Whether a local time lies from `start` to just before `end`, which may be on the next day.
  func isBetween(_ start: TimeOfDay, _ end: TimeOfDay, at now: CivilTime) -> Bool? {
    guard let from = clockSeconds(of: start, on: now.date), let to = clockSeconds(of: end, on: now.date) else {
      return nil
    }
    func isInside(_ low: Int64, _ high: Int64) -> Bool {
      let second = Int64(now.secondOfDay)
      return [second - 86_400, second, second + 86_400].contains { $0 >= low && $0 < high }
    }
    func isLate(_ time: TimeOfDay) -> Bool { time.anchor == .midnight ? time.offset >= 43_200 : time.anchor == .sunset }
    // From 06:00 to an earlier sunrise is no time at all, not almost a day.
    let passesMidnight = start.anchor == end.anchor ? from > to : isLate(start) && !isLate(end)
    guard passesMidnight else { return isInside(from, to) }
    let isPolar = [start, end].contains { $0.instant(on: now.date, at: self)?.happens == false }
    guard !isPolar else { return !isInside(to, from) }
    // A night has the start of its own evening and the end of its own morning, as the timers have.
    for day: Int64 in -2...1 {
      guard let low = clockSeconds(of: start, on: CivilDate(days: now.date.days + day)),
        let high = clockSeconds(of: end, on: CivilDate(days: now.date.days + day + 1))
      else { return nil }
      let second = Int64(now.secondOfDay) - day * 86_400
      if second >= low, second < high + 86_400 { return true }
    }
    return false
  }
}
