import JSON
import Model
import Net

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

  init(_ json: JSON) throws(APIError) {
    guard let address = SecretReference(json["url"]).map(Address.secret) ?? URL(json["url"].text).map(Address.url)
    else { throw .invalid("spec.webhook.url", "is not a URL", accepted: URL.accepted) }
    self.address = address
    (token, isTextOnly, path) = (SecretReference(json["token"]), json["format"] == "text", NetworkPath(json))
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
    var head = [
      "POST \(url.target) HTTP/1.1", "Host: \(url.authority)", "User-Agent: aether", "Connection: close",
      "Content-Type: application/json", "Content-Length: \(body.count)",
    ]
    if let token {
      let value = try await courier.line(token, owner: origin.alert.owner)
      guard value.isVisibleASCII else {
        throw DeliveryError("\(token.key) of secret \(token.secret) is not a token; accepted: ASCII without spaces")
      }
      head.append("Authorization: Bearer \(value)")
    }
    let link = try await Link(url.server, path, on: courier.loop)
    if url.isTLS { try await link.startTLS() }
    try await link.write(Array((head + ["", ""]).joined(separator: "\r\n").utf8) + body)
    var status = try Webhook.status(try await link.readLine())
    // Both loops end with the bytes that a link reads at most.
    while status < 200 {
      while try await !link.readLine().isEmpty {}
      status = try Webhook.status(try await link.readLine())
    }
    guard status < 300 else {
      throw DeliveryError(
        "the server answered with status \(status)" + (status < 400 ? "; redirects are not followed" : ""))
    }
  }

  static func status(_ line: String) throws(DeliveryError) -> Int {
    let words = line.split(separator: " ", maxSplits: 2)
    guard words.count >= 2, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]), (100...599).contains(status)
    else {
      throw DeliveryError("the answer of the server is not HTTP/1.1")
    }
    return status
  }
}

extension String {
  var isVisibleASCII: Bool { !isEmpty && utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } }
}
