import Bytes
import ClusterAPI
import Crypto
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Tunnels

/// The side of the client's gateway.
extension Forwarding: Relay {
  static let admissionPurpose = "admission"

  /// With which a node could act as the caller.
  private static let credentials = ["authorization", "cookie", "aether-proof", "aether-owner", "x-api-key"]
  /// A WebSocket's pings come from its node. This only ends one whose client has stopped reading for good.
  private static let idleTimeMax = Duration.seconds(600)

  func respond(to request: HTTPRequest, _ context: HTTPContext, route pattern: String, about resource: Resource)
    async throws -> HTTPResponse?
  {
    let resource = try await settled(resource)
    if let backend = backend(of: resource.metadata.node),
      let response = try await backend.respond(to: request, context, route: pattern, about: resource, serving().gateway)
    {
      return response
    }
    guard !membership.hosts(resource), let node = resource.metadata.node else { return nil }
    guard backend(of: node) == nil else {
      throw APIError(.unimplemented, "\(request.method) \(pattern) is not possible for workloads on node \(node)")
    }
    return try await respond(to: request, context, on: peer(node), about: resource)
  }

  /// Has a node answer for the caller of a request, which has been authorized.
  func respond(to request: HTTPRequest, _ context: HTTPContext, on peer: Peer, about resource: Resource? = nil)
    async throws -> HTTPResponse
  {
    let gateway = try serving().gateway
    var relayed = RelayedRequest(request.head, from: context.peer)
    (relayed.authorized, relayed.resource) = (
      gateway.describe(try context.caller()), resource.map(ResourceVersion.init)
    )
    for name in Self.credentials { relayed.head.headers.remove(name) }
    // Browsers send tokens as subprotocols, too.
    let protocols = request.headers.values(of: "sec-websocket-protocol").flatMap { $0.split { $0 == "," || $0 == " " } }
    relayed.head.headers.set(
      "sec-websocket-protocol", protocols.filter { !$0.hasPrefix("bearer.") }.joined(separator: ", "))
    if !relayed.isSecure {
      // URLs that the node makes must lead to this gateway.
      (relayed.isSecure, relayed.head.authority) = (
        true, String(gateway.configuration.origin.trimmingPrefix("https://"))
      )
    }
    let response = try await send(relayed, request.body, to: peer, admission: Gateway.admission)
    return try Self.distrusting(response, of: peer)
  }

  /// A redirect would make the client repeat its request, with its credentials, for whatever the node chooses.
  static func distrusting(_ response: HTTPResponse, of peer: Peer) throws(APIError) -> HTTPResponse {
    guard response.status.code / 100 != 3 else {
      throw APIError(.unavailable, "\(peer.title) responded with a redirect")
    }
    var response = response
    for name in ["location", "refresh", "link", "access-control-allow-origin", "access-control-allow-credentials"] {
      response.headers.remove(name)
    }
    response.makeInert()
    return response
  }

  func pass(_ request: HTTPRequest, from client: HTTPPeer, to resource: Resource) async throws -> HTTPResponse {
    var relayed = RelayedRequest(request.head, from: client)
    if isFollower { return try await send(relayed, request.body, to: .leader) }
    relayed.resource = ResourceVersion(resource)
    return try await send(relayed, request.body, to: peer(placed(resource).metadata.node ?? ""))
  }

  func ask(_ node: String, _ request: HTTPRequest) async throws -> HTTPResponse {
    let serving = try serving()
    var relayed = RelayedRequest(request.head, from: HTTPPeer(loop: serving.group.next(), address: .loopback(port: 1)))
    let caller = Caller(
      user: NodeRecord.owner, expiresAt: .now() + .seconds(30 * 86_400), roles: [Caller.administrator])
    relayed.authorized = serving.gateway.describe(caller)
    return try await send(relayed, request.body, to: peer(node)) { true }
  }

