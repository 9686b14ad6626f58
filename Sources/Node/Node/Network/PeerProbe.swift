import CLinux
import Dialer
import Glibc

/// A TCP connection attempt through the tunnel that tests whether a node is up. The node's kernel answers, so its
/// daemon and its proxy may be down.
public final class PeerProbe {
  /// How long to wait for the answer. It is long enough to survive one lost packet.
  public static let timeout = Duration.milliseconds(1500)
  /// The number of unanswered probes in a row after which a node counts as down.
  public static let missesMax = 2

  private let socket: Int32
  /// The result of starting the connection: 0, or a negated `errno`.
  private let status: Int32

  /// - Parameters:
  ///   - range: The node's part of the cluster's pool.
  ///   - tunnel: The name of the tunnel's link. Without that link, nothing is sent.
  public init(_ range: IPNetwork, through tunnel: String) {
    let raw = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
    socket = raw
    if raw < 0 || setsockopt(raw, SOL_SOCKET, SO_BINDTODEVICE, tunnel, socklen_t(tunnel.utf8.count)) != 0 {
      status = -errno
    } else {
      status = clinux_connect_address(raw, range.address(1).address, 4, Overlay.relayPort)
    }
  }

  deinit { if socket >= 0 { close(socket) } }

  /// Whether the peer has accepted or refused the connection by now.
  public var isAnswered: Bool {
    var polled = pollfd(fd: socket, events: Int16(POLLOUT), revents: 0)
    var error = -status
    var size = socklen_t(MemoryLayout<Int32>.size)
    if status == 0 {
      guard poll(&polled, 1, 0) > 0, getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) == 0 else { return false }
    }
    return error == 0 || error == ECONNREFUSED
  }
}
