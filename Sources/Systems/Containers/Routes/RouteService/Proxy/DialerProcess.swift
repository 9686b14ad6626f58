import CLinux
import Confinement
import Dialer
import Glibc
import Linux
import Node

/// From the daemon to the dialer.
struct DialerSetup: Codable, Sendable {
  /// It leads to the proxy, which uses it as a ``Connector``.
  var socket: Descriptor
  var pool: String
}

extension Role {
  /// Connects the proxy, which cannot open sockets, to the proxies of other nodes and to nothing else. It ends with the
  /// proxy, not with the daemon.
  public static let dialer = Role("dialer", calls: .network) { daemon in
    var setup: DialerSetup?
    daemon.serve { (message: DialerSetup, _) in
      setup = message
      daemon.close()
    }
    guard let proxy = setup?.socket, let pool = IPNetwork(setup?.pool ?? "") else { return }
    var index: UInt8 = 0
    while withUnsafeMutableBytes(of: &index, proxy.read) != nil, index < 1 << Overlay.nodeBits {
      let socket = Descriptor(owning: Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0))
      let address = Overlay.range(Int(index), of: pool).address(1).address
      let isBegun = clinux_connect_address(socket.raw, address, 4, Overlay.relayPort) == 0
      guard withUnsafeBytes(of: index, { proxy.write($0, with: isBegun ? [socket] : []) }) else { return }
    }
  }
}
