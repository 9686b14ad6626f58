import JSON

/// A line of a log, ready to be printed.
public struct TimedLine: Sendable {
  /// RFC 3339 of a fixed length, so that its bytes sort by time.
  public let time: [UInt8]
  public let bytes: [UInt8]
}

/// Splits the response of a log route with `timestamps=true` into lines, and remembers how far it has been read: where
/// another request resumes, and which of its first lines are repeated.
public struct LogCursor: Sendable {
  /// Twice the longest line of a process, since JSON escapes some bytes.
  private static let lineBytesMax = 32 << 20
  private static let limits = JSONLimits(depthMax: 8, sizeMax: 256 << 20)
  private static let timeMember = Array(#"{"time":""#.utf8)
  private static let partialMember = Array(#""partial":true}"#.utf8) + [0x0A]

  private let isJSON: Bool
  /// Whether lines of text keep their timestamps.
  private let hasTimes: Bool
  /// Names the process at the start of each line.
  private let prefix: [UInt8]?
  /// `tail` may have cut off some of the lines with the first timestamp.
  private var mayLackLines: Bool
  /// Leaves out lines that the program has not ended yet, since a later request gets them whole.
  public var skipsUnfinished = false
  /// The beginning of a line that is still incomplete.
  private var beginning: [UInt8] = []
  private var time: [UInt8] = []
  /// Number of lines with this timestamp.
  private var count = 0
  private var skipCount = 0

  /// - Parameters:
  ///   - source: the process that each line names.
  ///   - isTail: whether the first request has `tail`.
  public init(isJSON: Bool, hasTimes: Bool, source: String? = nil, isTail: Bool = false) {
    self.isJSON = isJSON
    self.hasTimes = hasTimes
    prefix = source.map {
      isJSON ? Array(#"{"process":"#.utf8) + JSON.string($0).bytes() + [0x2C] : Array("\($0) | ".utf8)
    }
    mayLackLines = isTail
  }

  /// Prepares for another request.
  ///
  /// - Returns: its parameter `since`; `nil` before the first line.
  public mutating func resume() -> String? {
    beginning = []
    skipsUnfinished = false
    guard !time.isEmpty else { return nil }
    skipCount = mayLackLines ? .max : count
    return String(decoding: time, as: UTF8.self)
  }

  /// The lines that these bytes complete, without those that were read before.
  public mutating func take(_ bytes: [UInt8]) throws(APIError) -> [TimedLine] {
    var lines: [TimedLine] = []
    var start = 0
    while let end = bytes[start...].firstIndex(of: 0x0A) {
      if let line = line(exchange(&beginning, with: []) + bytes[start...end]) { lines.append(line) }
      start = end + 1
    }
    beginning += bytes[start...]
    guard beginning.count <= Self.lineBytesMax else {
      throw APIError(.tooLarge, "a line of the log is longer than \(Self.lineBytesMax >> 20) MiB")
    }
    return lines
  }

  /// At the end of a response: the last line, if it has no newline.
  public mutating func rest() -> [TimedLine] {
    let rest = exchange(&beginning, with: [])
    guard !rest.isEmpty, !skipsUnfinished, let line = line(rest) else { return [] }
    return [line]
  }

  private mutating func line(_ line: [UInt8]) -> TimedLine? {
    if isJSON, skipsUnfinished, line.suffix(Self.partialMember.count).elementsEqual(Self.partialMember) { return nil }
    let lineTime = isJSON ? Self.time(ofJSON: line) : Array(line.prefix { $0 != 0x20 })
    if lineTime != time {
      if !time.isEmpty { mayLackLines = false }
      time = lineTime
      count = 0
      skipCount = 0
    } else if skipCount > 0 {
      skipCount -= 1
      return nil
    }
    count += 1
    let text = line.dropFirst(isJSON || hasTimes ? 0 : lineTime.count + 1)
    guard var bytes = prefix else { return TimedLine(time: time, bytes: Array(text)) }
    bytes += text.dropFirst(isJSON ? 1 : 0)
    if text.last != 0x0A { bytes.append(0x0A) }
    return TimedLine(time: time, bytes: bytes)
  }

  private static func time(ofJSON line: [UInt8]) -> [UInt8] {
    if line.starts(with: timeMember) { return Array(line.dropFirst(timeMember.count).prefix { $0 != 0x22 }) }
    return Array(((try? JSON.parse(line, limits: limits))?["time"]?.stringValue ?? "").utf8)
  }
}

extension APIError {
  /// For the kinds that have one log for all their runs.
  public static var noPreviousLog: APIError {
    .invalid("previous", "is not possible for this kind: its log includes earlier runs")
  }
}
