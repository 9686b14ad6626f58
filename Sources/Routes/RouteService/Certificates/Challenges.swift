import Crypto
import Net
import Synchronization

/// The answers to the challenges of ACME that are open, by host.
final class Challenges: Sendable {
  /// RFC 8737 section 6.2.
  static let protocolName = "acme-tls/1"

  private enum Answer {
    case http(path: String, content: String)
    case tls(TLSContext)
  }

  private let answers = Mutex<[String: Answer]>([:])

  /// - Parameter authorization: the key authorization (RFC 8555 section 8.1).
  func open(_ type: RouteSettings.ACME.Challenge, of host: String, token: String, authorization: String) throws {
    let answer: Answer =
      switch type {
      case .http: .http(path: "/.well-known/acme-challenge/\(token)", content: authorization)
      case .tlsALPN: .tls(try Self.context(of: host, proving: authorization))
      }
    answers.withLock { $0[host] = answer }
  }

  func close(of host: String) { answers.withLock { $0[host] = nil } }

  func answer(of host: String, path: String) -> String? {
    if case .http(path, let content) = answers.withLock({ $0[host] }) { content } else { nil }
  }

  func context(of host: String) -> TLSContext? {
    if case .tls(let context) = answers.withLock({ $0[host] }) { context } else { nil }
  }

  private static func context(of host: String, proving authorization: String) throws -> TLSContext {
    let (key, now) = (try PrivateKey.generate(.p256), UnixTime.now())
    var template = CertificateTemplate(
      subject: DistinguishedName(commonName: "ACME challenge"), altNames: [.dns(host)], role: .leaf([.serverAuth]),
      notBefore: now.adding(.seconds(-3600)), notAfter: now.adding(.seconds(3600)))
    template.acmeIdentifier = Digest.sha256(authorization.utf8)
    var configuration = TLSConfiguration.ofRoutes
    configuration.alpn = [protocolName]
    configuration.identity = .init(
      chain: .text(Array(try template.selfSigned(by: key).pem.utf8)), key: .text(try key.pem().exposed()))
    return try TLSContext(server: configuration)
  }
}
