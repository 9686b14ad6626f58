import DeviceRuntime

/// Negated Linux error numbers.
public enum SocketError {
  static var notFound: Int32 { -2 }
  public static var tryAgain: Int32 { -11 }
  static var denied: Int32 { -13 }
  static var noDevice: Int32 { -19 }
  static var invalid: Int32 { -22 }
  public static var tooMany: Int32 { -24 }
  static var tooLong: Int32 { -90 }
  static var notSupported: Int32 { -95 }
  static var inUse: Int32 { -98 }
  static var unreachable: Int32 { -101 }
  static var reset: Int32 { -104 }
  static var notConnected: Int32 { -107 }
  static var timedOut: Int32 { -110 }
  static var refused: Int32 { -111 }
}

/// A TCP or UDP socket. Its calls only change its state and its buffers; ``Connections`` lets the module follow.
///
/// A negative result is a negated Linux error number.
public final class WiFiSocket {
  enum Phase: Equatable {
    case idle, resolving, connecting, open, listening
    /// The error is 0 if the peer has closed the connection.
    case ended(error: Int32)
  }

  /// A datagram, or a part of a stream.
  public struct Packet {
    public var peer: Endpoint
    public var bytes: [UInt8]

    public init(peer: Endpoint, bytes: [UInt8]) {
      self.peer = peer
      self.bytes = bytes
    }
  }

  /// The name must fit into a command of 256 bytes.
  private static var hostBytesMax: Int { 220 }
  /// Each packet counts as this many bytes more, for its memory.
  private static var packetOverhead: Int { 48 }

  let isUDP: Bool
  /// Whether this is the link to the server, for which a connection is reserved and any address is allowed.
  let isLink: Bool
  var phase = Phase.idle
  var host: [UInt8] = []
  /// The other end. For UDP without a connection, that is the last sender.
  var peer = Endpoint(address: 0, port: 0)
  /// It is 0 until the socket is bound.
  var localPort: UInt16 = 0
  /// The connections of a listening socket that have not been accepted yet.
  var backlog: [WiFiSocket] = []
  var isIncoming = false
  /// Whether bytes have been read for it that the module has not confirmed yet.
  var isReading = false
  /// Whether its owner has closed it, and when ``Connections`` noticed that.
  var isClosed = false
  var closedAt: UInt64?
  /// For TCP, each of these has at most one element.
  private(set) var inbox: [Packet] = []
  private(set) var outbox: [Packet] = []

  init(isUDP: Bool, isLink: Bool = false) {
    self.isUDP = isUDP
    self.isLink = isLink
  }

  // MARK: For the owner

  public var state: Sockets.State {
    switch phase {
    case .idle, .listening: .idle
    case .resolving, .connecting: .connecting
    case .open: .open
    case .ended(let error): isReading ? .open : .ended(error: -error)
    }
  }

  public func connect(to host: [UInt8], port: UInt16) -> Int32 {
    let isValidHost = host.allSatisfy { $0 > 0x20 && $0 < 0x7F } && ATCommand.quoted(host).count <= Self.hostBytesMax
    guard phase == .idle, isValidHost, !host.isEmpty else { return SocketError.invalid }
    // The module chooses the local port of a TCP connection itself.
    guard isUDP || localPort == 0 else { return SocketError.notSupported }
    self.host = host
    peer.port = port
    inbox = []
    phase = .resolving
    return 0
  }

  /// Returns a connection that waits at this listening socket.
  public func accept() -> WiFiSocket? { backlog.isEmpty ? nil : backlog.removeFirst() }

  /// Returns how many of the bytes it has taken.
  public func send(_ bytes: [UInt8]) -> Int32 {
    if isUDP {
      guard phase == .open || phase == .idle, peer.port != 0 else { return SocketError.notConnected }
      return send(Packet(peer: peer, bytes: bytes))
    }
    guard phase == .open else { return SocketError.notConnected }
    let count = min(bytes.count, sendRoom)
    guard count > 0 else { return SocketError.tryAgain }
    Self.append(Array(bytes.prefix(count)), to: &outbox)
    return Int32(count)
  }

  /// Queues a datagram, and returns its size.
  public func send(_ datagram: Packet) -> Int32 {
    guard datagram.bytes.count <= ATChannel.sendBytesMax else { return SocketError.tooLong }
    guard datagram.bytes.count <= sendRoom else { return SocketError.tryAgain }
    // The module cannot send an empty datagram.
    if !datagram.bytes.isEmpty { outbox.append(datagram) }
    return Int32(datagram.bytes.count)
  }

  /// The number of bytes that have arrived, or the size of the next datagram.
  public var available: Int { inbox.first?.bytes.count ?? 0 }

  /// Removes and returns up to `count` bytes. The rest of a datagram is dropped.
  public func take(_ count: Int) -> [UInt8] {
    guard let packet = takePacket() else { return [] }
    if !isUDP, count < packet.bytes.count { Self.append(Array(packet.bytes[count...]), to: &inbox) }
    return Array(packet.bytes.prefix(count))
  }

  /// Removes and returns the next datagram, or all bytes of a stream.
  public func takePacket() -> Packet? { inbox.isEmpty ? nil : inbox.removeFirst() }

  public func close() {
    isClosed = true
    inbox = []
    for connection in backlog { connection.close() }
    backlog = []
  }

  // MARK: Buffers

  /// The link has room for a window of the session's frames.
  private var capacity: Int { isLink ? 10 << 10 : 3 << 10 }
  var sendRoom: Int { room(in: outbox) }
  var receiveRoom: Int { room(in: inbox) }

  private func room(in packets: [Packet]) -> Int {
    var room = capacity - Self.packetOverhead
    for packet in packets { room -= packet.bytes.count + Self.packetOverhead }
    return room
  }

  private static func append(_ bytes: [UInt8], to stream: inout [Packet]) {
    if stream.isEmpty { stream.append(Packet(peer: Endpoint(address: 0, port: 0), bytes: [])) }
    stream[0].bytes += bytes
  }

  /// Keeps bytes for the owner. A datagram that does not fit is dropped, and a stream ends.
  func deliver(_ packet: Packet) {
    guard !isClosed else { return }
    let fits = packet.bytes.count <= receiveRoom
    guard isUDP else { return fits ? Self.append(packet.bytes, to: &inbox) : end(SocketError.reset) }
    // The module passes on datagrams from every sender. The link decides itself which addresses it accepts.
    let isFromPeer = packet.peer.port == peer.port && (isLink || packet.peer.address == peer.address)
    guard fits, phase == .idle || phase == .open && isFromPeer else { return }
    if phase == .idle { peer = packet.peer }
    inbox.append(packet)
  }

  /// Removes and returns what the next `AT+CIPSEND` carries.
  func takeOutgoing() -> Packet? {
    guard !outbox.isEmpty else { return nil }
    var packet = outbox.removeFirst()
    if packet.bytes.count > ATChannel.sendBytesMax {
      Self.append(Array(packet.bytes[ATChannel.sendBytesMax...]), to: &outbox)
      packet.bytes.removeLast(packet.bytes.count - ATChannel.sendBytesMax)
    }
    return packet
  }

  var hasEnded: Bool { if case .ended = phase { true } else { false } }

  /// Ends the socket, unless it has ended already. What it has received can still be taken.
  func end(_ error: Int32) {
    if !hasEnded { phase = .ended(error: error) }
    outbox = []
  }
}
