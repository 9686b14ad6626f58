import HTTP
import HTTPServer
import Net

/// A cleartext HTTP/2 (h2c) connection to a target.
///
/// It carries one stream at a time, so that no client can delay or abort another client's call, and the target's limit
/// on streams does not matter.
final class HTTP2Upstream: Upstream, HTTP2SessionDelegate, HTTP2StreamHandler {
  private var session: HTTP2Session?
  private var stream: HTTP2Stream?
  /// Whether the target has sent its SETTINGS frame, which proves that it speaks HTTP/2.
  private var hasSettings = false
  /// The response head, held back until it is known whether it ends the stream, as that of a failed gRPC call must.
  private var heldHead: HTTPResponseHead?
  private var trailers = HTTPHeaders()
  private var hasResponseEnded = false
  private var isPaused = false

  override var isUsable: Bool { super.isUsable && session?.acceptsRequests == true }

  override var isWritable: Bool { stream?.isWritable == true }

  override func begin(_ exchange: Exchange, _ head: HTTPRequestHead, length: Int?) {
    super.begin(exchange, head, length: length)
    trailers = HTTPHeaders()
    hasResponseEnded = false
    isPaused = false
    stream = try? session?.submitRequest(head, endOfStream: length == 0, handler: self)
    if stream == nil { fail("the target takes no more requests on the connection") }
  }

  override func write(_ content: UnsafeRawBufferPointer) { stream?.write(content) }

  override func endRequest() { stream?.finish() }

  /// Stops extending the stream's flow-control window. The target may still fill what is left of it.
  override func pauseResponse() { isPaused = true }

  override func resumeResponse() {
    isPaused = false
    if let stream { stream.consume(stream.unreadBytes) }
  }

  override func close() {
    stream = nil
    super.close()
    session?.invalidate()
  }

  // MARK: Connection events

  override func connected(_ connection: Connection) {
    session = try? HTTP2Session(role: .client, delegate: self)
    super.connected(connection)
  }

  override func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    guard let session else { return close() }
    let exchanges = session.exchanges
    session.receive(bytes, on: connection)
    if hasResponseEnded {
      isReused = true
      passHead(endsStream: trailers.isEmpty)
      exchange.take()?.responseEnded(trailers, isReusable: isUsable && session.openStreams == 0)
    } else if session.exchanges != exchanges {
      exchange?.progressed()
      passHead(endsStream: false)
    } else {
      // Pings keep the connection from being idle, but are no progress.
      exchange?.checkSilence()
    }
  }

  /// Passes the held response head on to the exchange, if there is one.
  private func passHead(endsStream: Bool) {
    guard let head = heldHead.take() else { return }
    let length = head.headers["content-length"].flatMap { Int($0) }
    let body: HTTP1BodyLength
    if endsStream {
      body = .none
    } else if let length {
      body = .known(length)
    } else {
      body = .chunked
    }
    exchange?.responseBegan(head, body: body)
  }

  override func fillOutput(of connection: Connection) { session?.fillOutput(of: connection) }

  override func writabilityChanged(_ isWritable: Bool, on connection: Connection) {
    if isWritable { connection.setNeedsFlush() }
  }

  override func closed(_ reason: CloseReason, on connection: Connection) {
    if hasSettings { super.closed(reason, on: connection) } else { fail("the target does not speak HTTP/2") }
  }

  // MARK: Session events

  func http2NeedsFlush(_ session: HTTP2Session) { connection.setNeedsFlush() }

  func http2ReceivedSettings(_ session: HTTP2Session) { hasSettings = true }

  func http2(_ stream: HTTP2Stream, received head: HTTPResponseHead) {
    hasReceived = true
    guard (100...599).contains(head.status.code) else { return fail("the target's response is not valid HTTP/2") }
    if !head.status.isInformational { heldHead = head }
  }

  func http2(_ stream: HTTP2Stream, received data: UnsafeRawBufferPointer) {
    passHead(endsStream: false)
    exchange?.responseContinued(data)
    if !isPaused { stream.consume(data.count) }
  }

  func http2(_ stream: HTTP2Stream, receivedTrailers trailers: HTTPHeaders) { self.trailers = trailers }

  /// Only records the end. The exchange is told once the session has closed the stream, so that the next one finds it
  /// free.
  func http2StreamEnded(_ stream: HTTP2Stream) { hasResponseEnded = true }

  func http2StreamWritable(_ stream: HTTP2Stream) { exchange?.targetTakesMore() }

  func http2StreamClosed(_ stream: HTTP2Stream, code: HTTP2ErrorCode) {
    guard self.stream.take() != nil, !hasResponseEnded else { return }
    guard hasSettings else { return fail("the target does not speak HTTP/2") }
    let exchange = exchange
    close()
    exchange?.targetReset(code)
  }
}
