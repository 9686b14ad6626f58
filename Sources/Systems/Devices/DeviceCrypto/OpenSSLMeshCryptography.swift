import Crypto
import Mesh

/// Where a primitive fails, it gives no bytes, which no peer accepts.
public final class OpenSSLMeshCryptography: MeshCryptography, Sendable {
  public let agreementKey: [UInt8]
  public let signingKey: [UInt8]
  private let agreement: PrivateKey
  private let identity: PrivateKey

  /// - Parameter identity: an Ed25519 key.
  public init(identity: PrivateKey) throws(CryptoError) {
    agreement = try PrivateKey.generate(.p256)
    self.identity = identity
    guard case .p256(let x, let y) = try agreement.publicKey.components(),
      case .ed25519(let key) = try identity.publicKey.components()
    else { throw .invalidKey("the key of a mesh node must be Ed25519, this one is \(identity.algorithm)") }
    agreementKey = [4] + x + y
    signingKey = key
  }

  public func sharedSecret(with key: [UInt8]) -> [UInt8]? {
    guard key.count == 65, key[0] == 4 else { return nil }
    return try? agreement.sharedSecret(with: PublicKey(p256X: Array(key[1..<33]), y: Array(key[33...]))).exposed()
  }

  public func sign(_ message: [UInt8]) -> [UInt8] { (try? identity.sign(message)) ?? [] }

  public func verifies(_ signature: [UInt8], of message: [UInt8], key: [UInt8]) -> Bool {
    (try? PublicKey(ed25519: key))?.verifies(signature, of: message) ?? false
  }

  public func aes256CTR(_ message: [UInt8], key: [UInt8], counter: [UInt8]) -> [UInt8] {
    (try? AES256.ctr(message, key: Secret(key), counter: counter)) ?? []
  }

  public func hmacSHA256(_ message: [UInt8], key: [UInt8]) -> [UInt8] { Crypto.hmacSHA256(message, key: Secret(key)) }
  public func random(_ count: Int) -> [UInt8] { SecureRandom.bytes(count) }
}
