public enum LogLevel: UInt8, Sendable, Comparable, CaseIterable, CustomStringConvertible {
  /// Every step, to examine one part in detail.
  case trace
  /// Details for developers of that part.
  case debug
  /// Normal events that an operator wants to see.
  case info
  /// A problem that the system handles by itself.
  case warning
  /// A requested operation failed.
  case error

  public static func < (left: LogLevel, right: LogLevel) -> Bool { left.rawValue < right.rawValue }

  public var description: String {
    switch self {
    case .trace: "trace"
    case .debug: "debug"
    case .info: "info"
    case .warning: "warning"
    case .error: "error"
    }
  }

  public init?(_ name: some StringProtocol) {
    guard let level = Self.allCases.first(where: { $0.description == name }) else { return nil }
    self = level
  }
}

/// The minimum log level of each subsystem.
public struct LogLevels: Sendable, Equatable {
  public struct ParseError: Error, Equatable, CustomStringConvertible {
    public var item: String
    public var description: String {
      "\"\(item)\" is not a log level; accepted: LEVEL or SUBSYSTEM=LEVEL, separated by commas, with LEVEL one of "
        + LogLevel.allCases.map(\.description).joined(separator: ", ")
    }
  }

  public var standard: LogLevel
  /// A name applies to itself and everything below it: `net` also to `net.http`. The longest match wins.
  public var bySubsystem: [String: LogLevel]

  public init(_ standard: LogLevel = .info, bySubsystem: [String: LogLevel] = [:]) {
    self.standard = standard
    self.bySubsystem = bySubsystem
  }

  /// Parses `info,net=debug,store=warning`.
  public init(parsing text: String) throws(ParseError) {
    self.init()
    for item in text.split(separator: ",", omittingEmptySubsequences: false) {
      let parts = item.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard let name = parts.last, let level = LogLevel(name), parts.first?.isEmpty == false else {
        throw ParseError(item: String(item))
      }
      if parts.count == 1 { standard = level } else { bySubsystem[String(parts[0])] = level }
    }
  }

  public func level(of subsystem: String) -> LogLevel {
    if bySubsystem.isEmpty { return standard }
    var name = Substring(subsystem)
    while true {
      if let level = bySubsystem[String(name)] { return level }
      guard let dot = name.lastIndex(of: ".") else { return standard }
      name = name[..<dot]
    }
  }
}
