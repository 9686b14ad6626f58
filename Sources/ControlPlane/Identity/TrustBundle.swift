import Crypto
import JSON

/// What is needed to verify the identities of workloads in a trust domain.
public struct TrustBundle: Sendable, Equatable {
  /// A JWT-SVID that has been verified.
  public struct VerifiedToken: Sendable {
    public let id: SPIFFEID
    public let workload: WorkloadName
    public let expiresAt: UnixTime
    public let claims: JSONObject
  }

  public let trustDomain: String
  /// The self-signed certificates of the daemon's CA: the current one, and earlier ones that are still trusted.
  public let authorities: [Certificate]
  public let upstream: UpstreamChain?

  public init(trustDomain: String, authorities: [Certificate], upstream: UpstreamChain?) {
    self.trustDomain = trustDomain
    self.authorities = authorities
    self.upstream = upstream
  }

  /// The SPIFFE ID of the trust domain, such as `spiffe://aether.local`.
  public var trustDomainID: String { SPIFFEID.scheme + trustDomain }
  /// The roots for X.509-SVIDs.
  public var roots: [Certificate] { authorities + (upstream?.roots ?? []) }

  /// Returns the keys for JWT-SVIDs as a JSON Web Key Set (SPIFFE Trust Domain and Bundle, section 4).
  public func tokenKeys() throws(IdentityError) -> JSON {
    var keys: [JSON] = []
    for authority in authorities {
      keys.append(try JSONWebKey(authority.publicKey).json().with(["use": .string("jwt-svid")]))
    }
    return ["keys": .array(keys)]
  }

  /// Whether a token claims to be a JWT-SVID of this trust domain. Nothing is verified.
  public func isClaimed(by token: String) -> Bool {
    guard let claims = try? CompactJWS(token).claims() else { return false }
    let subject = claims["sub"]?.stringValue ?? ""
    return claims["iss"]?.stringValue == trustDomainID && subject.hasPrefix(trustDomainID + WorkloadName.pathPrefix)
  }

  /// Verifies the signature, subject, audience and expiry of a JWT-SVID.
  public func verify(token: String, audience: String, now: UnixTime = .now()) throws(IdentityError) -> VerifiedToken {
    let signed = try CompactJWS(token)
    guard authorities.contains(where: { signed.isSigned(by: $0.publicKey) }) else { throw .badSignature }
    let claims = try Claims(signed.claims())
    guard let id = try? SPIFFEID(claims.subject ?? ""), id.trustDomain == trustDomain, let workload = WorkloadName(id)
    else { throw .claimRejected(claim: "sub", reason: "is not the SPIFFE ID of a workload in \(trustDomain)") }
    guard claims.audience.contains(audience) else {
      throw .claimRejected(claim: "aud", reason: "does not include '\(audience.prefix(80))'")
    }
    guard let expiresAt = claims.expiresAt else { throw .claimRejected(claim: "exp", reason: "is required") }
    guard now < expiresAt else { throw .expired(at: expiresAt, now: now) }
    return VerifiedToken(id: id, workload: workload, expiresAt: expiresAt, claims: claims.all)
  }
}
