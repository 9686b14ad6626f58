import Calendar

/// Durations and points in time, as people and spreadsheets write them.
public enum TimeText {
  /// A time in a file or on the command line, in milliseconds.
  public enum Moment: Equatable, Sendable {
    case sinceStart(Int64)
    /// Since 1970. Where clocks are set back, a local time has a second meaning.
    case instant(Int64, second: Int64? = nil)
  }

  public static let acceptedDurations = "a duration such as 500ms, 90s, 2h30m or 365d"
  public static let acceptedInstants =
    "a time such as 2026-03-29T06:00:00+02:00, or 2026-03-29 06:00 in the automaton's zone"
  /// The year 2100, which also bounds durations.
  public static let millisecondsMax: Int64 = 4_102_444_800_000

  private static let units: [(word: String, length: Int64)] = [
    ("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1),
  ]

  public static func duration(_ text: String) -> Int64? {
    var rest = text.utf8.filter { $0 != 0x20 }[...]
    var sum = 0.0
    repeat {
      let number = rest.prefix { $0.isDigit || $0 == UInt8(ascii: ".") }
      let word = rest.dropFirst(number.count).prefix { !$0.isDigit }
      guard let value = Double(String(decoding: number, as: UTF8.self)),
        let unit = units.first(where: { $0.word.utf8.elementsEqual(word) })
      else { return nil }
      sum += value * Double(unit.length)
      rest = rest.dropFirst(number.count + word.count)
    } while !rest.isEmpty
    return sum <= Double(millisecondsMax) ? Int64(sum.rounded()) : nil
  }

  /// A date with a time, a duration, or a number: Unix time from 2001 on, in seconds or milliseconds, and below that
  /// seconds since the start.
  public static func moment(_ text: ArraySlice<UInt8>, zone: ZoneRule) -> Moment? {
    if let instant = instant(text, zone: zone) { return instant }
    let spelled = String(decoding: text.map { $0 == UInt8(ascii: ",") ? UInt8(ascii: ".") : $0 }, as: UTF8.self)
    guard let number = Double(spelled) else { return duration(spelled).map { .sinceStart($0) } }
    let milliseconds = (number < 1e11 ? number * 1000 : number).rounded()
    guard milliseconds >= 0, milliseconds <= Double(millisecondsMax) else { return nil }
    return number < 1e9 ? .sinceStart(Int64(milliseconds)) : .instant(Int64(milliseconds))
  }

  /// ISO 8601, also with a space, without seconds or without a time; dates also as YYYY/MM/DD and DD.MM.YYYY.
  public static func instant(_ text: ArraySlice<UInt8>, zone: ZoneRule) -> Moment? {
    var scanner = Scanner(text)
    guard let date = scanner.date() else { return nil }
    var time = CivilTime(date: date)
    var fraction: Int64 = 0
    if !scanner.isAtEnd {
      guard scanner.take("T") || scanner.take(" ") || scanner.take("t"), let hour = scanner.number(1...2),
        scanner.take(":"),
        let minute = scanner.number(2...2), let second = scanner.take(":") ? scanner.number(2...2) : 0,
        hour < 24, minute < 60, second < 61
      else { return nil }
      time = CivilTime(date: date, hour: hour, minute: minute, second: second)
      if scanner.take(".") || scanner.take(",") { fraction = scanner.milliseconds() }
    }
    var instants = zone.instants(of: time)
    if !scanner.isAtEnd {
      guard let offset = scanner.offset(), scanner.isAtEnd else { return nil }
      instants = .once(time.seconds - Int64(offset))
    }
    let first = instants.first * 1000 + fraction
    guard (0...millisecondsMax).contains(first) else { return nil }
    guard case .repeated(_, let second) = instants else { return .instant(first) }
    return .instant(first, second: second * 1000 + fraction)
  }

  /// Such as `2h30m`.
  public static func text(duration: Int64) -> String {
    var (rest, text) = (duration, "")
    for unit in units where rest >= unit.length {
      text += "\(rest / unit.length)\(unit.word)"
      rest %= unit.length
    }
    return text.isEmpty ? "0s" : text
  }

  /// A time of a run: the time since its start and, if it has an epoch, the local time.
  public static func text(_ time: Int64, epoch: Int64, zone: ZoneRule) -> String {
    guard epoch > 0, epoch <= millisecondsMax, (0...millisecondsMax).contains(time) else { return text(duration: time) }
    func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
    let seconds = (epoch + time) / 1000
    let (local, offset) = (zone.localTime(at: seconds), zone.offset(at: seconds) / 60)
    return
      "\(text(duration: time)) (\(local.date.year)-\(two(local.date.month))-\(two(local.date.day))T\(two(local.hour)):"
      + "\(two(local.minute)):\(two(local.second))\(offset < 0 ? "-" : "+")\(two(abs(offset) / 60)):\(two(abs(offset) % 60)))"
  }
}

private struct Scanner {
  private let text: ArraySlice<UInt8>
  private var index: Int

  init(_ text: ArraySlice<UInt8>) {
    self.text = text
    index = text.startIndex
  }

  var isAtEnd: Bool { index == text.endIndex }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard !isAtEnd, text[index] == UInt8(ascii: character) else { return false }
    index += 1
    return true
  }

  mutating func number(_ digits: ClosedRange<Int>) -> Int? {
    var (value, count) = (0, 0)
    while count < digits.upperBound, !isAtEnd, text[index].isDigit {
      value = value * 10 + Int(text[index] - 48)
      count += 1
      index += 1
    }
    return count >= digits.lowerBound ? value : nil
  }

  mutating func date() -> CivilDate? {
    guard let first = number(1...4) else { return nil }
    let isYear = first > 31
    func separator() -> Bool { take(".") || (isYear && (take("-") || take("/"))) }
    guard separator(), let month = number(1...2), separator(), let last = number(isYear ? 1...2 : 4...4) else {
      return nil
    }
    let date = CivilDate(year: isYear ? first : last, month: month, day: isYear ? last : first)
    return date.isValid && date.year >= 1969 ? date : nil
  }

  mutating func milliseconds() -> Int64 {
    var (sum, weight): (Int64, Int64) = (0, 100)
    while let digit = number(1...1) {
      sum += Int64(digit) * weight
      weight /= 10
    }
    return sum
  }

  /// In seconds east of UTC.
  mutating func offset() -> Int? {
    _ = take(" ")
    if take("Z") || take("z") || (take("U") && take("T") && take("C")) { return 0 }
    let isWest = take("-")
    guard isWest || take("+"), let hours = number(2...2), hours < 24 else { return nil }
    _ = take(":")
    guard let minutes = isAtEnd ? 0 : number(2...2), minutes < 60 else { return nil }
    return (isWest ? -60 : 60) * (hours * 60 + minutes)
  }
}

extension UInt8 {
  var isDigit: Bool { self &- 48 < 10 }
}
