import Bytes
import CSodium
import Crypto

/// Ed25519 at the speed of libsodium, with the same signatures and verification results as the module `Crypto`.
public enum Ed25519 {
  /// Signs with one private key.
  public struct Signer: Sendable {
    /// The seed followed by the public key, as libsodium expects them.
    private let secret: Secret

    public init(_ key: PrivateKey) throws(CryptoError) {
      guard case .ed25519(let expected) = try key.publicKey.components() else {
        throw .invalidKey("is \(key.algorithm), not Ed25519")
      }
      precondition(isInitialized, "libsodium cannot be initialized")
      var derivedPublicKey = [UInt8](repeating: 0, count: keyBytes)
      var keyPair = [UInt8](repeating: 0, count: 2 * keyBytes)
      defer { sodium_memzero(&keyPair, 2 * keyBytes) }
      // The seed is the end of the encoding (RFC 8410, section 7).
      var seed = try key.der().withBytes { Array($0.suffix(keyBytes)) }
      defer { sodium_memzero(&seed, keyBytes) }
      guard crypto_sign_ed25519_seed_keypair(&derivedPublicKey, &keyPair, seed) == 0, derivedPublicKey == expected
      else {
        throw .invalidKey("its seed does not give its public key")
      }
      secret = Secret(keyPair)
    }

    public func sign(_ message: [UInt8]) -> [UInt8] {
      var signature = [UInt8](repeating: 0, count: signatureBytes)
      secret.withBytes { secret in
        guard let keyPair = secret.assumingMemoryBound(to: UInt8.self).baseAddress else { return }
        crypto_sign_ed25519_detached(&signature, nil, message, UInt64(message.count), keyPair)
      }
      return signature
    }
  }

  private static let keyBytes = 32
  private static let signatureBytes = 64
  private static let isInitialized = sodium_init() >= 0

  /// Whether libsodium accepts no signature that OpenSSL rejects.
  ///
  /// That is true as long as libsodium checks the equation without the cofactor, as OpenSSL does. RFC 8032, section
  /// 5.1.7, allows both. The test signature here is valid only with the cofactor.
  static let isSodiumStrict: Bool = {
    let key = try? Hex.decode("aeae40a263ec0295d8c55577fc9930479e2c47f364e4341f134565b5beeba183")
    let signature = try? Hex.decode(
      "bdaaea0efbca7a5befdc8b211fdbccf24cd388ffce75c04f389a72ffb2de0b3c"
        + "660b1e0641f215e5177d0e2e0c2463d2d8f7a9fc9a5bf7a7ac07c0ab4dfece07")
    guard isInitialized, let key, let signature else { return false }
    return !sodiumVerifies(signature, of: [], by: key)
  }()

  /// Verifies a signature with exactly the result of `PublicKey.verifies`, even for crafted keys and signatures.
  ///
  /// libsodium rejects points of small order and non-canonical keys, which OpenSSL accepts. OpenSSL therefore has the
  /// last word on everything that libsodium rejects.
  public static func verifies(_ signature: [UInt8], of message: [UInt8], by key: [UInt8]) -> Bool {
    if isSodiumStrict, sodiumVerifies(signature, of: message, by: key) { return true }
    return (try? PublicKey(ed25519: key))?.verifies(signature, of: message) == true
  }

  static func sodiumVerifies(_ signature: [UInt8], of message: [UInt8], by key: [UInt8]) -> Bool {
    signature.count == signatureBytes && key.count == keyBytes
      && crypto_sign_ed25519_verify_detached(signature, message, UInt64(message.count), key) == 0
  }
}
