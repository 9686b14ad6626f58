import Bytes
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net

/// An HTTP request that one daemon relays to another. It opens a stream of their link, and the request's content is
/// then written to that stream.
struct RelayedRequest: Sendable {
  static let purpose = "request"
  /// The purpose of a stream that carries one short request after the other. Each is a line, with its content in it.
  static let seriesPurpose = "requests"
  static let lineBytesMax = 2 << 20
  static let shortBytesMax = 16 << 10

  var head: HTTPRequestHead
  /// The address of the client.
  var address: SocketAddress
  var isSecure: Bool
  /// The caller as `Gateway.describe` encodes it, if the request has been authorized. Otherwise the request passes the
  /// whole gateway of the other side.
  var authorized: JSON?
  /// The caller that a follower has identified, where the request itself does not tell.
  var identified: IdentifiedCaller?
  /// The token with which the other side asks whether the caller is still admitted.
  var ticket = ""
  /// The version of a resource that the other side must have in its store before it handles the request.
  var resource: ResourceVersion?

  init(_ head: HTTPRequestHead, from peer: HTTPPeer) {
    self.head = head
    address = peer.address
    isSecure = peer.isSecure
  }

  init(_ json: JSON) throws(APIError) {
    guard let method = json["method"]?.stringValue, let path = json["path"]?.stringValue,
      let authority = json["authority"]?.stringValue, let headers = json["headers"]?.arrayValue,
      let isHTTP2 = json["http2"]?.boolValue, let address = json["address"]?.stringValue,
      let isSecure = json["secure"]?.boolValue, let ticket = json["ticket"]?.stringValue
    else { throw .malformed("a relayed request") }
    head = HTTPRequestHead(
      method: HTTPMethod(method), path: path, query: json["query"]?.stringValue, authority: authority,
      headers: HTTPHeaders(relayed: headers), version: isHTTP2 ? .http2 : .http1_1)
    self.address = (try? SocketAddress(parsing: address)) ?? .unix(address)
    self.isSecure = isSecure
    self.ticket = ticket
    authorized = json["authorized"]
    identified = try json["identified"].map(IdentifiedCaller.init)
    resource = try json["resource"].map(ResourceVersion.init)
  }

  var json: JSON {
    JSON.null.with([
      "method": .string(head.method.name), "path": .string(head.path), "query": head.query.map(JSON.string),
      "authority": .string(head.authority), "headers": head.headers.relayed, "http2": .bool(head.version == .http2),
      "address": .string(address.description), "secure": .bool(isSecure), "ticket": .string(ticket),
      "authorized": authorized, "identified": identified?.json, "resource": resource?.json,
    ])
  }

  /// Whether the content is known to be small enough to be read completely before the request is sent.
  var isShort: Bool {
    let unstated = head.method == .get && !head.headers.contains("transfer-encoding") ? 0 : Int.max
    return !asksForUpgrade && head.headers["content-length"].flatMap { Int($0) } ?? unstated <= Self.shortBytesMax
  }

  /// Whether the request asks for a WebSocket. The stream then stays open in both directions.
  var asksForUpgrade: Bool { head.method == .get && head.headers.contains("upgrade", token: "websocket") }
}

/// A request together with its content, as one line on a stream for a series of requests.
struct ShortRequest: Sendable {
  var request: RelayedRequest
  var content: [UInt8]

  var line: [UInt8] { request.json.with(["content": .string(Base64.encode(content))]).bytes() + [10] }
}

extension ShortRequest {
  init(line: [UInt8]) throws {
    let json = try JSON.parse(line)
    guard let content = json["content"]?.stringValue else { throw APIError.malformed("a relayed request") }
    self.init(request: try RelayedRequest(json), content: try Base64.decode(content))
  }
}

/// A caller as a follower has identified them, before the leader chooses the owner and looks up their permissions.
struct IdentifiedCaller: Sendable {
  private let account: String
  private let roles: [String]
  private let spiffeID: String?
  private let expiresAt: Timestamp

  init(_ caller: Caller) {
    account = caller.account
    roles = Array(caller.roles)
    spiffeID = caller.spiffeID
    expiresAt = caller.expiresAt
  }

  init(_ json: JSON) throws(APIError) {
    guard let account = json["account"]?.stringValue, let roles = [String](strings: json["roles"]),
      let expiresAt = json["expiresAt"]?.integerValue
    else { throw .malformed("the caller of a relayed request") }
    self.account = account
    self.roles = roles
    self.expiresAt = Timestamp(milliseconds: expiresAt)
    spiffeID = json["spiffeID"]?.stringValue
  }

  var json: JSON {
    JSON.null.with([
      "account": .string(account), "roles": JSON(words: roles), "spiffeID": spiffeID.map(JSON.string),
      "expiresAt": .integer(expiresAt.milliseconds),
    ])
  }

