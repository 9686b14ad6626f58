import CDevices
import DeviceRuntime
import Dialer
import Glibc
import Net

/// The IPv4 sockets that a Linux device gives its apps. A socket's number is its descriptor.
///
/// Apps cannot reach loopback, link-local and cloud metadata addresses, where a host has services that trust their callers.
final class LinuxSockets: Sockets, @unchecked Sendable {
  // Sendable: confined to its loop.

  private final class Socket {
    let isUDP: Bool
    var state = State.idle
    /// The lookup of the name that it connects to.
    var lookup: Task<Void, Never>?
    /// Where a UDP socket without a connection sends to.
    var lastSender: sockaddr_in?
    var watch: DescriptorWatch?
    var awaited: DescriptorEvents = []

    init(isUDP: Bool) { self.isUDP = isUDP }
  }

  private static let datagramBytesMax = 1500
  private static let lookupTimeout = Duration.seconds(15)
  /// This is `POLLRDHUP`: the peer has finished sending.
  private static let peerHasClosed: Int16 = 0x2000

  private let loop: EventLoop
  private let broker: () -> ServerAddress?
  private let wake: () -> Void
  private var sockets: [Int32: Socket] = [:]

  /// - Parameters:
  ///   - broker: returns the MQTT broker of the device's settings, which may be on this host.
  ///   - wake: called when a socket is ready for something that it has refused.
  init(loop: EventLoop, broker: @escaping () -> ServerAddress?, wake: @escaping () -> Void) {
    self.loop = loop
    self.broker = broker
    self.wake = wake
  }

  /// Returns whether apps may connect to an address, which is in the host's byte order.
  static func isAllowed(_ address: UInt32, isBroker: Bool) -> Bool {
    let isLoopback = address >> 24 == 127
    if isLoopback { return isBroker }
    return IPNetwork(withUnsafeBytes(of: address.bigEndian) { Array($0) }).reach != .forbidden
  }

  override var exists: Bool { true }

