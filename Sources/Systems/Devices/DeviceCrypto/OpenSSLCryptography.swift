import Crypto
import DeviceProtocol

public final class OpenSSLCryptography: DeviceCryptography {
  public init() {}

  /// - Returns: nothing for a key or nonce of a wrong length; no peer accepts that.
  public func seal(_ message: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8] {
    (try? AEAD.chaCha20Poly1305.seal(message, key: Secret(key), nonce: nonce, context: context)) ?? []
  }

  public func open(_ sealed: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8]? {
    try? AEAD.chaCha20Poly1305.open(sealed, key: Secret(key), nonce: nonce, context: context)?.exposed()
  }

  public func verifies(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool {
    (try? PublicKey(ed25519: publicKey))?.verifies(signature, of: message) ?? false
  }

  public func random(_ count: Int) -> [UInt8] { SecureRandom.bytes(count) }
}
