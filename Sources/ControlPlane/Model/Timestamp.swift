import Calendar
import System

#if canImport(Glibc)
  import Glibc
#endif

/// A point in time in milliseconds since the Unix epoch, written as RFC 3339 with millisecond precision.
public struct Timestamp: Sendable, Hashable, Comparable, CustomStringConvertible {
  public var milliseconds: Int64

  public init(milliseconds: Int64) { self.milliseconds = milliseconds }

  /// The wall clock. Only for shells: cores get the time from events.
  public static func now() -> Timestamp { Timestamp(milliseconds: SystemClock.wall / 1_000_000) }

  public static func < (left: Timestamp, right: Timestamp) -> Bool { left.milliseconds < right.milliseconds }
  public static func - (left: Timestamp, right: Timestamp) -> Duration {
    .milliseconds(left.milliseconds - right.milliseconds)
  }
  public static func + (left: Timestamp, right: Duration) -> Timestamp {
    let (seconds, attoseconds) = right.components
    return Timestamp(milliseconds: left.milliseconds + seconds * 1000 + attoseconds / 1_000_000_000_000_000)
  }

  public var description: String {
    let days = Int64((Double(milliseconds) / 86_400_000).rounded(.down))
    let time = milliseconds - days * 86_400_000
    let date = CivilDate(days: days)
    var text: [UInt8] = []
    text.reserveCapacity(24)
    func put(_ value: Int64, _ width: Int, _ end: Unicode.Scalar) {
      let digits = String(value).utf8
      text += repeatElement(UInt8(ascii: "0"), count: max(0, width - digits.count))
      text += digits
      text.append(UInt8(ascii: end))
    }
    put(Int64(date.year), 4, "-")
    put(Int64(date.month), 2, "-")
    put(Int64(date.day), 2, "T")
    put(time / 3_600_000, 2, ":")
    put(time / 60_000 % 60, 2, ":")
    put(time / 1000 % 60, 2, ".")
    put(time % 1000, 3, "Z")
    return String(decoding: text, as: UTF8.self)
  }

  /// Parses RFC 3339, with or without a fraction; `nil` for anything else.
  public init?(_ text: String) {
    var bytes = Array(text.utf8)
    if bytes.count >= 25, bytes.last != UInt8(ascii: "Z"), bytes[bytes.count - 3] == UInt8(ascii: ":") {
      let zone = bytes.suffix(6)
      guard let hours = Int64(String(decoding: zone.prefix(3), as: UTF8.self)), abs(hours) < 24,
        let minutes = Int64(String(decoding: zone.suffix(2), as: UTF8.self)), 0..<60 ~= minutes,
        zone.first == UInt8(ascii: "+") || zone.first == UInt8(ascii: "-")
      else { return nil }
      bytes.replaceSubrange(bytes.count - 6..<bytes.count, with: "Z".utf8)
      guard let local = Timestamp(String(decoding: bytes, as: UTF8.self)) else { return nil }
      let offset = abs(hours) * 60 + minutes
      milliseconds = local.milliseconds - (zone.first == UInt8(ascii: "-") ? -offset : offset) * 60_000
      return
    }
    guard bytes.count >= 20, bytes.count <= 30, bytes.last == UInt8(ascii: "Z") else { return nil }
    func number(_ range: Range<Int>) -> Int64? {
      var value: Int64 = 0
      for byte in bytes[range] {
        guard (0x30...0x39).contains(byte) else { return nil }
        value = value * 10 + Int64(byte - 0x30)
      }
      return value
    }
    let separators: [(Int, Character)] = [(4, "-"), (7, "-"), (10, "T"), (13, ":"), (16, ":")]
    for (index, character) in separators where bytes[index] != character.asciiValue { return nil }
    guard let year = number(0..<4), let month = number(5..<7), (1...12).contains(month), let day = number(8..<10),
      (1...31).contains(day), let hour = number(11..<13), hour < 24, let minute = number(14..<16), minute < 60,
      let second = number(17..<19), second < 61
    else { return nil }
    var fraction: Int64 = 0
    if bytes.count > 20 {
      guard bytes[19] == UInt8(ascii: "."), bytes.count > 21 else { return nil }
      let digits = min(3, bytes.count - 21)
      guard number(20..<bytes.count - 1) != nil, let value = number(20..<20 + digits) else { return nil }
      fraction = value * [1, 100, 10, 1][digits]
    }
    let date = CivilDate(year: Int(year), month: Int(month), day: Int(day))
    guard date.isValid else { return nil }
    milliseconds = date.days * 86_400_000 + ((hour * 60 + minute) * 60 + second) * 1000 + fraction
  }
}
