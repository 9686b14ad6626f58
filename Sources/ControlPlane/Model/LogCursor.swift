import JSON

/// A line of a log, ready to be printed.
public struct TimedLine: Sendable {
  /// The timestamp in RFC 3339 format. It has a fixed length, so that its bytes sort by time.
  public let time: [UInt8]
  public let bytes: [UInt8]
}

/// Splits the response of a log route with `timestamps=true` into lines. It tracks how far the log has been read, so
/// that another request can resume there and repeated lines are dropped.
public struct LogCursor: Sendable {
  /// The limit is twice the longest line of a process, since JSON escapes some bytes.
  private static let lineBytesMax = 32 << 20
  private static let limits = JSONLimits(depthMax: 8, sizeMax: 256 << 20)
  private static let timeMember = Array(#"{"time":""#.utf8)
  private static let partialMember = Array(#""partial":true}"#.utf8) + [0x0A]

  private let isJSON: Bool
  /// Whether lines of text keep their timestamps.
  private let hasTimes: Bool
  /// The bytes that name the process at the start of each line.
  private let prefix: [UInt8]?
  /// Whether `tail` may have cut off some of the lines with the first timestamp.
  private var mayLackLines: Bool
  /// Whether to skip lines that the program has not finished yet, since a later request gets them in full.
  public var skipsUnfinished = false
  /// The beginning of a line that is still incomplete.
  private var partialLine: [UInt8] = []
  /// The timestamp of the last line.
  private var time: [UInt8] = []
  /// The number of lines that have been read with that timestamp.
  private var count = 0
  /// The number of lines with that timestamp that a resumed request will still repeat.
  private var skipCount = 0

  /// - Parameters:
  ///   - source: The name of the process, which is added to each line.
  ///   - isTail: Whether the first request has `tail`.
  public init(isJSON: Bool, hasTimes: Bool, source: String? = nil, isTail: Bool = false) {
    self.isJSON = isJSON
    self.hasTimes = hasTimes
    prefix = source.map {
      isJSON ? Array(#"{"process":"#.utf8) + JSON.string($0).bytes() + [UInt8(ascii: ",")] : Array("\($0) | ".utf8)
    }
    mayLackLines = isTail
  }

  /// Prepares for another request.
  ///
  /// - Returns: The request's `since` parameter, or `nil` if no line has been read yet.
  public mutating func resume() -> String? {
    partialLine = []
    skipsUnfinished = false
    guard !time.isEmpty else { return nil }
    skipCount = mayLackLines ? .max : count
    return String(decoding: time, as: UTF8.self)
  }

  /// Consumes bytes of the response and returns the lines that they complete, without lines that were read before.
  public mutating func take(_ bytes: [UInt8]) throws(APIError) -> [TimedLine] {
    var lines: [TimedLine] = []
    var start = 0
    while let end = bytes[start...].firstIndex(of: 0x0A) {
      if let line = consumeLine(exchange(&partialLine, with: []) + bytes[start...end]) { lines.append(line) }
      start = end + 1
    }
    partialLine += bytes[start...]
    guard partialLine.count <= Self.lineBytesMax else {
      throw APIError(.tooLarge, "a line of the log is longer than \(Self.lineBytesMax >> 20) MiB")
    }
    return lines
  }

  /// Returns the last line of a response if it has no newline. Call it when the response has ended.
  public mutating func rest() -> [TimedLine] {
    let rest = exchange(&partialLine, with: [])
    guard !rest.isEmpty, !skipsUnfinished, let line = consumeLine(rest) else { return [] }
    return [line]
  }

  /// Advances the cursor over one line and formats it. Returns `nil` if the line is skipped.
  private mutating func consumeLine(_ line: [UInt8]) -> TimedLine? {
    if isJSON, skipsUnfinished, line.suffix(Self.partialMember.count).elementsEqual(Self.partialMember) { return nil }
    let lineTime = isJSON ? Self.time(ofJSON: line) : Array(line.prefix { $0 != UInt8(ascii: " ") })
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
    if line.starts(with: timeMember) {
      return Array(line.dropFirst(timeMember.count).prefix { $0 != UInt8(ascii: "\"") })
    }
    return Array(((try? JSON.parse(line, limits: limits))?["time"]?.stringValue ?? "").utf8)
  }
}

extension APIError {
  /// The error for `previous=true` on a kind that has one log for all its runs.
  public static var noPreviousLog: APIError {
    .invalid("previous", "is not possible for this kind: its log includes earlier runs")
  }
}
