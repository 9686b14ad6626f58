import CLinux
import Dialer
import Glibc
import Node

/// A TCP connection attempt through the tunnel that tests whether a node is up. The node's kernel answers, so its
/// daemon and its proxy may be down.
final class PeerProbe {
  private let socket: Int32
  /// The result of starting the connection: 0, or a negated `errno`.
  private let status: Int32

  init(_ range: IPNetwork) {
    socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
    status = socket < 0 ? -errno : clinux_connect_address(socket, range.address(1).address, 4, Overlay.relayPort)
  }

  deinit { if socket >= 0 { close(socket) } }

  /// Whether the peer has accepted or refused the connection by now.
  var isAnswered: Bool {
    var polled = pollfd(fd: socket, events: Int16(POLLOUT), revents: 0)
    var error = -status
    var size = socklen_t(MemoryLayout<Int32>.size)
    if status == 0 {
      guard poll(&polled, 1, 0) > 0, getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) == 0 else { return false }
    }
    return error == 0 || error == ECONNREFUSED
  }
}
