import Calendar
import JSON

extension WellKnown {
  /// `google.protobuf.Timestamp`; in JSON an RFC 3339 string such as `2024-05-01T10:00:00.250Z`.
  public struct Timestamp: CustomJSONMessage, Hashable, Comparable {
    public static var messageName: String { "google.protobuf.Timestamp" }
    /// Seconds since the Unix epoch.
    public var seconds: Int64 = 0
    /// 0 to 999,999,999, counted forwards even before 1970.
    public var nanos: Int32 = 0
    public var unknownFields = UnknownFields()

    public init() {}
    public init(seconds: Int64, nanos: Int32 = 0) {
      self.seconds = seconds
      self.nanos = nanos
    }

    /// - Parameter millisecondsSince1970: may be negative.
    public init(millisecondsSince1970 milliseconds: Int64) {
      let (quotient, remainder) = milliseconds.quotientAndRemainder(dividingBy: 1000)
      seconds = remainder < 0 ? quotient - 1 : quotient
      nanos = Int32(remainder < 0 ? remainder + 1000 : remainder) * 1_000_000
    }

    public static func == (left: Timestamp, right: Timestamp) -> Bool {
      left.seconds == right.seconds && left.nanos == right.nanos && left.unknownFields == right.unknownFields
    }

    public func hash(into hasher: inout Hasher) {
      hasher.combine(seconds)
      hasher.combine(nanos)
    }

    public static func < (left: Timestamp, right: Timestamp) -> Bool {
      (left.seconds, left.nanos) < (right.seconds, right.nanos)
    }

    public mutating func merge(from reader: inout WireReader) throws(ProtobufError) {
      try reader.secondsAndNanos(&seconds, &nanos, &unknownFields)
    }

    public func encode(to writer: inout WireWriter) { writer.secondsAndNanos(seconds, nanos, unknownFields) }

    public func json(_ options: ProtobufJSONOptions) throws(ProtobufError) -> JSON {
      guard let text = rfc3339 else { throw .mismatch(path: "", problem: "the time is outside of the years 1 to 9999") }
      return .string(text)
    }

    public init(json: JSON, options: ProtobufJSONOptions) throws(ProtobufError) {
      guard case .string(let text) = json, let time = Timestamp(rfc3339: text) else {
        throw .mismatch(path: "", problem: "expected an RFC 3339 time such as \"2024-05-01T10:00:00Z\"")
      }
      self = time
    }

    static let secondsRange: ClosedRange<Int64> = -62_135_596_800...253_402_300_799

    /// The time in UTC with 0, 3, 6 or 9 decimal places; `nil` outside of the years 1 to 9999.
    public var rfc3339: String? {
      guard Timestamp.secondsRange.contains(seconds), (0..<1_000_000_000).contains(nanos) else { return nil }
      var days = seconds / 86_400
      var second = seconds % 86_400
      if second < 0 {
        second += 86_400
        days -= 1
      }
      let date = CivilDate(days: days)
      let day = "\(padded(Int64(date.year), 4))-\(padded(Int64(date.month), 2))-\(padded(Int64(date.day), 2))"
      let time = "\(padded(second / 3600, 2)):\(padded(second / 60 % 60, 2)):\(padded(second % 60, 2))"
      return "\(day)T\(time)\(decimals(nanos))Z"
    }

    /// - Parameter text: RFC 3339 with `Z` or an offset, and up to nine decimals.
    public init?(rfc3339 text: String) {
      var scanner = DigitScanner(text)
      guard let year = scanner.digits(4), scanner.take("-"), let month = scanner.digits(2), scanner.take("-"),
        let day = scanner.digits(2), scanner.take("T"), let hour = scanner.digits(2), scanner.take(":"),
        let minute = scanner.digits(2), scanner.take(":"), let second = scanner.digits(2),
        let nanos = scanner.decimals()
      else { return nil }
      var offset: Int64 = 0
      if !scanner.take("Z") {
        let west = scanner.take("-")
        guard west || scanner.take("+"), let hours = scanner.digits(2), scanner.take(":"),
          let minutes = scanner.digits(2), hours < 24, minutes < 60
        else { return nil }
        offset = (hours * 3600 + minutes * 60) * (west ? -1 : 1)
      }
      guard scanner.isAtEnd, hour < 24, minute < 60, second < 60, year >= 1,
        case let date = CivilDate(year: Int(year), month: Int(month), day: Int(day)), date.isValid
      else { return nil }
      seconds = date.days * 86_400 + hour * 3600 + minute * 60 + second - offset
      self.nanos = nanos
      guard Timestamp.secondsRange.contains(seconds) else { return nil }
    }
  }

  /// `google.protobuf.Duration`; in JSON a string such as `1.500s`.
  public struct Duration: CustomJSONMessage, Hashable {
    public static var messageName: String { "google.protobuf.Duration" }
    public var seconds: Int64 = 0
    /// -999,999,999 to 999,999,999, with the same sign as `seconds`.
    public var nanos: Int32 = 0
    public var unknownFields = UnknownFields()

    public init() {}
    public init(seconds: Int64, nanos: Int32 = 0) {
      self.seconds = seconds
      self.nanos = nanos
    }

