import HTTP
import Net

/// An HTTP/1 message on a stream, whose head has arrived.
public actor MessageReader {
  /// Writes the pieces of a content.
  public typealias Content = @Sendable (_ write: @Sendable ([UInt8]) async throws -> Void) async throws -> Void

  public nonisolated let stream: ByteStream
  public nonisolated let request: HTTPRequestHead
  public nonisolated let response: HTTPResponseHead
  public nonisolated let length: HTTP1BodyLength
  nonisolated let targetScheme: String?
  private let message: HTTP1Message

  public nonisolated var unownedExecutor: UnownedSerialExecutor { stream.loop.asUnownedSerialExecutor() }

  /// - Parameter request: what the message answers; `nil`: it is a request.
  init(_ stream: ByteStream, answering request: HTTPRequestHead? = nil) async throws {
    let message = HTTP1Message(request == nil ? .requests : .responses)
    while !message.hasHead { try message.feed(await stream.read()) }
    await stream.unread(message.rest)
    self.stream = stream
    self.request = request ?? message.request ?? HTTPRequestHead(method: .get, path: "/")
    response = message.response ?? HTTPResponseHead(status: .badGateway)
    length = request?.method == .head ? .none : message.length
    targetScheme = message.targetScheme
    self.message = message
  }

  /// Sends a request, as the last one on the stream unless `keepsOpen`, and returns the response, which may come before all is sent.
  ///
  /// - Parameter capitalizes: writes `User-Agent` for `user-agent`, for servers that compare names exactly.
  public static func response(
    to head: HTTPRequestHead, _ length: HTTP1BodyLength = .none, on stream: ByteStream, capitalizes: Bool = false,
    keepsOpen: Bool = false, content: @escaping Content
  )
    async throws -> MessageReader
  {
    var head = head
    head.headers.set("connection", head.headers.contains("upgrade") ? "upgrade" : keepsOpen ? "keep-alive" : "close")
    switch length {
    case .known(let count): head.headers.set("content-length", "\(count)")
    case .chunked, .untilClose: head.headers.set("transfer-encoding", "chunked")
    case .none: if [.post, .put, .patch].contains(head.method) { head.headers.set("content-length", "0") }
    }
    // It ends with either connection.
    Task(executorPreference: stream.loop) { [head] in
      do {
        try await stream.write(capitalizes ? capitalized(HTTP1Writer.bytes(head)) : HTTP1Writer.bytes(head))
        let isChunked = head.headers.contains("transfer-encoding")
        if length != .none { try await content { try await stream.write(isChunked ? HTTP1Writer.chunk($0) : $0) } }
        if isChunked { try await stream.write(HTTP1Writer.chunk(nil)) }
      } catch { stream.abort() }
    }
    for _ in 0..<16 {
      let reader = try await MessageReader(stream, answering: head)
      let status = reader.response.status
      guard (100...599).contains(status.code) else { break }
      if !status.isInformational || (status == .switchingProtocols && head.headers.contains("upgrade")) {
        return reader
      }
    }
    throw HTTP1Error.malformed("there is no final status")
  }

  private static func capitalized(_ head: [UInt8]) -> [UInt8] {
    var (isInName, previous) = (false, UInt8(0))
    return head.map { byte in
      let beginsWord = isInName && [UInt8(ascii: "\n"), UInt8(ascii: "-")].contains(previous)
      (isInName, previous) = (byte == UInt8(ascii: "\n") || (isInName && byte != UInt8(ascii: ":")), byte)
      return beginsWord && (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) ? byte - 32 : byte
    }
  }

  /// Whether another request may follow on the stream.
  var isReusable: Bool { message.isComplete && message.keepsAlive && request.version == .http1_1 }

  public func next() async throws -> [UInt8]? {
    while length != .none {
      if let content = message.takeContent() { return content }
      if message.isComplete { break }
      let bytes = try await stream.read()
      try message.feed(bytes)
      await stream.unread(message.rest)
    }
    return nil
  }

  public func collect(upTo limit: Int) async throws -> [UInt8] {
    var bytes: [UInt8] = []
    while let piece = try await next() {
      bytes += piece
      if bytes.count > limit { throw HTTP1Error.malformed("the content has more than \(limit) bytes") }
    }
    return bytes
  }
}
