import Bytes
import DeviceRuntime

/// The link through an MQTT 3.1.1 broker: each frame is a message with QoS 0, on `aether/link/ID/up` or `…/down`.
struct BrokerSession {
  enum Phase { case connecting, subscribing, open, failed }

  /// The first byte of a packet (MQTT 3.1.1, section 2.2).
  private enum Header {
    static var connect: UInt8 { 0x10 }
    static var connectAcknowledgment: UInt8 { 0x20 }
    static var publish: UInt8 { 0x30 }
    static var subscribe: UInt8 { 0x82 }
    static var subscribeAcknowledgment: UInt8 { 0x90 }
    static var pingRequest: UInt8 { 0xC0 }
    static var pingResponse: UInt8 { 0xD0 }
  }

  private static var keepAliveSeconds: UInt8 { 60 }
  private static var pingInterval: UInt64 { 30_000 }
  static var packetBytesMax: Int { 2048 }

  private(set) var phase = Phase.connecting
  /// The packets of the session itself that have not been sent yet.
  var output: [UInt8] = []
  private(set) var input: [UInt8] = []
  private let identifier: [UInt8]
  private var pingAt: UInt64?
  private var isAwaitingPing = false

  init(identifier: [UInt8]) {
    self.identifier = identifier
    let protocolLevel: UInt8 = 4
    let cleanSession: UInt8 = 2
    let options = [protocolLevel, cleanSession, 0, Self.keepAliveSeconds]
    output = Self.packet(Header.connect, Self.string(.text("MQTT")) + options + Self.string(identifier))
  }

  /// Returns the packet that carries a frame to the server.
  func packet(for frame: [UInt8]) -> [UInt8] {
    Self.packet(Header.publish, Self.string(.text("aether/link/%/up", identifier)) + frame)
  }

  /// Pings the broker, and fails if it has not answered the previous ping. The time is in milliseconds.
  mutating func advance(now: UInt64) {
    guard phase == .open, now >= pingAt ?? 0 else { return }
    pingAt = now + Self.pingInterval
    if isAwaitingPing { phase = .failed }
    isAwaitingPing = true
    output += Self.packet(Header.pingRequest, [])
  }

  /// Returns the frames that these bytes complete.
  mutating func receive(_ bytes: [UInt8]) -> [[UInt8]] {
    var frames: [[UInt8]] = []
    input += bytes
    while phase != .failed, input.count >= 2 {
      // The length has seven bits in each byte. More than two bytes would exceed the limit.
      let start = input[1] < 0x80 ? 2 : 3
      guard input.count >= start else { break }
      let length = Int(input[1] & 0x7F) | (start == 3 ? Int(input[2]) << 7 : 0)
      if length > Self.packetBytesMax { phase = .failed }
      guard phase != .failed, input.count >= start + length else { break }
      if let frame = handle(input[0], body: Array(input[start..<start + length])) { frames.append(frame) }
      input.removeFirst(start + length)
    }
    if phase == .failed { input = [] }
    return frames
  }

  /// Handles a packet, and returns the frame that it carries, if any.
  private mutating func handle(_ header: UInt8, body: [UInt8]) -> [UInt8]? {
    let retainFlag: UInt8 = 1
    if header & ~retainFlag == Header.publish, phase != .connecting {
      var reader = ByteReader(body)
      if let topic = try? reader.bytes16() { return Array(body[(2 + topic.count)...]) }
      phase = .failed
    } else if header == Header.connectAcknowledgment, phase == .connecting, body == [0, 0] {
      // The packet has the identifier 1, and asks for QoS 0.
      let filter = Self.string(.text("aether/link/%/down", identifier))
      output += Self.packet(Header.subscribe, [0, 1] + filter + [0])
      phase = .subscribing
    } else if header == Header.subscribeAcknowledgment, phase == .subscribing, body == [0, 1, 0] {
      phase = .open
    } else if header == Header.pingResponse {
      isAwaitingPing = false
    } else {
      phase = .failed
    }
    return nil
  }

  private static func packet(_ header: UInt8, _ body: [UInt8]) -> [UInt8] {
    var packet = [header]
    var length = body.count
    while length >= 0x80 {
      packet.append(UInt8(length & 0x7F) | 0x80)
      length >>= 7
    }
    return packet + [UInt8(length)] + body
  }

  private static func string(_ text: [UInt8]) -> [UInt8] { [UInt8(text.count >> 8), UInt8(text.count & 0xFF)] + text }
}
