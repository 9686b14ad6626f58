import Async
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// The logs of the parts of a workload in one response, each line with the name of its part.
struct MergedLog: Sendable {
  private static let partsMax = 256
  private static let lineBytesMax = 16 << 20
  /// Bounds how often the parts are listed while their owner's resources keep changing.
  private static let listingPause = Duration.milliseconds(250)

  let request: HTTPRequest
  let store: ResourceStore
  let whole: Resource
  let list: @Sendable () async throws -> [Resource]
  let open: @Sendable (_ part: Resource, _ request: HTTPRequest) async throws -> HTTPResponse

  private typealias Log = (part: Resource, response: HTTPResponse)
  private var isJSON: Bool { !request.accepts("text/plain") }

  /// Without `follow`, one log after the other. With it, lines as they come, also of new parts, until the workload is
  /// deleted.
  func response(beginningWith parts: [Resource]) async throws -> HTTPResponse {
    try request.requireAccept("text/plain", "application/x-ndjson")
    let follows = try request.queryFlag("follow")
    let logs = try await logs(of: parts, request)
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      if follows { return try await follow(logs, writer) }
      for log in logs { try await copy(log, to: writer) }
    }
    return HTTPResponse(
      headers: ["content-type": isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8"], body: body)
  }

  /// Without the parts that have no log yet, or no longer.
  private func logs(of parts: [Resource], _ request: HTTPRequest) async throws -> [Log] {
    guard parts.count <= Self.partsMax else {
      throw APIError(
        .failedPrecondition,
        "\(parts.count) logs exceed the limit of \(Self.partsMax) per response; read them one at a time")
    }
    var logs: [Log] = []
    for part in parts {
      do { logs.append((part, try await open(part, request).successful())) } catch {
        guard [.notFound, .failedPrecondition].contains(APIError(wrapping: error).code) else { throw error }
      }
    }
    return logs
  }

  private func follow(_ first: [Log], _ writer: HTTPBodyWriter) async throws {
    let isWriting = Monitor(false)
    let shared = HTTPBodyWriter { lines in
      try await isWriting.when { exchange(&$0, with: true) ? nil : true }
      defer { isWriting.update { $0 = false } }
      try await writer.write(lines)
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
            do { try await copy(log, to: shared) } catch {
              failure.open()
              throw error
            }
          }
        }
        let revision = store.revision
        guard try await isPresent(whole) else { return }
        let parts = try await list()
        followed.formIntersection(parts.map(\.metadata.uid))
        new = try await logs(of: parts.filter { !followed.contains($0.metadata.uid) }, request.without(["tail"]))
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

  /// In whole lines.
  private func copy(_ log: Log, to writer: HTTPBodyWriter) async throws {
    let name = log.part.metadata.name
    let prefix = isJSON ? Array("{\"process\":".utf8) + JSON.string(name).bytes() + [0x2C] : Array("\(name) | ".utf8)
    @Sendable func write(_ lines: [UInt8]) async throws {
      let each = lines.split(separator: 10, omittingEmptySubsequences: false).dropLast()
      if !each.isEmpty { try await writer.write(each.flatMap { prefix + $0.dropFirst(isJSON ? 1 : 0) + [10] }) }
    }
    let unfinished = Monitor<[UInt8]>([])
    do {
      try await log.response.read { piece in
        let lines = unfinished.update { rest -> [UInt8] in
          guard let end = piece.lastIndex(of: 10) else {
            rest += piece
            return rest.count > Self.lineBytesMax ? exchange(&rest, with: []) + [10] : []
          }
          return exchange(&rest, with: Array(piece[(end + 1)...])) + piece[...end]
        }
        try await write(lines)
      }
    } catch {
      // The log of a part goes with it.
      if try await isPresent(log.part) { throw error }
    }
    if !unfinished.value.isEmpty { try await write(unfinished.value + [10]) }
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
