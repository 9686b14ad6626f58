import HTTPClient
import JSON
import Model
import Net
import OperationsSchema

/// `spec.webhook`
struct Webhook: Sendable {
  struct URL: Sendable, Equatable {
    static let accepted = "https://HOST/PATH or http://HOST/PATH, percent-encoded and without USER@"

    var isTLS: Bool
    /// Host and port as they were written.
    var authority: String
    var server: Server
    var target: String

    init?(_ text: String) {
      isTLS = text.lowercased().hasPrefix("https://")
      guard isTLS || text.lowercased().hasPrefix("http://"), text.isVisibleASCII else { return nil }
      let rest = text.dropFirst(isTLS ? 8 : 7).prefix { $0 != "#" }
      authority = String(rest.prefix { $0 != "/" && $0 != "?" })
      guard let server = Server(authority, port: isTLS ? 443 : 80) else { return nil }
      self.server = server
      let tail = rest.dropFirst(authority.count)
      target = (tail.hasPrefix("/") ? "" : "/") + tail
    }
  }

  enum Address: Sendable {
    case url(URL)
    case secret(SecretReference)
  }

  var address: Address
  var token: SecretReference?
  var isTextOnly: Bool
  var path: NetworkPath

  init(_ spec: V1.Alert.Spec.Webhook) throws(APIError) {
    guard let address = spec.url.value.map(Address.secret) ?? URL(spec.url.text ?? "").map(Address.url)
    else { throw .invalid("spec.webhook.url", "is not a URL", accepted: URL.accepted) }
    self.address = address
    token = spec.token
    isTextOnly = spec.format == .text
    path = NetworkPath(isPrivate: spec.private, authority: spec.authority)
  }

  /// Redirects are not followed, and the body of the answer is not read: it may quote the URL.
  func send(_ notice: Notice, from origin: Notice.Origin, _ courier: Courier) async throws {
    let url: URL
    switch address {
    case .url(let given): url = given
    case .secret(let reference):
      guard let found = URL(try await courier.line(reference, owner: origin.alert.owner)) else {
        throw DeliveryError("\(reference.key) of secret \(reference.secret) is not a URL; accepted: \(URL.accepted)")
      }
      url = found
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
      "POST", "\(url.isTLS ? "https" : "http")://\(url.authority)\(url.target)", headers: headers, body: .bytes(body),
      options: try await path.options(for: url.server))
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
