import Bytes
import Crypto
import Model

/// Where a value belongs. It is authenticated with the value, so that a sealed value opens nowhere else.
public struct SealedField: Sendable {
  public var resource: ResourceKey
  /// Such as `spec.data.password`.
  public var path: String

  public init(_ path: String, of resource: ResourceKey) {
    self.path = path
    self.resource = resource
  }

  var bytes: [UInt8] {
    var writer = ByteWriter()
    for part in [resource.owner, resource.kind, resource.name, path] { writer.put32(Array(part.utf8)) }
    return writer.bytes
  }
}

/// One key of the daemon, and how it seals.
struct SealingKey: Sendable {
  static let byteCount = 32

  let bytes: Secret
  /// Part of every value that it sealed, so that the key is found again.
  let id: String
  private let encryption: Secret
  private let nonces: Secret

  /// - Parameter bytes: random.
  init(_ bytes: Secret) {
    func derived(_ use: String) -> [UInt8] { hmacSHA256(Array(use.utf8), key: bytes) }
    self.bytes = bytes
    id = Hex.encode(derived("id").prefix(8))
    encryption = Secret(derived("encryption"))
    nonces = Secret(derived("nonces"))
  }

  /// The same value in the same field always gives the same bytes, so that declaring it again changes nothing.
  func seal(_ value: Secret, in field: SealedField) throws(CryptoError) -> [UInt8] {
    let context = field.bytes
    // Derived from what is sealed, as in SIV modes (RFC 5297): a nonce is used again only for the same message.
    let own = Secret(hmacSHA256(context, key: nonces))
    let nonce = Array(value.withBytes { hmacSHA256($0, key: own) }.prefix(AES256.nonceBytes))
    return try nonce
      + value.withBytes { (value) throws(CryptoError) in
        try AES256.seal(value, key: encryption, nonce: nonce, context: context)
      }
  }

  /// - Returns: `nil` if the bytes were sealed in another field, or have been modified.
  func open(_ sealed: [UInt8], in field: SealedField) throws(CryptoError) -> Secret? {
    try AES256.open(
      sealed.dropFirst(AES256.nonceBytes), key: encryption, nonce: Array(sealed.prefix(AES256.nonceBytes)),
      context: field.bytes)
  }
}
