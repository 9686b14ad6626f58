import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime

/// An MQTT 3.1.1 client with a clean session, for the broker in the setting `mqtt`.
///
/// It reconnects automatically, and then resends the messages that the broker has not acknowledged. All times are in
/// milliseconds.
final class MQTTClient {
  enum Event {
    case connected
    case message(topic: [UInt8], payload: [UInt8])
    /// A problem that should be logged.
    case warning([UInt8])
  }

  private enum Phase: Equatable {
    case waiting, connecting(Int32), connected(Int32)
  }

  /// The first byte of each packet that the client sends: the packet type and its flags (MQTT 3.1.1, section 2.2).
  private enum Header {
    static var connect: UInt8 { 0x10 }
    static var publish: UInt8 { 0x30 }
    static var publishRelease: UInt8 { 0x62 }
    static var subscribe: UInt8 { 0x82 }
    static var pingRequest: UInt8 { 0xC0 }
    static var disconnect: UInt8 { 0xE0 }
  }

  /// The largest size of the topic and the payload of a message together.
  static var messageBytesMax: Int { 4096 }
  private static var keepAlive: UInt64 { 30_000 }
  private static var responseTimeout: UInt64 { 15_000 }
  private static var backoffMin: UInt64 { 1000 }
  private static var backoffMax: UInt64 { 30_000 }

  /// The time of the next connection attempt, ping or timeout.
  private(set) var deadline: UInt64 = 0
  /// Whether the first connection attempt has neither succeeded nor failed yet.
  private(set) var isAtFirstAttempt = true
  private let device: Device
  private let sockets: Sockets
  private var phase = Phase.waiting
  private var backoff: UInt64 = MQTTClient.backoffMin
  /// The values of the settings `mqtt`, `mqtt.user` and `secret.mqtt` that the connection uses.
  private var settings: [[UInt8]?] = []
  private var isAwaitingResponse = false
  private var lastIdentifier: UInt16 = 0
  private var output: [UInt8] = []
  private var unacknowledged: [(identifier: [UInt8], header: UInt8, body: [UInt8])] = []
  private var input: [UInt8] = []
  /// The number of bytes that are still to be discarded from a message that is too long.
  private var bytesToSkip = 0

  init(_ device: Device, _ sockets: Sockets) {
    self.device = device
    self.sockets = sockets
  }

  /// Whether anything is unsent or unacknowledged.
  var hasOutput: Bool { !output.isEmpty || !unacknowledged.isEmpty }
  /// Whether the queues have room for another message.
  var hasRoom: Bool { max(output.count, unacknowledged.reduce(0) { $0 + $1.body.count + 64 }) < Self.messageBytesMax }
  var isConnected: Bool { if case .connected = phase { true } else { false } }

  private var socket: Int32? {
    switch phase {
    case .waiting: nil
    case .connecting(let socket), .connected(let socket): socket
    }
  }

  /// Sends a message. With a QoS above 0, it is kept until the broker has acknowledged it.
  func publish(_ payload: [UInt8], to topic: [UInt8], qos: UInt8, isRetained: Bool) throws(Errno) {
    guard topic.count + payload.count <= Self.messageBytesMax else { throw .messageSize }
    guard isConnected else { throw .notConnected }
    guard hasRoom else { throw .tryAgain }
    let identifier = qos > 0 ? nextIdentifier() : []
    let header = Header.publish | qos << 1 | (isRetained ? 1 : 0)
    let body = lengthPrefixed(topic) + identifier + payload
    if qos > 0 { unacknowledged.append((identifier, header, body)) }
    send(header, body)
  }

  /// Subscribes with QoS 0. Without a stored session, a higher QoS would deliver nothing more than TCP does.
  func subscribe(_ filter: [UInt8]) {
    if isConnected { send(Header.subscribe, nextIdentifier() + lengthPrefixed(filter) + [0]) }
  }

  /// Disconnects and drops buffered bytes. Unacknowledged messages are kept, and `advance` connects again.
  func close() {
    if isConnected { send(Header.disconnect, []) }
    if let socket { sockets.close(socket) }
    phase = .waiting
    output = []
    input = []
    bytesToSkip = 0
  }

  /// Does the work that is due, and passes the resulting events to `handle`. Reconnects if the settings have changed.
  func advance(now: UInt64, _ handle: (Event) -> Void) {
    let currentSettings = [device.setting("mqtt"), device.setting("mqtt.user"), device.setting("secret.mqtt")]
    if currentSettings != settings {
      close()
      settings = currentSettings
      deadline = now
      backoff = Self.backoffMin
    }
    guard let problem = poll(now: now, handle) else { return }
    close()
    deadline = now + backoff
    backoff = min(2 * backoff, Self.backoffMax)
    isAtFirstAttempt = false
    handle(.warning(.text("no connection to %: %", settings[0] ?? .text("a broker"), problem)))
  }

  /// Connects, sends, receives and pings as needed. Returns the reason if the connection has failed.
  private func poll(now: UInt64, _ handle: (Event) -> Void) -> [UInt8]? {
    guard let socket else { return now >= deadline ? connect(now: now) : nil }
    sockets.send(socket, from: &output)
    for _ in 0..<8 where sockets.available(socket) > 0 {
      let bytes = sockets.receive(socket, most: 1024)
      input += bytes.dropFirst(bytesToSkip)
      bytesToSkip = max(0, bytesToSkip - bytes.count)
      if let problem = readPackets(now: now, handle) { return problem }
    }
    if case .ended(let error) = sockets.state(of: socket) {
      return error == 0 ? .text("it was closed") : .text("error %", .digits(error))
    }
    guard now >= deadline else { return nil }
    guard !isAwaitingResponse else { return .text("it does not answer") }
    send(Header.pingRequest, [])
    isAwaitingResponse = true
    deadline = now + Self.responseTimeout
    return nil
  }

