import HTTP

/// What becomes of the heads of messages on their way through the proxy. No I/O.
enum Forwarding {
  /// In lower case and without a final dot.
  static func normalized(_ authority: String) -> String {
    guard let (name, hasPort) = HTTPAuthority.host(of: authority) else { return authority }
    return hasPort ? name + authority.drop { $0 != ":" } : name
  }

  /// Whether method and target can stand in a request line of HTTP/1.1; those of HTTP/2 have no delimiters to prove it.
  static func hasValidLine(_ request: HTTPRequestHead) -> Bool {
    func isVisible(_ text: String) -> Bool { text.utf8.allSatisfy { $0 > 32 && $0 != 127 && $0 != UInt8(ascii: "#") } }
    if case .other(let name) = request.method {
      guard !name.isEmpty, name.utf8.allSatisfy({ (0x41...0x5A).contains($0) || $0 == 0x2D || $0 == 0x5F }) else {
        return false
      }
    }
    return isVisible(request.path) && request.query.map(isVisible) != false
  }

  /// Other protocols are not switched to: after `h2c`, for example, requests would pass without regard to their paths.
  static func asksForWebSocket(_ request: HTTPRequestHead) -> Bool {
    request.version == .http1_1 && request.method == .get && request.headers.contains("upgrade", token: "websocket")
      && request.headers.contains("connection", token: "upgrade")
  }

  /// The request for the target. Its framing is written anew, so that both sides agree on where it ends.
  ///
  /// - Parameter length: of the content; `nil`: chunked.
  static func request(
    _ request: HTTPRequestHead, rule: PathRule?, origin: Origin, length: Int?, upgrades: Bool
  ) -> HTTPRequestHead {
    var headers = request.headers.endToEnd
    headers.removeAll(where: isTheProxys)
    // Small enough for the allocator's cache of each thread.
    headers.reserve(fields: headers.count + 8, bytes: 896)
    // RFC 9113 section 8.2.3.
    if request.version == .http2, case let cookies = headers.values(of: "cookie"), cookies.count > 1 {
      headers.set("cookie", cookies.joined(separator: "; "))
    }
    let client = origin.client
    let scheme = origin.isSecure ? "https" : "http"
    addForwarded(of: origin, to: &headers)
    headers.add("x-forwarded-for", client)
    headers.add("x-forwarded-host", origin.authority)
    headers.add("x-forwarded-proto", scheme)
    headers.add("x-real-ip", client)
    if let rule, rule.strips, !rule.prefix.isEmpty { headers.add("x-forwarded-prefix", rule.prefix) }
    if upgrades {
      headers.add("connection", "upgrade")
      headers.add("upgrade", "websocket")
    }
    if let length {
      if length > 0 || (request.method != .get && request.method != .head) {
        headers.add("content-length", String(length))
      }
    } else {
      headers.add("transfer-encoding", "chunked")
    }
    let path = if let rule, rule.strips { rule.stripped(request.path) } else { request.path }
    return HTTPRequestHead(
      method: request.method, path: path, query: request.query,
      authority: request.authority, headers: headers)
  }

  /// RFC 7239. Put together on the stack, since a string of this length would be allocated.
  private static func addForwarded(of origin: Origin, to headers: inout HTTPHeaders) {
    let isIPv6 = origin.client.utf8.contains(UInt8(ascii: ":"))
    let capacity = origin.client.utf8.count + origin.authority.utf8.count + 64
    withUnsafeTemporaryAllocation(byteCount: capacity, alignment: 1) { buffer in
      var writer = HTTP1Writer(buffer)
      writer.put("forwarded")
      let nameCount = writer.count
      writer.put(isIPv6 ? "for=\"[" : "for=")
      writer.put(origin.client)
      writer.put(isIPv6 ? "]\";host=\"" : ";host=\"")
      writer.put(origin.authority)
      writer.put(origin.isSecure ? "\";proto=https" : "\";proto=http")
      let name = UnsafeRawBufferPointer(rebasing: buffer[..<nameCount])
      let value = UnsafeRawBufferPointer(rebasing: buffer[nameCount..<writer.count])
      headers.add(nameBytes: name, valueBytes: value)
    }
  }

  static func response(_ response: HTTPResponseHead, body: HTTP1BodyLength) -> HTTPResponseHead {
    var headers = response.headers.endToEnd
    if case .known(let length) = body {
      headers.add("content-length", String(length))
    } else if body == .none, response.status != .noContent, let length = response.headers["content-length"] {
      headers.add("content-length", length)
    }
    return HTTPResponseHead(status: response.status, headers: headers)
  }

  /// Fields that a target believes because a proxy sets them. CGI and its heirs take `_` for `-`, and `Proxy` for the
  /// variable `HTTP_PROXY`.
  private static func isTheProxys(_ name: UnsafeRawBufferPointer) -> Bool {
    func begins(with text: StaticString) -> Bool {
      name.count >= text.utf8CodeUnitCount
        && (0..<text.utf8CodeUnitCount).allSatisfy { (name[$0] == 0x5F ? 0x2D : name[$0]) == text.utf8Start[$0] }
    }
    return begins(with: "x-forwarded") || (name.count == 5 && begins(with: "proxy"))
      || (name.count == 9 && (begins(with: "forwarded") || begins(with: "x-real-ip")))
  }
}

extension HTTPMethod {
  /// RFC 9110 section 9.2.2.
  var isIdempotent: Bool {
    switch self {
    case .get, .head, .options, .trace, .put, .delete: true
    default: false
    }
  }
}
