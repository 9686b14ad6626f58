extension ZoneRule {
  /// The longest TZ string, in bytes.
  public static var textSizeMax: Int { 128 }

  /// Parses a TZ string; `nil` if it is none, or if it names daylight saving time without its dates.
  public init?(posix text: [UInt8]) {
    var parser = ZoneRuleParser(text: text)
    guard text.count <= ZoneRule.textSizeMax, parser.abbreviation(), let west = parser.time(hoursMax: 24) else {
      return nil
    }
    var daylight: Daylight?
    if !parser.isAtEnd {
      guard parser.abbreviation(),
        let summer = parser.next == UInt8(ascii: ",") ? west - 3600 : parser.time(hoursMax: 24),
        let start = parser.change(), let end = parser.change(), parser.isAtEnd
      else { return nil }
      daylight = Daylight(offset: -summer, start: start, end: end)
    }
    self.init(text: text, standardOffset: -west, daylight: daylight)
  }
}

private struct ZoneRuleParser {
  let text: [UInt8]
  var position = 0

  var isAtEnd: Bool { position == text.count }
  var next: UInt8? { isAtEnd ? nil : text[position] }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard next == UInt8(ascii: character) else { return false }
    position += 1
    return true
  }

  /// `CET`, or `<+0530>`.
  mutating func abbreviation() -> Bool {
    let isQuoted = take("<")
    let start = position
    while let byte = next {
      let isLetter = byte | 0x20 >= 0x61 && byte | 0x20 <= 0x7A
      let isNumeric = (byte >= 0x30 && byte <= 0x39) || byte == UInt8(ascii: "+") || byte == UInt8(ascii: "-")
      guard isLetter || (isQuoted && isNumeric) else { break }
      position += 1
    }
    return position - start >= 3 && (!isQuoted || take(">"))
  }

  mutating func number(_ range: ClosedRange<Int>) -> Int? {
    let start = position
    var value = 0
    while let byte = next, byte >= 0x30, byte <= 0x39, position - start < 3 {
      value = value * 10 + Int(byte - 0x30)
      position += 1
    }
    return position > start && range.contains(value) ? value : nil
  }

  /// `[+-]h[:mm[:ss]]`, in seconds.
  mutating func time(hoursMax: Int) -> Int? {
    let isNegative = take("-")
    if !isNegative { _ = take("+") }
    guard let hours = number(0...hoursMax), let minutes = take(":") ? number(0...59) : 0,
      let seconds = take(":") ? number(0...59) : 0
    else { return nil }
    return ((hours * 60 + minutes) * 60 + seconds) * (isNegative ? -1 : 1)
  }

  /// `,day[/time]`.
  mutating func change() -> ZoneRule.Change? {
    guard take(","), let day = day(), let second = take("/") ? time(hoursMax: 167) : 7200 else { return nil }
    return ZoneRule.Change(day: day, second: second)
  }

  private mutating func day() -> ZoneRule.Change.Day? {
    if take("J") { return number(1...365).map { .julian($0) } }
    guard take("M") else { return number(0...365).map { .ordinal($0) } }
    guard let month = number(1...12), take("."), let week = number(1...5), take("."), let weekday = number(0...6) else {
      return nil
    }
    return .weekday(month: month, week: week, weekday: weekday)
  }
}
