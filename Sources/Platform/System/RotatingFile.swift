import Glibc

/// An append-only log with mode 0600 that rotates by size, from `path` to `path.1` and so on.
public struct RotatingFile: ~Copyable, Sendable {
  /// The paths of all files of the log, the newest first.
  public let paths: [String]
  private let sizeMax: Int
  private var file: FileDescriptor
  /// Whether a rotation has renamed the files, but could not open the new one.
  private var awaitsNewFile = false
  /// The function that opens the next file. Tests replace it with one that fails.
  var openFile: @Sendable (String) throws(SystemError) -> FileDescriptor = RotatingFile.open

  public init(_ path: String, sizeMax: Int, fileCountMax: Int) throws(SystemError) {
    precondition(fileCountMax >= 2, "a log rotates between at least two files")
    file = try Self.open(path)
    paths = [path] + (1..<fileCountMax).map { "\(path).\($0)" }
    self.sizeMax = sizeMax
  }

  @Sendable static func open(_ path: String) throws(SystemError) -> FileDescriptor {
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
    if awaitsNewFile || (currentLength > 0 && currentLength + bytes.count > sizeMax) { rotate() }
    try file.appendWhole(bytes)
  }

  private mutating func rotate() {
    if !awaitsNewFile {
      for (newer, older) in zip(paths, paths.dropFirst()).reversed() { rename(newer, older) }
      awaitsNewFile = true
    }
    // If no new file can be opened, for example because descriptors have run out, the old file keeps growing.
    guard let next = try? openFile(paths[0]) else { return }
    file = next
    awaitsNewFile = false
  }
}
