import Bytes
import HTTP
import HTTPServer
import JSON
import Model
import Net

/// A request on a stream of a link. This opens the stream, and the request's content is what is written to it.
struct RelayedRequest: Sendable {
  static let purpose = "request"
  /// A stream for one short request after the other. Each is a line, with its content in it.
  static let seriesPurpose = "requests"
  static let lineBytesMax = 2 << 20
  static let shortBytesMax = 16 << 10

  var head: HTTPRequestHead
  /// Of the client.
  var address: SocketAddress
  var isSecure: Bool
  /// From `Gateway.describe`: the request has been authorized. Otherwise it passes the whole gateway of the other side.
  var authorized: JSON?
  /// Whom a follower has identified, where the request itself does not tell.
  var identified: JSON?
  /// With which the other side asks whether the caller is still admitted.
  var ticket = ""
  /// What the other side must have in its store first.
  var resource: ResourceVersion?

  init(_ head: HTTPRequestHead, from peer: HTTPPeer) {
    (self.head, address, isSecure) = (head, peer.address, peer.isSecure)
  }

  init(_ json: JSON) {
    head = HTTPRequestHead(
      method: HTTPMethod(json["method"].text), path: json["path"].text, query: json["query"]?.stringValue,
      authority: json["authority"].text, headers: HTTPHeaders(relayed: json["headers"]),
      version: json["http2"] == true ? .http2 : .http1_1)
    address = (try? SocketAddress(parsing: json["address"].text)) ?? .unix(json["address"].text)
    (isSecure, ticket) = (json["secure"] == true, json["ticket"].text)
    (authorized, identified) = (json["authorized"], json["identified"])
    resource = json["resource"].map(ResourceVersion.init)
  }

  var json: JSON {
    JSON.null.with([
      "method": .string(head.method.name), "path": .string(head.path), "query": head.query.map(JSON.string),
      "authority": .string(head.authority), "headers": head.headers.relayed, "http2": .bool(head.version == .http2),
      "address": .string(address.description), "secure": .bool(isSecure), "ticket": .string(ticket),
      "authorized": authorized, "identified": identified, "resource": resource?.json,
    ])
  }

  func line(with content: [UInt8]) -> [UInt8] { json.with(["content": .string(Base64.encode(content))]).bytes() + [10] }

  /// Its content can be read before it is sent.
  var isShort: Bool {
    let unstated = head.method == .get && !head.headers.contains("transfer-encoding") ? 0 : Int.max
    return !asksForUpgrade && head.headers["content-length"].flatMap { Int($0) } ?? unstated <= Self.shortBytesMax
  }

  /// The stream then stays open in both directions.
  var asksForUpgrade: Bool { head.method == .get && head.headers.contains("upgrade", token: "websocket") }
}

/// A generation of a resource. Revisions differ from store to store.
struct ResourceVersion: Sendable {
  var key: ResourceKey
  var uid: String
  var generation: Int64

  init(_ resource: Resource) {
    (key, uid, generation) = (resource.key, resource.metadata.uid, resource.metadata.generation)
  }

  init(_ json: JSON) {
    key = ResourceKey(owner: json["owner"].text, kind: json["kind"].text, name: json["name"].text)
    (uid, generation) = (json["uid"].text, json["generation"].whole)
  }

  var json: JSON {
    [
      "owner": .string(key.owner), "kind": .string(key.kind), "name": .string(key.name), "uid": .string(uid),
      "generation": .integer(generation),
    ]
  }
}

/// The first line of the answer. The response's content follows it.
struct RelayedHead: Sendable {
  /// `whole` is short, and is not passed on before it is complete.
  enum Content: String { case none, whole, stream, upgrade }

  static let bytesMax = 64 << 10
  static let wholeBytesMax = 1 << 20
  private static let headersMax = 256

  var status: HTTPStatus
  var headers: HTTPHeaders
  var content = Content.none
  var length: Int?

  init(_ response: HTTPResponse) {
    (status, headers) = (response.status, response.headers)
    switch response.body {
    case .none: break
    case .bytes(let bytes): (content, length) = (bytes.count <= Self.wholeBytesMax ? .whole : .stream, bytes.count)
    case .stream(let count, _): (content, length) = (.stream, count)
    case .file(_, _, let count): (content, length) = (.stream, Int(count))
    case .upgrade: content = .upgrade
    }
  }

  /// The response ends by its length, and not with the stream.
  var isShort: Bool { content == .none || content == .whole }

  /// - Returns: `nil` if the line is not valid.
  /// - Throws: what the handler on the other side has thrown.
  init?(line: [UInt8]) throws {
    guard let json = try? JSON.parse(line) else { return nil }
    if let error = APIError(envelope: json) { throw error }
    guard case let code = json["status"].whole, code == 101 || (200...599).contains(code),
      json["headers"].items.count <= Self.headersMax
    else { return nil }
    (status, headers) = (HTTPStatus(Int(code)), HTTPHeaders(relayed: json["headers"]))
    if let message = json["failure"]?.stringValue {
      guard code >= 400 else { return nil }
      let kept = headers.filter { ["allow", "upgrade", "sec-websocket-version"].contains($0.name) }
      throw HTTPFailure(status, message, headers: HTTPHeaders(kept.map { ($0.name, $0.value) }))
    }
    guard let content = Content(rawValue: json["content"].text), (content == .upgrade) == (code == 101) else {
      return nil
    }
    (self.content, length) = (content, json["length"]?.integerValue.map(Int.init(clamping:)))
    guard length ?? 0 >= 0, content != .whole || length ?? .max <= Self.wholeBytesMax else { return nil }
    headers = headers.endToEnd
    if content == .upgrade {
      for (name, value) in [("upgrade", "websocket"), ("connection", "Upgrade")] { headers.set(name, value) }
    }
  }

  var line: [UInt8] {
    JSON.null.with([
      "status": .integer(Int64(status.code)), "headers": headers.relayed, "content": .string(content.rawValue),
      "length": length.map { .integer(Int64($0)) },
    ]).bytes() + [10]
  }

  /// Errors become responses at the client's gateway, whose adapters give them their form.
  static func line(for error: any Error) -> [UInt8] {
    guard let failure = error as? HTTPFailure else { return APIError(wrapping: error).json().bytes() + [10] }
    let json: JSON = [
      "status": .integer(Int64(failure.status.code)), "headers": failure.headers.relayed,
      "failure": .string(failure.message),
    ]
    return json.bytes() + [10]
  }
}

extension HTTPHeaders {
  /// Fields that are not valid are left out.
  fileprivate init(relayed json: JSON?) {
    self.init()
    for field in json.items { if case let words = Optional(field).words, words.count == 2 { add(words[0], words[1]) } }
  }

  fileprivate var relayed: JSON { .array(map { [.string($0.name), .string($0.value)] }) }
}
