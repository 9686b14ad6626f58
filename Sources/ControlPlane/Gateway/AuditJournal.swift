import Dispatch
import Glibc
import JSON
import Model
import Synchronization

/// A log of lines in files with mode 0600 that rotate by size.
///
/// Lines are written in order on a separate queue. The queue is bounded; when the disk is too slow or full, dropped
/// lines are counted, and the next written line reports their number. There are no partial lines: a failed write is
/// truncated.
final class AuditJournal: Sendable {
  static let queueCountMax = 16_384

  private struct Pending {
    var lines: [@Sendable () -> JSON] = []
    var lostCount = 0
  }

  private let pending = Mutex(Pending())
  private let writing = DispatchQueue(label: "aether.audit")
  private let output: Output
  /// The newest file first.
  let paths: [String]

  init(path: String, sizeMax: Int, fileCountMax: Int) throws(APIError) {
    guard let output = Output(path: path, sizeMax: sizeMax, fileCountMax: fileCountMax) else {
      throw APIError(.unavailable, "audit file \(path): \(String(cString: strerror(errno)))")
    }
    self.output = output
    paths = (0..<max(1, fileCountMax)).map { $0 == 0 ? path : "\(path).\($0)" }
  }

  /// - Parameter line: created on the writing queue.
  func add(_ line: @escaping @Sendable () -> JSON) {
    let isFirst = pending.withLock { pending in
      guard pending.lines.count < AuditJournal.queueCountMax else {
        pending.lostCount += 1
        return false
      }
      pending.lines.append(line)
      return pending.lines.count == 1
    }
    if isFirst { writing.async { self.drain() } }
  }

  /// Counts a line that is not written. The number is reported within a second.
  func leaveOut() {
    let isFirst = pending.withLock { pending in
      pending.lostCount += 1
      return pending.lostCount == 1
    }
    if isFirst { writing.asyncAfter(deadline: .now() + 1) { self.drain() } }
  }

  /// Writes all queued lines. Blocks until that is done.
  func flush() { writing.sync { drain() } }

  private func drain() {
    let taken = pending.withLock { pending in
      defer { pending = Pending() }
      return pending
    }
    guard taken.lostCount > 0 || !taken.lines.isEmpty else { return }
    var bytes: [UInt8] = []
    if taken.lostCount > 0 {
      AuditJournal.write(
        ["time": .string(Timestamp.now().description), "lost": .integer(Int64(taken.lostCount))], to: &bytes)
    }
    for line in taken.lines { AuditJournal.write(line(), to: &bytes) }
    guard !output.append(bytes) else { return }
    // A full disk must not stop the daemon: the next line that can be written reports how many are missing.
    pending.withLock { $0.lostCount += taken.lines.count + taken.lostCount }
  }

  /// Appends a line of plain text. Characters that some programs treat as line ends, or that change how text is
  /// displayed, are escaped.
  static func write(_ line: JSON, to output: inout [UInt8]) {
    let bytes = line.bytes()
    if bytes.allSatisfy({ $0 < 0x80 }) {
      output += bytes
    } else {
      for scalar in String(decoding: bytes, as: UTF8.self).unicodeScalars {
        switch scalar.value {
        case 0x80...0x9F, 0x200E...0x200F, 0x2028...0x202E, 0x2066...0x2069:
          let digits = String(scalar.value, radix: 16)
          output += "\\u\(String(repeating: "0", count: 4 - digits.count))\(digits)".utf8
        default: output += String(scalar).utf8
        }
      }
    }
    output.append(0x0A)
  }

  /// The file. Used on the log's queue only.
  private final class Output: @unchecked Sendable {
    // Sendable: used on the serial queue `writing` only.
    private let path: String
    private let sizeMax: Int
    private let fileCountMax: Int
    private var descriptor: Int32

    init?(path: String, sizeMax: Int, fileCountMax: Int) {
      self.path = path
      self.sizeMax = sizeMax
      self.fileCountMax = fileCountMax
      descriptor = Output.open(path)
      if descriptor < 0 { return nil }
    }

    deinit { close(descriptor) }

    private static func open(_ path: String) -> Int32 {
      let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
      if descriptor >= 0 { cutUnfinishedLine(descriptor) }
      return descriptor
    }

    /// Removes an incomplete last line, which a killed daemon may have left.
    private static func cutUnfinishedLine(_ descriptor: Int32) {
      var end = length(descriptor)
      var byte: UInt8 = 0
      while end > 0, pread(descriptor, &byte, 1, end - 1) == 1, byte != 0x0A { end -= 1 }
      if end < length(descriptor) { ftruncate(descriptor, end) }
    }

    private static func length(_ descriptor: Int32) -> Int {
      var status = stat()
      return fstat(descriptor, &status) == 0 ? Int(status.st_size) : 0
    }

    /// - Returns: true if everything was written, false if nothing was.
    func append(_ bytes: [UInt8]) -> Bool {
      rotateIfNeeded(adding: bytes.count)
      let start = Output.length(descriptor)
      var offset = 0
      while offset < bytes.count {
        let count = bytes.withUnsafeBytes { bytes in
          Glibc.write(descriptor, bytes.baseAddress?.advanced(by: offset), bytes.count - offset)
        }
        if count > 0 {
          offset += count
        } else if errno != EINTR {
          ftruncate(descriptor, start)
          return false
        }
      }
      return true
    }

    private func rotateIfNeeded(adding count: Int) {
      let length = Output.length(descriptor)
      guard length > 0, length + count > sizeMax else { return }
      for index in stride(from: fileCountMax - 1, through: 1, by: -1) {
        rename(index == 1 ? path : "\(path).\(index - 1)", "\(path).\(index)")
      }
      let next = Output.open(path)
      guard next >= 0 else { return }
      close(descriptor)
      descriptor = next
    }
  }
}
