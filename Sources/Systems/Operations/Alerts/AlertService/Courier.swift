import Crypto
import Glibc
import HTTPClient
import Model
import Net
import Secrets
import Synchronization

/// Sends the notices of alerts to their receivers, by mail or webhook.
final class Courier: Sendable {
  static let timeout = Duration.seconds(30)

  /// The result of one attempt to deliver a notice.
  enum Outcome: Sendable {
    /// The receiver accepted the notice. The value describes a recipient that a mail server refused, if any.
    case accepted(String?)
    case failed(String)
  }

  private let secrets: (any SecretSource)?
  /// The URL of the API, which notices link to unless the alert names a console.
  private let url: String
  private let shared = Mutex<HTTPClient?>(nil)

  init(secrets: (any SecretSource)?, url: String) {
    self.secrets = secrets
    self.url = url
  }

  /// Returns the shared HTTP client. The client is created when it is first needed, since it loads libcurl.
  func client() throws -> HTTPClient {
    try shared.withLock { shared in
      let client = try shared ?? HTTPClient(idleConnectionsMax: 1)
      shared = client
      return client
    }
  }

  static var hostName: String {
    var bytes = [CChar](repeating: 0, count: 256)
    _ = gethostname(&bytes, bytes.count - 1)
    let name = String(decoding: bytes.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    return name.isVisibleASCII ? name : "localhost"
  }

  /// Makes one attempt to send a notice to the alert's receiver on `channel`.
  func deliver(_ notice: Notice, of alert: ResourceKey, _ spec: AlertSpec, to channel: Channel) async -> Outcome {
    let origin = Notice.Origin(alert: alert, node: Courier.hostName, url: spec.console ?? url)
    do {
      if channel == .mail { return .accepted(try await spec.mail?.send(notice, from: origin, self)?.oneLine) }
      try await spec.webhook?.send(notice, from: origin, self)
      return .accepted(nil)
    } catch { return .failed(Courier.message(for: error).oneLine) }
  }

  /// Describes a failed delivery without the name of the host, which may be part of a secret.
  private static func message(for error: any Error) -> String {
    switch error {
    case let error as DeliveryError: error.message
    case let error as APIError: error.message
    case NetError.resolution(_, let reason): "cannot resolve the name of the server: \(reason)"
    case SMTPMessage.Failure.noStartTLS: "the server does not offer STARTTLS; see spec.mail.tls"
    case SMTPMessage.Failure.login(let code?): "the server refused the login with code \(code)"
    case SMTPMessage.Failure.login: "the server offers no login with PLAIN or LOGIN"
    case SMTPMessage.Failure.refused(let reply): "the server refused the mail: \(reply)"
    case SMTPMessage.Failure.transport(let error): message(for: error.kind)
    case let error as HTTPClientError: message(for: error.kind)
    default: "\(error)"
    }
  }

  private static func message(for kind: HTTPClientError.Kind) -> String {
    switch kind {
    case .serverNotTrusted:
      "TLS: certificate verify failed: it has expired, is not from a trusted CA, or is for another host"
    case .tlsHandshake: "TLS: the handshake failed"
    case .nameResolution: "cannot resolve the name of the server, or of outbound.proxy"
    case .connectionRefused: "connection refused"
    case .connectionFailed, .timeout(.connect): "cannot connect to the server"
    case .timeout: "no answer within \(timeout.components.seconds) seconds"
    case .connectionLost: "the server or outbound.proxy closed the connection"
    case .protocolViolation: "the server's response does not use the expected protocol"
    case .other(let code): "libcurl has failed with code \(code)"
    default: "the request has failed: \(kind)"
    }
  }

  /// Returns a value of a secret as text, without a byte order mark and without the line break with which files end.
  func line(_ reference: SecretReference, owner: String) async throws -> String {
    guard var bytes = try await secrets?.secret(reference.secret, owner: owner)[reference.key]?.exposed() else {
      throw DeliveryError("secret \(reference.secret) has no value \(reference.key)")
    }
    while bytes.last == 0x0A || bytes.last == 0x0D { bytes.removeLast() }
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { bytes.removeFirst(3) }
    return String(decoding: bytes, as: UTF8.self)
  }
}
