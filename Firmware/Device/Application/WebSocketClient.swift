import Bytes
import DataItems
import DeviceRuntime
import Network

/// WebSocket (RFC 6455) without extensions, on the TCP link.
final class WebSocketClient {
  private enum Phase { case connecting, upgrading, open, closed }
  private enum Opcode: UInt8 { case continuation, text, binary, close = 8, ping, pong }

  /// For the server's answer to the handshake, and for a message: Aetherium's servers send chunks of 16 KiB.
  private static var bytesMax: Int { 17 << 10 }

  private let server: ServerAddress
  private let key = [UInt8].base64(BoardCryptography.shared.random(16))
  private var phase = Phase.connecting
  private var input: [UInt8] = []
  /// The fragments so far; `nil` between messages.
  private var message: [UInt8]?

  init(_ server: ServerAddress) { self.server = server }

  var isOpen: Bool { phase == .open }
  var isClosed: Bool { phase == .closed }

  /// Sends the handshake, once.
  func begin() {
    guard phase == .connecting else { return }
    let request = [UInt8].text(
      """
      GET % HTTP/1.1\r
      Host: %:%\r
      Upgrade: websocket\r
      Connection: Upgrade\r
      Sec-WebSocket-Key: %\r
      Sec-WebSocket-Version: 13\r
      \r

      """, server.path.isEmpty ? .text("/socket/device/websocket") : server.path, server.host, .digits(server.port), key
    )
    phase = link_send(request, request.count) ? .upgrading : .closed
  }

  func send(_ message: [UInt8]) { send(.binary, message) }

  /// - Returns: the messages that these bytes complete.
  func receive(_ bytes: [UInt8]) -> [[UInt8]] {
    guard phase == .upgrading || phase == .open else { return [] }
    input += bytes
    if phase == .upgrading { readHandshake() }
    var messages: [[UInt8]] = []
    while phase == .open, readFrame(into: &messages) {}
    return messages
  }

  private func send(_ opcode: Opcode, _ payload: [UInt8]) {
    guard payload.count <= 0xFFFF else { return }
    let (count, mask) = (payload.count, BoardCryptography.shared.random(4))
    var frame = [0x80 | opcode.rawValue, 0x80 | UInt8(min(count, 126))]
    if count >= 126 { frame += [UInt8(count >> 8), UInt8(count & 0xFF)] }
    frame += mask
    for index in 0..<count { frame.append(payload[index] ^ mask[index & 3]) }
    link_send(frame, frame.count)
  }

  private func readHandshake() {
    guard let end = position(of: .text("\r\n\r\n")) else {
      if input.count > Self.bytesMax { phase = .closed }
      return
    }
    let proof = key + .text("258EAFA5-E914-47DA-95CA-C5AB0DC85B11")
    var digest = [UInt8](repeating: 0, count: 20)
    network_sha1(proof, proof.count, &digest)
    let isAccepted = position(of: .base64(digest)) ?? end < end
    phase = isAccepted && position(of: .text("HTTP/1.1 101")) == 0 ? .open : .closed
    input = Array(input[(end + 4)...])
  }

  private func position(of text: [UInt8]) -> Int? { input.indices.first { input[$0...].starts(with: text) } }

  /// - Returns: whether there was a whole frame.
  private func readFrame(into messages: inout [[UInt8]]) -> Bool {
    guard input.count >= 2 else { return false }
    let (isLast, start) = (input[0] & 0x80 != 0, input[1] == 126 ? 4 : 2)
    guard input.count >= start else { return false }
    let count = start == 4 ? Int(input[2]) << 8 | Int(input[3]) : Int(input[1])
    // Reserved bits make the opcode unknown; a mask or a length of 64 bits makes the second byte too large.
    guard let opcode = Opcode(rawValue: input[0] & 0x7F), input[1] <= 126, count <= Self.bytesMax else { return fail() }
    guard input.count >= start + count else { return false }
    let payload = Array(input[start..<start + count])
    input = Array(input[(start + count)...])
    switch opcode {
    case .continuation, .text, .binary:
      let whole = (message ?? []) + payload
      guard (opcode == .continuation) == (message != nil), whole.count <= Self.bytesMax else { return fail() }
      message = isLast ? nil : whole
      if isLast { messages.append(whole) }
    case .ping:
      guard isLast, count < 126 else { return fail() }
      send(.pong, payload)
    case .pong: break
    case .close: return fail()
    }
    return true
  }

  private func fail() -> Bool {
    send(.close, [])
    phase = .closed
    return false
  }
}
