import COpenSSL

/// Digests that the protocols of others require. They are broken, and so are kept apart from `Crypto`.
public final class Checksum {
  public enum Algorithm: Sendable { case md5, sha1 }

  private let context = EVP_MD_CTX_new()

  /// - Returns: `nil` if OpenSSL's configuration forbids the algorithm.
  public init?(_ algorithm: Algorithm) {
    guard EVP_DigestInit_ex2(context, algorithm == .md5 ? EVP_md5() : EVP_sha1(), nil) == 1 else { return nil }
  }

  deinit { EVP_MD_CTX_free(context) }

  public func update(_ bytes: ArraySlice<UInt8>) {
    bytes.withUnsafeBytes { _ = EVP_DigestUpdate(context, $0.baseAddress, $0.count) }
  }

  public func finish() -> [UInt8] {
    var (digest, length) = ([UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE)), UInt32(0))
    EVP_DigestFinal_ex(context, &digest, &length)
    return Array(digest.prefix(Int(length)))
  }
}
