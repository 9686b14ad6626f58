import Glibc

/// An open file descriptor; closed when it goes out of scope.
public struct FileDescriptor: ~Copyable, Sendable {
  public let raw: Int32

  /// Takes ownership of `raw`.
  public init(owning raw: Int32) {
    self.raw = raw
  }

  deinit {
    close(raw)
  }

  /// Gives up ownership: the caller closes the descriptor.
  public consuming func release() -> Int32 {
    let number = raw
    discard self
    return number
  }

  /// A second descriptor of the same open file.
  public func duplicate() throws(SystemError) -> FileDescriptor {
    let copy = fcntl(raw, F_DUPFD_CLOEXEC, 3)
    guard copy >= 0 else { throw SystemError("dup", errno: errno) }
    return FileDescriptor(owning: copy)
  }

  public func setBlocking(_ blocking: Bool) {
    let flags = fcntl(raw, F_GETFL)
    if flags >= 0 { _ = fcntl(raw, F_SETFL, blocking ? flags & ~O_NONBLOCK : flags | O_NONBLOCK) }
  }

  // MARK: Open

  public static func directory(_ path: String) throws(SystemError) -> FileDescriptor {
    try open(path, O_RDONLY | O_DIRECTORY)
  }

  public static func open(
    _ path: String, _ flags: Int32 = O_RDONLY, mode: UInt32 = 0o640
  ) throws(SystemError) -> FileDescriptor {
    try open(path, flags, mode, in: AT_FDCWD)
  }

  public func open(
    _ name: String, _ flags: Int32 = O_RDONLY, mode: UInt32 = 0o640
  ) throws(SystemError) -> FileDescriptor {
    try FileDescriptor.open(name, flags, mode, in: raw)
  }

  private static func open(
    _ path: String, _ flags: Int32, _ mode: UInt32, in folder: Int32
  ) throws(SystemError) -> FileDescriptor {
    let raw = openat(folder, path, flags | O_CLOEXEC, mode)
    guard raw >= 0 else { throw SystemError("open", path, errno: errno) }
    return FileDescriptor(owning: raw)
  }

  // MARK: Read and write

  /// Reads until the end of the file, at most `limit` bytes.
  public func readAll(limit: Int = 1 << 20) throws(SystemError) -> [UInt8] {
    var bytes: [UInt8] = []
    let failure: SystemError? = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 16384) { buffer in
      while bytes.count < limit {
        let got = read(raw, buffer.baseAddress, min(limit - bytes.count, buffer.count))
        if got == 0 { break }
        if got < 0, errno == EINTR { continue }
        if got < 0 { return SystemError("read", errno: errno) }
        bytes.append(contentsOf: buffer[..<got])
      }
      return nil
    }
    if let failure { throw failure }
    return bytes
  }

  /// Writes all bytes.
  public func writeAll(_ bytes: some Collection<UInt8>) throws(SystemError) {
    let result: SystemError? = Array(bytes).withUnsafeBytes { buffer in
      do throws(SystemError) { try writeAll(buffer) } catch { return error }
      return nil
    }
    if let result { throw result }
  }

  public func writeAll(_ bytes: UnsafeRawBufferPointer) throws(SystemError) {
    var done = 0
    try writeAll(bytes, done: &done)
  }

  /// Writes all bytes or none, so that a full disk leaves no half line.
  ///
  /// The file is open with `O_APPEND`, and has no other writer.
  public func appendWhole(_ bytes: [UInt8]) throws(SystemError) {
    var done = 0
    let failure: SystemError? = bytes.withUnsafeBytes { buffer in
      do throws(SystemError) { try writeAll(buffer, done: &done) } catch { return error }
      return nil
    }
    guard let failure else { return }
    if done > 0 { ftruncate(raw, lseek(raw, 0, SEEK_END) - done) }
    throw failure
  }

  private func writeAll(_ bytes: UnsafeRawBufferPointer, done: inout Int) throws(SystemError) {
    while done < bytes.count {
      let wrote = write(raw, bytes.baseAddress.map { $0 + done }, bytes.count - done)
      if wrote < 0, errno == EINTR { continue }
      if wrote < 0 { throw SystemError("write", errno: errno) }
      done += wrote
    }
  }
}
