import System
import Glibc
import Net

/// Reads one log. Runs on the loop for logs, which may block on the disk, and yields to other readers after each chunk.
public actor LogReader {
  private let sequence: LogSequence
  private var lines = LogLines()
  private var file: FileDescriptor?
  private var identity: UInt64 = 0
  private var rest: [UInt8] = []
  /// Lines of the selected streams to skip before the first wanted one.
  private var skipCount = 0
  private var givenCount = 0
  private var byteCount = 0
  /// Where to stop in a log that is not followed: a program may write faster than this reads.
  private var byteCountMax = Int.max
  private var hasStarted = false
  /// The reader has been closed.
  private var isOver = false
  private var isFinishing = false
  private var notifier: FileDescriptor?
  private var watch: DescriptorWatch?
  private var waiter: CheckedContinuation<Void, Never>?
  /// The file was written to since the last check.
  private var isStale = false

  /// Bytes per read.
  private static let pieceSize = 65_536
  /// The end of a line is left out up to this size. A longer one may be all that the log has.
  private static let remainderBytesMax = 65_536

  public nonisolated var unownedExecutor: UnownedSerialExecutor { sequence.loop.asUnownedSerialExecutor() }

  init(_ sequence: LogSequence) {
    self.sequence = sequence
  }

  deinit {
    // The watch must end before the descriptor is closed, because its number may be reused.
    if let watch {
      let raw = notifier.take()?.release() ?? -1
      sequence.loop.execute {
        watch.cancel()
        close(raw)
      }
    }
  }

  /// The next lines, as many as are available; nil at the end, or when the task is cancelled.
  public nonisolated func next() async -> [LogEntry]? {
    await withTaskCancellationHandler {
      await read()
    } onCancel: {
      Task(executorPreference: sequence.loop) { await self.cancel() }
    }
  }

  /// Opens the log now, so that it can be read even if its cell is removed before the first call of `next`.
  public func start() async {
    if !hasStarted { await begin() }
    if file == nil { open { $0.first } }
  }

  /// Ends a followed log after the lines written so far.
  public func finish() {
    isFinishing = true
    wake()
  }

  private func cancel() {
    isOver = true
    wake()
  }

  private func read() async -> [LogEntry]? {
    if !hasStarted { await begin() }
    while !isOver {
      isStale = false
      let isLast = !sequence.follow || isFinishing
      var ready: [LogEntry] = []
      if byteCount < byteCountMax, readSome(&ready) {
        givenCount += ready.count
        if !ready.isEmpty { return ready }
        await Task.yield()
      } else if isLast || !Files.isDirectory(sequence.directory) {
        break
      } else {
        await waitForChange()
      }
    }
    watch?.cancel()
    watch = nil
    notifier = nil
    var unfinished = isOver ? [] : lines.rest().filter { isWanted($0) }
    if let tail = sequence.tail, !sequence.follow { unfinished = unfinished.suffix(max(0, tail - givenCount)) }
    isOver = true
    return unfinished.isEmpty ? nil : unfinished
  }

  private func isWanted(_ line: LogEntry) -> Bool {
    guard sequence.stream == nil || sequence.stream == line.stream else { return false }
    if skipCount > 0 {
      skipCount -= 1
      return false
    }
    if line.lacksBeginning, !line.isPartial, line.bytes.count <= LogReader.remainderBytesMax { return false }
    return line.time >= sequence.since
  }

  /// Finds where to start and, unless the log is followed, where to stop.
  private func begin() async {
    hasStarted = true
    if sequence.follow {
      watchDirectory()
    } else {
      byteCountMax = LogFiles.byteCount(sequence.process, in: sequence.directory)
    }
    guard sequence.tail != nil || sequence.since > 0 else { return }
    var search = LogSearch(sequence)
    while !isOver, search.step() { await Task.yield() }
    file = search.takeFile()
    identity = LogChain.inode(of: file?.raw ?? -1)
    watchFile()
    skipCount = search.skipCount
    if !sequence.follow { byteCountMax = search.byteCount }
  }

  private var chain: LogChain { LogChain(process: sequence.process, directory: sequence.directory) }

  /// Continues with the file that `choose` picks, and returns whether there is one.
  @discardableResult
  private func open(choose: ([LogChain.File]) -> LogChain.File?) -> Bool {
    guard let opened = chain.open(choose: choose) else { return false }
    identity = LogChain.inode(of: opened.raw)
    file = consume opened
    rest = []
    watchFile()
    return true
  }

  /// Reads one chunk and moves to the next file at the end of one. False: nothing more at present.
  private func readSome(_ ready: inout [LogEntry]) -> Bool {
    if file == nil, !open(choose: { $0.first }) { return false }
    if readPiece(&ready) { return true }
    guard LogChain.file(after: identity, in: chain.files()) != nil else { return false }
    // The last lines may have been written between reaching the end and the rotation.
    if readPiece(&ready) { return true }
    return open { [identity] in LogChain.file(after: identity, in: $0) }
  }

  private func readPiece(_ ready: inout [LogEntry]) -> Bool {
    guard let raw = file?.raw else { return false }
    let size = min(LogReader.pieceSize, byteCountMax - byteCount)
    var count = 0
    let piece = [UInt8](unsafeUninitializedCapacity: size) { buffer, used in
      count = Glibc.read(raw, buffer.baseAddress, buffer.count)
      used = max(0, count)
    }
    guard count > 0 else {
      dropTorn(raw)
      return false
    }
    byteCount += count
    rest += piece
    var start = 0
    while let newline = rest[start...].firstIndex(of: UInt8(ascii: "\n")) {
      if let record = LogEntry(line: rest[start..<newline]),
        let line = sequence.joinsLines ? lines.add(record) : record, isWanted(line)
      {
        ready.append(line)
      }
      start = newline + 1
    }
    rest.removeFirst(start)
    // No valid record is that long: the file is damaged here.
    if rest.count > 1 << 20 { rest = [] }
    return true
  }

  /// Drops an incomplete record left by a full disk: its writer truncates it and writes the next record in its place.
  private func dropTorn(_ raw: Int32) {
    var status = stat()
    let position = lseek(raw, 0, SEEK_CUR)
    guard !rest.isEmpty, fstat(raw, &status) == 0, status.st_size < position else { return }
    lseek(raw, position - rest.count, SEEK_SET)
    rest = []
  }

  // MARK: Following

  private func watchDirectory() {
    let raw = inotify_init1(Int32(IN_CLOEXEC | IN_NONBLOCK))
    guard raw >= 0 else { return }
    notifier = FileDescriptor(owning: raw)
    let mask = UInt32(IN_MODIFY | IN_CREATE | IN_MOVED_TO | IN_DELETE_SELF)
    inotify_add_watch(raw, sequence.directory, mask)
    watch = try? sequence.loop.register(raw, .readable) { [weak self] _ in
      guard let self else { return }
      self.assumeIsolated { $0.changed(raw) }
    }
  }

  /// The directory reports nothing about a file that it has only a link to (``ProcessConfiguration/logFile``).
  private func watchFile() {
    guard let raw = notifier?.raw, let file = file?.raw else { return }
    inotify_add_watch(raw, "/proc/self/fd/\(file)", UInt32(IN_MODIFY))
  }

  private func changed(_ raw: Int32) {
    withUnsafeTemporaryAllocation(byteCount: 4096, alignment: 8) { buffer in
      while Glibc.read(raw, buffer.baseAddress, buffer.count) > 0 {}
    }
    isStale = true
    wake()
  }

  private func wake() {
    waiter?.resume()
    waiter = nil
  }

  private func waitForChange() async {
    if isStale || isOver || isFinishing { return }
    // Without inotify, whose instances are limited per user, the file is polled four times a second.
    if watch == nil {
      sequence.loop.schedule(after: .milliseconds(250)) { [weak self] in self?.assumeIsolated { $0.wake() } }
    }
    // Checked again here: other calls may have run on the actor since the check above.
    await withCheckedContinuation { continuation in
      if isStale || isOver || isFinishing { continuation.resume() } else { waiter = continuation }
    }
  }
}
