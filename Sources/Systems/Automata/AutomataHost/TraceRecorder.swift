import Automata

/// Retains the trace of one automaton. It either keeps the latest lines in memory, or buffers lines and divides them
/// into files. It does no I/O: the caller takes the writes and carries them out.
struct TraceRecorder {
  /// The maximum size of the buffered lines, in bytes.
  static let bufferMax = 16 << 10
  /// The number of buffered bytes that are written without further delay.
  private static let flushThreshold = 8 << 10
  /// The file of a trace that is written at shorter intervals than this, in milliseconds, stays open.
  private static let frequentInterval: Int64 = 4000
  private static let lineFeed = UInt8(ascii: "\n")

  /// Whether the trace is written to files, which needs a host with a folder and a specification that asks for it.
  private(set) var keepsFiles: Bool
  /// The unwritten lines or, without files, the latest lines.
  private(set) var buffer = TraceBuffer()
  /// The state that the run was restored from, as long as a header has to contain it. With files, that is until the
  /// first one begins, because a run in which nothing happens needs no file.
  private var startingSnapshot: RunSnapshot?

  /// The current file, or `nil` if there is none yet or the trace is kept in memory.
  private(set) var place: TracePlace?
  /// The run number of the latest file.
  private(set) var lastRun: UInt32
  /// The size of the lines in the current file, in bytes.
  private var fileSize = 0
  /// When writes were last taken, on the run's clock.
  private var lastWriteTime: Int64?
  /// Whether lines were lost, so that the next file must begin a new run.
  private var hasGap = false

  /// The number of the first line after the header, for a trace in memory.
  private var firstLine: UInt64
  /// Whether the next lines begin with the header.
  private var expectsHeader = true

  /// Begins to record a run that has written nothing but its header.
  ///
  /// - Parameter snapshot: the state that the run was restored from, or `nil` for a new run.
  /// - Parameter lastRun: the number of the last run with a retained trace.
  init(_ run: AutomatonRun, restoredFrom snapshot: RunSnapshot?, keepsFiles: Bool, lastRun: UInt32) {
    self.keepsFiles = keepsFiles
    self.lastRun = lastRun
    startingSnapshot = snapshot
    firstLine = run.trace.lineCount
    // The header would count as a line to write. It is made again if a file begins.
    if keepsFiles, snapshot != nil { _ = run.takeTrace() }
  }

  /// Switches between files and memory.
  ///
  /// - Parameter nextLine: the number of the next line that `append` gets.
  mutating func setKeepsFiles(_ keepsFiles: Bool, nextLine: UInt64) {
    guard keepsFiles != self.keepsFiles else { return }
    self.keepsFiles = keepsFiles
    place = nil
    startingSnapshot = nil
    // The lines so far are missing from the files, so the first file must begin with a snapshot.
    hasGap = keepsFiles
    guard !keepsFiles else { return }
    _ = buffer.take()
    firstLine = nextLine
    expectsHeader = false
  }

  /// Adds complete lines. If the files have fallen too far behind, the unwritten lines are dropped instead.
  mutating func append(_ lines: [UInt8]) {
    assert(lines.last == Self.lineFeed, "a run writes only complete lines")
    defer { expectsHeader = false }
    guard keepsFiles else {
      // The header is by far the longest line and can be regenerated.
      let headerEnd = expectsHeader ? lines.firstIndex(of: Self.lineFeed) : nil
      let start = headerEnd.map { $0 + 1 } ?? 0
      buffer.append(lines[start...], bytesMax: Self.bufferMax)
      return
    }
    if hasGap { return }
    if buffer.bytes.count > Self.bufferMax {
      dropUnwrittenLines()
    } else {
      buffer.append(lines[...], bytesMax: .max)
    }
  }

  // MARK: Traces in memory

  /// Notes that the run has another model now, so that a header in memory can no longer contain the starting snapshot.
  mutating func noteModelChange() {
    if !keepsFiles { startingSnapshot = nil }
  }

  /// Offers the lines in memory to a new reader. With files, the reader gets the earlier lines from those instead.
  ///
  /// - Parameter tail: the number of last lines to offer without the header, or `nil` for the header and all lines.
  func offerRetainedLines(of run: AutomatonRun, to feed: TraceFeed, tail: Int?) {
    guard !keepsFiles else { return }
    if feed.filter.hasHeader, tail == nil {
      let firstRetainedLine = firstLine + buffer.lostLines
      // A header names the line that follows only if lines are missing before it.
      let line = firstRetainedLine > 1 ? firstRetainedLine : 0
      let snapshot = buffer.lostLines == 0 ? startingSnapshot : nil
      feed.offer(run.header(line: line, from: snapshot)[...])
    }
    feed.offer(buffer.tail(tail))
  }

  // MARK: Traces in files

  /// Whether lines wait for a file, or a new file must begin.
  var hasLinesToWrite: Bool { keepsFiles && (hasGap || !buffer.isEmpty) }

  /// Whether so many lines wait that they should be written at once.
  var needsFlush: Bool { buffer.bytes.count >= Self.flushThreshold }

  /// Drops the lines that wait for a file. The next file begins a new run.
  mutating func dropUnwrittenLines() {
    guard keepsFiles else { return }
    _ = buffer.take()
    hasGap = true
  }

  /// Returns the writes for the buffered lines, and begins the next file if the current one is full or has a gap.
  ///
  /// - Parameter previousHash: the hash of the run's last snapshot, which the snapshot of a new file refers to.
  mutating func takeWrites(of run: AutomatonRun, _ spec: HostedSpec, previousHash: [UInt8]?) -> [TraceWrite] {
    guard keepsFiles, let retention = spec.trace else { return [] }
    let isFrequent = lastWriteTime.map { run.time - $0 < Self.frequentInterval } ?? false
    lastWriteTime = run.time
    var writes: [TraceWrite] = []
    func write(_ bytes: [UInt8], to place: TracePlace, isNew: Bool) {
      writes.append(
        TraceWrite(
          id: spec.id, place: place, bytes: bytes, isNew: isNew, isFrequent: isFrequent, filesMax: retention.filesMax))
    }

    let lines = buffer.take()
    if hasGap {
      place = nil
    } else if let place {
      if !lines.isEmpty { write(lines, to: place, isNew: false) }
      fileSize += lines.count
    } else {
      // Unless the run was restored, the first buffered line is the header.
      let header = startingSnapshot.map { run.header(line: $0.lineCount, from: $0) } ?? []
      write(header + lines, to: beginFile(), isNew: true)
      fileSize = header.count + lines.count
    }
    startingSnapshot = nil

    if hasGap || fileSize >= retention.fileSize {
      run.beginTrace(from: try? run.snapshot(afterHash: previousHash))
      write(run.takeTrace(), to: beginFile(), isNew: true)
      hasGap = false
    }
    assert(place != nil && !hasLinesToWrite)
    return writes
  }

  /// Begins the next part of this run, or the first part of a new run, and returns its place.
  private mutating func beginFile() -> TracePlace {
    let next: TracePlace
    if let place {
      assert(place.run == lastRun)
      next = TracePlace(run: place.run, part: place.part + 1)
    } else {
      lastRun += 1
      next = TracePlace(run: lastRun, part: 1)
    }
    place = next
    fileSize = 0
    return next
  }
}
