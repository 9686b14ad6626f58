/// The server's side of WebSocket framing (RFC 6455 section 5), without I/O. Debian has no static wslay.
struct Frames {
  enum Opcode: UInt8 {
    case continuation = 0, text = 1, binary = 2, close = 8, ping = 9, pong = 10
  }

  struct Violation: Error, Equatable { var closeCode: UInt16 }

  static let messageBytesMax = 1 << 20

  private var input: [UInt8] = []
  private var begun: (opcode: Opcode, payload: [UInt8])?

  static func encode(_ opcode: Opcode, _ payload: [UInt8]) -> [UInt8] {
    let (mark, width) = payload.count < 126 ? (payload.count, 0) : payload.count < 65_536 ? (126, 2) : (127, 8)
    return [0x80 | opcode.rawValue, UInt8(mark)]
      + (0..<width).reversed().map { UInt8(truncatingIfNeeded: payload.count >> ($0 * 8)) } + payload
  }

  mutating func add(_ bytes: [UInt8]) { input += bytes }

  /// The next whole message or control frame.
  mutating func next() throws(Violation) -> (opcode: Opcode, payload: [UInt8])? {
    while input.count >= 2 {
      let (isFinal, isControl, mark) = (input[0] >= 0x80, input[0] & 8 != 0, input[1] & 0x7f)
      guard let opcode = Opcode(rawValue: input[0] & 0x7f), input[1] >= 0x80,
        isControl ? isFinal && mark < 126 : (opcode == .continuation) == (begun != nil)
      else { throw Violation(closeCode: 1002) }
      let mask = mark < 126 ? 2 : mark == 126 ? 4 : 10
      guard input.count >= mask + 4 else { return nil }
      let length = mark < 126 ? UInt64(mark) : input[2..<mask].reduce(0) { $0 << 8 | UInt64($1) }
      guard isControl || length <= Self.messageBytesMax - (begun?.payload.count ?? 0) else {
        throw Violation(closeCode: 1009)
      }
      let end = mask + 4 + Int(length)
      guard input.count >= end else { return nil }
      var payload = Array(input[mask + 4..<end])
      for index in payload.indices { payload[index] ^= input[mask + index & 3] }
      input.removeFirst(end)
      if isControl { return (opcode, payload) }
      if begun == nil { begun = (opcode, payload) } else { begun?.payload += payload }
      if isFinal { return begun.take() }
    }
    return nil
  }
}
