import HTTPClient
import Model
import Net

/// The result of one attempt to deliver a notice to one recipient.
enum DeliveryOutcome: Sendable, Equatable {
  case accepted
  /// A mail server has refused the address permanently, with this message. The notice is not sent to it again.
  case dropped(String)
  case failed(DeliveryError)

  /// Why the recipient has not got the notice, or `nil` if it has.
  var message: String? {
    switch self {
    case .accepted: nil
    case .dropped(let message): message
    case .failed(let error): error.message
    }
  }
}

/// Why a notice or a heartbeat was not accepted. The message never contains the value of a secret.
struct DeliveryError: Error, Equatable {
  var message: String
  /// How long the server has asked to be left alone.
  var retryAfter: Duration?
  /// The ``Payload/length`` of the notice, if the server may have refused it as too long and it can be shortened.
  var refusedLength: Int?

  init(_ message: String) { self.message = message.oneLine }

  init(describing error: any Error) { self = error as? DeliveryError ?? DeliveryError(Self.message(for: error)) }

  /// Describes a failed delivery without the name of the host, which may be part of a secret.
  private static func message(for error: any Error) -> String {
    switch error {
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
    case .timeout: "no answer within \(AlertSender.timeout.components.seconds) seconds"
    case .connectionLost: "the server or outbound.proxy closed the connection"
    case .protocolViolation: "the server's response does not use the expected protocol"
    case .other(let code): "libcurl has failed with code \(code)"
    default: "the request has failed: \(kind)"
    }
  }
}
