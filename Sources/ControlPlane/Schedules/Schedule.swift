import Calendar
import Model

/// The instants at which a job is due.
public enum Schedule: Sendable, Equatable {
  case cron(Cron, ZoneRule)
  /// At the multiples of an interval in Unix time.
  case every(seconds: Int64)

  static let accepted =
    "minute, hour, day of the month, month and day of the week, such as \"30 2 * * mon-fri\"; @hourly, @daily, "
    + "@midnight, @weekly, @monthly, @yearly, @annually; or an interval such as \"@every 90s\""
  /// Due times that are counted at once.
  public static let countMax: Int64 = 1000

  private static let shorthands = [
    "@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
  ]

  public init(_ text: String, zone: ZoneRule) throws(APIError) {
    let words = text.lowercased().split(whereSeparator: \.isWhitespace)
    if words.first == "@every" {
      guard words.count == 2, let interval = Quantity.parse(String(words[1]), .duration), interval > 0,
        interval % 1000 == 0
      else {
        throw .invalid(
          "spec.schedule", "is \"\(text.prefix(80))\"", accepted: "@every with whole seconds, such as 90s or 1h30m")
      }
      self = .every(seconds: interval / 1000)
    } else if words.count == 1, let line = Schedule.shorthands[String(words[0])] {
      self = .cron(try Cron(line.split(separator: " ")), zone)
    } else if words.first?.first == "@" {
      throw .invalid("spec.schedule", "is \"\(text.prefix(80))\"", accepted: Schedule.accepted)
    } else if words.first?.contains("tz=") == true {
      throw .invalid("spec.schedule", "names a time zone", accepted: "the zone in spec.timeZone")
    } else {
      self = .cron(try Cron(words), zone)
    }
  }

  /// What is due in every hour follows real time when the clocks change. Other times are due once: when the clocks first
  /// show them, or jump past them.
  public func next(after time: Timestamp) -> Timestamp? {
    let instant = time.milliseconds.flooredQuotient(1000)
    let next: Int64? =
      switch self {
      case .every(let seconds): (instant.flooredQuotient(seconds) + 1) * seconds
      case .cron(let cron, let zone) where cron.isDueEveryHour: Schedule.inRealTime(cron, zone, after: instant)
      case .cron(let cron, let zone):
        sequence(first: zone.localTime(at: instant).seconds, next: cron.next).lazy
          .map { zone.instants(of: CivilTime(seconds: $0)).first }.first { $0 > instant }
      }
    return next.map { Timestamp(milliseconds: $0 * 1000) }
  }

  /// Searches one period of constant offset after the other, for a century at most.
  private static func inRealTime(_ cron: Cron, _ zone: ZoneRule, after instant: Int64) -> Int64? {
    var start = instant + 1
    for _ in 0..<200 {
      let offset = Int64(zone.offset(at: start))
      guard let local = cron.next(after: start - 1 + offset) else { return nil }
      guard let change = zone.nextChange(after: start), change <= local - offset else { return local - offset }
      start = change
    }
    return nil
  }

  /// The latest due time after `start` and up to `end`, by bisection: a year of missed minutes costs 35 steps.
  public func latest(after start: Timestamp, upTo end: Timestamp) -> Timestamp? {
    guard var found = next(after: start), found <= end else { return nil }
    var high = end
    while found < high, let following = next(after: found), following <= high {
      let middle = Timestamp(milliseconds: (following.milliseconds + high.milliseconds) / 2)
      if let later = next(after: middle), later <= high { found = later } else { (found, high) = (following, middle) }
    }
    return found
  }

  /// The number of due times after `start` and up to `end`; at most ``countMax``.
  public func count(after start: Timestamp, upTo end: Timestamp) -> Int64 {
    var (count, time) = (Int64(0), start)
    while count < Schedule.countMax, let due = next(after: time), due <= end { (count, time) = (count + 1, due) }
    return count
  }
}

extension ZoneRule {
  /// Such as `2027-03-28 03:00:00 +02:00`.
  public func text(_ time: Timestamp) -> String {
    let seconds = offset(at: time.milliseconds.flooredQuotient(1000))
    let local = (time + .seconds(seconds)).description.prefix(19).replacing("T", with: " ")
    let difference = Timestamp(milliseconds: Int64(abs(seconds)) * 1000).description.dropFirst(11).prefix(5)
    return "\(local) " + (seconds == 0 ? "UTC" : "\(seconds < 0 ? "-" : "+")\(difference)")
  }
}
