import Bytes
import Checksums
import Crypto
import Model
import Synchronization

/// The client side of HTTP Digest authentication (RFC 7616), which many relays, inverters and cameras require.
final class DigestAuthentication: Sendable {
  private struct Challenge {
    /// The parameters, by their names in lower case.
    let parameters: [String: String]
    /// The number of requests that have used the nonce.
    var uses: UInt32 = 0

    var algorithm: String { parameters["algorithm"]?.uppercased() ?? "MD5" }
    /// Whether the server names a quality of protection, which one that follows RFC 2069 does not.
    var hasQuality: Bool { parameters["qop"] != nil }
    var isSupported: Bool {
      let qualities = (parameters["qop"] ?? "auth").split { $0 == "," || $0 == " " }
      return ["MD5", "SHA-256"].contains(algorithm) && qualities.contains("auth")
    }
  }

  private let user: String
  private let password: String
  /// The server's latest challenge. Later requests reuse it, so that each does not take two round trips.
  private let challenge = Mutex<Challenge?>(nil)

  init(user: String, password: String) {
    self.user = user
    self.password = password
  }

  /// Adopts the first supported Digest challenge in the `WWW-Authenticate` headers of a response.
  ///
  /// - Returns: Whether there is one, so that the request is worth repeating.
  func adopt(challengeIn headers: [String]) -> Bool {
    let offered = headers.filter { $0.lowercased().hasPrefix("digest ") }.map(Self.challenge)
    guard let supported = offered.first(where: \.isSupported) else { return false }
    challenge.withLock { $0 = supported }
    return true
  }

  /// Returns the `Authorization` header for a request, or `nil` before the first challenge.
  func authorization(method: String, path: String) throws(APIError) -> String? {
    let current = challenge.withLock { challenge in
      challenge?.uses &+= 1
      return challenge
    }
    guard let current else { return nil }
    let realm = current.parameters["realm"] ?? ""
    let nonce = current.parameters["nonce"] ?? ""
    let clientNonce = Hex.encode(Secret.random(16).exposed())
    let digits = String(current.uses, radix: 16)
    let count = String(repeating: "0", count: 8 - digits.count) + digits
    let identity = try Self.hash([user, realm, password], current.algorithm)
    let target = try Self.hash([method, path], current.algorithm)
    let session = current.hasQuality ? [nonce, count, clientNonce, "auth"] : [nonce]
    let response = try Self.hash([identity] + session + [target], current.algorithm)

    var fields = [
      "username=\(Self.quoted(user))", "realm=\(Self.quoted(realm))", "nonce=\(Self.quoted(nonce))",
      "uri=\(Self.quoted(path))", "algorithm=\(current.algorithm)", "response=\(Self.quoted(response))",
    ]
    if current.hasQuality { fields += ["qop=auth", "nc=\(count)", "cnonce=\(Self.quoted(clientNonce))"] }
    if let opaque = current.parameters["opaque"] { fields.append("opaque=\(Self.quoted(opaque))") }
    return "Digest " + fields.joined(separator: ", ")
  }

  private static func challenge(in header: String) -> Challenge {
    var parameters: [String: String] = [:]
    for match in header.prefix(1024).matches(of: #/[ ,](\w+) *= *(?:"((?:[^"\\]|\\.)*)"|([^ ,]*))/#) {
      let name = match.1.lowercased()
      let unescaped = match.2.map { String($0).replacing(#/\\(.)/#) { $0.1 } }
      if parameters[name] == nil { parameters[name] = unescaped ?? String(match.3 ?? "") }
    }
    return Challenge(parameters: parameters)
  }

  private static func quoted(_ text: String) -> String {
    "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
  }

  /// Returns the digest of the parts with colons between them, in hexadecimal.
  private static func hash(_ parts: [String], _ algorithm: String) throws(APIError) -> String {
    let bytes = Array(parts.joined(separator: ":").utf8)
    guard algorithm == "MD5" else { return Hex.encode(Digest.sha256(bytes)) }
    guard let checksum = Checksum(.md5) else {
      throw APIError(.failedPrecondition, "the server asks for Digest authentication with MD5, which OpenSSL forbids")
    }
    checksum.update(bytes[...])
    return Hex.encode(checksum.finish())
  }
}
