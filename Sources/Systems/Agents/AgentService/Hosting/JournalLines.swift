import AgentsSchema
import Async
import Model
import Node
import System

/// An agent's journal in the form of every other log: `LEVEL SOURCE: MESSAGE` on standard output.
actor JournalLines: LogSource {
  /// More than the files of a journal hold.
  private static let entriesMax = 1_000_000

  private let journal: Journal
  private let query: LogQuery
  /// The number of the last entry that has been read; `nil` before the history.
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
    let tail = position == nil ? query.tail ?? Self.entriesMax : Self.entriesMax
    // Even without a line to send, the newest one says where to go on.
    let entries = try await Thread.attempt(name: "agent") { [journal] in
      journal.entries(after: after, tail: max(1, tail)).map { V1.AgentLogsAnswer.Log($0) }
    }
    position = max(after, newest, entries.last?.seq ?? 0)
    return entries.suffix(query.stream == .errors ? 0 : tail).map { entry in
      let line = "\(entry.level ?? "") \(entry.source ?? ""): \(entry.message ?? "")"
      return LogEntry(
        time: WallTime(clamping: entry.seq ?? 0) * 1000, stream: .output, isPartial: false, bytes: Array(line.utf8))
    }
  }

  func finish() {}
}
