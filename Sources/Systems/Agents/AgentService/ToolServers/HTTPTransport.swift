import Async
import Egress
import HTTP
import JSON
import JSONRPC
import Model
import Net

/// A remote MCP server: streamable HTTP, under the rules of egress.
actor HTTPTransport: ToolTransport {
  private static let sessionHeader = "mcp-session-id"

  private let remote: ToolServerSpec.Remote
  private let log: ToolServerLog
  private let proxy: EgressProxy
  private var target: String
  private var session: String?
  /// With which the session has begun.
  private var sessionHeaders = HTTPHeaders()
  private var listener: Task<Void, any Error>?
  private var isClosed = false

  init(_ remote: ToolServerSpec.Remote, log: ToolServerLog) {
    (self.remote, self.log, target) = (remote, log, remote.target)
    proxy = EgressProxy(delegate: log, loop: log.agent.fleet.loop)
  }

  func open() {}

  func close() async {
    isClosed = true
    listener.take()?.cancel()
    guard session != nil else { return }
    // Sessions expire anyway. The caller may have been cancelled.
    _ = await Task { [sessionHeaders] in
      try await within(.seconds(2)) { try await self.send(.delete, sessionHeaders).stream.close() }
    }.result
  }

  func request(_ id: Int64, _ method: String, _ parameters: JSON, headers: HTTPHeaders) async throws -> JSON {
    var response = try await send(.post, headers, .request(id: .integer(id), method: method, parameters: parameters))
    if method == "initialize" { session = response.response.headers[Self.sessionHeader] }
    var events = ResumableEvents()
    // The caller's timeout bounds this.
    while true {
      if let result = try await read(response, &events, until: id) { return result }
      guard events.lastID != nil else { throw APIError(.unavailable, "its response has ended without an answer") }
      try await Task.sleep(for: events.retry)
      do { response = try await resume(events, headers) } catch let error as ServerGone {
        // It has got the request, which must not be repeated.
        throw APIError(.unavailable, error.description)
      }
    }
  }

  func notify(_ method: String, _ parameters: JSON, headers: HTTPHeaders) async throws {
    try await send(.post, headers, .notification(method: method, parameters: parameters)).stream.close()
    guard method == "notifications/initialized", session != nil else { return }
    sessionHeaders = headers
    // For its requests that belong to none of ours. A server that has none refuses, which ends this.
    listener = Task {
      var events = ResumableEvents()
      while true {
        _ = try await read(resume(events, headers), &events, until: nil)
        try await Task.sleep(for: max(events.retry, .seconds(5)))
      }
    }
  }

  private func resume(_ events: ResumableEvents, _ headers: HTTPHeaders) async throws -> MessageReader {
    var headers = headers
    if let id = events.lastID { headers.add("last-event-id", id) }
    return try await send(.get, headers)
  }

  /// - Returns: the result of that request; `nil` if the response ends without it.
  private func read(_ response: MessageReader, _ events: inout ResumableEvents, until id: Int64?) async throws -> JSON?
  {
    defer { response.stream.abort() }
    let type = response.response.headers["content-type"]?.lowercased() ?? "no content"
    guard type.hasPrefix("text/event-stream") else {
      let content = try await response.abortable { try await $0.collect(upTo: ServerMessages.bytesMax) }
      guard let outcome = ServerMessages.parse(content).lazy.compactMap(\.outcome).first else {
        throw APIError(.unavailable, "its answer is not MCP, but \(type.printable(80))")
      }
      return try outcome.result.get()
    }
    events.restart()
    var share = WorkShare()
    // A stream that breaks is resumed like one that ends.
    while let piece = try? await response.abortable({ try await $0.next() }) {
      let begin = ContinuousClock.now
      for message in try events.add(piece).flatMap(ServerMessages.parse) {
        if let id, let outcome = message.outcome, outcome.id == id { return try outcome.result.get() }
        guard let answer = message.handle(with: log) else { continue }
        // Whether it takes the answer is the server's affair.
        try? await send(.post, sessionHeaders, answer).stream.close()
        try Task.checkCancellation()
      }
      try await share.pause(since: begin)
    }
    try Task.checkCancellation()
    return nil
  }

  /// - Returns: a successful response, which the caller closes.
  private func send(
    _ method: HTTPMethod, _ own: HTTPHeaders, _ message: RPCMessage? = nil, follows: Bool = true
  ) async throws -> MessageReader {
    guard !isClosed || method == .delete else { throw ServerGone(description: "it has been stopped") }
    let parts = target.split(separator: "?", maxSplits: 1).map(String.init)
    var head = HTTPRequestHead(
      method: method, path: parts.first ?? "/", query: parts.dropFirst().first, authority: "", headers: remote.headers)
    if !head.headers.contains("user-agent") { head.headers.add("user-agent", "aether-agent") }
    for (name, value) in own { head.headers.set(name, value) }
    head.headers.set("accept", "application/json, text/event-stream")
    if message != nil { head.headers.set("content-type", "application/json") }
    if let session { head.headers.set(Self.sessionHeader, session) }

    // Connecting cannot be cancelled.
    let attempt = Task(executorPreference: log.agent.fleet.loop) { [proxy, remote, head] in
      try await proxy.send(head, content: message?.json.bytes(), by: remote.rule, isTLS: remote.isTLS)
    }
    let response: MessageReader
    do { response = try await shieldedFromCancellation { try await attempt.value } } catch {
      attempt.cancel()
      Task { try await attempt.value.stream.abort() }
      throw error is NetError ? APIError(.unavailable, "\(remote.rule.destination) cannot be reached: \(error)") : error
    }
    let status = response.response.status
    if status.isSuccess { return response }
    defer { response.stream.abort() }
    // Frameworks add or remove a final slash. The secret is for no other host.
    if follows, [307, 308].contains(status.code), let moved = ownTarget(response.response.headers["location"] ?? "") {
      target = moved
      return try await send(method, own, message, follows: false)
    }
    let content = (try? await response.abortable { try await $0.collect(upTo: 64 << 10) }) ?? []
    // The specification says 404; many servers answer 400.
    if session != nil, status.code == 404 || (status.code == 400 && content.contains("ession".utf8)) {
      throw ServerGone(description: "its session has expired")
    }
    if ![401, 403].contains(status.code), let outcome = ServerMessages.parse(content).first?.outcome {
      _ = try outcome.result.get()
    }
    let hint =
      switch status.code {
      case 401, 403: "; its secret must be a token that it accepts"
      case 404, 405: "; url must be its endpoint for streamable HTTP, often /mcp, and not /sse"
      case 300..<400: "; url must be where it has moved to"
      default: ": " + log.hide(String(decoding: content, as: UTF8.self)).printable(200)
      }
    throw APIError(.unavailable, "it responded with status \(status)\(hint)")
  }

  /// The path and query of a location on the same host.
  private func ownTarget(_ location: String) -> String? {
    guard location.utf8.allSatisfy({ (33..<127).contains($0) }) else { return nil }
    if location.hasPrefix("/"), !location.hasPrefix("//") { return location }
    // The scheme does not matter, since only the host and port are compared.
    guard let url = AbsoluteURL(location.hasPrefix("//") ? "http:" + location : location) else { return nil }
    let own = remote.rule.destination
    guard url.userInfo == nil, !url.path.isEmpty, Destination(url.authority, port: own.port) == own else { return nil }
    return url.tail
  }
}

extension MessageReader {
  /// Reading ends only with the connection.
  fileprivate nonisolated func abortable<Value: Sendable>(_ read: @Sendable (MessageReader) async throws -> Value)
    async throws -> Value
  {
    try await withTaskCancellationHandler {
      try await read(self)
    } onCancel: {
      stream.abort()
    }
  }
}
