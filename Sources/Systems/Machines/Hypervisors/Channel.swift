import CLinux
import Glibc
import Linux
import System

/// The sockets of one hypervisor process.
public struct Sockets: Sendable {
  /// ``Jailed/sockets`` as the daemon sees it.
  public let directory: String
  /// False once there is no point in waiting: the process has ended.
  public let isAlive: @Sendable () -> Bool

  public init(directory: String, isAlive: @escaping @Sendable () -> Bool) {
    self.directory = directory
    self.isAlive = isAlive
  }

  /// Waits until the socket accepts connections.
  public func connect(_ name: String) throws -> Channel {
    let deadline = ContinuousClock.now + Channel.patience
    while true {
      let socket = Glibc.socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
      guard socket >= 0 else { throw SystemError("socket", errno: errno) }
      let channel = Channel(owning: socket)
      // A link in its place could lead to any socket of the node.
      if let file = try? FileDescriptor.open("\(directory)/\(name)", Self.onlyPath | O_NOFOLLOW) {
        if clinux_connect(socket, "/proc/self/fd/\(file.raw)") == 0 { return channel }
      }
      guard isAlive() else { throw MachineError("the hypervisor has exited") }
      guard .now < deadline else { throw MachineError("the hypervisor does not listen on its socket \(name)") }
      usleep(1000)
    }
  }

  /// `O_PATH`, which Glibc does not export.
  private static let onlyPath: Int32 = 0o10_000_000
}

/// A stream socket whose calls block until a deadline.
public final class Channel {
  public static let patience = Duration.seconds(60)
  private static let lineBytesMax = 65_536

  public let descriptor: FileDescriptor
  /// For all calls together.
  public var deadline = ContinuousClock.now + patience

  public init(owning socket: Int32) {
    descriptor = FileDescriptor(owning: socket)
    descriptor.setBlocking(false)
  }

  /// False once the peer has closed it.
  public var isOpen: Bool {
    var polled = pollfd(fd: descriptor.raw, events: 0, revents: 0)
    return poll(&polled, 1, 0) == 0
  }

  /// - Parameter descriptors: passed along with the first byte.
  public func write(_ bytes: [UInt8], descriptors: [Int32] = []) throws {
    var rest = bytes[...]
    while !rest.isEmpty {
      try wait(for: POLLOUT)
      let passed = rest.count == bytes.count ? descriptors : []
      let count = rest.withUnsafeBytes {
        clinux_send(descriptor.raw, $0.baseAddress, $0.count, passed, Int32(passed.count))
      }
      if count < 0, count != -Int(EAGAIN) { throw MachineError("the connection was closed") }
      rest = rest.dropFirst(max(0, count))
    }
  }

  /// 1 to `limit` bytes.
  public func read(upTo limit: Int, peeks: Bool = false) throws -> [UInt8] {
    try wait(for: POLLIN)
    let bytes = [UInt8](unsafeUninitializedCapacity: limit) { buffer, count in
      count = max(0, recv(descriptor.raw, buffer.baseAddress, limit, peeks ? Int32(MSG_PEEK) : 0))
    }
    guard !bytes.isEmpty else { throw MachineError("the connection was closed") }
    return bytes
  }

  /// Without the newline; nothing after it is taken from the socket. Of a very long line only the end is returned.
  public func readLine() throws -> [UInt8] {
    var line: [UInt8] = []
    while line.last != 10 {
      let waiting = try read(upTo: 4096, peeks: true)
      line =
        line.suffix(Self.lineBytesMax) + (try read(upTo: waiting.firstIndex(of: 10).map { $0 + 1 } ?? waiting.count))
    }
    return line.dropLast()
  }

  private func wait(for events: Int32) throws {
    var polled = pollfd(fd: descriptor.raw, events: Int16(events), revents: 0)
    while .now < deadline {
      if poll(&polled, 1, Int32(max(0, (deadline - .now) / .milliseconds(1))) + 1) > 0 { return }
    }
    throw MachineError("there was no answer in time")
  }
}
