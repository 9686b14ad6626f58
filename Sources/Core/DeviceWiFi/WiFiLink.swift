import DeviceRuntime

/// The link to the server: datagrams, a TCP stream, or messages through an MQTT broker.
public final class WiFiLink {
  public enum Transport {
    case udp, tcp
    /// The identifier names the client and its topics.
    case mqtt(identifier: [UInt8])
  }

  public enum State { case closed, opening, open }

  private let module: WiFiModule
  private var socket: WiFiSocket?
  private var broker: BrokerSession?

  public init(_ module: WiFiModule) { self.module = module }

  /// Replaces the link. It connects once the board is on the network.
  public func open(_ transport: Transport, host: [UInt8], port: UInt16) {
    close()
    var isUDP = false
    switch transport {
    case .udp: isUDP = true
    case .tcp: break
    case .mqtt(let identifier): broker = BrokerSession(identifier: identifier)
    }
    socket = module.openLinkSocket(isUDP: isUDP)
    if socket?.connect(to: host, port: port) != 0 { close() }
  }

  public func close() {
    socket?.close()
    socket = nil
    broker = nil
  }

  public var state: State {
    guard let socket, broker?.phase != .failed else { return .closed }
    switch socket.state {
    case .idle, .connecting: return .opening
    case .open: return broker == nil || broker?.phase == .open ? .open : .opening
    case .ended: return .closed
    }
  }

  /// Sends all of the bytes, or none if there is no room.
  public func send(_ bytes: [UInt8]) -> Bool {
    state == .open && sendWhole(broker?.packet(for: bytes) ?? bytes)
  }

  private func sendWhole(_ bytes: [UInt8]) -> Bool {
    guard let socket, bytes.count <= socket.sendRoom else { return false }
    return socket.send(bytes) > 0
  }

  /// Returns the datagrams, messages or parts of the stream that have arrived. Call it after each poll of the module.
  public func receive() -> [[UInt8]] {
    guard let socket else { return [] }
    var arrived: [[UInt8]] = []
    while let packet = socket.takePacket() {
      // A server with several addresses may answer from another one. Only version 2 can tell that it is the server.
      let isFromServer = packet.peer == socket.peer || packet.bytes.starts(with: [0xAE, 2])
      if !socket.isUDP || isFromServer { arrived += broker?.receive(packet.bytes) ?? [packet.bytes] }
    }
    broker?.advance(now: module.clock)
    if let output = broker?.output, !output.isEmpty, sendWhole(output) { broker?.output = [] }
    return arrived
  }
}
