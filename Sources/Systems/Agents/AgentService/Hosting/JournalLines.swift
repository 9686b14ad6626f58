import Async
import Model
import Node
import System

/// Reads an agent's journal in the form of every other log, with lines of `LEVEL SOURCE: MESSAGE` on standard output.
actor JournalLines: LogSource {
  /// A limit above the number of entries that a journal's files can hold.
  private static let entriesMax = 1_000_000

  private let journal: Journal
  private let query: LogQuery
  /// The number of the last entry that has been read, or `nil` before the first read.
  private var position: Int64?

  init(_ journal: Journal, _ query: LogQuery) {
    self.journal = journal
    self.query = query
  }

  func next() async throws -> [LogEntry]? {
    if let position {
      guard query.follow else { return nil }
      try await journal.last.wait { $0 ?? .max > position }
    }
    guard let newest = journal.last.value else { return nil }
    let after = position ?? Int64(clamping: query.since / 1000) - 1
    // The query's tail limits only the first read.
    let tail = (position == nil ? query.tail : nil) ?? Self.entriesMax
    // At least one entry is read even if none is to be sent, because the next read begins after the newest.
    let entries = try await Thread.attempt(name: "agent") { [journal] in
      journal.entries(after: after, tail: max(1, tail))
    }
    position = max(after, newest, entries.last?.seq ?? 0)
    return entries.suffix(query.stream == .errors ? 0 : tail).map { entry in
      let line = "\(entry.level) \(entry.source.rawValue): \(entry.message)"
      return LogEntry(
        time: WallTime(clamping: entry.seq) * 1000, stream: .output, isPartial: false, bytes: Array(line.utf8))
    }
  }

  func finish() {}
}
