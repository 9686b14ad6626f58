import Async
import Client
import HTTPClient
import JSON
import Model
import Synchronization

/// `aether logs -f`: follows a log across lost connections and restarts of the daemon.
struct FollowedLog {
  /// Several logs may be printed at once, in whole lines.
  private static let output = Mutex(())

  let client: APIClient
  /// Up to where a parameter can follow.
  let path: String
  /// False: it ends with what the log has now.
  let follows: Bool
  var position: LogPosition
  /// `nil`: lines are printed unchanged.
  var filter: PlainStream?

  /// Runs until the process has ended for good or has been deleted.
  ///
  /// - Parameter query: the parameters that say where to start.
  mutating func run(from query: [String]) async throws {
    Output.endWithReader()
    var query = query
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(5))
    var hasConnected = false
    while true {
      do {
        let response = try await client.open(
          "GET", path + (["follow=\(follows)", "timestamps=true"] + query).joined(separator: "&"),
          headers: ["accept": position.isJSON ? "application/x-ndjson" : "text/plain"])
        if hasConnected { Output.error("reconnected") }
        hasConnected = true
        for try await chunk in response.body {
          backoff.reset()
          try write(position.take(chunk))
        }
        return try write(position.rest() + (filter?.end() ?? []))
      } catch let error as HTTPClientError where follows {
        try Task.checkCancellation()
        Output.error("connection lost: \(error.message); retrying")
      } catch let error as APIError where hasConnected {
        switch error.code {
        // The process was deleted in the meantime.
        case .notFound: return
        // A cell that is being recreated has no log yet.
        case .unavailable, .rateLimited, .failedPrecondition: Output.error("\(error.message); retrying")
        default: throw error
        }
      }
      if let resumed = position.resume() { query = resumed }
      try await Task.sleep(for: backoff.next())
    }
  }

  private mutating func write(_ lines: [UInt8]) throws(OutputFailure) {
    let bytes = filter?.plain(lines) ?? lines
    try Self.output.withLock { _ throws(OutputFailure) in try Output.write(bytes) }
  }
}

/// How far a log has been printed, by the timestamps of its lines: where a new connection resumes, and which of its
/// first lines were printed already.
struct LogPosition {
  private static let limits = JSONLimits(depthMax: 8, sizeMax: 256 << 20)

  let isJSON: Bool
  /// Whether the timestamps are printed as well.
  let hasTimes: Bool
  /// The process that each line names.
  var source: String?
  /// The beginning of a line that is still incomplete.
  private var beginning: [UInt8] = []
  private var time: [UInt8] = []
  /// Number of lines with this timestamp.
  private var count = 0
  private var skipCount = 0

  init(isJSON: Bool, hasTimes: Bool) {
    self.isJSON = isJSON
    self.hasTimes = hasTimes
  }

  /// The query with which a new connection resumes; `nil` before the first line.
  mutating func resume() -> [String]? {
    beginning = []
    skipCount = count
    return time.isEmpty ? nil : ["since=" + APIClient.segment(String(decoding: time, as: UTF8.self))]
  }

  /// Returns the part of the next bytes (lines with timestamps) that has not been printed yet.
  mutating func take(_ bytes: [UInt8]) -> [UInt8] {
    var output: [UInt8] = []
    var start = 0
    while let end = bytes[start...].firstIndex(of: 0x0A) {
      append(beginning + bytes[start...end], to: &output)
      beginning = []
      start = end + 1
    }
    beginning += bytes[start...]
    return output
  }

  /// The last line of a process, if it has no newline at its end.
  mutating func rest() -> [UInt8] {
    var output: [UInt8] = []
    if !beginning.isEmpty { append(beginning, to: &output) }
    beginning = []
    return output
  }

  private mutating func append(_ line: [UInt8], to output: inout [UInt8]) {
    var text = line[...]
    let lineTime: [UInt8]
    if isJSON {
      lineTime = Array(((try? JSON.parse(line, limits: LogPosition.limits))?["time"]?.stringValue ?? "").utf8)
    } else {
      lineTime = Array(line.prefix { $0 != 0x20 })
      if !hasTimes { text = line.dropFirst(lineTime.count + 1) }
    }
    if lineTime != time {
      (time, count, skipCount) = (lineTime, 0, 0)
    } else if skipCount > 0 {
      skipCount -= 1
      return
    }
    count += 1
    guard let source else { return output += text }
    output += isJSON ? Array("{\"process\":".utf8) + JSON.string(source).bytes() + [0x2C] : Array("\(source) | ".utf8)
    output += text.dropFirst(isJSON ? 1 : 0)
    if text.last != 0x0A { output.append(0x0A) }
  }
}
