import HTTP
import HTTPClient
import JSON
import Model

/// The URL of a webhook or of a heartbeat monitor, with what is needed to send requests to it.
struct HTTPEndpoint: Sendable {
  /// The longest wait that a server can ask for. A mistaken `Retry-After` must not silence an alert for days.
  static let retryAfterMax = Duration.seconds(3600)

  /// A URL that requests can be sent to, and the server that it names.
  struct Target: Sendable, Equatable {
    static let accepted = "https://HOST/PATH or http://HOST/PATH, percent-encoded and without USER@"

    let url: AbsoluteURL
    let server: Server

    init?(_ text: String) {
      guard text.isVisibleASCII, var url = AbsoluteURL(text), url.userInfo == nil else { return nil }
      url.scheme = url.scheme.lowercased()
      guard url.isHTTPOrHTTPS, let server = Server(url.authority, port: url.isHTTPS ? 443 : 80) else { return nil }
      self.url = url
      self.server = server
    }
  }

  /// The URL, given directly or kept in a secret.
  private enum Address: Sendable {
    case url(Target)
    case secret(SecretReference)
  }

  private let address: Address
  private let token: SecretReference?
  let path: NetworkPath

  /// - Parameter field: The path of the receiver in the spec, for errors.
  init(url: TextOr<SecretReference>, token: SecretReference?, path: NetworkPath, field: String) throws(APIError) {
    guard let address = url.value.map(Address.secret) ?? Target(url.text ?? "").map(Address.url) else {
      throw .invalid("\(field).url", "is not a URL", accepted: Target.accepted)
    }
    self.address = address
    self.token = token
    self.path = path
  }

  /// Returns the URL. One in a secret is read each time, since the secret may have changed.
  func target(owner: String, _ sender: AlertSender) async throws -> Target {
    switch address {
    case .url(let target):
      return target
    case .secret(let reference):
      guard let target = Target(try await sender.word(reference, owner: owner)) else {
        throw DeliveryError("\(reference.key) of secret \(reference.secret) is not a URL; accepted: \(Target.accepted)")
      }
      return target
    }
  }

  /// Sends a POST request with a payload, or a GET request without one.
  ///
  /// Redirects are not followed, and the body of the response is not read: it may quote the URL.
  /// - Returns: `nil` if the server has accepted the request, or else its status and the error to report.
  func send(_ payload: Payload?, to target: Target, owner: String, _ sender: AlertSender) async throws
    -> (status: Int, error: DeliveryError)?
  {
    let options = try await sender.connectionOptions(for: target.server, path)
    var headers = payload?.headers ?? [:]
    headers.add("Connection", "close")
    if let token {
      let value = try await sender.word(token, owner: owner)
      guard value.isVisibleASCII else {
        throw DeliveryError("\(token.key) of secret \(token.secret) is not a token; accepted: ASCII without spaces")
      }
      headers.add("Authorization", "Bearer " + value)
    }
    let request = HTTPClient.Request(
      payload == nil ? "GET" : "POST", target.url.origin + target.url.requestTarget, headers: headers,
      body: payload.map { .bytes($0.body) } ?? HTTPClient.RequestBody.none, options: options)
    let response = try await sender.client().send(request)
    guard response.status >= 300 else { return nil }
    let hint = response.status < 400 ? "; redirects are not followed" : ""
    var error = DeliveryError("the server answered with status \(response.status)\(hint)")
    error.retryAfter = Self.retryAfter(in: response.headers, at: .now())
    return (response.status, error)
  }

  /// Reads the header `Retry-After` (RFC 9110, section 10.2.3). Seconds may have a fraction, which some servers send.
  static func retryAfter(in headers: HTTPClient.Headers, at now: Timestamp) -> Duration? {
    guard let text = headers["Retry-After"] else { return nil }
    // A date is compared with the server's own clock if possible, since that of this node may be wrong.
    let serverTime = headers["Date"].flatMap(HTTPDate.parse) ?? Int(now.milliseconds / 1000)
    guard let seconds = Double(text) ?? HTTPDate.parse(text).map({ Double($0 - serverTime) }), seconds > 0 else {
      return nil
    }
    return .seconds(min(seconds, Double(retryAfterMax.components.seconds)))
  }
}
