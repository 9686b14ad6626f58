import System
import Glibc
import Synchronization

/// The destination of log lines.
public enum LogOutput: Sendable {
  /// An open file, pipe or terminal, which the caller remains responsible for closing.
  case descriptor(Int32)
  /// Called on the writer's thread with one or more unformatted records.
  case handler(@Sendable ([LogRecord]) -> Void)

  public static let standardError = LogOutput.descriptor(STDERR_FILENO)
}

/// The log of a process: levels, format, output and the writer thread.
public final class LogSystem: Sendable {
  /// Until it is configured, writes text with level `info` and above to standard error.
  public static let shared = LogSystem()

  /// The level of one subsystem, shared by all its loggers.
  final class Threshold: Sendable {
    let level: Atomic<UInt8>
    init(_ level: LogLevel) { self.level = Atomic(level.rawValue) }
  }

  private struct State {
    var levels: LogLevels
    var thresholds: [String: Threshold] = [:]
  }

  private struct Followers {
    var next = 0
    var streams: [Int: AsyncStream<LogRecord>.Continuation] = [:]
  }

  /// Records that a slow follower may lag behind before it loses the oldest.
  private static let backlogMax = 4096

  private let state: Mutex<State>
  private let writer: LogWriter
  private let followers = Mutex(Followers())
  private let isFollowed = Atomic(false)

  /// - Parameter recordsMax: maximum number of records in the queue; further ones are dropped.
  public init(
    levels: LogLevels = LogLevels(), format: LogFormat = .text, output: LogOutput = .standardError,
    recordsMax: Int = 8192
  ) {
    state = Mutex(State(levels: levels))
    writer = LogWriter.start(recordsMax: recordsMax, output: output, format: format)
  }

  deinit { writer.stop() }

  public var levels: LogLevels {
    get { state.withLock { $0.levels } }
    set {
      state.withLock { state in
        state.levels = newValue
        for (subsystem, threshold) in state.thresholds {
          threshold.level.store(newValue.level(of: subsystem).rawValue, ordering: .relaxed)
        }
      }
    }
  }

  /// Records that have not been written yet go to the new output.
  public func configure(levels: LogLevels, format: LogFormat, output: LogOutput) {
    self.levels = levels
    writer.change(output: output, format: format)
  }

  /// Waits until everything logged so far has been written, such as before the process ends. Blocks, so not for event
  /// loops.
  /// - Returns: false after the timeout.
  @discardableResult
  public func flush(timeout: Duration = .seconds(2)) -> Bool { writer.flush(timeout: timeout) }

  /// Records dropped because the output was too slow.
  public var droppedCount: Int { writer.dropped }

  func threshold(of subsystem: String) -> Threshold {
    state.withLock { state in
      if let known = state.thresholds[subsystem] { return known }
      let threshold = Threshold(state.levels.level(of: subsystem))
      state.thresholds[subsystem] = threshold
      return threshold
    }
  }

  /// Everything that is logged from now on.
  public func records() -> AsyncStream<LogRecord> {
    let (stream, continuation) = AsyncStream.makeStream(
      of: LogRecord.self, bufferingPolicy: .bufferingNewest(LogSystem.backlogMax))
    let id = followers.withLock { followers in
      followers.next += 1
      followers.streams[followers.next] = continuation
      isFollowed.store(true, ordering: .relaxed)
      return followers.next
    }
    continuation.onTermination = { [weak self] _ in
      self?.followers.withLock { followers in
        followers.streams[id] = nil
        self?.isFollowed.store(!followers.streams.isEmpty, ordering: .relaxed)
      }
    }
    return stream
  }

  func submit(_ record: LogRecord) {
    writer.submit(record)
    guard isFollowed.load(ordering: .relaxed) else { return }
    // Not under the lock: a listener that is being cancelled waits for it.
    for stream in followers.withLock({ Array($0.streams.values) }) { stream.yield(record) }
  }

  static func now() -> Duration { .nanoseconds(SystemClock.wall) }
}

/// Writes the log lines of one subsystem. A disabled line costs one atomic load; its message is not evaluated.
///
/// Names of subsystems are constants such as `net.http`; variable parts belong in metadata.
public struct Logger: Sendable {
  public let subsystem: String
  private let system: LogSystem
  private let threshold: LogSystem.Threshold
  private var fields: [LogRecord.Field] = []

  /// Longer messages and values are truncated, so that one line cannot delay the others.
  public static let textMax = 16 << 10

  public init(_ subsystem: String, system: LogSystem = .shared) {
    self.subsystem = subsystem
    self.system = system
    threshold = system.threshold(of: subsystem)
  }

  /// A logger that adds a field to all its lines.
  public func with(_ name: String, _ value: LogValue) -> Logger {
    var copy = self
    Self.set(LogRecord.Field(name: name, value: value), in: &copy.fields)
    return copy
  }

  public func isEnabled(_ level: LogLevel) -> Bool { level.rawValue >= threshold.level.load(ordering: .relaxed) }

  public func log(
    _ level: LogLevel, _ message: @autoclosure () -> String,
    _ metadata: @autoclosure () -> KeyValuePairs<String, LogValue> = [:]
  ) {
    guard isEnabled(level) else { return }
    var fields = fields
    for (name, value) in metadata() { Self.set(LogRecord.Field(name: name, value: Self.cut(value)), in: &fields) }
    system.submit(
      LogRecord(
        time: LogSystem.now(), level: level, subsystem: subsystem, message: Self.cut(message()), fields: fields))
  }

  public func trace(
    _ message: @autoclosure () -> String, _ metadata: @autoclosure () -> KeyValuePairs<String, LogValue> = [:]
  ) { log(.trace, message(), metadata()) }

  public func debug(
    _ message: @autoclosure () -> String, _ metadata: @autoclosure () -> KeyValuePairs<String, LogValue> = [:]
  ) { log(.debug, message(), metadata()) }

  public func info(
    _ message: @autoclosure () -> String, _ metadata: @autoclosure () -> KeyValuePairs<String, LogValue> = [:]
  ) { log(.info, message(), metadata()) }

  public func warning(
    _ message: @autoclosure () -> String, _ metadata: @autoclosure () -> KeyValuePairs<String, LogValue> = [:]
  ) { log(.warning, message(), metadata()) }

  public func error(
    _ message: @autoclosure () -> String, _ metadata: @autoclosure () -> KeyValuePairs<String, LogValue> = [:]
  ) { log(.error, message(), metadata()) }

  private static func set(_ field: LogRecord.Field, in fields: inout [LogRecord.Field]) {
    if let index = fields.firstIndex(where: { $0.name == field.name }) {
      fields[index] = field
    } else {
      fields.append(field)
    }
  }

  private static func cut(_ value: LogValue) -> LogValue {
    if case .string(let text) = value { .string(cut(text)) } else { value }
  }

  private static func cut(_ text: String) -> String {
    guard text.utf8.count > textMax else { return text }
    return String(decoding: text.utf8.prefix(textMax), as: UTF8.self) + "… (\(text.utf8.count) bytes)"
  }
}
