import HTTP
import Net

/// A connection to a target, which carries one ``Exchange`` after the other; confined to its loop.
final class Upstream: ConnectionHandler, HTTP1ParserDelegate {
  private static let interimResponsesMax = 16
  private static let limits = {
    var limits = HTTP1Limits()
    (limits.headerBytes, limits.headerCount) = (64 << 10, 256)
    return limits
  }()

  let connection: Connection
  let key: Target
  var idleSince = MonotonicInstant(nanoseconds: 0)
  /// Whether an earlier exchange has used it.
  private(set) var isReused = false
  /// Whether any byte of the present response has arrived.
  private(set) var hasReceived = false
  private var exchange: Exchange?
  private var whenConnected: (@Sendable (Upstream?) -> Void)?
  private var isClosing = false
  private var interimResponses = 0
  private var isInterim = false
  private var endsWithConnection = false
  private var trailers = HTTPHeaders()
  private lazy var parser = HTTP1Parser(role: .responses, limits: Self.limits, delegate: self)

  init(_ connection: Connection, key: Target, connected: @escaping @Sendable (Upstream?) -> Void) {
    self.connection = connection
    self.key = key
    whenConnected = connected
  }

  var isUsable: Bool { !isClosing && connection.isOpen }

  func begin(_ exchange: Exchange, _ head: HTTPRequestHead) {
    self.exchange = exchange
    (hasReceived, endsWithConnection, interimResponses) = (false, false, 0)
    parser.answersHead = head.method == .head
    connection.write(upTo: HTTP1Writer.capacity(for: head)) { buffer in
      var writer = HTTP1Writer(buffer)
      writer.request(head)
      return writer.count
    }
  }

  /// Tells its exchange nothing.
  func close() {
    (exchange, isClosing) = (nil, true)
    parser.stop()
    connection.abort(.closed)
  }

  // MARK: Connection events

  func connected(_ connection: Connection) {
    // A server may refuse content, such as with 413, and close without reading it.
    connection.keepReadingAfterFailedWrite()
    whenConnected.take()?(self)
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    // What a target sends unasked would be taken for the response to somebody else's request.
    guard exchange != nil else { return close() }
    hasReceived = true
    exchange?.progressed()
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

  func inputEnded(on connection: Connection) {
    guard endsWithConnection, let exchange = exchange.take() else { return fail("the target closed the connection") }
    exchange.responseEnded(HTTPHeaders(), isReusable: false)
  }

  func writabilityChanged(_ isWritable: Bool, on connection: Connection) {
    if isWritable { exchange?.targetTakesMore() }
  }

  func idleTimedOut(on connection: Connection) { exchange?.checkSilence() }

  func closed(_ reason: CloseReason, on connection: Connection) { fail("the target closed the connection") }

  private func fail(_ reason: String) {
    let exchange = exchange
    close()
    exchange?.attemptFailed(reason)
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

  func http1Ended(_ parser: HTTP1Parser, trailers: HTTPHeaders) -> Bool {
    self.trailers = trailers
    return isInterim || parser.wantsUpgrade
  }
}
