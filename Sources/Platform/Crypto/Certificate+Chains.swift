import COpenSSL

extension Certificate {
  /// Parses certificates in DER that follow each other without separators.
  public static func sequence(der: [UInt8]) throws(CryptoError) -> [Certificate] {
    var certificates: [Certificate] = []
    var rest = der[...]
    while !rest.isEmpty {
      let length = rest.withUnsafeBufferPointer { buffer -> Int in
        var cursor = buffer.baseAddress
        guard let pointer = d2i_X509(nil, &cursor, buffer.count) else { return 0 }
        X509_free(pointer)
        guard let start = buffer.baseAddress, let end = cursor else { return 0 }
        return end - start
      }
      guard length > 0 else { throw .invalidCertificate("not DER: \(takeOpenSSLReason())") }
      certificates.append(try Certificate(der: Array(rest.prefix(length))))
      rest = rest.dropFirst(length)
    }
    return certificates
  }

  /// Whether the certificate's signature was made with this key. It checks nothing else; see ``TrustAnchors``.
  public func isSigned(by key: PublicKey) -> Bool {
    defer { ERR_clear_error() }
    guard let shared = try? SharedCertificate(self) else { return false }
    return withExtendedLifetime((shared, key)) { X509_verify(shared.pointer, key.handle.pointer) == 1 }
  }
}
