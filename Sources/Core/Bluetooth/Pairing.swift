/// One attempt of a central to pair (Bluetooth Core, volume 3, part H, 2.3).
///
/// The only method is LE Secure Connections with a passkey that the device shows and the user types into the central. Legacy
/// pairing can be broken by a listener, and Just Works would bond with anyone in range.
struct Pairing {
  enum Failure: UInt8, Error {
    case outOfBandNotAvailable = 0x02
    case authenticationRequirements = 0x03
    case confirmValueFailed = 0x04
    case notSupported = 0x05
    case keySize = 0x06
    case unspecified = 0x08
    case invalidParameters = 0x0A
    case keyCheckFailed = 0x0B

    var reason: StaticString {
      switch self {
      case .outOfBandNotAvailable, .authenticationRequirements, .keySize:
        "the peer must bond with LE Secure Connections, a typed passkey and a key of 16 bytes"
      case .confirmValueFailed, .keyCheckFailed: "the passkey is wrong"
      case .notSupported: "pairing is not open; type: bluetooth pair"
      case .unspecified, .invalidParameters: "the peer has not followed the protocol"
      }
    }
  }

  enum Opcode: UInt8 {
    case request = 0x01
    case response = 0x02
    case confirm = 0x03
    case random = 0x04
    case failed = 0x05
    case identityKey = 0x08
    case identityAddress = 0x09
    case securityRequest = 0x0B
    case publicKey = 0x0C
    case keyCheck = 0x0D
  }

  /// What the pairing waits for.
  enum Phase { case publicKey, confirm, random, keyCheck, encryption, identityKey, identityAddress, nothing }

  /// The flags for bonding, protection against a man in the middle, and Secure Connections.
  static var requirements: UInt8 { 0x0D }
  private static var passkeyBits: Int { 20 }
  private static var displayOnly: UInt8 { 0 }
  private static var keyboardOnly: UInt8 { 2 }
  private static var keyboardDisplay: UInt8 { 4 }
  private static var identityKeyFlag: UInt8 { 2 }

  private(set) var phase = Phase.publicKey
  /// It has its key from the phase `encryption` on, and is complete in the phase `nothing`.
  private(set) var bond: Bond
  /// The answer to the request.
  let response: [UInt8]

  private let functions: PairingFunctions
  private let request: [UInt8]
  private let ownAddress: BluetoothAddress
  private let peerAddress: BluetoothAddress
  private let passkey: UInt32
  /// The bit of the passkey that is being proved.
  private var round = 0
  /// The X coordinates of the two public keys.
  private var ownKey: [UInt8] = []
  private var peerKey: [UInt8] = []
  private var secret: [UInt8] = []
  private var ownNonce: [UInt8] = []
  private var peerNonce: [UInt8] = []
  private var peerConfirm: [UInt8] = []

  init(request: [UInt8], passkey: UInt32, own: BluetoothAddress, peer: BluetoothAddress, _ functions: PairingFunctions)
    throws(Failure)
  {
    guard request.count == 7 else { throw .invalidParameters }
    let canType = request[1] == Self.keyboardOnly || request[1] == Self.keyboardDisplay
    let bondsSecurely = request[3] & 0x0B == 0x09
    guard request[2] == 0 else { throw .outOfBandNotAvailable }
    guard canType, bondsSecurely else { throw .authenticationRequirements }
    guard request[4] == 16 else { throw .keySize }
    self.request = request
    self.passkey = passkey
    self.functions = functions
    ownAddress = own
    peerAddress = peer
    bond = Bond(address: peer, longTermKey: [])
    // The device's address never changes, so it has no keys to hand out.
    response = [
      Opcode.response.rawValue, Self.displayOnly, 0, Self.requirements, 16, request[5] & Self.identityKeyFlag, 0,
    ]
  }

  /// Takes the peer's next packet, and returns the answer if there is one.
  mutating func receive(_ opcode: Opcode, _ body: [UInt8]) throws(Failure) -> [UInt8]? {
    switch (phase, opcode, body.count) {
    case (.publicKey, .publicKey, 64): return try exchangeKeys(body)
    case (.confirm, .confirm, 16):
      peerConfirm = body.swapped
      ownNonce = functions.cryptography.random(16)
      phase = .random
      return [opcode.rawValue] + functions.f4(ownKey, peerKey, nonce: ownNonce, passkeyBit).swapped
    case (.random, .random, 16):
      peerNonce = body.swapped
      let expected = functions.f4(peerKey, ownKey, nonce: peerNonce, passkeyBit)
      guard isSameSecret(peerConfirm, expected) else { throw .confirmValueFailed }
      round += 1
      phase = round == Self.passkeyBits ? .keyCheck : .confirm
      return [opcode.rawValue] + ownNonce.swapped
    case (.keyCheck, .keyCheck, 16): return try checkKeys(body.swapped)
    case (.identityKey, .identityKey, 16):
      bond.identityKey = body.swapped
      phase = .identityAddress
      return nil
    case (.identityAddress, .identityAddress, 7):
      bond.address = BluetoothAddress(in: body, at: 0)
      phase = .nothing
      return nil
    default: throw .unspecified
    }
  }

  /// Continues after the connection has been encrypted with the new key.
  mutating func didEncrypt() { phase = response[5] == 0 ? .nothing : .identityKey }

  private var passkeyBit: UInt8 { 0x80 | UInt8(passkey >> round & 1) }

  private mutating func exchangeKeys(_ body: [UInt8]) throws(Failure) -> [UInt8] {
    var privateKey = functions.cryptography.random(32)
    // This keeps the key below the order of the curve.
    privateKey[0] &= 0x7F
    guard let publicKey = functions.cryptography.publicKey(of: privateKey) else { throw .unspecified }
    ownKey = publicKey.part(from: 0, count: 32)
    peerKey = body.part(from: 0, count: 32).swapped
    let peerPoint = peerKey + body.part(from: 32).swapped
    // A peer that sent our own key could reflect our confirm values (CVE-2020-26558).
    guard peerKey != ownKey, let secret = functions.cryptography.sharedSecret(of: privateKey, with: peerPoint) else {
      throw .invalidParameters
    }
    self.secret = secret
    phase = .confirm
    return joined([Opcode.publicKey.rawValue], ownKey.swapped, publicKey.part(from: 32).swapped)
  }

  private mutating func checkKeys(_ peerCheck: [UInt8]) throws(Failure) -> [UInt8] {
    let central = [peerAddress.type] + peerAddress.bytes.swapped
    let peripheral = [ownAddress.type] + ownAddress.bytes.swapped
    let passkeyBlock = joined(.zeros(12), wire(Int(passkey >> 16)).swapped, wire(Int(passkey & 0xFFFF)).swapped)
    let keys = functions.f5(secret: secret, nonces: peerNonce + ownNonce, addresses: central + peripheral)
    let expected = functions.f6(
      macKey: keys.macKey, nonces: peerNonce + ownNonce, passkey: passkeyBlock,
      capabilities: request.part(from: 1, count: 3).swapped, addresses: central + peripheral)
    guard isSameSecret(peerCheck, expected) else { throw .keyCheckFailed }
    bond.longTermKey = keys.longTermKey.swapped
    phase = .encryption
    let ownCheck = functions.f6(
      macKey: keys.macKey, nonces: ownNonce + peerNonce, passkey: passkeyBlock,
      capabilities: response.part(from: 1, count: 3).swapped, addresses: peripheral + central)
    return [Opcode.keyCheck.rawValue] + ownCheck.swapped
  }
}
