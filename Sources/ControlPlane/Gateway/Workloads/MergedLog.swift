import Async
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Merges the logs of a workload's parts into one response, in which each line has the name of its part.
struct MergedLog: Sendable {
  /// The shortest time between two listings of the parts while their owner's resources keep changing.
  private static let listingInterval = Duration.milliseconds(250)

  let request: HTTPRequest
  let store: ResourceStore
  let workload: Resource
  /// Returns the current parts of the workload.
  let listParts: @Sendable () async throws -> [Resource]
  /// Requests the log of one part.
  let openLog: @Sendable (_ part: Resource, _ request: HTTPRequest) async throws -> HTTPResponse

  /// The open log of one part, and how far it has been read.
  private struct Log {
    let part: Resource
    let response: HTTPResponse
    let cursor: Monitor<LogCursor>
  }

  private var isJSON: Bool { !request.accepts("text/plain") }

  /// Returns a response with the existing lines, merged by time. With `follow`, it continues with new lines as they
  /// arrive, including those of new parts, until the workload is deleted.
  func response(beginningWith parts: [Resource]) async throws -> HTTPResponse {
    try request.requireAccept("text/plain", "application/x-ndjson")
    let isPrevious = try request.queryFlag("previous")
    let follows = try request.queryFlag("follow") && !isPrevious
    // If no old lines are wanted, the logs are followed from before the response begins, so that no line is missed.
    let hasHistory = !follows || request.query("tail").first != "0"
    let initialLogs: [Log]
    if isPrevious {
      initialLogs = try await openPreviousLogs()
    } else {
      initialLogs = try await openLogs(of: parts, hasHistory ? request.without(["follow"]) : request)
    }
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      guard hasHistory else { return try await follow(initialLogs, after: [:], writer) }
      for log in initialLogs { log.cursor.update { $0.skipsUnfinished = follows } }
      let histories = initialLogs.map { log -> LogMerge.Log in { try await read(log, $0) } }
      try await LogMerge.run(histories) { try await writer.write($0) }
      guard follows else { return }
      let cursors = Dictionary(initialLogs.map { ($0.part.metadata.uid, $0.cursor.value) }) { $1 }
      try await follow(openLogs(of: parts, request, after: cursors), after: cursors, writer)
    }
    return HTTPResponse(
      headers: ["content-type": isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8"], body: body)
  }

  /// Opens the logs of the runs that have ended or been replaced, and throws if there is none.
  private func openPreviousLogs() async throws -> [Log] {
    let parts = try await PreviousLog.$isWanted.withValue(true) { try await listParts() }
    let logs = try await openLogs(of: parts, request)
    guard logs.isEmpty else { return logs }
    let container = request.query("container").first.map { "container \($0) of " } ?? ""
    throw APIError(
      .failedPrecondition,
      "\(container)\(workload.kind.lowercased()) \(workload.metadata.name) has no previous log: nothing in it has ended or been replaced"
    )
  }

  /// Opens the logs of parts, and skips the parts that have no log yet or no longer have one.
  ///
  /// - Parameter cursors: how far the logs of parts have been read, by uid.
  private func openLogs(of parts: [Resource], _ request: HTTPRequest, after cursors: [String: LogCursor] = [:])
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
        logs.append(Log(part: part, response: try await openLog(part, request).successful(), cursor: Monitor(cursor)))
      } catch {
        guard [.notFound, .failedPrecondition].contains(APIError(wrapping: error).code) else { throw error }
      }
    }
    return logs
  }

  /// Writes new lines until the workload is deleted, and opens the logs of parts that appear in the meantime.
  private func follow(_ initialLogs: [Log], after cursors: [String: LogCursor], _ writer: HTTPBodyWriter) async throws {
    let isWriting = Monitor(false)
    let write: LogMerge.Output = { lines in
      guard !lines.isEmpty else { return }
      // Only one log writes at a time.
      try await isWriting.when { exchange(&$0, with: true) ? nil : true }
      defer { isWriting.update { $0 = false } }
      try await writer.write(lines.flatMap(\.bytes))
    }
    // The group reports the failure of a log only after the loop has ended, so this latch ends the loop.
    let failure = Latch()
    try await withThrowingDiscardingTaskGroup { group in
      var newLogs = initialLogs
      var followedUIDs: Set<String> = []
      while !failure.isOpen {
        for log in newLogs {
          followedUIDs.insert(log.part.metadata.uid)
          group.addTask {
            do { try await read(log, write) } catch {
              failure.open()
              throw error
            }
          }
        }
        let revision = store.revision
        guard try await stillExists(workload) else { return }
        let parts = try await listParts()
        followedUIDs.formIntersection(parts.map(\.metadata.uid))
        let added = parts.filter { !followedUIDs.contains($0.metadata.uid) }
        newLogs = try await openLogs(of: added, request.without(["tail"]), after: cursors)
        guard newLogs.isEmpty else { continue }
        let filter = ChangeFilter(owner: workload.metadata.owner)
        try await race([{ try await store.nextChange(after: revision, filter) }, failure.wait])
        try await Task.sleep(for: Self.listingInterval)
      }
    }
  }

  /// Whether a resource is still stored, and has been neither replaced nor marked for deletion.
  private func stillExists(_ resource: Resource) async throws -> Bool {
    guard let stored = try await store.find(resource.key) else { return false }
    return stored.metadata.uid == resource.metadata.uid && !stored.isDeleting
  }

  /// Reads a log to its end, and passes its lines to `output`.
  private func read(_ log: Log, _ output: @escaping LogMerge.Output) async throws {
    do {
      try await log.response.read { chunk in try await output(log.cursor.update { try $0.take(chunk) }) }
    } catch {
      // A log that breaks off because its part was deleted is not an error.
      if try await stillExists(log.part) { throw error }
    }
    try await output(log.cursor.update { $0.rest() })
  }
}

extension HTTPRequest {
  /// Returns the request with a query parameter set to a value.
  fileprivate func setting(_ parameter: String, _ value: String) -> HTTPRequest {
    var request = without([parameter])
    request.head.query = (request.head.query.map { $0 + "&" } ?? "") + parameter + "=" + PercentCoding.encode(value)
    return request
  }
}

extension HTTPResponse {
  /// Returns a successful response, and throws the error in any other. Errors of other nodes arrive as responses.
  fileprivate func successful() throws(APIError) -> HTTPResponse {
    if status.isSuccess { return self }
    guard case .bytes(let bytes) = body, let error = (try? JSON.parse(bytes)).flatMap(APIError.init(envelope:)) else {
      throw APIError(.unavailable, "a node responded with status \(status)")
    }
    throw error
  }
}
