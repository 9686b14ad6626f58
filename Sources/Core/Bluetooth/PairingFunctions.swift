/// The primitives that a platform takes from a library: OpenSSL on Linux, BearSSL in firmware. All values are big-endian.
public protocol BluetoothCryptography: AnyObject {
  /// Encrypts one block of 16 bytes with AES-128.
  func encrypt(block: [UInt8], key: [UInt8]) -> [UInt8]
  /// Returns the coordinates X and Y of the P-256 public key, in 64 bytes.
  func publicKey(of privateKey: [UInt8]) -> [UInt8]?
  /// Returns the 32 bytes of ECDH, or `nil` if the public key is not a point of P-256.
  func sharedSecret(of privateKey: [UInt8], with publicKey: [UInt8]) -> [UInt8]?
  func random(_ count: Int) -> [UInt8]
}

/// The functions of LE Secure Connections, with their names from the specification (Bluetooth Core, volume 3, part H, 2.2).
/// All values are big-endian.
struct PairingFunctions {
  let cryptography: any BluetoothCryptography

  /// Computes AES-CMAC (RFC 4493).
  func cmac(_ message: [UInt8], key: [UInt8]) -> [UInt8] {
    var subkey = doubled(cryptography.encrypt(block: .zeros(16), key: key))
    var padded = message
    if message.isEmpty || message.count % 16 != 0 {
      subkey = doubled(subkey)
      padded.append(0x80)
      while padded.count % 16 != 0 { padded.append(0) }
    }
    var state = [UInt8].zeros(16)
    for offset in stride(from: 0, to: padded.count, by: 16) {
      let isLast = offset + 16 == padded.count
      for index in 0..<16 { state[index] ^= padded[offset + index] ^ (isLast ? subkey[index] : 0) }
      state = cryptography.encrypt(block: state, key: key)
    }
    return state
  }

  /// Multiplies a block by two in the field of CMAC, in constant time.
  private func doubled(_ block: [UInt8]) -> [UInt8] {
    var result = [UInt8].zeros(16)
    for index in 0..<15 { result[index] = block[index] << 1 | block[index + 1] >> 7 }
    result[15] = (block[15] << 1) ^ ((block[0] >> 7) &* 0x87)
    return result
  }

  /// Computes a confirm value from the X coordinates of two public keys.
  func f4(_ ownKey: [UInt8], _ otherKey: [UInt8], nonce: [UInt8], _ z: UInt8) -> [UInt8] {
    cmac(joined(ownKey, otherKey, [z]), key: nonce)
  }

  /// Derives the keys from the shared secret. The nonces and the addresses each have the central's first.
  func f5(secret: [UInt8], nonces: [UInt8], addresses: [UInt8]) -> (macKey: [UInt8], longTermKey: [UInt8]) {
    let salt: [UInt8] = [
      0x6C, 0x88, 0x83, 0x91, 0xAA, 0xF5, 0xA5, 0x38, 0x60, 0x37, 0x0B, 0xDB, 0x5A, 0x60, 0x83, 0xBE,
    ]
    let keyID: [UInt8] = [0x62, 0x74, 0x6C, 0x65]
    let keyBits: [UInt8] = [0x01, 0x00]
    let key = cmac(secret, key: salt)
    let context = joined(keyID, nonces, addresses, keyBits)
    return (cmac([0] + context, key: key), cmac([1] + context, key: key))
  }

  /// Computes a check value. The nonces and the addresses each have the sender's first.
  func f6(macKey: [UInt8], nonces: [UInt8], passkey: [UInt8], capabilities: [UInt8], addresses: [UInt8]) -> [UInt8] {
    cmac(joined(nonces, passkey, capabilities, addresses), key: macKey)
  }

  /// Computes the hash in a resolvable private address from its three random bytes.
  func ah(identityKey: [UInt8], _ random: [UInt8]) -> [UInt8] {
    cryptography.encrypt(block: .zeros(13) + random, key: identityKey).part(from: 13)
  }
}

/// Compares two secrets in constant time.
func isSameSecret(_ first: [UInt8], _ second: [UInt8]) -> Bool {
  guard first.count == second.count else { return false }
  var difference: UInt8 = 0
  for index in first.indices { difference |= first[index] ^ second[index] }
  return difference == 0
}
