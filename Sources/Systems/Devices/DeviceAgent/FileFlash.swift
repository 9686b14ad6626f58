import Flash
import Glibc
import System

/// Flash in a file that one process uses. Each operation is on the disk when it returns.
///
/// Bytes are stored inverted, so that what is erased is a hole and takes no space.
final class FileFlash: Flash {
  let size: Int
  let sectorSize: Int
  private let file: FileDescriptor

  /// Creates the file if there is none; only its owner can read it, since it holds the device's key.
  init(path: String, _ layout: FlashLayout) throws {
    (size, sectorSize) = (layout.size, layout.sectorSize)
    let file = try FileDescriptor.open(path, O_RDWR | O_CREAT | O_DSYNC | O_NOFOLLOW, mode: 0o600)
    guard flock(file.raw, LOCK_EX | LOCK_NB) == 0 else {
      throw AgentError(.inUse, "another process runs the device in \(path)")
    }
    let length = lseek(file.raw, 0, SEEK_END)
    guard length == 0 || length == size else { throw AgentError(.invalid, "\(path) is not the flash of a device") }
    guard ftruncate(file.raw, size) == 0, fchmod(file.raw, 0o600) == 0 else {
      throw SystemError("prepare", path, errno: errno)
    }
    self.file = file
  }

  func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FlashError) {
    guard offset >= 0, buffer.count <= size - offset else { throw .outOfRange }
    guard pread(file.raw, buffer.baseAddress, buffer.count, offset) == buffer.count else { throw .failed }
    for index in buffer.indices { buffer[index] = ~buffer[index] }
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(FlashError) {
    guard offset >= 0, bytes.count <= size - offset else { throw .outOfRange }
    try store(bytes.map { ~$0 }, at: offset)
  }

  func erase(sectorAt offset: Int) throws(FlashError) {
    guard offset >= 0, offset < size, offset.isMultiple(of: sectorSize) else { throw .outOfRange }
    let zeros = [UInt8](repeating: 0, count: sectorSize)
    var stored = zeros
    guard pread(file.raw, &stored, sectorSize, offset) == sectorSize else { throw .failed }
    if memcmp(stored, zeros, sectorSize) != 0 { try store(zeros, at: offset) }
  }

  private func store(_ bytes: [UInt8], at offset: Int) throws(FlashError) {
    guard pwrite(file.raw, bytes, bytes.count, offset) == bytes.count else { throw .failed }
  }
}

public struct AgentError: Error, Sendable, CustomStringConvertible {
  public enum Kind: Sendable { case invalid, inUse, notEnrolled, refused, unreachable, broken }

  public var kind: Kind
  public var description: String

  init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }
}
