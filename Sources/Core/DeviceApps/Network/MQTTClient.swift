import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime

/// A connection to the broker of the setting `mqtt`, in MQTT 3.1.1 with a clean session. It connects again by itself,
/// and then repeats the messages that the broker has not acknowledged.
final class MQTTClient {
  enum Event {
    case connected
    case message(topic: [UInt8], payload: [UInt8])
    /// For the log.
    case trouble([UInt8])
  }

  private enum Phase: Equatable {
    case waiting, connecting(Int32), connected(Int32)
  }

  /// Of the topic and the payload of a message together.
  static var messageBytesMax: Int { 4096 }
  private static var keepAlive: UInt64 { 30_000 }
  private static var answerTimeout: UInt64 { 15_000 }

  private(set) var deadline: UInt64 = 0
  private(set) var isAtFirstAttempt = true
  private let device: Device
  private let sockets: Sockets
  private var phase = Phase.waiting
  private var backOff: UInt64 = 1000
  /// The settings with which it has connected.
  private var login: [[UInt8]?] = []
  private var awaitsAnswer = false
  private var lastIdentifier: UInt16 = 0
  private var output: [UInt8] = []
  private var unacknowledged: [(identifier: [UInt8], header: UInt8, body: [UInt8])] = []
  private var input: [UInt8] = []
  /// The rest of a message that is too long.
  private var skipped = 0

  init(_ device: Device, _ sockets: Sockets) { (self.device, self.sockets) = (device, sockets) }

  var hasOutput: Bool { !output.isEmpty || !unacknowledged.isEmpty }
  var hasRoom: Bool { max(output.count, unacknowledged.reduce(0) { $0 + $1.body.count + 64 }) < Self.messageBytesMax }
  var isConnected: Bool { if case .connected = phase { true } else { false } }

  private var socket: Int32? {
    switch phase {
    case .waiting: nil
    case .connecting(let socket), .connected(let socket): socket
    }
  }

  func publish(_ payload: [UInt8], to topic: [UInt8], quality: UInt8, isRetained: Bool) throws(Errno) {
    guard topic.count + payload.count <= Self.messageBytesMax else { throw .messageSize }
    guard isConnected else { throw .notConnected }
    guard hasRoom else { throw .tryAgain }
    let identifier = quality > 0 ? nextIdentifier() : []
    let header = 0x30 | quality << 1 | (isRetained ? 1 : 0)
    let body = counted(topic) + identifier + payload
    if quality > 0 { unacknowledged.append((identifier, header, body)) }
    send(header, body)
  }

  /// Without a stored session, a higher quality of service would deliver nothing more than TCP does.
  func subscribe(_ filter: [UInt8]) {
    if isConnected { send(0x82, nextIdentifier() + counted(filter) + [0]) }
  }

  func close() {
    if isConnected { send(0xE0, []) }
    if let socket { sockets.close(socket) }
    (phase, output, input, skipped) = (.waiting, [], [], 0)
  }

  func advance(now: UInt64, _ handle: (Event) -> Void) {
    let settings = [device.setting("mqtt"), device.setting("mqtt.user"), device.setting("secret.mqtt")]
    if settings != login {
      close()
      (login, deadline, backOff) = (settings, now, 1000)
    }
    guard let problem = work(now: now, handle) else { return }
    close()
    (deadline, backOff, isAtFirstAttempt) = (now + backOff, min(2 * backOff, 30_000), false)
    handle(.trouble(.text("no connection to %: %", login[0] ?? .text("a broker"), problem)))
  }

  /// - Returns: why the connection has failed.
  private func work(now: UInt64, _ handle: (Event) -> Void) -> [UInt8]? {
    guard let socket else { return now >= deadline ? connect(now: now) : nil }
    sockets.send(socket, from: &output)
    for _ in 0..<8 where sockets.available(socket) > 0 {
      let bytes = sockets.receive(socket, most: 1024)
      input += bytes.dropFirst(skipped)
      skipped = max(0, skipped - bytes.count)
      if let problem = readPackets(now: now, handle) { return problem }
    }
    if case .ended(let error) = sockets.state(of: socket) {
      return error == 0 ? .text("it was closed") : .text("error %", .digits(error))
    }
    guard now >= deadline else { return nil }
    guard !awaitsAnswer else { return .text("it does not answer") }
    send(0xC0, [])
    (awaitsAnswer, deadline) = (true, now + Self.answerTimeout)
    return nil
  }

