import System
import Glibc

/// Searches backwards for the start of a log's last lines, so that a few lines of a large log do not require reading
/// all of it.
struct LogSearch: ~Copyable {
  /// Bytes read in one step.
  private static let stepSize = 262_144
  private let sequence: LogSequence
  private var file: FileDescriptor?
  /// Everything in the file after this offset has been searched.
  private var position = 0
  /// The end of a record that begins before `position`.
  private var recordEnd: [UInt8] = []
  private var lines: LastLines
  /// Bytes from the start that was found to the end of the log.
  private(set) var byteCount = 0
  /// Lines to skip between that start and the first wanted line.
  var skipCount: Int { lines.earlierCount }

  init(_ sequence: LogSequence) {
    self.sequence = sequence
    lines = LastLines(countMax: sequence.tail ?? .max, since: sequence.since, stream: sequence.stream)
  }

  /// The file to continue reading from, positioned at the start that was found.
  mutating func takeFile() -> FileDescriptor? {
    if let raw = file?.raw { lseek(raw, position, SEEK_SET) }
    return file.take()
  }

  /// Searches one more chunk. False: the start has been found.
  mutating func step() -> Bool {
    if position == 0, !openOlder() { return false }
    guard let raw = file?.raw else { return false }
    let size = min(LogSearch.stepSize, position)
    let start = position - size
    var bytes = [UInt8](unsafeUninitializedCapacity: size) { buffer, used in
      used = max(0, pread(raw, buffer.baseAddress, size, off_t(start)))
    }
    guard bytes.count == size else { return false }
    bytes += recordEnd
    // The first bytes of the chunk belong to a record that begins before it.
    let newline = UInt8(ascii: "\n")
    let first = start == 0 ? 0 : bytes.firstIndex(of: newline).map { $0 + 1 } ?? bytes.count
    var end = bytes.count
    while end > first {
      let begin = bytes[first..<(end - 1)].lastIndex(of: newline).map { $0 + 1 } ?? first
      let head = LogEntry(line: bytes[begin..<min(begin + 40, end - 1)])
      // No line is longer than this.
      let isFar = lines.isFull && byteCount - lines.fullAt > LogLines.bytesMax
      if isFar || head.map({ lines.areFound(before: $0) }) == true {
        position = start + end
        return false
      }
      byteCount += end - begin
      if !lines.isFull { lines.fullAt = byteCount }
      end = begin
    }
    recordEnd = first > 1 << 20 ? [] : Array(bytes[..<first])
    position = start
    return true
  }

  /// False: there is no older file, so the log is read from its beginning.
  private mutating func openOlder() -> Bool {
    let searched = (file?.raw).map(LogChain.inode)
    let chain = LogChain(process: sequence.process, directory: sequence.directory)
    let opened = chain.open { files in
      if let searched { LogChain.file(before: searched, in: files) } else { files.last }
    }
    guard let older = consume opened else { return false }
    position = max(0, Int(lseek(older.raw, 0, SEEK_END)))
    file = consume older
    recordEnd = []
    return true
  }
}

/// Counts the lines of a log that is read backwards.
struct LastLines {
  let countMax: Int
  let since: WallTime
  /// nil: both streams.
  let stream: LogEntry.Stream?

  private var count = 0
  private(set) var isFull = false
  /// Lines that end between the start that was found and the wanted lines, but are not wanted.
  private(set) var earlierCount = 0
  /// Bytes searched when enough lines had been found.
  var fullAt = 0
  private var seen: Set<LogEntry.Stream> = []
  /// Streams whose first wanted line may begin in an earlier record.
  private var open: Set<LogEntry.Stream> = []

  init(countMax: Int, since: WallTime, stream: LogEntry.Stream?) {
    self.countMax = countMax
    self.since = since
    self.stream = stream
  }

  /// Adds the next earlier record. True: all wanted lines begin after it.
  mutating func areFound(before record: LogEntry) -> Bool {
    if count >= countMax || record.time < since { isFull = true }
    guard stream == nil || stream == record.stream else { return isFull && open.isEmpty }
    // The last record of a stream also ends a line, even if the program has not ended that line yet.
    let isLast = seen.insert(record.stream).inserted
    if !isFull, !record.isPartial || isLast {
      count += 1
      open.insert(record.stream)
    } else if isFull, !record.isPartial {
      open.remove(record.stream)
      if !open.isEmpty { earlierCount += 1 }
    }
    return isFull && open.isEmpty
  }
}