  /// The first address of an interface that is up, other than loopback and link-local ones.
  override var address: [UInt8]? {
    var list: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&list) == 0, let first = list else { return nil }
    defer { freeifaddrs(first) }
    for entry in sequence(first: first, next: { $0.pointee.ifa_next }) {
      guard let generic = entry.pointee.ifa_addr, generic.pointee.sa_family == AF_INET else { continue }
      let address = UInt32(bigEndian: UnsafeRawPointer(generic).load(as: sockaddr_in.self).sin_addr.s_addr)
      let isUp = entry.pointee.ifa_flags & UInt32(IFF_UP) != 0
      if isUp, Self.isAllowed(address, isBroker: false) { return Array(SocketAddress.ipv4(address, port: 0).host.utf8) }
    }
    return nil
  }

  // MARK: Opening and closing

  private static let flags = Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)

  override func open(isUDP: Bool) -> Int32 {
    let descriptor = Glibc.socket(AF_INET, Int32((isUDP ? SOCK_DGRAM : SOCK_STREAM).rawValue) | Self.flags, 0)
    guard descriptor >= 0 else { return -errno }
    sockets[descriptor] = Socket(isUDP: isUDP)
    return descriptor
  }

  override func close(_ socket: Int32) {
    guard let own = sockets.removeValue(forKey: socket) else { return }
    own.lookup?.cancel()
    own.watch?.cancel()
    Glibc.close(socket)
  }

  override func bind(_ socket: Int32, port: UInt16) -> Int32 {
    // An app that restarts must get its port back. For UDP this option would share the port with other programs.
    var isOn: Int32 = sockets[socket]?.isUDP == false ? 1 : 0
    setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
    return Self.withAddress(Self.address(0, port: port)) { Glibc.bind(socket, $0, $1) } == 0 ? 0 : -errno
  }

  override func listen(_ socket: Int32) -> Int32 { Glibc.listen(socket, 16) == 0 ? 0 : -errno }

  override func accept(_ socket: Int32) -> Int32 {
    let descriptor = cdevices_socket_accept(socket)
    if descriptor == -EAGAIN { wake(at: .readable, of: socket) }
    guard descriptor >= 0 else { return descriptor }
    sockets[descriptor] = Socket(isUDP: false)
    sockets[descriptor]?.state = .open
    return descriptor
  }

  // MARK: Connecting

  override func connect(_ socket: Int32, to host: [UInt8], port: UInt16) -> Int32 {
    guard let own = sockets[socket], own.state == .idle else { return -EINVAL }
    let isBroker = !own.isUDP && broker().map { $0.host == host && $0.port == port } == true
    own.state = .connecting
    own.lookup = Task(executorPreference: loop) { [self] in
      let name = String(decoding: host, as: UTF8.self)
      let addresses = (try? await Resolver.addresses(of: name, port: port, by: .now + Self.lookupTimeout)) ?? []
      // The descriptor of a closed socket may belong to another one by now.
      guard !Task.isCancelled else { return }
      connect(socket, toFirstOf: addresses, isBroker: isBroker)
      wake()
    }
    return 0
  }

  private func connect(_ socket: Int32, toFirstOf addresses: [SocketAddress], isBroker: Bool) {
    loop.preconditionInEventLoop()
    guard let own = sockets[socket] else { return }
    own.lookup = nil
    own.state = .ended(error: ENOENT)
    for case .ipv4(let address, let port) in addresses {
      guard Self.isAllowed(address, isBroker: isBroker) else { return own.state = .ended(error: EACCES) }
      let result = Self.withAddress(Self.address(address, port: port)) { Glibc.connect(socket, $0, $1) }
      own.state = result == 0 ? .open : errno == EINPROGRESS ? .connecting : .ended(error: errno)
      return
    }
  }

  override func state(of socket: Int32) -> State {
    guard let own = sockets[socket] else { return .ended(error: EBADF) }
    guard !own.isUDP, own.lookup == nil, own.state == .connecting || own.state == .open else { return own.state }
    var polled = pollfd(fd: socket, events: Int16(POLLOUT) | Self.peerHasClosed, revents: 0)
    poll(&polled, 1, 0)
    if polled.revents & (Int16(POLLERR | POLLHUP) | Self.peerHasClosed) != 0 {
      var error: Int32 = 0
      var size = socklen_t(MemoryLayout<Int32>.size)
      getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size)
      own.state = .ended(error: error)
    } else if polled.revents & Int16(POLLOUT) != 0 {
      own.state = .open
    } else if own.state == .connecting {
      wake(at: .writable, of: socket)
    }
    return own.state
  }

  // MARK: Transfer

  override func send(_ socket: Int32, _ bytes: [UInt8]) -> Int32 {
    guard let own = sockets[socket] else { return -EBADF }
    let count: Int
    if own.state == .idle, let peer = own.lastSender {
      count = Self.withAddress(peer) { sendto(socket, bytes, bytes.count, 0, $0, $1) }
    } else {
      guard own.state == .open || own.state == .ended(error: 0) else { return -ENOTCONN }
      count = Glibc.send(socket, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    }
    let result = count < 0 ? -errno : Int32(count)
    if result == -EAGAIN || (0..<bytes.count).contains(count) {
      wake(at: .writable, of: socket)
    } else if result < 0, !own.isUDP {
      own.state = .ended(error: -result)
    }
    return result
  }

  override func available(_ socket: Int32) -> Int {
    guard let own = sockets[socket], own.lookup == nil else { return 0 }
    let count = own.isUDP ? nextDatagramSize(socket) : Int(max(0, cdevices_socket_available(socket)))
    if count == 0, own.state == .open || own.isUDP && own.state == .idle { wake(at: .readable, of: socket) }
    return count
  }

  /// Returns the size of the next datagram. One that is empty or too long is dropped, as on a board.
  private func nextDatagramSize(_ socket: Int32) -> Int {
    let size = recv(socket, nil, 0, Int32(MSG_PEEK | MSG_TRUNC))
    if (1...Self.datagramBytesMax).contains(size) { return size }
    if size >= 0 { recv(socket, nil, 0, 0) }
    return 0
  }

  override func take(_ socket: Int32, count: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    var sender = sockaddr_in()
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let taken = withUnsafeMutablePointer(to: &sender) { sender in
      sender.withMemoryRebound(to: sockaddr.self, capacity: 1) { recvfrom(socket, &bytes, count, 0, $0, &size) }
    }
    if let own = sockets[socket], own.isUDP, taken > 0 { own.lastSender = sender }
    return Array(bytes[..<max(0, taken)])
  }

  /// Wakes the device once, when the socket is ready. A lasting watch would fire for as long as an app does not read.
  private func wake(at events: DescriptorEvents, of socket: Int32) {
    guard let own = sockets[socket], !own.awaited.contains(events) else { return }
    own.awaited.insert(events)
    if let watch = own.watch { return watch.update(own.awaited) }
    own.watch = try? loop.register(socket, own.awaited) { [self] _ in
      own.watch.take()?.cancel()
      own.awaited = []
      wake()
    }
  }

  private static func address(_ address: UInt32, port: UInt16) -> sockaddr_in {
    var result = sockaddr_in()
    result.sin_family = sa_family_t(AF_INET)
    result.sin_port = port.bigEndian
    result.sin_addr.s_addr = address.bigEndian
    return result
  }

  private static func withAddress<Result>(
    _ address: sockaddr_in, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result
  ) -> Result {
    withUnsafePointer(to: address) { address in
      address.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
    }
  }
}
