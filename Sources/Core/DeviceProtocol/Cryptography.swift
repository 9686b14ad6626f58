/// The primitives that a platform takes from a library: OpenSSL on Linux, libsodium in firmware.
public protocol DeviceCryptography: AnyObject, Sendable {
  /// ChaCha20-Poly1305 (RFC 8439) with a key of 32 and a nonce of 12 bytes. The result ends with the tag of 16 bytes.
  func seal(_ message: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8]
  /// - Returns: `nil` unless it was sealed with the same key, nonce and context.
  func open(_ sealed: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8]?
  /// Ed25519 (RFC 8032).
  func verifies(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool
  /// Never the same bytes twice; unpredictable where the platform has a source of entropy.
  func random(_ count: Int) -> [UInt8]
}
