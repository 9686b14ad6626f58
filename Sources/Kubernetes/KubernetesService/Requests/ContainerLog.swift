import HTTPClient
import JSON
import JSONRPC
import KubernetesClient
import Model
import Node
import Store

/// The log of a process: that of its container's last run but one, the present one, and when it is followed all later ones.
actor ContainerLog: LogSource {
  private static let lineBytesMax = 1 << 20

  private let process: Resource
  private let query: LogQuery
  private let client: KubernetesClient
  private let store: ResourceStore
  private var body: BodyReader?
  private var lines = LineSplitter(bytesMax: lineBytesMax)
  private var wantsPrevious: Bool
  private var isFirst = true
  /// The process has ended, so one more request gets everything.
  private var isFinishing: Bool
  private var isLastRequest = false
  /// Of the last line, and of the last one before the present request, up to which that repeats lines.
  private var time: (last: UInt64, known: UInt64) = (0, 0)

  init(of process: Resource, _ query: LogQuery, _ client: KubernetesClient, _ store: ResourceStore) {
    (self.process, self.query, self.client, self.store) = (process, query, client, store)
    wantsPrevious = query.tail == nil && process.status["restarts"].whole > 0
    isFinishing = !query.follow
  }

  func finish() { isFinishing = true }

  func next() async throws -> [LogEntry]? {
    while !Task.isCancelled {
      guard let body else {
        if isLastRequest { return nil }
        try await open()
        continue
      }
      let piece = try await body.next()
      if piece == nil { self.body = nil }
      var entries = (piece.map { lines.add($0) } ?? lines.add([10])).compactMap(Self.entry)
      entries.removeAll { $0.time <= time.known || $0.time < query.since }
      guard let last = entries.last else { continue }
      time.last = max(time.last, last.time)
      if piece == nil { entries[entries.count - 1].isPartial = true }
      return entries
    }
    return nil
  }

  private func open() async throws {
    let isPrevious = exchange(&wantsPrevious, with: false)
    let isFirst = !isPrevious && exchange(&self.isFirst, with: false)
    if !isPrevious, !isFirst, !isFinishing { try await Task.sleep(for: .milliseconds(500)) }
    isLastRequest = isFinishing && !isPrevious
    time.known = time.last
    let record = try await store.find(process.key).flatMap { $0.metadata.uid == process.metadata.uid ? $0.record : nil }
    guard let pod = record?["pod"]?.stringValue else { return }
    let since = max(query.since, time.known)
    do {
      body = BodyReader(
        try await client.logs(
          pod: pod, container: record?["container"]?.stringValue, follow: !isFinishing && !isPrevious,
          tailLines: time.known == 0 ? query.tail : nil,
          since: since == 0 ? nil : Timestamp(milliseconds: Int64(min(since / 1_000_000, 1 << 44))), timestamps: true,
          previous: isPrevious))
    } catch {
      // It has not started yet, or its pod is gone.
      guard error.code == 400 || error.code == 404 else { throw APIError(error) }
    }
  }

  /// Reads `TIME TEXT`; the time has up to nine digits of a second.
  static func entry(_ line: [UInt8]) -> LogEntry? {
    let stamp = String(decoding: line.prefix(40).prefix { $0 != 0x20 }, as: UTF8.self)
    guard let time = Timestamp(stamp), (0..<1 << 43).contains(time.milliseconds) else { return nil }
    let digits = stamp.drop { $0 != "." }.dropFirst().prefix(while: \.isNumber)
    let nanoseconds = UInt64((digits + "000000000").prefix(9)) ?? 0
    return LogEntry(
      time: UInt64(time.milliseconds / 1000) * 1_000_000_000 + nanoseconds, stream: .output, isPartial: false,
      bytes: Array(line.dropFirst(stamp.utf8.count + 1)))
  }
}

/// The pieces of a response. Its position is kept by the response itself, so each call may make an iterator.
struct BodyReader: Sendable {
  private let body: HTTPClient.ResponseBody

  init(_ body: HTTPClient.ResponseBody) { self.body = body }

  func next() async throws -> [UInt8]? {
    var iterator = body.makeAsyncIterator()
    return try await iterator.next()
  }
}
