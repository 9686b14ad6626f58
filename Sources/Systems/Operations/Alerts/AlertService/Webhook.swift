import HTTP
import HTTPClient
import JSON
import Model
import Net
import OperationsSchema

/// A receiver that gets notices as HTTP POST requests, as `spec.webhook` of an alert describes it.
struct Webhook: Sendable {
  /// A URL that notices can be sent to, and the server that it names.
  struct Receiver: Sendable, Equatable {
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

  /// The URL of a webhook, given directly or kept in a secret.
  enum Address: Sendable {
    case url(Receiver)
    case secret(SecretReference)
  }

  var address: Address
  var token: SecretReference?
  var isTextOnly: Bool
  var path: NetworkPath

  init(_ spec: V1.Alert.Spec.Webhook) throws(APIError) {
    guard let address = spec.url.value.map(Address.secret) ?? Receiver(spec.url.text ?? "").map(Address.url)
    else { throw .invalid("spec.webhook.url", "is not a URL", accepted: Receiver.accepted) }
    self.address = address
    token = spec.token
    isTextOnly = spec.format == .text
    path = NetworkPath(isPrivate: spec.private, authority: spec.authority)
  }

  /// Posts a notice, and throws unless the server accepts it. Redirects are not followed, and the body of the answer is
  /// not read: it may quote the URL.
  func send(_ notice: Notice, from origin: Notice.Origin, _ courier: Courier) async throws {
    let receiver: Receiver
    switch address {
    case .url(let given): receiver = given
    case .secret(let reference):
      guard let found = Receiver(try await courier.line(reference, owner: origin.alert.owner)) else {
        throw DeliveryError(
          "\(reference.key) of secret \(reference.secret) is not a URL; accepted: \(Receiver.accepted)")
      }
      receiver = found
    }
    let body = (isTextOnly ? ["text": notice.text(origin)] : notice.body(origin)).bytes()
    var headers: HTTPClient.Headers = ["Content-Type": "application/json", "Connection": "close"]
    if let token {
      let value = try await courier.line(token, owner: origin.alert.owner)
      guard value.isVisibleASCII else {
        throw DeliveryError("\(token.key) of secret \(token.secret) is not a token; accepted: ASCII without spaces")
      }
      headers.add("Authorization", "Bearer " + value)
    }
    let request = HTTPClient.Request(
      "POST", receiver.url.origin + receiver.url.requestTarget, headers: headers, body: .bytes(body),
      options: try await path.options(for: receiver.server))
    let status = try await courier.client().send(request).status
    guard status < 300 else {
      throw DeliveryError(
        "the server answered with status \(status)" + (status < 400 ? "; redirects are not followed" : ""))
    }
  }
}

extension String {
  var isVisibleASCII: Bool { !isEmpty && utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } }
}
