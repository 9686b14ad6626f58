import Bytes

/// A frame of version 2 with a correct checksum: `AE 02`, u8 type, u8 check of the header, u16 length, u64 connection,
/// body, CRC-32C.
public struct SessionFrame: Sendable {
  enum Kind: UInt8 { case hello = 1, challenge, open, accept, refusal, data, search, found }

  let kind: Kind
  /// Names the pair of key id and instance, whatever address or transport the frame came by.
  public let connection: UInt64
  let body: [UInt8]

  /// The bytes of a frame besides its body.
  static var overhead: Int { 18 }

  init(_ kind: Kind, connection: UInt64, body: [UInt8]) {
    self.kind = kind
    self.connection = connection
    self.body = body
  }

  public init?(_ bytes: [UInt8]) {
    guard bytes.count >= Self.overhead, bytes[0] == 0xAE, bytes[1] == 2, let kind = Kind(rawValue: bytes[2]),
      bytes.count - 6 == Int(bytes[4]) << 8 | Int(bytes[5]), Self.hasValidHeader(bytes[..<6]),
      Self.hasValidChecksum(bytes[...])
    else { return nil }
    self.init(kind, connection: bigEndian(bytes[6..<14]), body: Array(bytes[14..<bytes.count - 4]))
  }

  var bytes: [UInt8] {
    let length = body.count + Self.overhead - 6
    let (high, low) = (UInt8(truncatingIfNeeded: length >> 8), UInt8(truncatingIfNeeded: length))
    var writer = ByteWriter()
    writer.put(raw: [0xAE, 2, kind.rawValue, Self.check(kind.rawValue, high, low), high, low])
    writer.put(connection)
    writer.put(raw: body)
    writer.put(CRC32C.checksum(writer.bytes))
    return writer.bytes
  }

  /// The key that a frame of a handshake claims to be made with; `nil` for other frames.
  public var keyID: [UInt8]? { Claim(self)?.keyID }

  /// Whether it asks for a session.
  public var isHello: Bool { kind == .hello }

  /// The answer of a server that has no session for this frame and makes none. Never longer than this frame.
  ///
  /// - Parameter retryAfter: milliseconds, if the reason is that the server is busy.
  /// - Returns: `nil` for frames that no device sends.
  public func refusal(retryAfter: UInt32? = nil) -> [UInt8]? {
    let claim = Claim(self)
    guard claim != nil || kind == .data && body.count >= 20 else { return nil }
    let reason: Refusal = retryAfter != nil ? .busy : kind == .hello ? .unknownKey : .unknownSession
    var writer = ByteWriter()
    writer.put(reason.rawValue)
    writer.put(retryAfter ?? 0)
    writer.put(raw: Array(claim?.nonce.prefix(8) ?? []))
    return SessionFrame(.refusal, connection: connection, body: writer.bytes).bytes
  }

  /// Lets a receiver on a byte stream reject a damaged length at once, instead of waiting for that many bytes.
  private static func check(_ kind: UInt8, _ high: UInt8, _ low: UInt8) -> UInt8 {
    UInt8(truncatingIfNeeded: CRC32C.checksum([kind, high, low]))
  }

  static func hasValidHeader(_ header: ArraySlice<UInt8>) -> Bool {
    let start = header.startIndex
    return header[start + 3] == check(header[start + 2], header[start + 4], header[start + 5])
  }

  static func hasValidChecksum(_ frame: ArraySlice<UInt8>) -> Bool {
    UInt64(CRC32C.checksum(frame.dropLast(4))) == bigEndian(frame.suffix(4))
  }
}

/// Why a server makes no session. It is not authenticated, so a device may wait because of it, but must not discard a key.
public enum Refusal: UInt8, Sendable {
  /// The key id is unknown, or the key is wrong.
  case unknownKey = 1
  case busy
  case unknownSession
}

/// How `hello` and `open` begin: who the device says it is.
struct Claim {
  var keyID: [UInt8]
  var instance: UInt64
  var nonce: [UInt8]
  /// What follows in the frame.
  var proof: [UInt8] = []

  var bytes: [UInt8] { identity + nonce }
  var connection: UInt64 { bigEndian(SHA256.digest(identity)[..<8]) }

  private var identity: [UInt8] {
    var writer = ByteWriter()
    writer.put(UInt8(truncatingIfNeeded: keyID.count))
    writer.put(raw: keyID)
    writer.put(instance)
    return writer.bytes
  }

  /// What proves a `hello`, with no challenge, or a `challenge`.
  func tag(_ kind: SessionFrame.Kind, challenge: [UInt8] = [], key: [UInt8]) -> [UInt8] {
    Array(KeyDerivation.hmac([kind.rawValue] + bytes + challenge, key: key)[..<16])
  }

  func cipher(challenge: [UInt8], key: [UInt8], isDevice: Bool, _ cryptography: any DeviceCryptography) -> SessionCipher
  {
    let keys = KeyDerivation.hkdf(key, salt: challenge, info: ascii("aether session") + bytes, blocks: 2)
    let (up, down) = (Array(keys[..<32]), Array(keys[32...]))
    return SessionCipher(
      cryptography: cryptography, connection: connection, sendKey: isDevice ? up : down,
      receiveKey: isDevice ? down : up)
  }
}

extension Claim {
  init?(_ frame: SessionFrame) {
    guard frame.kind == .hello || frame.kind == .open else { return nil }
    var reader = SteadyReader(frame.body)
    self.init(keyID: reader.take(Int(reader.u8())), instance: reader.number(8), nonce: reader.take(16))
    proof = reader.take(frame.body.count - reader.offset)
    if reader.isBroken { return nil }
  }
}

/// Seals and opens the frames of one session. Each has a number that is used once, and is accepted once.
struct SessionCipher: Sendable {
  let cryptography: any DeviceCryptography
  let connection: UInt64
  let sendKey: [UInt8]
  let receiveKey: [UInt8]
  /// The number of the next frame.
  var counter: UInt32 = 0
  var highestReceived: UInt32 = 0
  /// Bit n: the frame n before the highest one has been received.
  var received: UInt64 = 0

  static var overhead: Int { 20 }

  /// The session ends well before a number could be used twice.
  var isExhausted: Bool { counter >= 0xFFFF_0000 }

  mutating func seal(_ kind: SessionFrame.Kind, after prefix: [UInt8] = [], _ plain: [UInt8]) -> [UInt8] {
    let nonce = nonce(counter)
    counter &+= 1
    let sealed = cryptography.seal(plain, key: sendKey, nonce: nonce, context: [kind.rawValue])
    return SessionFrame(kind, connection: connection, body: prefix + nonce[8...] + sealed).bytes
  }

  mutating func open(_ kind: SessionFrame.Kind, _ body: [UInt8]) -> (plain: [UInt8], isNewest: Bool)? {
    guard body.count >= Self.overhead else { return nil }
    let number = UInt32(bigEndian(body[..<4]))
    let isNewest = number > highestReceived
    let age = highestReceived &- number
    guard isNewest || age < 64 && received >> age & 1 == 0,
      let plain = cryptography.open(Array(body[4...]), key: receiveKey, nonce: nonce(number), context: [kind.rawValue])
    else { return nil }
    if isNewest {
      received <<= min(64, number - highestReceived)
      highestReceived = number
    }
    received |= 1 << (highestReceived - number)
    return (plain, isNewest)
  }

  private func nonce(_ number: UInt32) -> [UInt8] {
    var writer = ByteWriter()
    writer.put(connection)
    writer.put(number)
    return writer.bytes
  }
}

func bigEndian(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }
