import Crypto

/// Why an identity, a token or a key set was rejected. No case contains a token or a key.
public enum IdentityError: Error, Equatable, Sendable {
  /// The argument `field` is not valid.
  case invalidArgument(field: String, reason: String)
  case malformedToken(String)
  /// The token uses an algorithm that is not accepted; `none` and the HMAC algorithms never are.
  case unsupportedAlgorithm(String)
  /// The issuer publishes no key that could have signed the token.
  case unknownKey
  case badSignature
  /// A claim is missing or has a value that is not accepted.
  case claimRejected(claim: String, reason: String)
  /// The issuer's keys could not be fetched, so the token cannot be verified.
  case keysUnavailable(String)
  case malformedKeySet(String)
  /// The files of the certificate authority contradict each other.
  case inconsistentAuthority(String)
  /// The token was revoked, or was not issued by this daemon.
  case revoked
  case noUser(String)
  case noToken(String, user: String)
  case userExists(String)
  /// The file with the users is damaged or was written by a newer version.
  case malformedUsers(String)
  /// The certificate of a client is not accepted.
  case certificateRejected(String)
  /// No valid certificate of that holder was issued here, and the text is not a serial number.
  case noCertificate(String)
  /// The file with the issued certificates is damaged or was written by a newer version.
  case malformedCertificates(String)
  case crypto(CryptoError)
}

extension IdentityError: CustomStringConvertible {
  /// An identifier that stays the same between versions.
  public var code: String {
    switch self {
    case .invalidArgument: "identity.invalid_argument"
    case .malformedToken: "identity.malformed_token"
    case .unsupportedAlgorithm: "identity.unsupported_algorithm"
    case .unknownKey: "identity.unknown_key"
    case .badSignature: "identity.bad_signature"
    case .claimRejected: "identity.claim_rejected"
    case .keysUnavailable: "identity.keys_unavailable"
    case .malformedKeySet: "identity.malformed_key_set"
    case .inconsistentAuthority: "identity.inconsistent_authority"
    case .revoked: "identity.revoked"
    case .noUser: "identity.no_user"
    case .noToken: "identity.no_token"
    case .userExists: "identity.user_exists"
    case .malformedUsers: "identity.malformed_users"
    case .certificateRejected: "identity.certificate_rejected"
    case .noCertificate: "identity.no_certificate"
    case .malformedCertificates: "identity.malformed_certificates"
    case .crypto(let error): error.code
    }
  }

  private static let expiry = "the token expired at "

  static func expired(at time: UnixTime, now: UnixTime) -> Self {
    .claimRejected(claim: "exp", reason: "\(expiry)\(time); the daemon's clock shows \(now)")
  }

  public var isExpiry: Bool {
    if case .claimRejected("exp", let reason) = self { reason.hasPrefix(Self.expiry) } else { false }
  }

  /// Whether the caller's credentials were rejected (401), as opposed to an error on this side (503, 500).
  public var isRefusal: Bool {
    switch self {
    case .malformedToken, .unsupportedAlgorithm, .unknownKey, .badSignature, .claimRejected, .revoked,
      .certificateRejected:
      true
    case .invalidArgument, .keysUnavailable, .malformedKeySet, .inconsistentAuthority, .noUser, .noToken, .userExists,
      .malformedUsers, .noCertificate, .malformedCertificates, .crypto:
      false
    }
  }

  public var description: String {
    switch self {
    case .invalidArgument(let field, let reason): "\(field): \(reason)"
    case .malformedToken(let reason): "malformed token: \(reason)"
    case .unsupportedAlgorithm(let name): "algorithm '\(name)' is not accepted; use EdDSA, ES256 or RS256"
    case .unknownKey: "the token is signed with a key that its issuer does not publish"
    case .badSignature: "the token's signature does not match"
    case .claimRejected(let claim, let reason): "claim '\(claim)': \(reason)"
    case .keysUnavailable(let reason): "the issuer's keys are not available: \(reason)"
    case .malformedKeySet(let reason): "not a JSON Web Key set: \(reason)"
    case .inconsistentAuthority(let reason): "certificate authority: \(reason)"
    case .revoked: "the token was revoked; ask an administrator for another: aether user token"
    case .noUser(let name): "user \(name) does not exist"
    case .noToken(let id, let user): "user \(user) has no token \(id)"
    case .userExists(let name): "user \(name) already exists"
    case .malformedUsers(let reason): "the list of users: \(reason)"
    case .certificateRejected(let reason): "the client certificate is not accepted: \(reason)"
    case .noCertificate(let text):
      "\(text) has no valid certificate that was issued here; one that another daemon issued is revoked by its serial "
        + "number (aether pki inspect FILE)"
    case .malformedCertificates(let reason): "the list of issued certificates: \(reason)"
    case .crypto(let error): error.description
    }
  }
}

/// Runs `body` and converts its error to one of this module.
func wrapping<Result: ~Copyable>(_ body: () throws(CryptoError) -> Result) throws(IdentityError) -> Result {
  do { return try body() } catch { throw .crypto(error) }
}
