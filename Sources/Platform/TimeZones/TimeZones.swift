import Calendar

#if !hasFeature(Embedded)
  import System
#endif

/// The time zones of this machine, from the files of the IANA database.
public enum TimeZones {
  public struct Unknown: Error, Sendable, Equatable, CustomStringConvertible {
    public var description: String
  }

  public static let folder = "/usr/share/zoneinfo"

  /// The rule of a zone such as `Europe/Berlin`, which is the last line of its file (RFC 8536, section 3.3). It holds from
  /// the zone's last change of law on; earlier times, and dates that are set year by year (Morocco, Palestine), are not in it.
  ///
  /// `UTC` and POSIX TZ strings such as `CET-1CEST,M3.5.0,M10.5.0/3` need no file.
  public static func rule(named name: String, in folder: String = folder) throws(Unknown) -> ZoneRule {
    if name == "UTC" { return .utc }
    if isZoneName(name), let text = text(of: name, in: folder), let rule = ZoneRule(posix: text) { return rule }
    // To POSIX, `UTC+1` is west of Greenwich, which nobody who writes it means.
    let isAmbiguous = ["UTC+", "UTC-", "GMT+", "GMT-"].contains { name.uppercased().hasPrefix($0) }
    if !isAmbiguous, let rule = ZoneRule(posix: Array(name.utf8)) { return rule }
    let hint = exists(folder) ? "" : "; \(folder) is missing: install the package tzdata"
    throw Unknown(
      description: "unknown time zone \(String(name.prefix(64)).debugDescription): expected UTC, an IANA name such as "
        + "Europe/Berlin, or a POSIX rule such as CET-1CEST,M3.5.0,M10.5.0/3\(hint)")
  }

  #if hasFeature(Embedded)
    /// POSIX rules by zone name, which the host provides where there are no files. There is only one thread.
    nonisolated(unsafe) public static var lookUp: (String) -> [UInt8]? = { _ in nil }

    private static func text(of name: String, in folder: String) -> [UInt8]? { lookUp(name) }
    private static func exists(_ folder: String) -> Bool { true }
  #else
    private static func text(of name: String, in folder: String) -> [UInt8]? {
      guard let file = try? Files.read(folder + "/" + name), file.starts(with: "TZif".utf8), file.last == 0x0A,
        let start = file.dropLast().lastIndex(of: 0x0A)
      else { return nil }
      return Array(file[(start + 1)...].dropLast())
    }

    private static func exists(_ folder: String) -> Bool { Files.isDirectory(folder) }
  #endif

  /// Without dots, a name cannot leave the folder. Zones start with a capital; `localtime`, which differs between machines,
  /// and `right/`, which counts leap seconds, do not.
  private static func isZoneName(_ name: String) -> Bool {
    name.utf8.count <= 64 && name.first?.isUppercase == true
      && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/_+-".contains($0)) }
  }
}
