import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Node
import Store

extension CellRoutes {
  private enum StreamChoice: String, CaseIterable { case stdout, stderr, all }

  @Sendable func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: "Process", context)
    try request.checkQuery(["follow", "tail", "since", "stream", "timestamps"])
    try request.requireAccept("text/plain", "application/x-ndjson")
    let isJSON = !request.accepts("text/plain")
    let hasTimes = try request.queryFlag("timestamps")
    let follow = try request.queryFlag("follow")
    let tail = try request.queryInteger("tail", 0...1_000_000).map { Int($0) }
    var since: WallTime = 0
    if let text = request.query("since").first {
      guard let time = Timestamp(text) else {
        throw APIError.invalid(
          "since", "is \"\(text.prefix(80))\"", accepted: "an RFC 3339 time in UTC, such as 2026-01-31T12:00:00Z")
      }
      let (nanoseconds, overflow) = UInt64(clamping: time.milliseconds).multipliedReportingOverflow(by: 1_000_000)
      since = overflow ? .max : nanoseconds
    }
    let stream: LogEntry.Stream? =
      switch try request.queryChoice("stream", StreamChoice.self) {
      case .stdout: .output
      case .stderr: .errors
      case .all, nil: nil
      }
    let process = try await gateway.find(key)
    guard let cell = await gateway.controller.host(of: process.metadata.uid) else {
      throw APIError(.failedPrecondition, "process \(process.metadata.name) has not been started yet")
    }
    let lines: LogReader
    do {
      lines = try node.logs(
        cell: cell, process: process.metadata.uid, since: since, tail: tail, stream: stream, follow: follow
      ).open()
    } catch { throw APIError(node: error) }
    var headers = HTTPHeaders()
    headers.add("content-type", isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8")
    let body = HTTPResponse.Body.stream(length: nil) { [self] writer in
      try await withThrowingTaskGroup(of: Void.self) { group in
        if follow {
          group.addTask { [self] in
            try await gateway.store.wait(for: process) { $0.hasEnded }
            await lines.finish()
          }
        }
        defer { group.cancelAll() }
        while let batch = await lines.next() {
          try await writer.write(batch.flatMap { $0.bytes(isJSON: isJSON, hasTime: hasTimes) })
        }
        // The client must not mistake a lost connection for the end of the log.
        try Task.checkCancellation()
      }
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

}

extension Resource {
  /// Whether the process has ended and will not run again as it is declared now.
  fileprivate var hasEnded: Bool {
    status["observedGeneration"]?.integerValue == metadata.generation
      && (status["phase"] == "Completed" || status["phase"] == "Failed")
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
      entry.write(to: &output)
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
