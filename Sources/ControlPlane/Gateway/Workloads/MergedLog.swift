import Async
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// The logs of the parts of a workload in one response, each line with the name of its part.
struct MergedLog: Sendable {
  /// Bounds how often the parts are listed while their owner's resources keep changing.
  private static let listingPause = Duration.milliseconds(250)

  let request: HTTPRequest
  let store: ResourceStore
  let whole: Resource
  let list: @Sendable () async throws -> [Resource]
  let open: @Sendable (_ part: Resource, _ request: HTTPRequest) async throws -> HTTPResponse

  private struct Log {
    let part: Resource
    let response: HTTPResponse
    let cursor: Monitor<LogCursor>
  }

  private var isJSON: Bool { !request.accepts("text/plain") }

  /// The lines so far, merged by time. With `follow`, then lines as they come, also of new parts, until the workload is
  /// deleted.
  func response(beginningWith parts: [Resource]) async throws -> HTTPResponse {
    try request.requireAccept("text/plain", "application/x-ndjson")
    let isPrevious = try request.queryFlag("previous")
    let follows = try request.queryFlag("follow") && !isPrevious
    // Without a history to print, no line after the response has begun may be missed.
    let hasHistory = !follows || request.query("tail").first != "0"
    let first =
      try await isPrevious ? previousLogs() : logs(of: parts, hasHistory ? request.without(["follow"]) : request)
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      guard hasHistory else { return try await follow(first, after: [:], writer) }
      for log in first { log.cursor.update { $0.skipsUnfinished = follows } }
      let histories = first.map { log -> LogMerge.Log in { try await read(log, $0) } }
      try await LogMerge.run(histories) { try await writer.write($0) }
      guard follows else { return }
      let cursors = Dictionary(first.map { ($0.part.metadata.uid, $0.cursor.value) }) { $1 }
      try await follow(logs(of: parts, request, after: cursors), after: cursors, writer)
    }
    return HTTPResponse(
      headers: ["content-type": isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8"], body: body)
  }

  private func previousLogs() async throws -> [Log] {
    let parts = try await PreviousLog.$isWanted.withValue(true) { try await list() }
    let logs = try await logs(of: parts, request)
    guard logs.isEmpty else { return logs }
    let container = request.query("container").first.map { "container \($0) of " } ?? ""
    throw APIError(
      .failedPrecondition,
      "\(container)\(whole.kind.lowercased()) \(whole.metadata.name) has no previous log: nothing in it has ended or been replaced"
    )
  }

  /// Without the parts that have no log yet, or no longer.
  ///
  /// - Parameter cursors: how far the logs of parts have been read, by uid.
  private func logs(of parts: [Resource], _ request: HTTPRequest, after cursors: [String: LogCursor] = [:])
    async throws -> [Log]
  {
    guard parts.count <= LogMerge.logsMax else {
      throw APIError(
        .failedPrecondition,
        "\(parts.count) logs exceed the limit of \(LogMerge.logsMax) per response; read them one at a time")
    }
    let hasTimes = try request.queryFlag("timestamps")
    let isTail = request.query("tail").contains { $0 != "0" }
    var logs: [Log] = []
    for part in parts {
      var cursor =
        cursors[part.metadata.uid]
        ?? LogCursor(isJSON: isJSON, hasTimes: hasTimes, source: part.metadata.name, isTail: isTail)
      var request = request.setting("timestamps", "true")
      if let time = cursor.resume() { request = request.without(["tail"]).setting("since", time) }
      do {
        logs.append(Log(part: part, response: try await open(part, request).successful(), cursor: Monitor(cursor)))
      } catch {
        guard [.notFound, .failedPrecondition].contains(APIError(wrapping: error).code) else { throw error }
      }
    }
    return logs
  }

  private func follow(_ first: [Log], after cursors: [String: LogCursor], _ writer: HTTPBodyWriter) async throws {
    let isWriting = Monitor(false)
    let write: LogMerge.Give = { lines in
      guard !lines.isEmpty else { return }
      try await isWriting.when { exchange(&$0, with: true) ? nil : true }
      defer { isWriting.update { $0 = false } }
      try await writer.write(lines.flatMap(\.bytes))
    }
    // The group reports the failure of a log only when this loop has ended.
    let failure = Latch()
    try await withThrowingDiscardingTaskGroup { group in
      var new = first
      var followed: Set<String> = []
      while !failure.isOpen {
        for log in new {
          followed.insert(log.part.metadata.uid)
          group.addTask {
            do { try await read(log, write) } catch {
              failure.open()
              throw error
            }
          }
        }
        let revision = store.revision
        guard try await isPresent(whole) else { return }
        let parts = try await list()
        followed.formIntersection(parts.map(\.metadata.uid))
        let added = parts.filter { !followed.contains($0.metadata.uid) }
        new = try await logs(of: added, request.without(["tail"]), after: cursors)
        guard new.isEmpty else { continue }
        let filter = ChangeFilter(owner: whole.metadata.owner)
        try await race([{ try await store.nextChange(after: revision, filter) }, failure.wait])
        try await Task.sleep(for: Self.listingPause)
      }
    }
  }

  private func isPresent(_ resource: Resource) async throws -> Bool {
    try await store.find(resource.key).map { $0.metadata.uid == resource.metadata.uid && !$0.isDeleting } ?? false
  }

  private func read(_ log: Log, _ give: @escaping LogMerge.Give) async throws {
    do {
      try await log.response.read { piece in try await give(log.cursor.update { try $0.take(piece) }) }
    } catch {
      // The log of a part goes with it.
      if try await isPresent(log.part) { throw error }
    }
    try await give(log.cursor.update { $0.rest() })
  }
}

extension HTTPRequest {
  fileprivate func setting(_ parameter: String, _ value: String) -> HTTPRequest {
    var request = without([parameter])
    request.head.query = (request.head.query.map { $0 + "&" } ?? "") + parameter + "=" + PercentCoding.encode(value)
    return request
  }
}

extension HTTPResponse {
  /// - Throws: the error that the response of another node has.
  fileprivate func successful() throws(APIError) -> HTTPResponse {
    if status.isSuccess { return self }
    guard case .bytes(let bytes) = body, let error = (try? JSON.parse(bytes)).flatMap(APIError.init(envelope:)) else {
      throw APIError(.unavailable, "a node responded with status \(status)")
    }
    throw error
  }
}
