import CLinux
import Glibc
import System

/// A file descriptor that can be sent in a message. It is closed when the last reference goes away.
public final class Descriptor: Sendable, Codable {
  public let raw: Int32

  private static let flags = SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue

  public init(owning raw: Int32) { self.raw = raw }

  /// Takes ownership of the result of a system call, or throws if the result is a negated error number.
  convenience init(result: Int32, of call: String) throws(SystemError) {
    guard result >= 0 else { throw SystemError(call, errno: -result) }
    self.init(owning: result)
  }

  deinit { close(raw) }

  public convenience init(from decoder: any Decoder) throws { throw ChildError("only a channel carries descriptors") }
  public func encode(to encoder: any Encoder) throws { throw ChildError("only a channel carries descriptors") }

  /// Returns a duplicate that the caller must close. The result is negative if no descriptors are left.
  public func duplicate() -> Int32 { clinux_duplicate(raw, 3) }

  /// Returns two connected non-blocking sockets.
  public static func pair() throws(SystemError) -> (Descriptor, Descriptor) {
    var ends: [Int32] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | flags), 0, &ends) == 0 else {
      throw SystemError("socketpair", errno: errno)
    }
    return (Descriptor(owning: ends[0]), Descriptor(owning: ends[1]))
  }

  /// Returns a Unix socket that is bound to a file with mode 0600, for a child that outlives the daemon. An existing
  /// file of that name is replaced.
  ///
  /// The child must call listen(2) itself, so that the next daemon learns its pid from the socket's peer credentials.
  public static func bound(to name: String, in folder: String) throws(SystemError) -> Descriptor {
    unlink("\(folder)/\(name)")
    let socket = try unixSocket(name, in: folder, clinux_bind)
    guard chmod("\(folder)/\(name)", 0o600) == 0 else { throw SystemError("chmod", name, errno: errno) }
    return socket
  }

  /// Creates a Unix socket, and binds or connects it to the file `name` in `folder`.
  static func unixSocket(_ name: String, in folder: String, _ bindOrConnect: (Int32, UnsafePointer<CChar>?) -> Int32)
    throws(SystemError) -> Descriptor
  {
    // The socket is addressed through /proc/self/fd, because the path of the folder may be too long for an address.
    let directory = try FileDescriptor.directory(folder)
    let raw = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | flags), 0)
    let socket = try Descriptor(result: raw < 0 ? -errno : raw, of: "socket")
    let status = "/proc/self/fd/\(directory.raw)/\(name)".withCString { bindOrConnect(raw, $0) }
    withExtendedLifetime(directory) {}
    guard status >= 0 else { throw SystemError("open", "\(folder)/\(name)", errno: -status) }
    return socket
  }

  // MARK: Blocking socket calls

  /// Blocks until one of the poll(2) events occurs or the time has passed. A time of -1 means no limit.
  public func wait(for events: Int32, milliseconds: Int32 = -1) {
    var request = pollfd(fd: raw, events: Int16(events), revents: 0)
    while poll(&request, 1, milliseconds) < 0, errno == EINTR {}
  }

  /// Blocks until data has arrived. Returns the number of bytes, or `nil` at the end of the stream or after an error.
  public func read(into buffer: UnsafeMutableRawBufferPointer) -> Int? {
    while true {
      let count = recv(raw, buffer.baseAddress, buffer.count, 0)
      if count > 0 { return count }
      guard count < 0, errno == EAGAIN || errno == EINTR else { return nil }
      wait(for: POLLIN)
    }
  }

  /// Blocks until all bytes are written. Returns `false` if that fails, for example because the reader is gone.
  public func write(_ bytes: UnsafeRawBufferPointer, with descriptors: [Descriptor] = []) -> Bool {
    var sentBytes = 0
    while let base = bytes.baseAddress, sentBytes < bytes.count {
      let rawDescriptors = sentBytes == 0 ? descriptors.map(\.raw) : []
      let count = clinux_send(
        raw, base + sentBytes, bytes.count - sentBytes, rawDescriptors, Int32(rawDescriptors.count))
      guard count > 0 || count == -Int(EAGAIN) else { return false }
      if count > 0 { sentBytes += count } else { wait(for: POLLOUT) }
    }
    withExtendedLifetime(descriptors) {}
    return true
  }
}
