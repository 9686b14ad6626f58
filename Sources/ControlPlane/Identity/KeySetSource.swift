import Crypto

/// Where an issuer's key set comes from.
public struct KeySetSource: Sendable {
  /// Returns the document; the verifier limits how long it waits.
  public let fetch: @Sendable () async throws -> [UInt8]

  /// - Parameter fetch: for example, a GET of the issuer's `jwks_uri`.
  public init(_ fetch: @escaping @Sendable () async throws -> [UInt8]) { self.fetch = fetch }

  /// A file that is read again at each refresh.
  public static func file(_ path: String) -> KeySetSource {
    KeySetSource {
      guard let document = try ProtectedFile.read(path, sizeMax: KeySet.sizeMax) else {
        throw IdentityError.keysUnavailable("\(path) does not exist")
      }
      return document.exposed()
    }
  }

  /// A fixed key set.
  public static func fixed(_ set: KeySet) throws(IdentityError) -> KeySetSource {
    let document = try set.json().bytes()
    return KeySetSource { document }
  }
}
