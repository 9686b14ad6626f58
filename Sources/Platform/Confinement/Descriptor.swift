import CLinux
import Glibc
import System

/// An open file that can be part of a message; closed with the last reference.
public final class Descriptor: Sendable, Codable {
  public let raw: Int32

  private static let flags = SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue

  public init(owning raw: Int32) { self.raw = raw }

  convenience init(result: Int32, of call: String) throws(SystemError) {
    guard result >= 0 else { throw SystemError(call, errno: -result) }
    self.init(owning: result)
  }

  deinit { close(raw) }

  public convenience init(from decoder: any Decoder) throws { throw ChildError("only a channel carries descriptors") }
  public func encode(to encoder: any Encoder) throws { throw ChildError("only a channel carries descriptors") }

  /// For an owner that closes it; negative if there are no descriptors left.
  public func duplicate() -> Int32 { clinux_duplicate(raw, 3) }

  /// Two connected sockets that do not block.
  public static func pair() throws(SystemError) -> (Descriptor, Descriptor) {
    var ends: [Int32] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | flags), 0, &ends) == 0 else {
      throw SystemError("socketpair", errno: errno)
    }
    return (Descriptor(owning: ends[0]), Descriptor(owning: ends[1]))
  }

  /// For a child that outlives the daemon. It calls listen(2) itself, from which the next daemon learns its pid.
  public static func bound(to name: String, in folder: String) throws(SystemError) -> Descriptor {
    unlink("\(folder)/\(name)")
    let socket = try unixSocket(name, in: folder, clinux_bind)
    guard chmod("\(folder)/\(name)", 0o600) == 0 else { throw SystemError("chmod", name, errno: errno) }
    return socket
  }

  static func unixSocket(_ name: String, in folder: String, _ use: (Int32, UnsafePointer<CChar>?) -> Int32)
    throws(SystemError) -> Descriptor
  {
    // The path of the folder may be too long for an address.
    let directory = try FileDescriptor.directory(folder)
    let raw = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | flags), 0)
    let socket = try Descriptor(result: raw < 0 ? -errno : raw, of: "socket")
    let status = "/proc/self/fd/\(directory.raw)/\(name)".withCString { use(raw, $0) }
    withExtendedLifetime(directory) {}
    guard status >= 0 else { throw SystemError("open", "\(folder)/\(name)", errno: -status) }
    return socket
  }

  // MARK: Sockets, for threads that may block

  public func wait(for events: Int32, milliseconds: Int32 = -1) {
    var wanted = pollfd(fd: raw, events: Int16(events), revents: 0)
    while poll(&wanted, 1, milliseconds) < 0, errno == EINTR {}
  }

  /// - Returns: the number of bytes; `nil` at the end.
  public func read(into buffer: UnsafeMutableRawBufferPointer) -> Int? {
    while true {
      let count = recv(raw, buffer.baseAddress, buffer.count, 0)
      if count > 0 { return count }
      guard count < 0, errno == EAGAIN || errno == EINTR else { return nil }
      wait(for: POLLIN)
    }
  }

  /// - Returns: false if the reader is gone.
  public func write(_ bytes: UnsafeRawBufferPointer, with descriptors: [Descriptor] = []) -> Bool {
    var done = 0
    while let base = bytes.baseAddress, done < bytes.count {
      let passed = done == 0 ? descriptors.map(\.raw) : []
      let count = clinux_send(raw, base + done, bytes.count - done, passed, Int32(passed.count))
      guard count > 0 || count == -Int(EAGAIN) else { return false }
      if count > 0 { done += count } else { wait(for: POLLOUT) }
    }
    withExtendedLifetime(descriptors) {}
    return true
  }
}
