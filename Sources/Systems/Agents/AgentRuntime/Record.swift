import Bytes
import CAgent
import Glibc
import JSON
import Synchronization
import System

/// Everything that has happened to an agent: lines of JSON that are only appended.
///
/// A line begins with `seq` and ends with `hash`: the SHA-256 of the previous hash in hexadecimal, followed by the line up
/// to `,"hash"`.
public final class Record: Sendable {
  /// The end of an entry.
  struct Head: Equatable {
    var seq: Int64 = 0
    var hash = String(repeating: "0", count: 64)
    var offset = 0

    fileprivate var ending: [UInt8] { Array(",\"hash\":\"\(hash)\"}".utf8) }

    fileprivate func followed(by body: some Collection<UInt8>, seq: Int64) -> Head {
      let bytes = Array(hash.utf8) + body
      var digest = [UInt8](repeating: 0, count: 32)
      cagent_sha256(bytes, bytes.count, &digest)
      return Head(seq: seq, hash: Hex.encode(digest), offset: offset + body.count + Record.endingBytes + 1)
    }
  }

  private static let endingBytes = Head().ending.count
  /// Lets an agent that has filled its disk be told to clean up.
  private static let reservedBytes = 1 << 20

  let path: String
  private let file: FileDescriptor
  private let written = Mutex(Head())
  private let syncedOffset = Mutex(0)
  private let followers = Mutex<[Int32: Signal]>([:])

  init(_ path: String, flags: Int32 = O_RDWR | O_CREAT | O_APPEND) throws {
    self.path = path
    file = try FileDescriptor.open(path, flags, mode: 0o600)
  }

  var head: Head { written.withLock { $0 } }
  private var size: Int { lseek(file.raw, 0, SEEK_END) }

  /// Whether an entry ends exactly so.
  func has(_ head: Head) -> Bool {
    (try? read(at: head.offset - Self.endingBytes - 1, count: Self.endingBytes + 1)) == head.ending + [10]
  }

  /// Reads the entries after `start`. What follows the last sound one is moved to a file beside the record.
  ///
  /// - Returns: that file.
  func recover(from start: Head, _ take: (JSON) -> Void) throws -> String? {
    let head = try scan(from: start, take)
    written.withLock { $0 = head }
    if size == 0 { cagent_reserve(file.raw, 0, 2 * Self.reservedBytes) }
    guard head.offset < size else { return nil }
    // Half a line was never sent to anybody, and the disk may be too full for a copy.
    if size - head.offset < Lines.bytesMax, try lines(from: head.offset, to: size).isEmpty,
      ftruncate(file.raw, head.offset) == 0
    {
      return nil
    }
    let aside = "\(path).damaged-\(SystemClock.wall)"
    let copy = try FileDescriptor.open(aside, O_WRONLY | O_CREAT)
    for offset in stride(from: head.offset, to: size, by: 65_536) { try copy.writeAll(read(at: offset, count: 65_536)) }
    guard fsync(copy.raw) == 0, ftruncate(file.raw, head.offset) == 0 else {
      throw SystemError("repair", path, errno: errno)
    }
    return aside
  }

  /// - Returns: a sentence about a record that is sound.
  public static func verify(_ path: String) throws -> String {
    let record = try Record(path, flags: O_RDONLY)
    let size = record.size
    let head = try record.scan(from: Head()) { _ in }
    if head.offset < size {
      throw Failure("\(path): the chain is broken after seq \(head.seq), at byte \(head.offset)")
    }
    return "intact up to seq \(head.seq), hash \(head.hash)"
  }

  private func scan(from start: Head, _ take: (JSON) -> Void) throws -> Head {
    var head = start
    while case let batch = try lines(from: head.offset, to: size), !batch.isEmpty {
      for line in batch {
        let next = head.followed(by: line.dropLast(Self.endingBytes), seq: Self.seq(of: line))
        guard next.seq > head.seq, line.suffix(Self.endingBytes) == next.ending[...], let entry = try? Self.entry(line)
        else { return head }
        take(entry)
        head = next
      }
    }
    return head
  }

