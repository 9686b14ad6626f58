import Crypto
import Glibc
import System

/// The shared files on this control plane's disk, by their paths below the state. Blocks.
struct StateFiles: Sendable {
  /// Differs when a file has been replaced.
  struct Stamp: Sendable, Equatable {
    var inode: UInt64
    var size: Int
    var changedAt: [Int]
    var mode: UInt32
  }

  let state: String
  /// Of files and folders.
  let paths: [String]

  func isInFolder(_ path: String) -> Bool { paths.contains { path.hasPrefix($0 + "/") } }

  func stamps() throws(SystemError) -> [String: Stamp] {
    var (stamps, open) = ([String: Stamp](), paths)
    while let path = open.popLast() {
      var status = stat()
      guard stat("\(state)/\(path)", &status) == 0 else {
        guard errno == ENOENT else { throw SystemError("stat", "\(state)/\(path)", errno: errno) }
        continue
      }
      if status.st_mode & S_IFMT == S_IFDIR {
        // Without those that are being written.
        open += try Files.names(in: "\(state)/\(path)").filter { !$0.hasSuffix(".tmp") && !$0.hasSuffix(".new") }
          .map { "\(path)/\($0)" }
      } else {
        stamps[path] = Stamp(
          inode: UInt64(status.st_ino), size: status.st_size,
          changedAt: [status.st_ctim.tv_sec, status.st_ctim.tv_nsec], mode: status.st_mode & 0o666)
      }
    }
    return stamps
  }

  /// `nil`: it does not exist.
  func read(_ path: String) throws(SystemError) -> Secret? {
    try Files.readIfPresent("\(state)/\(path)", limit: .max).map { Secret($0) }
  }

  func write(_ content: Secret, to path: String, mode: UInt32) throws {
    let file = "\(state)/\(path)"
    if let slash = file.lastIndex(of: "/") { try Files.makeDirectories(String(file[..<slash]), mode: 0o700) }
    try content.withBytes { try ProtectedFile.write($0, to: file, mode: mode) }
  }

  func remove(_ path: String) throws(SystemError) { try Files.removeTree("\(state)/\(path)") }
}

extension String {
  func isAtOrBelow(_ path: String) -> Bool { self == path || hasPrefix(path + "/") }
}
