import Bytes
import JSON

/// What tokens of ZID, the issuer of Aura Swarm, have beyond those of any issuer.
public enum ZIDProfile {
  public static let leeway = Duration.seconds(60)

  /// - Returns: the principal under one name for all spellings of its UUID.
  public static func check(_ principal: Principal, token: String) throws(IdentityError) -> Principal {
    let signed = try CompactJWS(token)
    guard signed.algorithm.rawValue == "EdDSA", signed.keyID != nil else {
      throw .malformedToken("its header must have kid, and the alg EdDSA")
    }
    guard case .integer = principal.claims["iat"] else {
      throw .claimRejected(claim: "iat", reason: "is not an integer")
    }
    guard case .bool = principal.claims["mfa_verified"] ?? false else {
      throw .claimRejected(claim: "mfa_verified", reason: "is not a boolean")
    }
    var principal = principal
    for claim in ["sub", "namespace_id", "session_id"] {
      guard let bytes = UUIDText.decode(principal.claims[claim].text) else {
        throw .claimRejected(claim: claim, reason: "is not a UUID")
      }
      if claim == "sub" { principal.owner = UUIDText.encode(bytes) }
    }
    return principal
  }
}

/// The 16 bytes of a UUID as text (RFC 9562).
public enum UUIDText {
  public static func encode(_ bytes: [UInt8]) -> String {
    [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { Hex.encode(bytes[$0]) }.joined(separator: "-")
  }

  /// Reads it with hyphens, without, in braces, or as a URN.
  public static func decode(_ text: String) -> [UInt8]? {
    let bare =
      text.hasPrefix("{") && text.hasSuffix("}") ? text.dropFirst().dropLast() : text.trimmingPrefix("urn:uuid:")
    guard let bytes = try? Hex.decode(bare.utf8.filter { $0 != UInt8(ascii: "-") }), bytes.count == 16,
      text.utf8.count == 32 || encode(bytes) == bare.lowercased()
    else { return nil }
    return bytes
  }
}
