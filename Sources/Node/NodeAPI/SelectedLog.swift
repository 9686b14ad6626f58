import Node

/// Applies a query to a log that cannot filter its own lines. For `tail`, it counts the lines in a first pass, so that
/// it keeps none in memory.
public actor SelectedLog: LogSource {
  public typealias Open = @Sendable (_ follows: Bool) async throws -> any LogSource

  private let source: any LogSource
  private let query: LogQuery
  private let end: WallTime
  private var skipCount: Int
  private var hasReachedEnd = false

  /// - Parameters:
  ///   - end: The time from which lines are left out.
  ///   - open: Opens the log at its beginning. It may be called twice.
  public static func open(_ query: LogQuery, before end: WallTime = .max, _ open: Open) async throws -> SelectedLog {
    var skipCount = 0
    if let tail = query.tail {
      let all = SelectedLog(try await open(false), query, end, skipCount: 0)
      while let lines = try await all.next() { skipCount += lines.count }
      skipCount = max(0, skipCount - tail)
    }
    return SelectedLog(try await open(query.follow), query, end, skipCount: skipCount)
  }

  private init(_ source: any LogSource, _ query: LogQuery, _ end: WallTime, skipCount: Int) {
    self.source = source
    self.query = query
    self.end = end
    self.skipCount = skipCount
  }

  public func next() async throws -> [LogEntry]? {
    while !hasReachedEnd, let lines = try await source.next() {
      hasReachedEnd = lines.contains { $0.time >= end }
      let wanted = lines.filter { $0.time >= query.since && $0.time < end && $0.stream == query.stream ?? $0.stream }
      let skipped = min(skipCount, wanted.count)
      skipCount -= skipped
      if skipped < wanted.count { return Array(wanted.dropFirst(skipped)) }
    }
    return nil
  }

  public func finish() async { await source.finish() }
}
