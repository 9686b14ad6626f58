import Dispatch
import Glibc
import JSON
import Model
import Synchronization
import System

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
  private let file: Mutex<RotatingFile>
  /// The newest file first.
  let paths: [String]

  init(path: String, sizeMax: Int, fileCountMax: Int) throws(APIError) {
    let opened: RotatingFile
    do { opened = try RotatingFile(path, sizeMax: sizeMax, fileCountMax: fileCountMax) } catch {
      throw APIError(.unavailable, "audit file \(path): \(String(cString: strerror(error.errno)))")
    }
    opened.cutUnfinishedLine()
    paths = opened.paths
    file = Mutex(opened)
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
    do { try file.withLock { try $0.append(bytes) } } catch {
      // A full disk must not stop the daemon: the next line that can be written reports how many are missing.
      pending.withLock { $0.lostCount += taken.lines.count + taken.lostCount }
    }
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
}
