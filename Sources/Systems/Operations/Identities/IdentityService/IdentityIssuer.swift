import Crypto
import JSON
import Model

/// Signs the identities of this node's workloads.
protocol IdentityIssuer: Sendable {
  /// Issues an X.509-SVID for a key that stays on the node.
  func certificate(for claim: IdentityClaim, key: PublicKey) async throws -> IssuedCertificate
  /// Issues a JWT-SVID.
  func token(for claim: IdentityClaim, audience: [String]) async throws -> String
}

/// The resource whose identity a node asks for.
struct IdentityClaim: Sendable, Equatable {
  var key: ResourceKey
  var uid: String

  var json: JSON {
    ["owner": .string(key.owner), "kind": .string(key.kind), "name": .string(key.name), "uid": .string(uid)]
  }
}

extension IdentityClaim {
  init(_ json: JSON) throws(APIError) {
    guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
      let name = json["name"]?.stringValue, let uid = json["uid"]?.stringValue
    else { throw .invalid("workload", "needs owner, kind, name and uid") }
    self.init(key: ResourceKey(owner: owner, kind: kind, name: name), uid: uid)
  }
}

/// An X.509-SVID without its key.
struct IssuedCertificate: Sendable {
  /// The leaf, followed by the intermediate certificates. It is never empty.
  var chain: [Certificate]
  /// How long it is valid by the issuer's clock, which may differ from the node's.
  var lifetimeSeconds: Int64
}

extension APIError {
  /// Returns the error itself if it is one of the API. Any other failure to issue an identity may pass, so clients are
  /// told to try again.
  init(issuing error: any Error) {
    self = error as? APIError ?? APIError(.unavailable, "the identity cannot be issued: \(error)")
  }
}
