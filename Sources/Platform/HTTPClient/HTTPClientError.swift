/// Why a request failed.
public struct HTTPClientError: Error, Sendable, Equatable, CustomStringConvertible {
  public enum Kind: Sendable, Equatable {
    /// The URL, a header or an option is not valid.
    case invalidRequest
    case nameResolution
    case connectionRefused
    /// The peer could not be reached for another reason: no route, no such socket.
    case connectionFailed
    /// The server's certificate is not trusted, or not valid for that host.
    case serverNotTrusted
    /// The TLS handshake failed; the server may have rejected our certificate.
    case tlsHandshake
    /// Our certificate or key, or the CA file, cannot be used.
    case badCredentials
    case timeout(Timeout)
    /// The connection ended before the response was complete.
    case connectionLost
    /// The peer violated the HTTP protocol.
    case protocolViolation
    case tooManyRedirects
    /// The body is larger than the caller allowed.
    case responseTooLarge
    /// The task was cancelled or the body was released.
    case cancelled
    case clientClosed
    /// The caller's closure that produces the request body threw an error.
    case requestBody
    /// Any other error, with libcurl's code.
    case other(Int)
  }

  public enum Timeout: Sendable, Equatable {
    /// No connection (including TLS) within `connectTimeout`.
    case connect
    /// Not completed within `totalTimeout`.
    case total
    /// Slower than `minimumRate`.
    case stalled
  }

  public var kind: Kind
  public var message: String

  public init(_ kind: Kind, _ message: String) {
    self.kind = kind
    self.message = message
  }

  public var description: String { message }

  /// Whether the certificate is trusted, but not valid for that host. libcurl has no code for this.
  public var isForAnotherHost: Bool { kind == .serverNotTrusted && message.contains("subject name") }

  /// Whether a certificate of the server has expired by this host's clock.
  public var hasExpiredCertificate: Bool { kind == .serverNotTrusted && message.contains("has expired") }

  /// Whether a certificate of the server is not valid yet by this host's clock.
  public var hasFutureCertificate: Bool { kind == .serverNotTrusted && message.contains("not yet valid") }

  /// Whether the same request may succeed later without a change on this side.
  public var isTransient: Bool {
    switch kind {
    case .nameResolution, .connectionRefused, .connectionFailed, .timeout, .connectionLost: true
    default: false
    }
  }
}
