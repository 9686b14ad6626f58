import Async
import ContainersSchema
import HTTPClient
import JSON
import MachinesSchema
import Model

import KubernetesClient
import Model
import Node
import Store

/// The log of a process: that of its container's last run but one, the present one, and when it is followed all later ones.
actor ContainerLog: LogSource {
  private static let lineBytesMax = 1 << 20
  /// Many kubelets fall silent when they rotate a log, so it is requested anew after this long.
  private static let silenceMax = Duration.seconds(30)

  private let process: Resource
  private let query: LogQuery
  private let client: KubernetesClient
  private let store: ResourceStore
  private var body: HTTPClient.ResponseBody?
  /// The beginning of a line.
  private var rest: [UInt8] = []
  private let onlyPrevious: Bool
  private var wantsPrevious: Bool
  private var isFirst = true
  /// The process has ended, so one more request gets everything.
  private var isFinishing: Bool
  private var isLastRequest = false
  /// Of the last line, and of the last one before the present request, up to which that repeats lines.
  private var time: (last: UInt64, known: UInt64) = (0, 0)

  init(
    of process: Resource, _ query: LogQuery, onlyPrevious: Bool = false, _ client: KubernetesClient,
    _ store: ResourceStore
  ) {
    (self.process, self.query, self.client, self.store) = (process, query, client, store)
    self.onlyPrevious = onlyPrevious
    wantsPrevious = query.tail == nil && process.restarts > 0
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
      var entries: [LogEntry]
      switch try await Self.read(body) {
      case .some(let piece?): entries = take(piece)
      case .some(nil): (entries, self.body) = (rest.isEmpty ? [] : [entry(isPartial: true)], nil)
      case nil: (entries, self.body, rest, isLastRequest) = ([], nil, [], false)
      }
      entries.removeAll { $0.time <= time.known || $0.time < query.since }
      if !entries.isEmpty { return entries }
    }
    return nil
  }

  /// - Returns: `nil` after a long silence; a piece that is `nil` at the end.
  private static func read(_ body: HTTPClient.ResponseBody) async throws -> [UInt8]?? {
    try await withTimeout(silenceMax) { () -> [UInt8]? in
      // The position is kept by the response, not by its iterator.
      var iterator = body.makeAsyncIterator()
      return try await iterator.next()
    }
  }

  private func take(_ piece: [UInt8]) -> [LogEntry] {
    var entries: [LogEntry] = []
    for (index, part) in piece.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
      if index > 0 { entries.append(entry(isPartial: false)) }
      rest += part
    }
    return rest.count < Self.lineBytesMax ? entries : entries + [entry(isPartial: true)]
  }

  /// The later parts of a long line have no time of their own.
  private func entry(isPartial: Bool) -> LogEntry {
    let line = exchange(&rest, with: [])
    var entry = Self.entry(line) ?? LogEntry(time: time.last, stream: .output, isPartial: false, bytes: line)
    (entry.isPartial, time.last) = (isPartial, max(time.last, entry.time))
    return entry
  }

  private func open() async throws {
    let isPrevious = exchange(&wantsPrevious, with: false) || onlyPrevious
    let isFirst = !isPrevious && exchange(&self.isFirst, with: false)
    if !isPrevious, !isFirst, !isFinishing { try await Task.sleep(for: .milliseconds(300)) }
    isLastRequest = onlyPrevious || isFinishing && !isPrevious
    time.known = time.last
    let record = try await store.find(process.key).flatMap { $0.metadata.uid == process.metadata.uid ? $0.record : nil }
    guard let pod = record?.pod else { return }
    let since = max(query.since, time.known)
    do {
      body = try await client.logs(
        pod: pod, container: record?.container, follow: !isFinishing && !isPrevious,
        tailLines: time.known == 0 ? query.tail : nil,
        since: since == 0 ? nil : Timestamp(milliseconds: Int64(min(since / 1_000_000, 1 << 44))), timestamps: true,
        previous: isPrevious)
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

extension Resource {
  /// The number of restarts of a process or machine, which are the kinds that have a log.
  var restarts: Int64 { Typed<V1.Process>(self)?.status.restarts ?? Typed<V1.Machine>(self)?.status.restarts ?? 0 }
}