  /// Opens a socket and queues the CONNECT packet. Returns the reason if that fails.
  private func connect(now: UInt64) -> [UInt8]? {
    guard let broker = settings[0].flatMap({ ServerAddress($0) }) else { return .text("the setting mqtt is missing") }
    let socket = sockets.open(isUDP: false)
    guard socket >= 0 else { return .text("no socket is free") }
    phase = .connecting(socket)
    isAwaitingResponse = true
    deadline = now + Self.responseTimeout
    _ = sockets.connect(socket, to: broker.host, port: broker.port)
    var identifier: [UInt8] = []
    identifier.add(hex: device.board.cryptography.random(11))
    let user = settings[1]
    // MQTT allows a password only together with a user name.
    let password = user == nil ? nil : settings[2]
    // The flags ask for a clean session, and say whether a user name and a password follow.
    let flags: UInt8 = 0x02 | (user == nil ? 0 : 0x80) | (password == nil ? 0 : 0x40)
    var body = lengthPrefixed([UInt8]("MQTT")) + [4, flags, 0, UInt8(2 * Self.keepAlive / 1000)]
    for text in [identifier, user, password] { body += text.map { lengthPrefixed($0) } ?? [] }
    send(Header.connect, body)
    return nil
  }

  /// Handles all complete packets in `input`. Returns the reason if the connection has failed.
  private func readPackets(now: UInt64, _ handle: (Event) -> Void) -> [UInt8]? {
    // The header is followed by the remaining length, in up to four bytes of seven bits each.
    while let lengthEnd = input.dropFirst().prefix(4).firstIndex(where: { $0 < 0x80 }) {
      let length = input[1...lengthEnd].reversed().reduce(0) { $0 << 7 | Int($1 & 0x7F) }
      let header = input[0]
      let end = lengthEnd + 1 + length
      guard length <= Self.messageBytesMax + 2 else {
        bytesToSkip = max(0, end - input.count)
        input.removeFirst(end - bytesToSkip)
        handle(.warning(.text("a message of more than % bytes was dropped", .digits(Self.messageBytesMax))))
        continue
      }
      guard end <= input.count else { return nil }
      let body = Array(input[lengthEnd + 1..<end])
      input.removeFirst(end)
      if let problem = handlePacket(header, body, now: now, handle) { return problem }
    }
    return input.count > 4 ? .text("it does not speak MQTT") : nil
  }

  /// Handles one packet from the broker. Returns the reason if the connection has failed.
  private func handlePacket(_ header: UInt8, _ body: [UInt8], now: UInt64, _ handle: (Event) -> Void) -> [UInt8]? {
    switch (header >> 4, phase) {
    case (2, .connecting(let socket)) where body.count == 2:  // CONNACK
      guard body[1] == 0 else {
        return .text(body[1] < 4 ? "it refuses the client" : "it refuses mqtt.user and secret.mqtt")
      }
      phase = .connected(socket)
      backoff = Self.backoffMin
      isAwaitingResponse = false
      deadline = now + Self.keepAlive
      isAtFirstAttempt = false
      for message in unacknowledged { send(message.header, message.body) }
      handle(.connected)
    case (3, .connected) where header & 6 == 0:  // PUBLISH with QoS 0
      var reader = ByteReader(body)
      guard let topic = try? reader.bytes16() else { return .text("it does not speak MQTT") }
      handle(.message(topic: topic, payload: Array(body[(2 + topic.count)...])))
    case (5, .connected) where body.count == 2 && output.count < 4 * Self.messageBytesMax:  // PUBREC
      send(Header.publishRelease, body)
    case (9, .connected):  // SUBACK
      if body.last == 0x80 { handle(.warning(.text("the broker has refused a subscription"))) }
    case (13, .connected):  // PINGRESP
      isAwaitingResponse = false
      deadline = now + Self.keepAlive
    case (4, .connected), (7, .connected):  // PUBACK and PUBCOMP
      unacknowledged.removeAll { $0.identifier == body }
    default: return .text("it does not speak MQTT")
    }
    return nil
  }

  /// Queues a packet with this first byte and body, and sends as much as the socket accepts.
  private func send(_ header: UInt8, _ body: [UInt8]) {
    let low = UInt8(body.count & 0x7F)
    let high = UInt8(body.count >> 7)
    output += (high == 0 ? [header, low] : [header, low | 0x80, high]) + body
    if let socket { sockets.send(socket, from: &output) }
  }

  private func lengthPrefixed(_ text: [UInt8]) -> [UInt8] { [UInt8(text.count >> 8), UInt8(text.count & 0xFF)] + text }

  /// Returns the next packet identifier in network byte order. An identifier is never 0.
  private func nextIdentifier() -> [UInt8] {
    lastIdentifier = lastIdentifier % 0xFFFF + 1
    return [UInt8(lastIdentifier >> 8), UInt8(lastIdentifier & 0xFF)]
  }
}
