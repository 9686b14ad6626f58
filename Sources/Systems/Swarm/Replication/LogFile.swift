import Consensus
import Dispatch
import Glibc
import Synchronization
import System

/// A replica's log on disk. What arrives during one `fdatasync` shares the next, as does the header that covers
/// the records of the first.
///
/// Every checkpoint starts a new log. Two files take turns, since overwriting blocks syncs faster than allocating them.
public final class LogFile: @unchecked Sendable {
  // Sendable: the descriptors, `format`, `progress` and `hasFailed` are used on `queue` only.

  private struct Backlog {
    var records: [Record] = []
    var position: UInt64?
    /// Whether `queue` will look here again without being asked.
    var isWatched = false
  }

  private static let initialBytes = 512 << 10

  private let folder: String
  private let cluster: Cluster
  private let syncData: @Sendable (Int32) -> Int32
  private let queue = DispatchQueue(label: "swarm-log")
  private let backlog = Mutex(Backlog())
  /// All stay open, so that a process that has run out of descriptors can still write its log.
  private var directory: FileDescriptor?
  private var file: FileDescriptor?
  private var spare: FileDescriptor?
  private var format: LogFormat
  private var progress = LogProgress()
  private var hasFailed = false
  /// Number, nanoseconds and bytes of all syncs.
  let totals = Mutex((syncs: Int64(0), nanoseconds: Int64(0), bytes: Int64(0)))

  /// - Parameter syncData: lets a test see what is on the disk after each sync.
  init(in folder: String, _ cluster: Cluster, syncData: @escaping @Sendable (Int32) -> Int32 = { fdatasync($0) }) {
    self.syncData = syncData
    (self.folder, self.cluster, format) = (folder, cluster, LogFormat(salt: .zero, in: cluster))
  }

  /// The log of a member that has never voted.
  public static func create(in folder: String, _ cluster: Cluster) throws(SystemError) {
    try LogFile(in: folder, cluster).persist([.start(nonce: .zero)])
  }

  /// Sets the log aside, so that the member comes back as one that has lost it.
  public static func discard(in folder: String) throws(SystemError) {
    guard rename(folder + "/log", folder + "/log.discarded") == 0 || errno == ENOENT else {
      throw SystemError("rename", folder + "/log", errno: errno)
    }
  }

  /// `nil` if it is missing or damaged.
  func read() throws(SystemError) -> [Record]? {
    try Files.readIfPresent(folder + "/log", limit: .max).flatMap { LogFormat.read($0, in: cluster) }
  }

  /// - Parameters:
  ///   - position: makes all records so far durable; without it they wait for the next call that has one.
  ///   - done: called on another thread, also for later calls that arrive meanwhile. After a failure nothing is written
  ///     any more.
  func append(
    _ records: [Record], syncing position: UInt64?, done: @escaping @Sendable (Result<UInt64, SystemError>) -> Void
  ) {
    let isFirst = backlog.withLock { backlog in
      defer { backlog.position = position ?? backlog.position }
      // A new log makes all before it obsolete, which also bounds the backlog while the disk hangs.
      let start = records.lastIndex(where: \.isStart)
      if let start { backlog.records = Array(records[start...]) } else { backlog.records += records }
      return position != nil && !exchange(&backlog.isWatched, with: true)
    }
    guard isFirst else { return }
    queue.async { [self] in
      while !hasFailed, let work = takeWork() {
        do throws(SystemError) {
          // A vote may wait for records that are durable already.
          if !work.records.isEmpty || progress.needsSync { try persist(work.records) }
          if let position = progress.didSync(work.records, upTo: work.position) { done(.success(position)) }
        } catch {
          hasFailed = true
          done(.failure(error))
        }
      }
    }
  }

  /// What goes into the next sync, which is empty if only the header waits. `nil` if none is needed.
  private func takeWork() -> Backlog? {
    backlog.withLock { backlog in
      if backlog.position != nil { return exchange(&backlog, with: Backlog(isWatched: true)) }
      backlog.isWatched = progress.needsSync
      return progress.needsSync ? Backlog() : nil
    }
  }

  func close() async {
    await withCheckedContinuation { continuation in
      queue.async { [self] in
        directory = nil
        file = nil
        spare = nil
        hasFailed = true
        continuation.resume()
      }
    }
  }

  private func persist(_ records: [Record]) throws(SystemError) {
    let begin = SystemClock.monotonic
    let isNew = records.first?.isStart == true
    if isNew { try turnToSpare() }
    var encoder = WireEncoder()
    // Otherwise the small records after a large batch would have it copied again.
    encoder.bytes.reserveCapacity(records.reduce(0) { $0 + $1.estimatedBytes })
    let offset = format.length
    for record in records { format.append(record, to: &encoder) }
    try write(encoder.bytes, at: offset)
    if isNew { try write(format.header, at: 0) }
    guard syncData(file?.raw ?? -1) == 0 else { throw SystemError("fdatasync", folder, errno: errno) }
    if isNew { try exchangeNames() } else if !records.isEmpty { try write(format.header, at: 0) }
    totals.withLock {
      $0 = ($0.syncs + 1, $0.nanoseconds + SystemClock.monotonic - begin, $0.bytes + Int64(encoder.bytes.count))
    }
  }

  private func turnToSpare() throws(SystemError) {
    if directory == nil {
      directory = try .directory(folder)
      // A process that was killed may have left names that are not durable: on disk the spare would still be the log.
      try syncDirectory()
      file = try? .open(folder + "/log", O_WRONLY)
    }
    if spare == nil { spare = try .open(folder + "/log.spare", O_WRONLY | O_CREAT, mode: 0o600) }
    swap(&file, &spare)
    let (size, enough) = (lseek(file?.raw ?? -1, 0, SEEK_END), max(Self.initialBytes, 2 * format.length))
    if size == 0 { try write([UInt8](repeating: 0, count: Self.initialBytes), at: 0) }
    // Gives back what a burst has left. If that fails, the file only stays larger.
    if size > 2 * enough { _ = ftruncate(file?.raw ?? -1, enough) }
    format = LogFormat(salt: .random(), in: cluster)
  }

  /// `log` always names a whole log.
  private func exchangeNames() throws(SystemError) {
    let (log, next, old) = (folder + "/log", folder + "/log.spare", folder + "/log.old")
    unlink(old)
    let keepsOld = link(log, old) == 0
    guard rename(next, log) == 0 else { throw SystemError("rename", log, errno: errno) }
    if !keepsOld || rename(old, next) != 0 { spare = nil }
    try syncDirectory()
  }

  private func syncDirectory() throws(SystemError) {
    guard fsync(directory?.raw ?? -1) == 0 else { throw SystemError("fsync", folder, errno: errno) }
  }

  private func write(_ bytes: [UInt8], at offset: Int) throws(SystemError) {
    var done = 0
    while done < bytes.count {
      let count = bytes[done...].withUnsafeBytes { pwrite(file?.raw ?? -1, $0.baseAddress, $0.count, offset + done) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw SystemError("write", folder + "/log", errno: errno) }
      done += count
    }
  }
}

extension Record {
  fileprivate var estimatedBytes: Int {
    guard case .body(let batch) = self else { return 1024 }
    return batch.payloadBytes + 256 * (batch.requests.count + 1)
  }
}
