import COpenSSL

extension PrivateKey {
  /// Elliptic-curve Diffie-Hellman (SEC 1, section 3.3.1) between two P-256 keys.
  public func sharedSecret(with peer: PublicKey) throws(CryptoError) -> Secret {
    let context = EVP_PKEY_CTX_new(handle.pointer, nil)
    defer { EVP_PKEY_CTX_free(context) }
    var bytes = [UInt8](repeating: 0, count: 32)
    var count = bytes.count
    defer { OPENSSL_cleanse(&bytes, count) }
    guard algorithm == .p256, EVP_PKEY_derive_init(context) == 1,
      EVP_PKEY_derive_set_peer(context, peer.handle.pointer) == 1, EVP_PKEY_derive(context, &bytes, &count) == 1
    else { throw .invalidKey("key agreement needs two P-256 keys: \(takeOpenSSLReason())") }
    return Secret(bytes)
  }
}
