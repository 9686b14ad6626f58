import COpenSSL

/// A cipher that encrypts a message and detects every modification (RFC 5116).
// Safe: a fetched EVP_CIPHER is never freed here, and OpenSSL treats it as immutable.
public struct AEAD: @unchecked Sendable {
  /// NIST SP 800-38D.
  public static let aes256GCM = AEAD("AES-256-GCM")
  /// RFC 8439; fast on processors without instructions for AES.
  public static let chaCha20Poly1305 = AEAD("ChaCha20-Poly1305")

  public static let keyBytes = 32
  public static let nonceBytes = 12
  /// How much longer than its message a sealed one is.
  public static let tagBytes = 16

  private let name: String
  private let implementation: OpaquePointer?

  private init(_ name: String) {
    self.name = name
    implementation = EVP_CIPHER_fetch(nil, name, nil)
  }

  /// - Parameters:
  ///   - nonce: never the same one for two messages with one key: that would reveal both, and let others forge messages.
  ///   - context: authenticated with the message, but not part of the result.
  /// - Returns: the encrypted message, followed by its authentication tag.
  public func seal(
    _ message: some Collection<UInt8>, key: Secret, nonce: [UInt8], context: [UInt8]
  ) throws(CryptoError) -> [UInt8] {
    guard message.count <= Int(Int32.max) - Self.tagBytes else {
      throw .invalidArgument(field: "message", reason: "\(message.count) bytes are too many")
    }
    let cipher = try start(key, nonce, context, encrypts: true)
    defer { EVP_CIPHER_CTX_free(cipher) }
    var written: Int32 = 0
    var isDone = false
    let sealed = [UInt8](unsafeUninitializedCapacity: message.count + Self.tagBytes) { output, count in
      let tag = output.baseAddress?.advanced(by: message.count)
      isDone =
        message.withBytePointer { EVP_CipherUpdate(cipher, output.baseAddress, &written, $0, Int32($1)) } == 1
        && EVP_CipherFinal_ex(cipher, tag, &written) == 1
        && EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_GET_TAG, Int32(Self.tagBytes), tag) == 1
      count = isDone ? message.count + Self.tagBytes : 0
    }
    guard isDone else { throw failure(name) }
    return sealed
  }

  /// The inverse of ``seal(_:key:nonce:context:)``.
  ///
  /// - Returns: `nil` if the message was sealed with another key, nonce or context, or has been modified.
  public func open(
    _ sealed: some Collection<UInt8>, key: Secret, nonce: [UInt8], context: [UInt8]
  ) throws(CryptoError) -> Secret? {
    guard (Self.tagBytes...Int(Int32.max)).contains(sealed.count) else { return nil }
    let length = sealed.count - Self.tagBytes
    let cipher = try start(key, nonce, context, encrypts: false)
    defer { EVP_CIPHER_CTX_free(cipher) }
    // Never empty, so that it has an address.
    let message = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: length + 1)
    defer {
      OPENSSL_cleanse(message.baseAddress, message.count)
      message.deallocate()
    }
    let isAuthentic = sealed.withBytePointer { input, _ in
      var written: Int32 = 0
      // OpenSSL takes the tag as a mutable pointer, but only reads it.
      let tag = UnsafeMutableRawPointer(mutating: input + length)
      return EVP_CipherUpdate(cipher, message.baseAddress, &written, input, Int32(length)) == 1
        && EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_SET_TAG, Int32(Self.tagBytes), tag) == 1
        && EVP_CipherFinal_ex(cipher, message.baseAddress?.advanced(by: length), &written) == 1
    }
    guard isAuthentic else {
      _ = takeOpenSSLReason()
      return nil
    }
    return Secret(copying: UnsafeRawBufferPointer(start: message.baseAddress, count: length))
  }

  /// - Returns: a cipher that expects the message; freeing it also wipes the round keys.
  private func start(
    _ key: Secret, _ nonce: [UInt8], _ context: [UInt8], encrypts: Bool
  ) throws(CryptoError) -> OpaquePointer {
    guard key.count == Self.keyBytes else {
      throw .invalidArgument(field: "key", reason: "has \(Self.keyBytes) bytes, this one \(key.count)")
    }
    guard nonce.count == Self.nonceBytes else {
      throw .invalidArgument(field: "nonce", reason: "has \(Self.nonceBytes) bytes, this one \(nonce.count)")
    }
    guard let implementation, let cipher = EVP_CIPHER_CTX_new() else { throw failure(name) }
    var written: Int32 = 0
    let isReady = key.withBytes { key in
      EVP_CipherInit_ex2(
        cipher, implementation, key.baseAddress?.assumingMemoryBound(to: UInt8.self), nonce, encrypts ? 1 : 0, nil) == 1
        && EVP_CipherUpdate(cipher, nil, &written, context, Int32(context.count)) == 1
    }
    guard isReady else {
      EVP_CIPHER_CTX_free(cipher)
      throw failure(name)
    }
    return cipher
  }
}
