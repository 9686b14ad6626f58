/// Galois/counter mode: see ``AEAD``.
extension AES256 {
  public static let nonceBytes = AEAD.nonceBytes
  public static let tagBytes = AEAD.tagBytes

  public static func seal(
    _ message: some Collection<UInt8>, key: Secret, nonce: [UInt8], context: [UInt8]
  ) throws(CryptoError) -> [UInt8] {
    try AEAD.aes256GCM.seal(message, key: key, nonce: nonce, context: context)
  }

  public static func open(
    _ sealed: some Collection<UInt8>, key: Secret, nonce: [UInt8], context: [UInt8]
  ) throws(CryptoError) -> Secret? {
    try AEAD.aes256GCM.open(sealed, key: key, nonce: nonce, context: context)
  }
}
