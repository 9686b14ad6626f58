import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Node

/// A request for a log: which lines, and in what form.
public struct LogRequest: Sendable {
  private enum StreamChoice: String, CaseIterable { case stdout, stderr, all }

  public let query: LogQuery
  /// It asks for the log of an earlier run, which is never followed.
  public let isPrevious: Bool
  private let isJSON: Bool
  private let hasTimes: Bool

  /// - Parameters:
  ///   - further: parameters that the caller reads.
  ///   - hasPrevious: whether the caller heeds ``isPrevious``.
  public init(_ request: HTTPRequest, further: Set<String> = [], hasPrevious: Bool = false) throws {
    try request.checkQuery(further.union(["follow", "tail", "since", "stream", "timestamps", "previous"]))
    try request.requireAccept("text/plain", "application/x-ndjson")
    isJSON = !request.accepts("text/plain")
    hasTimes = try request.queryFlag("timestamps")
    isPrevious = try request.queryFlag("previous")
    guard hasPrevious || !isPrevious else { throw APIError.noPreviousLog }
    let follow = try request.queryFlag("follow") && !request.queryFlag("previous")
    let tail = try request.queryInteger("tail", 0...1_000_000).map { Int($0) }
    var since: WallTime = 0
    if let time = try request.queryTime("since") {
      let (nanoseconds, overflow) = UInt64(clamping: time.milliseconds).multipliedReportingOverflow(by: 1_000_000)
      since = overflow ? .max : nanoseconds
    }
    let stream: LogEntry.Stream? =
      switch try request.queryChoice("stream", StreamChoice.self) {
      case .stdout: .output
      case .stderr: .errors
      case .all, nil: nil
      }
    query = LogQuery(since: since, tail: tail, stream: stream, follow: follow)
  }

  /// - Parameter untilEnded: returns when a followed log will get no more lines.
  public func response(_ lines: any LogSource, untilEnded: @escaping @Sendable () async throws -> Void) -> HTTPResponse
  {
    var headers = HTTPHeaders()
    headers.add("content-type", isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8")
    let body = HTTPResponse.Body.stream(length: nil) { [self] writer in
      try await withThrowingTaskGroup(of: Void.self) { group in
        if query.follow {
          group.addTask {
            try await untilEnded()
            await lines.finish()
          }
        }
        defer { group.cancelAll() }
        var isInsideLine = false
        while let batch = try await lines.next() {
          var bytes: [UInt8] = []
          for entry in batch {
            // A timestamp begins a line.
            if exchange(&isInsideLine, with: entry.isPartial), hasTimes, !isJSON { bytes.append(0x0A) }
            bytes += entry.bytes(isJSON: isJSON, hasTime: hasTimes)
          }
          try await writer.write(bytes)
        }
        // The client must not mistake a lost connection for the end of the log.
        try Task.checkCancellation()
      }
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

}

extension LogEntry {
  /// The line as text with a newline at its end; in plain text only if the process ended the line itself.
  fileprivate func bytes(isJSON: Bool, hasTime: Bool) -> [UInt8] {
    let time = Timestamp(wall: time)
    var output: [UInt8] = []
    if isJSON {
      let entry: JSON = [
        "time": .string(time.description), "stream": .string(stream == .output ? "stdout" : "stderr"),
        "line": .string(text),
      ]
      (isPartial ? entry.with(["partial": true]) : entry).write(to: &output)
    } else {
      if hasTime {
        output += time.description.utf8
        output.append(0x20)
      }
      output += bytes
    }
    if isJSON || !isPartial { output.append(0x0A) }
    return output
  }
}
