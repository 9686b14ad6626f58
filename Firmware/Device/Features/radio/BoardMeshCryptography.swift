import DeviceProtocol
import Mesh
import MeshPrimitives
import Sodium

/// The keys of a mesh node, with Ed25519 from libsodium, and P-256 and AES from BearSSL.
final class BoardMeshCryptography: MeshCryptography {
  let agreementKey: [UInt8]
  let signingKey: [UInt8]
  private let agreementSecret: [UInt8]
  private let signingSecret: [UInt8]

  /// Returns `nil` if the board's random bytes cannot be relied on.
  ///
  /// - Parameter identity: The 32 bytes of an Ed25519 private key.
  init?(identity: [UInt8]) {
    guard identity.count == 32, BoardCryptography.shared.problem == nil else { return nil }
    var publicKey = [UInt8](repeating: 0, count: 32)
    var secretKey = [UInt8](repeating: 0, count: 64)
    crypto_sign_ed25519_seed_keypair(&publicKey, &secretKey, identity)
    signingKey = publicKey
    signingSecret = secretKey

    // The order of the curve begins with 32 ones, so every other key is below it.
    var scalar: [UInt8]
    repeat { scalar = BoardCryptography.shared.random(32) } while scalar.starts(with: [0xFF, 0xFF, 0xFF, 0xFF])
    var point = [UInt8](repeating: 0, count: 65)
    mesh_p256_public_key(&point, scalar)
    agreementKey = point
    agreementSecret = scalar
  }

  func sharedSecret(with key: [UInt8]) -> [UInt8]? {
    var point = key
    guard point.count == 65, mesh_p256_multiply(&point, agreementSecret) else { return nil }
    return Array(point[1...32])
  }

  func sign(_ message: [UInt8]) -> [UInt8] {
    var signature = [UInt8](repeating: 0, count: 64)
    crypto_sign_ed25519_detached(&signature, nil, message, UInt64(message.count), signingSecret)
    return signature
  }

  func verifies(_ signature: [UInt8], of message: [UInt8], key: [UInt8]) -> Bool {
    isValidSignature(signature, of: message, publicKey: key)
  }

  func aes256CTR(_ message: [UInt8], key: [UInt8], counter: [UInt8]) -> [UInt8] {
    guard key.count == 32, counter.count == 16 else { return [] }
    var bytes = message
    mesh_aes256_ctr(&bytes, message.count, key, counter)
    return bytes
  }

  func hmacSHA256(_ message: [UInt8], key: [UInt8]) -> [UInt8] { KeyDerivation.hmac(message, key: key) }
  func random(_ count: Int) -> [UInt8] { BoardCryptography.shared.random(count) }
}
