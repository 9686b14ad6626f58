import HTTP
import Net

/// An HTTP/1.1 connection to a target.
final class HTTP1Upstream: Upstream, HTTP1ParserDelegate {
  private static let interimResponsesMax = 16
  private static let limits = {
    var limits = HTTP1Limits()
    limits.headerBytes = 64 << 10
    limits.headerCount = 256
    return limits
  }()

  private var isChunked = false
  private var interimResponses = 0
  /// Whether the response that is being parsed is an informational (1xx) one, which is skipped.
  private var isInterim = false
  /// Whether the response has no length, so that its body ends when the connection closes.
  private var endsWithConnection = false
  private var trailers = HTTPHeaders()
  private lazy var parser = HTTP1Parser(role: .responses, limits: Self.limits, delegate: self)

  override func begin(_ exchange: Exchange, _ head: HTTPRequestHead, length: Int?) {
    super.begin(exchange, head, length: length)
    isChunked = length == nil
    endsWithConnection = false
    interimResponses = 0
    parser.answersHead = head.method == .head
    connection.write(upTo: HTTP1Writer.capacity(for: head)) { buffer in
      var writer = HTTP1Writer(buffer)
      writer.request(head)
      return writer.count
    }
  }

  override func write(_ content: UnsafeRawBufferPointer) {
    if isChunked {
      connection.write(upTo: content.count + HTTP1Writer.chunkOverhead) { buffer in
        var writer = HTTP1Writer(buffer)
        writer.chunk(content)
        return writer.count
      }
    } else {
      connection.write(content)
    }
  }

  override func endRequest() {
    if isChunked { connection.write("0\r\n\r\n") }
  }

  override func pauseResponse() { connection.pauseReading() }

  override func resumeResponse() { connection.resumeReading() }

  override func close() {
    parser.stop()
    super.close()
  }

  // MARK: Connection events

  override func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    // Unsolicited bytes from a target would be mistaken for the response to another client's request.
    guard exchange != nil else { return close() }
    hasReceived = true
    exchange?.progressed()
    let parser = parser
    switch parser.execute(bytes) {
    case .needsMore: break
    case .paused(let consumed):
      parser.resume()
      isReused = true
      connection.resumeReading()
      exchange.take()?.responseEnded(trailers, isReusable: parser.keepsAlive && consumed == bytes.count)
    case .upgrade(let consumed): exchange.take()?.switched(rest: Array(bytes[consumed...]))
    case .failed: fail("the target's response is not valid HTTP/1.1")
    }
  }

  override func inputEnded(on connection: Connection) {
    guard endsWithConnection, let exchange = exchange.take() else { return super.inputEnded(on: connection) }
    exchange.responseEnded(HTTPHeaders(), isReusable: false)
  }

  override func writabilityChanged(_ isWritable: Bool, on connection: Connection) {
    if isWritable { exchange?.targetTakesMore() }
  }

  // MARK: Parser events

  func http1(_ parser: HTTP1Parser, received head: HTTPResponseHead, body: HTTP1BodyLength) {
    isInterim = head.status.isInformational && head.status != .switchingProtocols
    if isInterim { interimResponses += 1 }
    guard (100...599).contains(head.status.code), interimResponses <= Self.interimResponsesMax else {
      return fail("the target's response is not valid HTTP/1.1")
    }
    guard !isInterim else { return }
    endsWithConnection = body == .untilClose
    exchange?.responseBegan(head, body: body)
  }

  func http1(_ parser: HTTP1Parser, received content: UnsafeRawBufferPointer) { exchange?.responseContinued(content) }

  /// Returns whether the parser goes on, as it must after an interim response and for an upgrade.
  func http1Ended(_ parser: HTTP1Parser, trailers: HTTPHeaders) -> Bool {
    self.trailers = trailers
    return isInterim || parser.wantsUpgrade
  }
}
