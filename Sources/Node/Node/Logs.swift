import Calendar
import System
import Glibc
import Net

/// A line of a log. When read from a log file, one record, which may be only part of a line.
public struct LogEntry: Sendable, Equatable {
  public enum Stream: String, Sendable {
    case output = "stdout"
    case errors = "stderr"
  }

  public var time: WallTime
  public var stream: Stream
  /// The line continues in the next entry of that stream.
  public var isPartial: Bool
  /// Without the newline.
  public var bytes: [UInt8]
  /// Its beginning was in a file that has been rotated out.
  var lacksBeginning = false

  public init(time: WallTime, stream: Stream, isPartial: Bool, bytes: [UInt8]) {
    self.time = time
    self.stream = stream
    self.isPartial = isPartial
    self.bytes = bytes
  }

  public var text: String { String(decoding: bytes, as: UTF8.self) }

  /// One line of a log file without its newline, `TIME STREAM F|P TEXT`; nil when it does not have that form.
  public init?(line: ArraySlice<UInt8>) {
    guard line.count >= 40 else { return nil }
    let start = line.startIndex
    guard let time = LogEntry.time(line[start..<start + 30]), line[start + 30] == UInt8(ascii: " ") else { return nil }
    guard let stream = Stream(rawValue: String(decoding: line[start + 31..<start + 37], as: UTF8.self)) else {
      return nil
    }
    guard line[start + 37] == UInt8(ascii: " "), line[start + 39] == UInt8(ascii: " ") else { return nil }
    switch line[start + 38] {
    case UInt8(ascii: "F"): isPartial = false
    case UInt8(ascii: "P"): isPartial = true
    default: return nil
    }
    self.time = time
    self.stream = stream
    bytes = Array(line[(start + 40)...])
  }

  /// `2026-01-31T23:59:59.123456789Z`.
  private static func time(_ text: ArraySlice<UInt8>) -> WallTime? {
    let start = text.startIndex
    func number(_ offset: Int, _ count: Int) -> Int? {
      var value = 0
      for byte in text[start + offset..<start + offset + count] {
        guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else { return nil }
        value = value * 10 + Int(byte - UInt8(ascii: "0"))
      }
      return value
    }
    guard let year = number(0, 4), let month = number(5, 2), let day = number(8, 2), let hour = number(11, 2),
      let minute = number(14, 2), let second = number(17, 2), let nanosecond = number(20, 9),
      (1970...2500).contains(year), (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60,
      second <= 60, text[start + 29] == UInt8(ascii: "Z")
    else { return nil }
    let days = Int(CivilDate(year: year, month: month, day: day).days)
    let seconds = ((days * 24 + hour) * 60 + minute) * 60 + second
    return UInt64(max(0, seconds)) * 1_000_000_000 + UInt64(nanosecond)
  }
}

/// Names of log files: `ID.log` is the current one, `ID.log.1` the newest rotated one.
enum LogFiles {
  static func number(_ name: String, of process: String) -> Int? {
    guard name.hasPrefix(process + ".log") else { return nil }
    let rest = name.dropFirst(process.count + 4)
    if rest.isEmpty { return 0 }
    guard rest.first == ".", let number = Int(rest.dropFirst()), number > 0 else { return nil }
    return number
  }

  static func belongs(_ name: String, to process: String) -> Bool { number(name, of: process) != nil }

  /// Numbers of the existing files, oldest first.
  static func chain(_ process: String, in directory: String) -> [Int] {
    ((try? Files.names(in: directory)) ?? []).compactMap { number($0, of: process) }.sorted(by: >)
  }

  /// Total size of all files in bytes.
  static func byteCount(_ process: String, in directory: String) -> Int {
    chain(process, in: directory).reduce(0) { sum, number in
      var status = stat()
      return stat(path(process, number, in: directory), &status) == 0 ? sum + Int(status.st_size) : sum
    }
  }

  static func path(_ process: String, _ number: Int, in directory: String) -> String {
    number == 0 ? "\(directory)/\(process).log" : "\(directory)/\(process).log.\(number)"
  }
}

/// Joins the records of a log into lines, separately for each stream: a line may have been written in several parts, or
/// be longer than a record.
struct LogLines {
  /// Longer lines are split.
  static let bytesMax = 16 << 20

  private var open: [LogEntry.Stream: LogEntry] = [:]

  /// Returns the line that this record completes, with the record's time, so that lines are ordered by time.
  mutating func add(_ record: LogEntry) -> LogEntry? {
    guard var line = open.removeValue(forKey: record.stream) else {
      guard record.isPartial else { return record }
      open[record.stream] = record
      open[record.stream]?.lacksBeginning = record.bytes.isEmpty
      return nil
    }
    line.bytes += record.bytes
    line.time = record.time
    line.isPartial = record.isPartial && line.bytes.count < LogLines.bytesMax
    if !line.isPartial { return line }
    open[record.stream] = line
    return nil
  }

  /// Lines that have not ended yet.
  mutating func rest() -> [LogEntry] {
    defer { open = [:] }
    return open.values.sorted { $0.time < $1.time }
  }
}

/// The lines of a log as an asynchronous sequence.
public struct LogSequence: AsyncSequence, Sendable {
  public typealias Element = LogEntry

  let directory: String
  let process: String
  let since: WallTime
  let tail: Int?
  /// nil: both streams.
  let stream: LogEntry.Stream?
  let follow: Bool
  let loop: EventLoop
  /// False: parts of lines come as they were written, such as a prompt.
  public var joinsLines = true

  /// For callers that read many lines at once.
  public func open() -> LogReader { LogReader(self) }

  public func makeAsyncIterator() -> Iterator { Iterator(reader: open()) }

  public struct Iterator: AsyncIteratorProtocol {
    let reader: LogReader
    private var lines: [LogEntry] = []
    private var position = 0

    init(reader: LogReader) { self.reader = reader }

    public mutating func next() async -> LogEntry? {
      while position == lines.count {
        guard let more = await reader.next() else { return nil }
        lines = more
        position = 0
      }
      defer { position += 1 }
      return lines[position]
    }
  }
}
