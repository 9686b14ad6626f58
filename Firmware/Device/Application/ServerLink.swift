import DataItems
import DeviceProtocol
import DeviceRuntime
import Network
import Port

/// What lwIP has delivered during `network_poll`.
private nonisolated(unsafe) var arrived: [[UInt8]] = []

@c public func link_received(_ bytes: UnsafePointer<UInt8>, _ count: Int) {
  arrived.append(Array(UnsafeBufferPointer(start: bytes, count: count)))
}

/// The link that the setting `server` names.
final class ServerLink {
  private enum Kind {
    case serial, messages, webSocket
    /// Reported as closed.
    case impossible(StaticString)
  }

  private let hasNetwork: Bool
  private var kind: Kind?
  /// If the console carries the link too: tells frames from text.
  private var splitter = port_serial_count() == 1 ? FrameSplitter(frameLimit: 2048) : nil
  private var lastByteAt: UInt64 = 0
  private var webSocket: WebSocketClient?
  /// Whether the device has been told so.
  private var isOpen = false
  /// Whether ``poll(_:)`` has something to tell that no interrupt announces.
  private(set) var isDue = false

  init(hasNetwork: Bool) { self.hasNetwork = hasNetwork }

  func open(_ server: ServerAddress) {
    close()
    isDue = true
    func connect(_ transport: Int, as kind: Kind) {
      guard hasNetwork else { return self.kind = .impossible("this board has no network") }
      // MQTT 3.1.1 lets brokers refuse identifiers of more than 23 characters.
      var identifier: [UInt8] = []
      identifier.add(hex: BoardCryptography.shared.random(11))
      link_open(UInt32(transport), server.host.terminated, server.port, identifier.terminated)
      self.kind = kind
    }
    switch server.scheme {
    case .serial: kind = .serial
    case .udp: connect(LINK_UDP, as: .messages)
    case .mqtt: connect(LINK_MQTT, as: .messages)
    case .websocket:
      webSocket = WebSocketClient(server)
      connect(LINK_TCP, as: .webSocket)
    case .secureWebsocket:
      kind = .impossible("this firmware has no TLS; use ws://, on which sessions are encrypted too")
    }
  }

  func close() {
    link_close()
    (kind, webSocket, isOpen, arrived) = (nil, nil, false, [])
  }

  func send(_ bytes: [UInt8]) {
    guard isOpen else { return }
    switch kind {
    case .serial: SerialLine.link.write(bytes)
    case .messages: link_send(bytes, bytes.count)
    case .webSocket: webSocket?.send(bytes)
    case .impossible, nil: break
    }
  }

  /// What has arrived on the console, without the frames of the link.
  func readConsole() -> [UInt8]? {
    let bytes = SerialLine.console.read()
    guard splitter != nil else { return bytes }
    let now = port_milliseconds()
    if bytes != nil { lastByteAt = now }
    guard bytes != nil || splitter?.isInFrame == true && now >= lastByteAt + 1000 else { return nil }
    var text: [UInt8] = []
    for piece in (bytes == nil ? splitter?.flush() : splitter?.receive(bytes ?? [])) ?? [] {
      switch piece {
      case .text(let more): text += more
      case .frame(let frame): if case .serial? = kind { arrived.append(frame) }
      }
    }
    return text
  }

  /// Tells the device what has happened. It may close the link in any of these calls.
  func poll(_ device: Device) {
    isDue = false
    let serialBytes = splitter == nil ? SerialLine.link.read() : nil
    switch kind {
    case nil: return
    case .impossible(let reason):
      device.log(.error, source: .text("link"), .text(reason))
      lose(device)
    case .serial:
      announce(device)
      if let serialBytes { device.receive(serial: serialBytes) }
      while isOpen, !arrived.isEmpty { device.receive(frame: arrived.removeFirst()) }
    case .messages, .webSocket:
      if link_state() == LINK_OPEN { webSocket?.begin() }
      var frames = arrived
      arrived = []
      if let webSocket { frames = frames.flatMap { webSocket.receive($0) } }
      if webSocket?.isOpen ?? (link_state() == LINK_OPEN) { announce(device) }
      for frame in frames where isOpen { device.receive(frame: frame) }
      if kind != nil, link_state() == LINK_CLOSED || webSocket?.isClosed == true { lose(device) }
    }
  }

  private func announce(_ device: Device) {
    guard !isOpen else { return }
    isOpen = true
    device.linkOpened()
  }

  private func lose(_ device: Device) {
    close()
    device.linkClosed()
  }
}
