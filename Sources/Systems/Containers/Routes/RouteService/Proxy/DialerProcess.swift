import CLinux
import Confinement
import Dialer
import Glibc
import Linux
import Node

/// The only message that the daemon sends to the dialer.
struct DialerSetup: Codable, Sendable {
  /// The socket to the proxy, which uses the other end as a ``Connector``.
  var socket: Descriptor
  /// The cluster's address pool in CIDR notation.
  var pool: String
}

extension Role {
  /// The child process that opens connections for the proxy, which cannot create sockets. It connects to the proxies of
  /// other nodes and to nothing else. It exits with the proxy, not with the daemon.
  public static let dialer = Role("dialer", calls: .network) { daemon in
    var setup: DialerSetup?
    daemon.serve { (message: DialerSetup, _) in
      setup = message
      daemon.close()
    }
    guard let proxy = setup?.socket, let pool = IPNetwork(setup?.pool ?? "") else { return }
    // Each request is one byte, the index of a node. The reply repeats it and carries a socket.
    var index: UInt8 = 0
    while withUnsafeMutableBytes(of: &index, proxy.read) != nil, index < 1 << Overlay.nodeBits {
      let socket = Descriptor(owning: Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0))
      let address = Overlay.range(Int(index), of: pool).address(1).address
      let isConnecting = clinux_connect_address(socket.raw, address, 4, Overlay.relayPort) == 0
      guard withUnsafeBytes(of: index, { proxy.write($0, with: isConnecting ? [socket] : []) }) else { return }
    }
  }
}
