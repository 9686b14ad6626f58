import Crypto
import Net

/// The response that the proxy gives an ACME server to prove control of one host name.
enum ChallengeAnswer: Codable, Equatable, Sendable {
  case http(path: String, content: String)
  case tls(KeyPair)

  /// The ALPN protocol of the TLS-ALPN-01 challenge (RFC 8737 section 6.2).
  static let protocolName = "acme-tls/1"

  /// Creates the response to a challenge of the given type.
  ///
  /// - Parameter authorization: The key authorization (RFC 8555 section 8.1).
  init(_ type: RouteSettings.ACME.Challenge, of host: String, token: String, authorization: String) throws {
    guard type == .tlsALPN else {
      self = .http(path: "/.well-known/acme-challenge/\(token)", content: authorization)
      return
    }
    let key = try PrivateKey.generate(.p256)
    var template = CertificateTemplate(
      subject: DistinguishedName(commonName: "ACME challenge"), altNames: [.dns(host)], role: .leaf([.serverAuth]),
      notBefore: .now().adding(.seconds(-3600)), notAfter: .now().adding(.seconds(3600)))
    template.acmeIdentifier = Digest.sha256(authorization.utf8)
    self = .tls(KeyPair(chain: Array(try template.selfSigned(by: key).pem.utf8), key: try key.pem().exposed()))
  }

  /// The TLS context that presents the challenge certificate, or `nil` for an HTTP challenge.
  var context: TLSContext? {
    guard case .tls(let pair) = self else { return nil }
    var configuration = TLSConfiguration.ofRoutes
    configuration.alpn = [Self.protocolName]
    return try? pair.context(configuration)
  }
}
