import Glibc
import Synchronization
import System

/// Carries connections in both directions over one stream of bytes, between a daemon and a sandbox whose network it cannot
/// enter. Each connection has a window of its own, so a slow reader holds up no other. Neither end trusts the other.
public final class Bridge: Sendable {
  public enum End: UInt32, Sendable { case node, sandbox }

  public struct Broken: Error, CustomStringConvertible {
    public let description: String
  }

  /// Gives the socket for a connection that the other end opens to a port; `nil` refuses it.
  public typealias Acceptor = (_ port: UInt16) -> Int32?

  struct Request: Sendable {
    var socket: Int32
    var port: UInt16
    var done: @Sendable (_ isOpen: Bool) -> Void
  }

  private let end: End
  /// `nil` once it has ended.
  private let requests = Mutex<[Request]?>([])
  private let alarm: FileDescriptor
  private let trigger: FileDescriptor

  public init(_ end: End) throws(SystemError) {
    let (one, other) = try Self.socketPair()
    self.end = end
    alarm = FileDescriptor(owning: one)
    trigger = FileDescriptor(owning: other)
  }

  /// Two connected sockets that do not block.
  public static func socketPair() throws(SystemError) -> (Int32, Int32) {
    var ends: [Int32] = [-1, -1]
    let type = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    guard socketpair(AF_UNIX, type, 0, &ends) == 0 else { throw SystemError("socketpair", errno: errno) }
    return (ends[0], ends[1])
  }

  /// Joins a socket to a port of the other end. The socket is closed in any case.
  public func open(_ socket: Int32, to port: UInt16, done: @escaping @Sendable (_ isOpen: Bool) -> Void = { _ in }) {
    guard requests.withLock({ $0?.append(Request(socket: socket, port: port, done: done)) != nil }) else {
      close(socket)
      return done(false)
    }
    // If there is no room, it has been woken already.
    send(trigger.raw, [UInt8(0)], 1, 0)
  }

  /// Blocks until `input` ends, and then closes all connections. The process must ignore SIGPIPE.
  ///
  /// - Parameter acceptedMax: how many connections the other end may have open.
  public func run(input: Int32, output: Int32, acceptedMax: Int, accept: @escaping Acceptor) throws(Broken) {
    var streams = Streams(end, acceptedMax: acceptedMax, accept: accept)
    defer {
      for request in requests.withLock({ exchange(&$0, with: nil) }) ?? [] { streams.open(request) }
      streams.closeAll()
    }
    for raw in [input, output] { _ = fcntl(raw, F_SETFL, fcntl(raw, F_GETFL) | O_NONBLOCK) }
    var received: [UInt8] = []
    while true {
      let watched = streams.watched
      var polled =
        ([(input, POLLIN), (streams.outgoing.isEmpty ? -1 : output, POLLOUT), (alarm.raw, POLLIN)]
        + watched.map { ($0.socket, $0.events) }).map { pollfd(fd: $0, events: Int16($1), revents: 0) }
      guard poll(&polled, nfds_t(polled.count), -1) > 0 else { continue }
      for (stream, result) in zip(watched, polled.dropFirst(3)) where result.revents != 0 { streams.serve(stream.id) }
      if polled[2].revents != 0 {
        _ = Streams.read(alarm.raw, upTo: 4096)
        for request in requests.withLock({ exchange(&$0, with: []) }) ?? [] { streams.open(request) }
      }
      if polled[0].revents != 0 {
        guard let bytes = Streams.read(input, upTo: 64 << 10) else { return }
        received += bytes
        for frame in try Frame.take(from: &received) { try streams.take(frame) }
      }
      guard Streams.write(&streams.outgoing, to: output) != nil else { return }
    }
  }
}
