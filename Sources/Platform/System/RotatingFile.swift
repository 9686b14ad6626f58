import Glibc

/// A log with mode 0600 that only grows at its end, and rotates by size: `path`, `path.1` and so on.
public struct RotatingFile: ~Copyable, Sendable {
  /// The newest file first.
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

  /// Writes all bytes to one file, or none.
  public mutating func append(_ bytes: [UInt8]) throws(SystemError) {
    let present = length
    if present > 0, present + bytes.count > sizeMax { rotate() }
    try file.appendWhole(bytes)
  }

  private mutating func rotate() {
    for (newer, older) in zip(paths, paths.dropFirst()).reversed() { rename(newer, older) }
    // Without a new file, such as when descriptors have run out, the old one grows on.
    if let next = try? Self.open(paths[0]) { file = next }
  }
}
