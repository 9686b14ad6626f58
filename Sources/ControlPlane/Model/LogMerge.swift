import Async

/// Merges logs by time. A log waits while it is ahead of the others, so at most two batches of each are in memory.
public enum LogMerge {
  /// The maximum number of logs that may be open at a time.
  public static let logsMax = 256
  private static let flushThresholdBytes = 64 << 10

  /// A function that passes a batch of lines to the merge.
  public typealias Output = @Sendable ([TimedLine]) async throws -> Void
  /// A function that reads one log, passes on its lines in order, and returns at the end of the log.
  public typealias Log = @Sendable (_ output: @escaping Output) async throws -> Void

  /// The batch of one log that is waiting to be merged, and how the log ended.
  private struct Slot {
    var lines: [TimedLine] = []
    var end: Result<Void, any Error>?
  }

  /// The next line of a log. Of lines with the same time, those of the earlier log come first.
  private struct Head: Comparable {
    let time: [UInt8]
    let log: Int

    static func < (left: Head, right: Head) -> Bool {
      left.time == right.time ? left.log < right.log : left.time.lexicographicallyPrecedes(right.time)
    }
  }

  /// Reads all logs concurrently, and writes their lines ordered by time.
  public static func run(_ logs: [Log], write: ([UInt8]) async throws -> Void) async throws {
    let slots = logs.map { _ in Monitor(Slot()) }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (log, slot) in zip(logs, slots) { group.addTask { await fill(slot, from: log) } }
      defer { group.cancelAll() }
      try await drain(slots, write)
    }
  }

  /// Reads a log into its slot, one batch at a time, and then records how the log ended.
  private static func fill(_ slot: Monitor<Slot>, from log: Log) async {
    do {
      try await log { lines in
        guard !lines.isEmpty else { return }
        try await slot.wait { $0.lines.isEmpty }
        slot.update { $0.lines = lines }
      }
      slot.update { $0.end = .success(()) }
    } catch {
      slot.update { $0.end = .failure(error) }
    }
  }

  /// Takes the batches from the slots until all logs have ended, and writes their lines ordered by time.
  private static func drain(_ slots: [Monitor<Slot>], _ write: ([UInt8]) async throws -> Void) async throws {
    var batches: [ArraySlice<TimedLine>] = []
    var heads = Heap<Head>()
    for (log, slot) in slots.enumerated() {
      batches.append(try await nextBatch(slot)[...])
      if let line = batches[log].first { heads.insert(Head(time: line.time, log: log)) }
    }
    var output: [UInt8] = []
    while let log = heads.popFirst()?.log {
      output += batches[log].removeFirst().bytes
      if output.count >= flushThresholdBytes { try await write(exchange(&output, with: [])) }
      if batches[log].isEmpty { batches[log] = try await nextBatch(slots[log])[...] }
      if let line = batches[log].first { heads.insert(Head(time: line.time, log: log)) }
    }
    if !output.isEmpty { try await write(output) }
  }

  /// Waits for the next batch of a log. The batch is empty at the end of the log.
  private static func nextBatch(_ slot: Monitor<Slot>) async throws -> [TimedLine] {
    try await slot.when { slot -> [TimedLine]? in
      if !slot.lines.isEmpty { return exchange(&slot.lines, with: []) }
      guard let end = slot.end else { return nil }
      try end.get()
      return []
    }
  }
}
