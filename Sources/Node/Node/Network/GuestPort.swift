import Glibc
import Net

/// A loopback port of the node that is forwarded to `fe80::2` on the link to a guest, the address of Aurae's guests.
public struct GuestPort: Sendable {
  public let hostPort: UInt16
  private let proxy: ConnectionProxy

  /// The jail need not exist yet, and may be replaced.
  ///
  /// - Parameter hostPort: 0: the kernel chooses.
  public init(_ hostPort: UInt16, to port: UInt16, jail: String, node: NodeRuntime, loop: EventLoop) throws(NodeError) {
    let (listener, actual) = try BoundSocket.open(SOCK_STREAM, "127.0.0.1", hostPort)
    self.hostPort = actual
    proxy = ConnectionProxy(
      listener, loop: loop, open: { try await node.openSocket(cell: jail, family: AF_INET6) },
      connect: { Self.connect($0, port) })
  }

  public func close() { proxy.close() }

  private static func connect(_ raw: Int32, _ port: UInt16) -> Bool {
    guard setsockopt(raw, SOL_SOCKET, SO_BINDTODEVICE, GuestLink.tap, socklen_t(GuestLink.tap.utf8.count)) == 0 else {
      return false
    }
    var address = sockaddr_in6()
    (address.sin6_family, address.sin6_port) = (sa_family_t(AF_INET6), port.bigEndian)
    inet_pton(AF_INET6, "fe80::2", &address.sin6_addr)
    let status = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        Glibc.connect(raw, $0, socklen_t(MemoryLayout<sockaddr_in6>.size))
      }
    }
    return status == 0 || errno == EINPROGRESS
  }
}