  var caller: Caller { Caller(user: account, expiresAt: expiresAt, roles: Set(roles), spiffeID: spiffeID) }
}

/// Asks the client's gateway whether the caller of a relayed request is still admitted.
struct AdmissionRequest: Sendable {
  var ticket: String

  var json: JSON { ["ticket": .string(ticket)] }
}

extension AdmissionRequest {
  init?(_ json: JSON) {
    guard let ticket = json["ticket"]?.stringValue else { return nil }
    self.init(ticket: ticket)
  }
}

/// Asks a node for a connection to a port of one of its cells.
struct PortRequest: Sendable {
  var cellUID: String
  var port: UInt16

  var json: JSON { ["cell": .string(cellUID), "port": .integer(Int64(port))] }
}

extension PortRequest {
  init(_ json: JSON) throws(APIError) {
    guard let cellUID = json["cell"]?.stringValue, let port = UInt16(port: json["port"]) else {
      throw .malformed("a request for a port")
    }
    self.init(cellUID: cellUID, port: port)
  }
}

/// A generation of a resource. Revisions differ from store to store.
struct ResourceVersion: Sendable {
  var key: ResourceKey
  var uid: String
  var generation: Int64

  init(_ resource: Resource) {
    key = resource.key
    uid = resource.metadata.uid
    generation = resource.metadata.generation
  }

  init(_ json: JSON) throws(APIError) {
    guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
      let name = json["name"]?.stringValue, let uid = json["uid"]?.stringValue,
      let generation = json["generation"]?.integerValue
    else { throw .malformed("the version of a resource") }
    key = ResourceKey(owner: owner, kind: kind, name: name)
    self.uid = uid
    self.generation = generation
  }

  var json: JSON {
    [
      "owner": .string(key.owner), "kind": .string(key.kind), "name": .string(key.name), "uid": .string(uid),
      "generation": .integer(generation),
    ]
  }
}

/// The status and headers of a relayed response, sent as the first line of the answer. The response's content follows
/// it.
struct RelayedHead: Sendable {
  /// The form of the response's content. `whole` is short, and is not passed on before it is complete.
  enum Content: String { case none, whole, stream, upgrade }

  static let bytesMax = 64 << 10
  static let wholeBytesMax = 1 << 20
  private static let headersMax = 256

  var status: HTTPStatus
  var headers: HTTPHeaders
  var content = Content.none
  var length: Int?

  init(_ response: HTTPResponse) {
    status = response.status
    headers = response.headers
    switch response.body {
    case .none: break
    case .bytes(let bytes): (content, length) = (bytes.count <= Self.wholeBytesMax ? .whole : .stream, bytes.count)
    case .stream(let count, _): (content, length) = (.stream, count)
    case .file(_, _, let count): (content, length) = (.stream, Int(count))
    case .upgrade: content = .upgrade
    }
  }

  /// Whether the response ends by its length, and not with the stream.
  var isShort: Bool { content == .none || content == .whole }

  /// Decodes the first line of an answer.
  ///
  /// - Returns: `nil` if the line is not valid.
  /// - Throws: The error that the handler on the other side has thrown.
  init?(line: [UInt8]) throws {
    guard let json = try? JSON.parse(line) else { return nil }
    if let error = APIError(envelope: json) { throw error }
    guard let code = json["status"]?.integerValue, code == 101 || (200...599).contains(code),
      let fields = json["headers"]?.arrayValue, fields.count <= Self.headersMax
    else { return nil }
    status = HTTPStatus(Int(code))
    headers = HTTPHeaders(relayed: fields)
    if let message = json["failure"]?.stringValue {
      guard code >= 400 else { return nil }
      let kept = headers.filter { ["allow", "upgrade", "sec-websocket-version"].contains($0.name) }
      throw HTTPFailure(status, message, headers: HTTPHeaders(kept.map { ($0.name, $0.value) }))
    }
    guard let content = json["content"]?.stringValue.flatMap(Content.init), (content == .upgrade) == (code == 101)
    else {
      return nil
    }
    self.content = content
    length = json["length"]?.integerValue.map(Int.init(clamping:))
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

  /// Encodes an error as the first line of an answer. Errors become responses at the client's gateway, whose adapters
  /// give them their form.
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
  /// Decodes `[name, value]` pairs, and leaves out those that are not valid.
  fileprivate init(relayed fields: [JSON]) {
    self.init()
    for field in fields {
      guard let pair = [String](strings: field), pair.count == 2 else { continue }
      add(pair[0], pair[1])
    }
  }

  fileprivate var relayed: JSON { .array(map { [.string($0.name), .string($0.value)] }) }
}
