import CLinux
import Confinement
import Glibc
import Net
import System

/// Version 0.1.0 has the ports of routes in its daemon. A proxy without routes keeps them open through that daemon's restart,
/// so that new clients wait for the next one instead of being refused.
enum HeldPorts {
  /// See ``ProxyGreeting/stamp``.
  static let stamp = "held ports"
  /// From the stop of one daemon to the start of the next.
  static let holdTime = Duration.seconds(60)
  /// From then until the routes have ready targets.
  static let readyTime = Duration.seconds(10)

  static func hold(_ settings: RouteSettings, of daemon: Int32, in folder: String) async throws {
    if let proxy = Child(listeningAt: ProxyKeeper.socketName, in: folder) { return proxy.leave() }
    let ports = settings.ports(https: true).filter { Listener.problem(binding: $0.address) != nil }
    guard !ports.isEmpty else { return }
    let sockets = try listeningSockets(of: daemon).filter { socket in ports.contains { $0.address == socket.key } }
    guard !sockets.isEmpty else { return }
    let daemons = try Descriptor.bound(to: ProxyKeeper.socketName, in: folder)
    let proxy = try Child(.routes)
    defer { proxy.leave() }
    try proxy.listen { (_: ProxyQuestion, call) in call.fail("no route has this target") }
    let messages =
      [ProxyMessage.begin(stamp: stamp, daemons: daemons, connections: settings.connections, trustedProxies: [])]
      + ports.compactMap { port in sockets[port.address].map { ProxyMessage.hold(port, $0) } }
    for message in messages { _ = try await proxy.channel.ask(message, for: Bool.self, within: ProxyLink.patience) }
  }

  private static func listeningSockets(of pid: Int32) throws(SystemError) -> [SocketAddress: [Descriptor]] {
    let opened = clinux_pidfd_open(pid)
    guard opened >= 0 else { throw SystemError("pidfd_open", errno: -opened) }
    defer { close(opened) }
    var sockets: [SocketAddress: [Descriptor]] = [:]
    for number in try Files.names(in: "/proc/\(pid)/fd").compactMap({ Int32($0) }) {
      let copy = clinux_pidfd_getfd(opened, number)
      // The daemon has closed it since.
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
