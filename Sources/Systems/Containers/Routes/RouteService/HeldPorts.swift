import CLinux
import Confinement
import Glibc
import Net
import System

/// Keeps the ports of routes open during an upgrade from version 0.1.0, whose daemon listens on them itself.
///
/// A proxy without routes holds the sockets while the daemon restarts, so new clients wait instead of being refused.
enum HeldPorts {
  /// The ``ProxyGreeting/stamp`` of a proxy that only holds ports.
  static let stamp = "held ports"
  /// How long the proxy waits for the next daemon to start.
  static let holdTime = Duration.seconds(60)
  /// How long the next daemon lets clients wait for the routes to have ready targets.
  static let readyTime = Duration.seconds(10)

  /// Copies the listening sockets of the process `daemon` into a new proxy, unless a proxy is already running.
  static func hold(_ settings: RouteSettings, of daemon: Int32, in folder: String) async throws {
    if let proxy = Child(listeningAt: ProxyKeeper.socketName, in: folder) { return proxy.detach() }
    let ports = settings.ports(https: true).filter { Listener.problem(binding: $0.address) != nil }
    guard !ports.isEmpty else { return }
    let sockets = try listeningSockets(of: daemon).filter { socket in ports.contains { $0.address == socket.key } }
    guard !sockets.isEmpty else { return }
    let controlSocket = try Descriptor.bound(to: ProxyKeeper.socketName, in: folder)
    let proxy = try Child(.routes)
    defer { proxy.detach() }
    try proxy.listen { (_: ProxyRequest, call) in call.fail("no route has this target") }
    let messages =
      [ProxyMessage.begin(stamp: stamp, daemons: controlSocket, connections: settings.connections, trustedProxies: [])]
      + ports.compactMap { port in sockets[port.address].map { ProxyMessage.hold(port, $0) } }
    for message in messages { _ = try await proxy.channel.ask(message, for: Bool.self, within: ProxyLink.replyTimeout) }
  }

  /// Returns copies of a process's listening sockets, by local address.
  private static func listeningSockets(of pid: Int32) throws(SystemError) -> [SocketAddress: [Descriptor]] {
    let pidfd = clinux_pidfd_open(pid)
    guard pidfd >= 0 else { throw SystemError("pidfd_open", errno: -pidfd) }
    defer { close(pidfd) }
    var sockets: [SocketAddress: [Descriptor]] = [:]
    for number in try Files.names(in: "/proc/\(pid)/fd").compactMap({ Int32($0) }) {
      let copy = clinux_pidfd_getfd(pidfd, number)
      // The daemon has closed this descriptor since it was listed.
      if copy == -EBADF { continue }
      guard copy >= 0 else { throw SystemError("pidfd_getfd", errno: -copy) }
      let socket = Descriptor(owning: copy)
      var isListening: Int32 = 0
      var size: socklen_t = 4
      guard getsockopt(socket.raw, SOL_SOCKET, SO_ACCEPTCONN, &isListening, &size) == 0, isListening != 0,
        let address = SocketAddress.local(of: socket.raw)
      else { continue }
      sockets[address, default: []].append(socket)
    }
    return sockets
  }
}