  /// An entry holds JSON from outside some levels down.
  static func entry(_ line: [UInt8]) throws -> JSON {
    try JSON.parse(line, limits: JSONLimits(depthMax: 96, sizeMax: .max))
  }

  private static func seq(of line: [UInt8]) -> Int64 {
    Int64(line.dropFirst(#"{"seq":"#.count).prefix(20).prefix { $0 != 44 }.text) ?? 0
  }

  /// - Returns: the entry with its number and time.
  func append(_ fields: JSON, seqAtLeast floor: Int64 = 0) throws -> JSON {
    defer { followers.withLock { for signal in $0.values { signal.raise() } } }
    return try written.withLock { head in
      let seq = max(head.seq + 1, floor)
      let own: JSONObject = ["seq": .integer(seq), "time": .integer(SystemClock.wall / 1_000_000)]
      let entry = JSON.object(JSONObject(uniqueMembers: own.members + (fields.objectValue?.members ?? [])))
      let body = entry.bytes().dropLast()
      guard body.count < Lines.bytesMax / 2 else {
        throw Failure("an entry of \(body.count) bytes is too large", code: "internal_error")
      }
      let next = head.followed(by: body, seq: seq)
      do { try file.appendWhole(body + next.ending + [10]) } catch {
        // Nothing may follow half a line; a new start repairs it.
        if size != head.offset { exit(1) }
        throw Failure("the record cannot be written: \(error)", code: "internal_error")
      }
      if next.offset / Self.reservedBytes > head.offset / Self.reservedBytes {
        cagent_reserve(file.raw, next.offset, 2 * Self.reservedBytes)
      }
      head = next
      return entry
    }
  }

  /// Returns when the record is on the disk up to there. Callers at the same time share one write.
  func sync(upTo offset: Int? = nil) throws {
    try syncedOffset.withLock { synced in
      let end = head.offset
      guard synced < offset ?? end else { return }
      if fdatasync(file.raw) != 0 { throw SystemError("write", path, errno: errno) }
      synced = end
    }
  }

  func syncFileSystem() throws {
    if cagent_sync_file_system(file.raw) != 0 { throw SystemError("write", "the agent's disk", errno: errno) }
  }

  // MARK: Readers

  /// The signal is raised for each new entry.
  func setFollowing(_ isFollowing: Bool, _ signal: Signal) {
    followers.withLock { $0[signal.descriptor.raw] = isFollowing ? signal : nil }
  }

  /// Some whole lines; at least one if there is one.
  func lines(from start: Int, to end: Int) throws -> [[UInt8]] {
    var splitter = Lines()
    for offset in stride(from: start, to: min(end, start + Lines.bytesMax), by: 32_768) {
      let lines = try splitter.add(read(at: offset, count: min(32_768, end - offset)))
      if !lines.isEmpty { return lines }
    }
    return []
  }

  /// Where the first entry with a higher number begins.
  func offset(after seq: Int64) throws -> Int {
    let head = head
    if seq >= head.seq { return head.offset }
    /// The first start of a line that is not before the position.
    func start(_ position: Int) throws -> Int {
      position == 0 ? 0 : position + (try lines(from: position - 1, to: head.offset).first?.count ?? 0)
    }
    var (low, high) = (0, head.offset)
    while low < high {
      let middle = (low + high) / 2
      let line = try start(middle)
      if try line >= head.offset || Self.seq(of: read(at: line, count: 32)) > seq {
        high = middle
      } else {
        low = line + 1
      }
    }
    return try start(low)
  }

  private func read(at offset: Int, count: Int) throws -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: count) { buffer, used in
      let got = pread(file.raw, buffer.baseAddress, count, offset)
      if got < 0 { throw SystemError("read", path, errno: errno) }
      used = got
    }
  }
}
