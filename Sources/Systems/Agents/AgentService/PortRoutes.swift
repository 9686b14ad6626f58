import Bytes
import ClusterAPI
import Crypto
import Egress
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Synchronization
import Tunnels

/// The part of a URL that opens one port of one agent for a time: `AGENT-PORT-EXPIRY[-TENURE]-SIGNATURE`.
package enum PortTicket: HTTPContextKey {
  /// The request's path as it was sent.
  package typealias Value = String

  package static let prefix = "/ports/"
  package static let methods: [HTTPMethod] = [.get, .post, .put, .patch, .delete, .options]

  /// - Parameter tenure: of the user who gets it.
  static func sign(_ claim: String, tenure: String?, key: [UInt8]) -> String {
    let claim = claim + (tenure.map { "-t" + $0 } ?? "")
    return claim + "-" + Hex.encode(hmacSHA256(claim.utf8, key: Secret(key)).prefix(16))
  }

  /// What a ticket or token claims; its signature is not checked.
  package static func tenure(in ticket: String) -> String? {
    ticket.split(separator: "-").dropLast().last.flatMap {
      $0.count >= 17 && $0.first == "t" ? String($0.dropFirst()) : nil
    }
  }

  /// The gateway, which logs paths, sees it without the signature.
  static func admit(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws -> HTTPResponse {
    var (request, context) = (request, context)
    (context[Admission.self], context[PortTicket.self]) = (.open, request.path)
    context[TenureKey.self] = tenure(in: context.parameter("ticket"))
    request.head.path = prefix + context.parameter("ticket").split(separator: "-").prefix(2).joined(separator: "-")
    return try await next(request, context)
  }
}

/// URLs for servers in an agent.
extension AgentAPI {
  /// They would be shared with the API and with other agents, which have the same host.
  private static let hostWideHeaders = [
    "alt-svc", "clear-site-data", "cookie", "nel", "report-to", "service-worker-allowed", "set-cookie",
    "strict-transport-security",
    "authorization", "www-authenticate",
  ]

  var portRoutes: [Route] {
    [
      Route(.get, "/v1/agents/{name}/ports") { request, context in
        let (_, answer) = try await find(request, context, for: .exec).open(on: context.peer.loop) {
          try await $0.call(.get, "/ports")
        }
        return .json([
          "items": .array(
            answer["items"].items.compactMap(\.integerValue).filter { $0 != RuntimeLink.port }.map(JSON.integer))
        ])
      },
      Route(.post, "/v1/agents/{name}/ports", openPort),
      Route(.delete, "/v1/agents/{name}/ports") { request, context in
        let agent = try await find(request, context, for: .exec)
        try await agent.deletePortKey()
        await agent.endStreams(.closed, for: .port)
        return .json([:] as JSON)
      },
    ]
      + PortTicket.methods.map {
        Route($0, PortTicket.prefix + "{ticket}/{path...}", passToPort).with(.streamsBody)
      }
  }

  @Sendable private func openPort(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try FieldReader(await request.document(), path: "")
    let (port, seconds) = (try reader.optionalInteger("port") ?? 0, try reader.optionalInteger("seconds") ?? 86_400)
    try reader.refuseUnknown()
    guard (1...65_535).contains(port), port != RuntimeLink.port else {
      throw APIError.invalid("port", "is \(port)", accepted: "1 to 65535, but not the runtime's \(RuntimeLink.port)")
    }
    guard (1...365 * 86_400).contains(seconds) else {
      throw APIError.invalid("seconds", "is \(seconds)", accepted: "1 to 31536000")
    }
    let (agent, expiry) = (try await find(request, context, for: .exec), Timestamp.now() + .seconds(seconds))
    try await agent.makePortKey()
    let ticket = PortTicket.sign(
      "\(agent.id)-\(port)-\(expiry.milliseconds)", tenure: try gateway.tenure(of: context.caller()),
      key: await agent.record.portKey)
    // The console's listener without TLS serves nothing of workloads.
    let origin = context.peer.isSecure ? "https://\(request.head.authority)" : gateway.configuration.origin
    return .json(
      ["url": .string(origin + PortTicket.prefix + ticket + "/"), "expiresAt": .string(expiry.description)],
      status: .created)
  }

  @Sendable private func passToPort(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (ticket, path) = (context.parameter("ticket"), context[PortTicket.self] ?? "")
    let (parts, base) = (ticket.split(separator: "-").map(String.init), PortTicket.prefix + ticket)
    if let relay = gateway.relay, parts.count >= 4, let agent = try await fleet.everywhere.agent(id: parts[0]),
      !gateway.membership.hosts(agent)
    {
      var request = request
      request.head.path = path
      for name in Self.hostWideHeaders + ["aether-proof"] { request.head.headers.remove(name) }
      return try await Self.confined(relay.pass(request, from: context.peer, to: agent))
    }
    guard parts.count >= 4, path.hasPrefix(base), let port = UInt16(parts[1]),
      Int64(parts[2]) ?? 0 > Timestamp.now().milliseconds,
      let agent = fleet.index.withLock({ $0.byID[parts[0]] }), case let key = await agent.record.portKey, !key.isEmpty,
      constantTimeEqual(
        PortTicket.sign(parts[..<3].joined(separator: "-"), tenure: context[TenureKey.self], key: key).utf8, ticket.utf8
      )
    else { throw APIError(.notFound, "the URL has expired or has been revoked; aether agent ports makes a new one") }
    guard path != base else { return HTTPResponse(status: .temporaryRedirect, headers: ["location": base + "/"]) }

    var head = HTTPRequestHead(
      method: request.method, path: String(path.dropFirst(base.count)), query: request.head.query,
      authority: "localhost:\(port)", headers: request.headers.endToEnd)
    for name in Self.hostWideHeaders { head.headers.remove(name) }
    head.headers.set("x-forwarded-prefix", base)
    let lease = try await agent.lease(for: .port, on: context.peer.loop)
    var response: HTTPResponse
    do { response = try await lease.forward(request, as: head, toPort: port) } catch {
      throw APIError.unavailable("no HTTP server answers at 127.0.0.1:\(port) in the agent: \(error.reason)")
    }
    if let target = response.headers["location"]?.trimmingPrefix("http://localhost:\(port)").trimmingPrefix(
      "http://127.0.0.1:\(port)"), target.hasPrefix("/"),
      !target.hasPrefix("//"), !target.hasPrefix(base)
    {
      response.headers.set("location", base + target)
    }
    return Self.confined(response)
  }

  /// The page gets an origin of its own, from which it can still read its own files.
  private static func confined(_ response: HTTPResponse) -> HTTPResponse {
    var response = response
    for name in hostWideHeaders { response.headers.remove(name) }
    response.headers.add("content-security-policy", "sandbox allow-scripts allow-forms allow-modals allow-downloads")
    response.headers.set("access-control-allow-origin", "*")
    response.headers.set("referrer-policy", "no-referrer")
    return response
  }
}

extension Lease {
  /// For a server of the agent's own, which may also speak WebSocket.
  package func forward(_ request: HTTPRequest, as head: HTTPRequestHead, toPort port: UInt16, capitalizes: Bool = false)
    async throws -> HTTPResponse
  {
    try await agent.refuseVisitors(atPort: port)
    var head = head
    if request.headers.contains("upgrade", token: "websocket") { head.headers.set("upgrade", "websocket") }
    var link = link
    link.isProxy = true
    let stream = try await run { [link] in try await link.connect(toLocalhost: port) }
    return try await forward(request, as: head, on: stream, capitalizes: capitalizes)
  }

  /// Sends the request's content into the agent. The response holds the lease until it has been sent.
  package func forward(
    _ request: HTTPRequest, as head: HTTPRequestHead, on stream: ByteStream, capitalizes: Bool = false
  )
    async throws -> HTTPResponse
  {
    atRelease { stream.close() }
    let isOpenEnded =
      request.headers.contains("transfer-encoding")
      || (request.head.version == .http2 && [.post, .put, .patch].contains(request.method))
    let length =
      Int(request.headers["content-length"] ?? "").map(HTTP1BodyLength.known) ?? (isOpenEnded ? .chunked : .none)
    let answer = try await run {
      try await MessageReader.response(to: head, length, on: stream, capitalizes: capitalizes) { write in
        for try await piece in request.body { try await write(piece) }
      }
    }
    var response = HTTPResponse(status: answer.response.status, headers: answer.response.headers.endToEnd)
    if response.status == .switchingProtocols {
      response.headers = answer.response.headers
      response.body = .upgrade { connection in
        let client = ByteStream(on: connection.loop)
        Task(executorPreference: connection.loop) { try await self.run { await client.splice(with: stream) } }
        return client.handler(of: connection)
      }
    } else if response.status.allowsContent {
      response.body = .stream(length: Int(answer.response.headers["content-length"] ?? "")) { writer in
        try await self.run { while let piece = try await answer.next() { try await writer.write(piece) } }
      }
    }
    return response
  }
}
