import CLinux
import Confinement
import Glibc
import System

/// The sockets in a cell's network on which its DNS queries arrive. The daemon opens them and keeps a copy, so that
/// queries wait there while `aether-names` is being replaced.
struct ResolverSockets: Codable, Sendable {
  /// SIOCGSKNS, which returns the network namespace of a socket.
  private static let namespaceRequest: UInt = 0x894C

  let datagrams: Descriptor
  let listener: Descriptor

  /// - Parameter namespace: A descriptor of the cell's network namespace.
  init(namespace: Int32, port: UInt16) throws(SystemError) {
    datagrams = try Self.open(SOCK_DGRAM, namespace, port)
    listener = try Self.open(SOCK_STREAM, namespace, port)
  }

  private static func open(_ type: __socket_type, _ namespace: Int32, _ port: UInt16) throws(SystemError) -> Descriptor
  {
    let raw = clinux_socket_in(namespace, AF_INET, Int32(type.rawValue | SOCK_NONBLOCK.rawValue), 0)
    if raw < 0 { throw SystemError("socket", errno: -raw) }
    var yes: Int32 = 1
    if type == SOCK_STREAM { setsockopt(raw, SOL_SOCKET, SO_REUSEADDR, &yes, 4) }
    var code = -clinux_bind_address(raw, CellResolver.address, 4, port)
    if code == 0, type == SOCK_STREAM, Glibc.listen(raw, 16) != 0 { code = errno }
    if code != 0 {
      Glibc.close(raw)
      throw SystemError("listen", "127.0.0.53:\(port) in the cell", errno: code)
    }
    return Descriptor(owning: raw)
  }

  /// Opens another socket in the cell's network, whose packets pass the same rules as those of its processes.
  func openSocket(_ kind: QuerySocketKind) throws(SystemError) -> Descriptor {
    // Asking the socket saves each cell a descriptor.
    let namespace = ioctl(datagrams.raw, Self.namespaceRequest)
    guard namespace >= 0 else { throw SystemError("ioctl", errno: errno) }
    defer { Glibc.close(namespace) }
    let raw = clinux_socket_in(namespace, kind.family, kind.type, 0)
    guard raw >= 0 else { throw SystemError("socket", errno: -raw) }
    return Descriptor(owning: raw)
  }
}