  private func connect(now: UInt64) -> [UInt8]? {
    guard let broker = login[0].flatMap({ ServerAddress($0) }) else { return .text("the setting mqtt is missing") }
    let socket = sockets.open(isUDP: false)
    guard socket >= 0 else { return .text("no socket is free") }
    (phase, awaitsAnswer, deadline) = (.connecting(socket), true, now + Self.answerTimeout)
    _ = sockets.connect(socket, to: broker.host, port: broker.port)
    var identifier: [UInt8] = []
    identifier.add(hex: device.board.cryptography.random(11))
    // A password needs a user.
    let (user, password) = (login[1], login[1] == nil ? nil : login[2])
    let flags: UInt8 = 0x02 | (user == nil ? 0 : 0x80) | (password == nil ? 0 : 0x40)
    var body = counted([UInt8]("MQTT")) + [4, flags, 0, UInt8(2 * Self.keepAlive / 1000)]
    for text in [identifier, user, password] { body += text.map { counted($0) } ?? [] }
    send(0x10, body)
    return nil
  }

  private func readPackets(now: UInt64, _ handle: (Event) -> Void) -> [UInt8]? {
    while let last = input.dropFirst().prefix(4).firstIndex(where: { $0 < 0x80 }) {
      let length = input[1...last].reversed().reduce(0) { $0 << 7 | Int($1 & 0x7F) }
      let (header, end) = (input[0], last + 1 + length)
      guard length <= Self.messageBytesMax + 2 else {
        skipped = max(0, end - input.count)
        input.removeFirst(end - skipped)
        handle(.trouble(.text("a message of more than % bytes was dropped", .digits(Self.messageBytesMax))))
        continue
      }
      guard end <= input.count else { return nil }
      let body = Array(input[last + 1..<end])
      input.removeFirst(end)
      if let problem = read(header, body, now: now, handle) { return problem }
    }
    return input.count > 4 ? .text("it does not speak MQTT") : nil
  }

  private func read(_ header: UInt8, _ body: [UInt8], now: UInt64, _ handle: (Event) -> Void) -> [UInt8]? {
    switch (header >> 4, phase) {
    case (2, .connecting(let socket)) where body.count == 2:
      guard body[1] == 0 else {
        return .text(body[1] < 4 ? "it refuses the client" : "it refuses mqtt.user and secret.mqtt")
      }
      (phase, backOff, awaitsAnswer, deadline) = (.connected(socket), 1000, false, now + Self.keepAlive)
      isAtFirstAttempt = false
      for message in unacknowledged { send(message.header, message.body) }
      handle(.connected)
    case (3, .connected) where header & 6 == 0:
      var reader = ByteReader(body)
      guard let topic = try? reader.bytes16() else { return .text("it does not speak MQTT") }
      handle(.message(topic: topic, payload: Array(body[(2 + topic.count)...])))
    case (5, .connected) where body.count == 2 && output.count < 4 * Self.messageBytesMax: send(0x62, body)
    case (9, .connected): if body.last == 0x80 { handle(.trouble(.text("the broker has refused a subscription"))) }
    case (13, .connected): (awaitsAnswer, deadline) = (false, now + Self.keepAlive)
    case (4, .connected), (7, .connected): unacknowledged.removeAll { $0.identifier == body }
    default: return .text("it does not speak MQTT")
    }
    return nil
  }

  private func send(_ header: UInt8, _ body: [UInt8]) {
    let (low, high) = (UInt8(body.count & 0x7F), UInt8(body.count >> 7))
    output += (high == 0 ? [header, low] : [header, low | 0x80, high]) + body
    if let socket { sockets.send(socket, from: &output) }
  }

  private func counted(_ text: [UInt8]) -> [UInt8] { [UInt8(text.count >> 8), UInt8(text.count & 0xFF)] + text }

  private func nextIdentifier() -> [UInt8] {
    lastIdentifier = lastIdentifier % 0xFFFF + 1
    return [UInt8(lastIdentifier >> 8), UInt8(lastIdentifier & 0xFF)]
  }
}
