import Glibc

/// An append-only log with mode 0600 that rotates by size, from `path` to `path.1` and so on.
public struct RotatingFile: ~Copyable, Sendable {
  /// The paths of all files of the log, the newest first.
  public let paths: [String]
  private let sizeMax: Int
  private var file: FileDescriptor

  public init(_ path: String, sizeMax: Int, fileCountMax: Int) throws(SystemError) {
    file = try Self.open(path)
    paths = [path] + (1..<max(1, fileCountMax)).map { "\(path).\($0)" }
    self.sizeMax = sizeMax
  }

  private static func open(_ path: String) throws(SystemError) -> FileDescriptor {
    try .open(path, O_RDWR | O_CREAT | O_APPEND, mode: 0o600)
  }

  private var length: Int { lseek(file.raw, 0, SEEK_END) }

  /// Removes what follows the last line feed, which a killed writer may have left.
  public func cutUnfinishedLine() {
    var end = length
    var byte: UInt8 = 0
    while end > 0, pread(file.raw, &byte, 1, end - 1) == 1, byte != 0x0A { end -= 1 }
    if end < length { ftruncate(file.raw, end) }
  }

  /// Appends either all of the bytes or none. They are never split between two files.
  public mutating func append(_ bytes: [UInt8]) throws(SystemError) {
    let currentLength = length
    if currentLength > 0, currentLength + bytes.count > sizeMax { rotate() }
    try file.appendWhole(bytes)
  }

  private mutating func rotate() {
    for (newer, older) in zip(paths, paths.dropFirst()).reversed() { rename(newer, older) }
    // If no new file can be opened, for example because descriptors have run out, the old file keeps growing.
    if let next = try? Self.open(paths[0]) { file = next }
  }
}
