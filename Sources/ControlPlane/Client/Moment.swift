import Glibc
import Model

/// A point in time as entered by people: an age, RFC 3339, seconds since the Unix epoch, or the output of `date`.
public enum Moment {
  public static let accepted =
    "an age (10m, 2h, 3d), 2026-12-22T10:15:00Z, seconds since 1970, or the output of `date`"

  public static func parse(_ text: String, now: Timestamp = .now()) -> Timestamp? {
    // Large numbers are seconds since the Unix epoch, not ages of more than a year.
    if let seconds = Int64(text), seconds > 365 * 86_400 { return Timestamp(milliseconds: seconds * 1000) }
    if let ago = Quantity.parse(text, .duration) { return now + .milliseconds(-ago) }
    return Timestamp(text) ?? Timestamp(text.replacing(" ", with: "T", maxReplacements: 1)) ?? fromDate(text)
  }

  private static let months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]

  /// Words in any order: a day, a month by name, a year, a time, and a zone: UTC, +0100 or the machine's own.
  private static func fromDate(_ text: String) -> Timestamp? {
    var time = tm()
    time.tm_isdst = -1
    time.tm_year = -1
    var zone = ""
    var offset: Int?
    var hours12 = 0
    for word in text.split(whereSeparator: { $0 == " " || $0 == "," }).map(String.init) {
      let parts = word.split(separator: word.contains(":") ? ":" : "-").map { Int32($0) ?? -1 }
      if word.contains(":"), parts.count >= 2, parts.allSatisfy({ 0..<61 ~= $0 }) {
        (time.tm_hour, time.tm_min, time.tm_sec) = (parts[0], parts[1], parts.count > 2 ? parts[2] : 0)
      } else if parts.count == 3, parts.allSatisfy({ $0 > 0 }) {
        (time.tm_year, time.tm_mon, time.tm_mday) = (parts[0] - 1900, parts[1] - 1, parts[2])
      } else if let month = months.firstIndex(of: word.lowercased().prefix(3).description) {
        time.tm_mon = Int32(month)
      } else if ["+", "-"].contains(word.prefix(1)), word.count == 5, let number = Int(word.dropFirst()) {
        offset = (word.hasPrefix("-") ? -1 : 1) * (number / 100 * 3600 + number % 100 * 60)
      } else if let number = Int32(word), number > 0 {
        if number > 31 { time.tm_year = number - 1900 } else { time.tm_mday = number }
      } else if ["AM", "PM"].contains(word.uppercased()) {
        hours12 = word.uppercased() == "PM" ? 12 : -12
      } else if ["UTC", "GMT", "Z"].contains(word) {
        offset = 0
      } else if !["mon", "tue", "wed", "thu", "fri", "sat", "sun"].contains(word.lowercased().prefix(3)) {
        zone = word
      }
    }
    guard time.tm_year >= 0, time.tm_mday > 0 else { return nil }
    if hours12 != 0 { time.tm_hour = time.tm_hour % 12 + Int32(max(0, hours12)) }
    if let offset { return Timestamp(milliseconds: Int64(timegm(&time) - offset) * 1000) }
    let seconds = mktime(&time)
    var local = [CChar](repeating: 0, count: 16)
    strftime(&local, local.count, "%Z", &time)
    guard zone.isEmpty || zone == String(decoding: local.prefix { $0 != 0 }.map(UInt8.init), as: UTF8.self) else {
      return nil
    }
    return Timestamp(milliseconds: Int64(seconds) * 1000)
  }
}