  func send(_ request: RelayedRequest, _ content: HTTPRequestBody, to peer: Peer, admission: Check? = nil)
    async throws -> HTTPResponse
  {
    var request = request
    let ticket = admission.map { Ticket(self, peer, $0) }
    request.ticket = ticket?.id ?? ""
    // Before it takes a seat, since a client may stall.
    let short = request.isShort ? try await content.collect(upTo: RelayedRequest.shortBytesMax) : nil
    let seat = try seats.take(request.authorized != nil || peer == .leader ? .requests : .visitors, to: peer)
    let (stream, line, isSeries) = try await reaching(peer) {
      if let short,
        let (stream, line) = try await begin(series: ShortRequest(request: request, content: short).line, to: peer)
      {
        return (stream, line, true)
      }
      let stream = try await open(for: request, short.map(HTTPRequestBody.init(content:)) ?? content, to: peer)
      return (stream, try await stream.readLine(bytesMax: RelayedHead.bytesMax), false)
    }
    let invalid = APIError(.unavailable, "the response of \(peer.title) is incomplete or invalid")
    guard let line, let head = try RelayedHead(line: line), request.asksForUpgrade || head.content != .upgrade else {
      throw invalid
    }
    var response = HTTPResponse(status: head.status, headers: head.headers)
    switch head.content {
    case .none, .whole:
      defer { withExtendedLifetime((ticket, seat)) {} }
      let length = head.content == .whole ? head.length ?? 0 : 0
      guard let bytes = try await reaching(peer, { try await stream.read(exactly: length) }) else { throw invalid }
      if head.content == .whole { response.body = .bytes(bytes) }
      if isSeries { idle.keep(stream, to: peer) }
    case .stream:
      response.body = .stream(length: head.length) { writer in
        defer { withExtendedLifetime((ticket, seat)) { stream.close() } }
        var count = 0
        while let piece = try await stream.read() {
          count += piece.count
          guard count <= head.length ?? .max else { throw invalid }
          try await writer.write(piece)
        }
        guard count == head.length ?? count else { throw invalid }
      }
    case .upgrade:
      response.body = .upgrade { connection in
        let client = ByteStream(on: connection.loop)
        connection.idleTimeout = Self.idleTimeMax
        Task(executorPreference: connection.loop) {
          await client.carry(over: stream, isClient: true)
          withExtendedLifetime((ticket, seat)) { stream.close() }
        }
        return client.handler(of: connection)
      }
    }
    return response
  }

  /// Sends a short request, and reads the first line of the answer.
  ///
  /// - Returns: `nil` if the node's version takes only one request on a stream. It has done nothing then.
  private func begin(series line: [UInt8], to peer: Peer) async throws -> (HeldStream, [UInt8]?)? {
    do {
      let stream: HeldStream
      if let kept = await idle.take(to: peer) {
        stream = kept
      } else {
        stream = try await HeldStream(RelayedRequest.seriesPurpose, [:], to: peer, over: links)
      }
      try await stream.write(line)
      return (stream, try await stream.readLine(bytesMax: RelayedHead.bytesMax))
    } catch let error as APIError where error.code == .unimplemented { return nil }
  }

  private func open(for request: RelayedRequest, _ content: HTTPRequestBody, to peer: Peer) async throws -> HeldStream {
    try await HeldStream(RelayedRequest.purpose, request.json, to: peer, over: links) { stream in
      guard !request.asksForUpgrade else { return }
      for try await piece in content {
        // The node may answer without reading all.
        do { try await stream.write(piece) } catch { return }
      }
      await stream.endOutput()
    }
  }

  /// Gives failures of the link the name of the node.
  func reaching<Value>(_ peer: Peer, _ work: () async throws -> Value) async throws -> Value {
    do { return try await work() } catch {
      try Task.checkCancellation()
      let reason = (error as? APIError)?.message ?? "the connection has ended"
      throw APIError(.unavailable, "\(peer.title) does not answer: \(reason.prefix(500))", retryAfterSeconds: 1)
    }
  }

  /// Only the client's gateway can tell whether a token is still valid.
  ///
  /// A malformed request is answered with a refusal, since the asking node does not take an error for one.
  func tellAdmission(_ request: JSON, to peer: Peer, on stream: any Tunnel) async throws {
    guard let ticket = AdmissionRequest(request)?.ticket, let found = admissions.withLock({ $0[ticket] }),
      found.peer == peer, await found.check()
    else {
      return try await stream.write([0])
    }
    try await stream.write([1])
  }
}

/// Lets a node ask about the caller of one request, until that has ended.
private final class Ticket: Sendable {
  let id = Hex.encode(SecureRandom.bytes(16))
  private let forwarding: Forwarding

  init(_ forwarding: Forwarding, _ peer: Peer, _ check: @escaping Forwarding.Check) {
    self.forwarding = forwarding
    forwarding.admissions.withLock { $0[id] = (peer, check) }
  }

  deinit { _ = forwarding.admissions.withLock { $0.removeValue(forKey: id) } }
}
