/// A POSIX signal by its Linux number (signal(7); x86-64 and arm64).
public struct PosixSignal: RawRepresentable, Sendable, Hashable, CustomStringConvertible {
  public var rawValue: Int32

  public init(rawValue: Int32) {
    self.rawValue = rawValue
  }

  public static let hangUp = PosixSignal(rawValue: 1)
  public static let interrupt = PosixSignal(rawValue: 2)
  public static let quit = PosixSignal(rawValue: 3)
  public static let kill = PosixSignal(rawValue: 9)
  public static let user1 = PosixSignal(rawValue: 10)
  public static let terminate = PosixSignal(rawValue: 15)

  private static let names = [
    "", "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM",
    "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM", "PROF",
    "WINCH", "IO", "PWR", "SYS",
  ]
  private static let aliases: [String: Int32] = ["IOT": 6, "CLD": 17, "POLL": 29, "UNUSED": 31]
  /// As glibc and Docker count them. The kernel's start at 32, but the C library keeps the first for itself.
  private static let realTime: ClosedRange<Int32> = 34...64

  /// What ``init(name:)`` takes, for error messages.
  public static let accepted = "a signal such as SIGTERM, HUP or SIGRTMIN+3, or its number from 1 to 64"

  /// By name, with or without `SIG`, ignoring case, or by number from 1 to 64.
  public init?(name: String) {
    let bare = String(name.uppercased().trimmingPrefix("SIG"))
    let named = Self.names.firstIndex(of: bare).map { Int32($0) } ?? Self.aliases[bare]
    guard let number = named ?? Self.realTimeNumber(bare) ?? Self.number(bare[...]), (1...64).contains(number) else {
      return nil
    }
    rawValue = number
  }

  private static func realTimeNumber(_ name: String) -> Int32? {
    let offset = name.count == 5 ? 0 : number(name.dropFirst(6))
    guard let offset, offset < realTime.count else { return nil }
    switch name.prefix(6) {
    case "RTMIN", "RTMIN+": return realTime.lowerBound + offset
    case "RTMAX", "RTMAX-": return realTime.upperBound - offset
    default: return nil
    }
  }

  /// Without a sign.
  private static func number(_ digits: Substring) -> Int32? { digits.first?.isNumber == true ? Int32(digits) : nil }

  /// `SIGTERM` or `SIGRTMIN+3`, as `kill -l` lists them, or the number of a signal without a name.
  public var description: String {
    guard Self.realTime.contains(rawValue) else {
      return Self.names.indices.contains(Int(rawValue)) && rawValue > 0
        ? "SIG" + Self.names[Int(rawValue)] : "\(rawValue)"
    }
    let above = rawValue - Self.realTime.lowerBound
    let below = Self.realTime.upperBound - rawValue
    if above <= below { return above == 0 ? "SIGRTMIN" : "SIGRTMIN+\(above)" }
    return below == 0 ? "SIGRTMAX" : "SIGRTMAX-\(below)"
  }
}
