/// One incoming HTTP/1 message, for code that pulls bytes from a connection.
public final class HTTP1Message: HTTP1ParserDelegate {
  public private(set) var request: HTTPRequestHead?
  public private(set) var response: HTTPResponseHead?
  public private(set) var length = HTTP1BodyLength.none
  public private(set) var isComplete = false
  /// What has been fed after its end.
  public private(set) var rest: [UInt8] = []
  private var content: [UInt8] = []
  private var parser: HTTP1Parser?

  public init(_ role: HTTP1Parser.Role) { parser = HTTP1Parser(role: role, delegate: self) }

  public var hasHead: Bool { request != nil || response != nil }
  /// `http` or `https` if the request's target is in absolute form.
  public var targetScheme: String? { parser?.targetScheme }
  public var keepsAlive: Bool { parser?.keepsAlive == true }

  /// - Parameter bytes: `nil` at the end of the connection.
  public func feed(_ bytes: [UInt8]?) throws(HTTP1Error) {
    guard let bytes else {
      guard length == .untilClose else { throw .malformed("the connection ended before the message did") }
      isComplete = true
      return
    }
    switch bytes.withUnsafeBytes({ parser?.execute($0) }) {
    case .paused(let consumed), .upgrade(let consumed): (isComplete, rest) = (true, Array(bytes[consumed...]))
    case .failed(let error): throw error
    case .needsMore, nil: break
    }
  }

  /// The content that has arrived since the last call.
  public func takeContent() -> [UInt8]? { content.isEmpty ? nil : exchange(&content, with: []) }

  public func http1(_ parser: HTTP1Parser, received head: HTTPRequestHead, body: HTTP1BodyLength) {
    (request, length) = (head, body)
  }
  public func http1(_ parser: HTTP1Parser, received head: HTTPResponseHead, body: HTTP1BodyLength) {
    (response, length) = (head, body)
  }
  public func http1(_ parser: HTTP1Parser, received bytes: UnsafeRawBufferPointer) { content += bytes }
  public func http1Ended(_ parser: HTTP1Parser, trailers: HTTPHeaders) -> Bool { false }
}

extension HTTP1Writer {
  public static func bytes(_ head: HTTPRequestHead) -> [UInt8] { bytes(capacity(for: head)) { $0.request(head) } }

  public static func bytes(_ head: HTTPResponseHead, _ framing: HTTP1Framing, closes: Bool) -> [UInt8] {
    bytes(capacity(for: head)) {
      $0.response(head, framing: framing, date: .init(start: nil, count: 0), closes: closes)
    }
  }

  /// - Parameter content: `nil`: the last chunk.
  public static func chunk(_ content: [UInt8]?) -> [UInt8] {
    bytes((content?.count ?? 0) + chunkOverhead) { writer in
      if let content { content.withUnsafeBytes { writer.chunk($0) } } else { writer.lastChunk([:]) }
    }
  }

  private static func bytes(_ capacity: Int, _ write: (inout HTTP1Writer) -> Void) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: capacity) { buffer, count in
      var writer = HTTP1Writer(UnsafeMutableRawBufferPointer(buffer))
      write(&writer)
      count = writer.count
    }
  }
}

extension HTTPHeaders {
  /// Without the fields that are about one connection, or the framing of a message on it (RFC 9110 section 7.6.1).
  public var endToEnd: HTTPHeaders {
    var headers = self
    var named: Set<[UInt8]> = []
    forEachBytes { name, value in
      guard HTTPToken.isExactly(name, "connection"), !HTTPToken.isExactly(value, "keep-alive") else { return }
      named.formUnion(value.split { $0 == UInt8(ascii: ",") || $0 <= 32 }.map { $0.map(HTTPToken.lowercased) })
    }
    // With room for the fields that a proxy adds, so that they are copied once.
    headers.fields.reserveCapacity(count + 8)
    headers.removeAll(where: Self.isHopByHop)
    if !named.isEmpty { headers.removeAll { named.contains(Array($0)) } }
    return headers
  }

  private static func isHopByHop(_ name: UnsafeRawBufferPointer) -> Bool {
    @inline(__always) func has(_ text: StaticString) -> Bool { HTTPToken.isExactly(name, text) }
    return has("connection") || has("content-length") || has("expect") || has("host") || has("keep-alive")
      || has("proxy-authenticate") || has("proxy-authorization") || has("proxy-connection") || has("te")
      || has("trailer") || has("transfer-encoding") || has("upgrade")
  }
}