    public init(_ duration: Swift.Duration) {
      let (seconds, attoseconds) = duration.components
      self.init(seconds: seconds, nanos: Int32(attoseconds / 1_000_000_000))
    }

    public var swift: Swift.Duration { .seconds(seconds) + .nanoseconds(Int64(nanos)) }

    public static func == (left: Duration, right: Duration) -> Bool {
      left.seconds == right.seconds && left.nanos == right.nanos && left.unknownFields == right.unknownFields
    }

    public func hash(into hasher: inout Hasher) {
      hasher.combine(seconds)
      hasher.combine(nanos)
    }

    public mutating func merge(from reader: inout WireReader) throws(ProtobufError) {
      try reader.secondsAndNanos(&seconds, &nanos, &unknownFields)
    }

    public func encode(to writer: inout WireWriter) { writer.secondsAndNanos(seconds, nanos, unknownFields) }

    static let secondsRange: ClosedRange<Int64> = -315_576_000_000...315_576_000_000

    public func json(_ options: ProtobufJSONOptions) throws(ProtobufError) -> JSON {
      guard Duration.secondsRange.contains(seconds), abs(Int64(nanos)) < 1_000_000_000,
        seconds == 0 || nanos == 0 || (seconds < 0) == (nanos < 0)
      else { throw .mismatch(path: "", problem: "the duration is outside of ±10,000 years or has inconsistent signs") }
      let sign = seconds < 0 || nanos < 0 ? "-" : ""
      return .string("\(sign)\(seconds.magnitude)\(decimals(abs(nanos)))s")
    }

    public init(json: JSON, options: ProtobufJSONOptions) throws(ProtobufError) {
      guard case .string(let text) = json, let value = Duration(text: text) else {
        throw .mismatch(path: "", problem: "expected a duration in seconds such as \"1.5s\"")
      }
      self = value
    }

    private init?(text: String) {
      var scanner = DigitScanner(text)
      let sign: Int64 = scanner.take("-") ? -1 : 1
      guard let seconds = scanner.number(digitsMax: 12), let nanos = scanner.decimals(), scanner.take("s"),
        scanner.isAtEnd, Duration.secondsRange.contains(seconds)
      else { return nil }
      self.init(seconds: sign * seconds, nanos: Int32(sign) * nanos)
    }
  }
}

extension WireReader {
  fileprivate mutating func secondsAndNanos(
    _ seconds: inout Int64, _ nanos: inout Int32, _ unknownFields: inout UnknownFields
  ) throws(ProtobufError) {
    while true {
      let tag = try tag()
      switch tag {
      case 0: return
      case 8: seconds = try Int64Field.read(from: &self)
      case 16: nanos = try Int32Field.read(from: &self)
      default: try unknown(tag, into: &unknownFields)
      }
    }
  }
}

extension WireWriter {
  fileprivate mutating func secondsAndNanos(_ seconds: Int64, _ nanos: Int32, _ unknownFields: UnknownFields) {
    unknown(unknownFields)
    implicit(16, Int32Field.self, nanos)
    implicit(8, Int64Field.self, seconds)
  }
}

private func padded(_ value: Int64, _ width: Int) -> String {
  let text = String(value)
  return String(repeating: "0", count: max(0, width - text.utf8.count)) + text
}

/// The fraction of a second with 0, 3, 6 or 9 digits after the decimal point.
private func decimals(_ nanos: Int32) -> String {
  if nanos == 0 { return "" }
  if nanos % 1_000_000 == 0 { return "." + padded(Int64(nanos) / 1_000_000, 3) }
  if nanos % 1000 == 0 { return "." + padded(Int64(nanos) / 1000, 6) }
  return "." + padded(Int64(nanos), 9)
}

/// Parses numbers with a fixed number of digits.
private struct DigitScanner {
  private var rest: Substring.UTF8View

  init(_ text: String) { rest = text[...].utf8 }

  var isAtEnd: Bool { rest.isEmpty }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard let first = rest.first, UInt32(first) == character.value else { return false }
    rest.removeFirst()
    return true
  }

  private mutating func digit() -> Int64? {
    guard let first = rest.first, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first) else { return nil }
    rest.removeFirst()
    return Int64(first) - 48
  }

  mutating func digits(_ count: Int) -> Int64? {
    var value: Int64 = 0
    for _ in 0..<count {
      guard let digit = digit() else { return nil }
      value = value * 10 + digit
    }
    return value
  }

  mutating func number(digitsMax: Int) -> Int64? {
    guard var value = digit() else { return nil }
    var count = 1
    while let digit = digit() {
      count += 1
      if count > digitsMax { return nil }
      value = value * 10 + digit
    }
    return value
  }

  /// Nanoseconds from an optional decimal point and one to nine digits.
  mutating func decimals() -> Int32? {
    guard take(".") else { return 0 }
    var value: Int64 = 0
    var count = 0
    while let digit = digit() {
      count += 1
      if count > 9 { return nil }
      value = value * 10 + digit
    }
    if count == 0 { return nil }
    for _ in count..<9 { value *= 10 }
    return Int32(value)
  }
}
