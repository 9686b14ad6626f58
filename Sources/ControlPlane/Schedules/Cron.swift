import Calendar
import Model

/// The five fields of a crontab line, on a clock in no particular time zone.
public struct Cron: Sendable, Equatable {
  /// The 29th of February falls on a given weekday at least once in 40 years.
  private static let searchDaysMax: Int64 = 41 * 366

  /// Bit `n` is set if the value `n` matches; Sunday is weekday 0.
  private var minutes, hours, days, months, weekdays: UInt64
  /// If neither day field starts with `*`, a day matches when one of them does (crontab(5)).
  private var needsOneDayField: Bool

  private struct Field {
    var title: String
    var range: ClosedRange<Int>
    /// From the lower bound on.
    var names: [String] = []
  }

  private static let fields = [
    Field(title: "minute", range: 0...59), Field(title: "hour", range: 0...23),
    Field(title: "day of the month", range: 1...31),
    Field(
      title: "month", range: 1...12,
      names: [
        "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
        "december",
      ]),
    Field(
      title: "day of the week", range: 0...7,
      names: ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]),
  ]

  init(_ words: [Substring]) throws(APIError) {
    guard words.count == 5 else {
      throw .invalid("spec.schedule", "has \(words.count) fields", accepted: Schedule.accepted)
    }
    var sets: [UInt64] = []
    for (word, field) in zip(words, Cron.fields) {
      var set: UInt64 = 0
      for item in word.split(separator: ",", omittingEmptySubsequences: false) {
        guard let values = Cron.values(item, field) else {
          let names = field.names.isEmpty ? "" : " or names such as \(field.names[1].prefix(3))"
          throw .invalid(
            "spec.schedule", "has \"\(item.prefix(40))\" as the \(field.title)",
            accepted:
              "*, or \(field.range.lowerBound) to \(field.range.upperBound)\(names), in lists (1,3) and ascending "
              + "ranges (1-5), with steps up to \(field.range.count) (*/2)")
        }
        for value in values { set |= 1 << value }
      }
      sets.append(set)
    }
    (minutes, hours, days, months) = (sets[0], sets[1], sets[2], sets[3])
    weekdays = (sets[4] | sets[4] >> 7) & 0x7F
    needsOneDayField = words[2].first != "*" && words[4].first != "*"
    guard next(after: 0) != nil else {
      throw .invalid("spec.schedule", "is never due", accepted: "a day that one of the months has")
    }
  }

  private static func values(_ item: Substring, _ field: Field) -> StrideThrough<Int>? {
    func number(_ text: Substring) -> Int? { text.allSatisfy(\.isNumber) ? Int(text) : nil }
    func value(_ text: Substring) -> Int? {
      let named = field.names.firstIndex { $0 == text || $0.prefix(3) == text }.map { $0 + field.range.lowerBound }
      return (named ?? number(text)).flatMap { field.range.contains($0) ? $0 : nil }
    }
    let parts = item.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count <= 2, let step = parts.count == 2 ? number(parts[1]) : 1, (1...field.range.count).contains(step)
    else { return nil }
    if parts[0] == "*" { return stride(from: field.range.lowerBound, through: field.range.upperBound, by: step) }
    let ends = parts[0].split(separator: "-", omittingEmptySubsequences: false)
    guard ends.count <= 2, let first = value(ends[0]),
      var last = ends.count == 2 ? value(ends[1]) : parts.count == 2 ? field.range.upperBound : first
    else { return nil }
    // As in fri-sun.
    if field.range == 0...7, last == 0, first > 0 { last = 7 }
    return first <= last ? stride(from: first, through: last, by: step) : nil
  }

  var isDueEveryHour: Bool { hours.nonzeroBitCount == 24 }

  /// The first matching time after one, both in seconds since 1970 on the same clock.
  func next(after time: Int64) -> Int64? {
    let start = CivilTime(seconds: (time.flooredQuotient(60) + 1) * 60)
    let today = start.date.days
    for day in today..<today + Cron.searchDaysMax where matches(CivilDate(days: day)) {
      for hour in (day == today ? start.hour : 0)..<24 where hours >> hour & 1 == 1 {
        let earliest = day == today && hour == start.hour ? start.minute : 0
        let minute = earliest + (minutes >> earliest).trailingZeroBitCount
        if minute < 60 { return day * 86_400 + Int64(hour * 3600 + minute * 60) }
      }
    }
    return nil
  }

  private func matches(_ date: CivilDate) -> Bool {
    guard months >> date.month & 1 == 1 else { return false }
    let (isDay, isWeekday) = (days >> date.day & 1 == 1, weekdays >> (date.weekday % 7) & 1 == 1)
    return needsOneDayField ? isDay || isWeekday : isDay && isWeekday
  }
}
