import System
import Glibc

/// A trace file that is open for appending.
final class OpenTrace: Sendable {
  let place: TracePlace
  private let path: String
  private let descriptor: FileDescriptor

  init(_ path: String, _ flags: Int32, _ place: TracePlace) throws(SystemError) {
    self.path = path
    self.place = place
    descriptor = try .open(path, flags, mode: 0o600)
  }

  /// Whether the file still exists, since it may have been deleted while it was open.
  var isThere: Bool {
    var status = stat()
    return fstat(descriptor.raw, &status) == 0 && status.st_nlink > 0
  }

  /// Appends lines atomically.
  func append(_ bytes: [UInt8]) throws(SystemError) {
    do { try descriptor.appendWhole(bytes) } catch { throw SystemError(error.call, path, errno: error.errno) }
  }
}

/// Frequently written trace files, kept open so that each write costs a single system call.
struct OpenTraces {
  /// Files that are not written for this long are closed, in seconds.
  static let unusedMax = 10

  private var files: [String: (file: OpenTrace, usedAt: Int)] = [:]
  private let countMax: Int
  private var now = 0
  private var closedAt = 0

  /// - Parameter countMax: maximum number of open files; default is a quarter of the process's file descriptor limit.
  init(countMax: Int? = nil) {
    var limit = rlimit()
    getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    self.countMax = countMax ?? Int(clamping: min(limit.rlim_cur / 4, 1 << 14))
  }

  var count: Int { files.count }

  /// The open file of an automaton, if it is the given one.
  mutating func file(_ id: String, _ place: TracePlace) -> OpenTrace? {
    guard let (file, _) = files[id], file.place == place, file.isThere else { return nil }
    files[id]?.usedAt = now
    return file
  }

  /// Keeps a file open if the limit allows it.
  mutating func keep(_ id: String, _ file: OpenTrace) {
    guard files.count < countMax else { return }
    files[id] = (file, now)
  }

  mutating func close(_ id: String) { files[id] = nil }

  /// Closes files that have not been written for a while; called before each round of writes.
  mutating func closeUnused() {
    now = Int(SystemClock.coarse / 1_000_000_000)
    guard now - closedAt >= OpenTraces.unusedMax else { return }
    closedAt = now
    files = files.filter { now - $0.value.usedAt < OpenTraces.unusedMax }
  }
}
