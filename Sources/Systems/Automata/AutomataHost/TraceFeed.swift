import Async
import Synchronization

/// Selects lines of a trace.
public struct TraceFilter: Sendable, Equatable {
  /// Accepted values of `"kind"`; `nil` for all lines including the header.
  public var kinds: Set<String>?

  /// Stands for the header among ``kinds``.
  public static let header = ""

  public init(kinds: Set<String>? = nil) { self.kinds = kinds }

  var hasHeader: Bool { kinds?.contains(Self.header) != false }

  func filter(_ lines: ArraySlice<UInt8>) -> [UInt8] {
    guard let kinds else { return Array(lines) }
    var kept: [UInt8] = []
    TraceLine.forEach(lines) { line in
      if kinds.contains(String(decoding: TraceLine.kind(line), as: UTF8.self)) { kept += line }
    }
    return kept
  }
}

/// A bounded queue of trace lines for one reader. If the reader is too slow, lines are dropped and counted, and it next
/// reads `{"kind":"dropped","lines":N}`.
public final class TraceFeed: AsyncSequence, Sendable {
  public typealias Element = [UInt8]

  /// Maximum size of the queue in bytes.
  public static let bytesMax = 256 << 10

  private struct State {
    var waiting: [UInt8] = []
    var dropped: UInt64 = 0
    var isFinished = false
    var reader: CheckedContinuation<[UInt8]?, Never>?
  }

  let filter: TraceFilter
  /// Opens when it is finished, and its reader has taken the last lines.
  let drained = Latch()
  private let state = Mutex(State())

  init(_ filter: TraceFilter) { self.filter = filter }

  /// Adds complete lines. Never blocks.
  func offer(_ lines: ArraySlice<UInt8>) {
    let wanted = filter.filter(lines)
    guard !wanted.isEmpty else { return }
    state.withLock { state in
      guard !state.isFinished else { return }
      if state.waiting.count + wanted.count > TraceFeed.bytesMax {
        for byte in wanted where byte == 10 { state.dropped += 1 }
        return
      }
      if state.dropped > 0 { state.waiting += TraceFeed.dropLine(&state.dropped) }
      state.waiting += wanted
      guard let reader = state.reader else { return }
      state.reader = nil
      reader.resume(returning: state.waiting)
      state.waiting = []
    }
  }

  /// Ends the sequence after the queued lines.
  func finish() {
    state.withLock { state in
      state.isFinished = true
      state.reader?.resume(returning: nil)
      state.reader = nil
      if state.waiting.isEmpty { drained.open() }
    }
  }

  var isFinished: Bool { state.withLock { $0.isFinished } }

  private static func dropLine(_ count: inout UInt64) -> [UInt8] {
    defer { count = 0 }
    return Array(#"{"kind":"dropped","lines":\#(count)}"#.utf8) + [10]
  }

  /// Returns queued lines or waits for new ones. To stop reading, cancel the task.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let feed: TraceFeed
    public mutating func next() async -> [UInt8]? { await feed.next() }
  }

  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(feed: self) }

  private func next() async -> [UInt8]? {
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        state.withLock { state in
          if state.waiting.isEmpty, state.dropped > 0 { state.waiting = TraceFeed.dropLine(&state.dropped) }
          if !state.waiting.isEmpty {
            continuation.resume(returning: state.waiting)
            state.waiting = []
            if state.isFinished { drained.open() }
          } else if state.isFinished || Task.isCancelled {
            continuation.resume(returning: nil)
          } else {
            state.reader = continuation
          }
        }
      }
    } onCancel: {
      finish()
    }
  }

  /// Ends the sequence from the reader's side.
  public func cancel() { finish() }
}
