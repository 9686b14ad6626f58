import HTTP
import Net

/// A request on an HTTP/2 connection.
final class HTTP2ServerStream: HTTPStream, HTTP2StreamHandler, @unchecked Sendable {
  // Sendable: confined to the loop, like its superclass.

  private let stream: HTTP2Stream
  private var dropsContent = false
  private var discarded = 0

  init(
    request: HTTPRequestHead, stream: HTTP2Stream, peer: HTTPPeer, expectsContent: Bool, context: ServerLoop
  ) {
    self.stream = stream
    super.init(request: request, peer: peer, expectsContent: expectsContent, context: context)
    waitsForContinue = expectsContent && request.headers["expect"]?.lowercased() == "100-continue"
  }

  // MARK: HTTPStream

  override var isWritable: Bool { !isClosed && stream.isWritable }

  override func allowContent() {
    guard waitsForContinue, !isClosed, !hasResponded else { return }
    waitsForContinue = false
    stream.inform(HTTPResponseHead(status: .continue))
  }

  override func consume(_ count: Int) {
    unreadBytes -= min(count, unreadBytes)
    stream.consume(count)
  }

  private func begin(_ head: HTTPResponseHead) -> HTTPResponseHead {
    hasResponded = true
    dropsContent = request.method == .head || !head.status.allowsContent
    var head = context.completed(head)
    if addsDate, !head.headers.contains("date") { context.date.withUnsafeBytes { head.headers.addDate($0) } }
    return head
  }

  override func respond(_ head: HTTPResponseHead, content: [UInt8]) {
    guard !isClosed, !hasResponded else { return }
    var head = begin(head)
    if head.status.allowsContent, !head.headers.contains("content-length") {
      head.headers.add("content-length", String(content.count))
    }
    let isEmpty = dropsContent || content.isEmpty
    endOutput()
    stream.respond(head, endOfStream: isEmpty)
    if !isEmpty {
      stream.write(content)
      stream.finish()
    }
  }

  override func respond(_ head: HTTPResponseHead, endOfStream: Bool) {
    guard !isClosed, !hasResponded else { return }
    let head = begin(head)
    // Trailers after a response without content are dropped, as in HTTP/1.1.
    if endOfStream || dropsContent { endOutput() }
    stream.respond(head, endOfStream: outputEnded)
  }

  override func write(_ bytes: UnsafeRawBufferPointer) {
    guard hasResponded, !outputEnded, !bytes.isEmpty else { return }
    stream.write(bytes)
  }

  override func write(_ bytes: [UInt8]) {
    guard hasResponded, !outputEnded, !bytes.isEmpty else { return }
    stream.write(bytes)
  }

  override func finish(trailers: HTTPHeaders?) {
    guard hasResponded, !outputEnded else { return }
    endOutput()
    stream.finish(trailers: trailers)
  }

  /// Further content is ignored. Many clients read an early response only after they have sent everything (RFC 9113,
  /// section 8.1), so they may continue to send.
  private func endOutput() {
    outputEnded = true
    if expectsContent { consume(unreadBytes) }
  }

  override func reset(_ code: HTTP2ErrorCode) {
    guard !isClosed else { return }
    stream.reset(code)
    end(.reset(code))
  }

  // MARK: HTTP2StreamHandler

  func http2(_ stream: HTTP2Stream, received data: UnsafeRawBufferPointer) {
    contentBytes += data.count
    guard let handler, !outputEnded else {
      discard(data.count)
      return
    }
    if contentBytes > context.configuration.limits.bodyBytes, enforcesRate {
      if hasResponded { reset(.cancel) } else { fail(HTTPFailure(.contentTooLarge)) }
      discard(data.count)
      return
    }
    unreadBytes += data.count
    handler.received(data, on: self)
  }

  private func discard(_ count: Int) {
    stream.consume(count)
    discarded += count
    if discarded > context.configuration.limits.bodyBytes, stream.bufferedBytes == 0 { stream.reset(.noError) }
  }

  func http2(_ stream: HTTP2Stream, receivedTrailers trailers: HTTPHeaders) {
    expectsContent = false
    handler?.requestEnded(trailers: trailers, on: self)
  }

  func http2StreamEnded(_ stream: HTTP2Stream) {
    guard expectsContent else { return }
    expectsContent = false
    handler?.requestEnded(trailers: HTTPHeaders(), on: self)
  }

  func http2StreamWritable(_ stream: HTTP2Stream) { handler?.writable(self) }

  func http2StreamClosed(_ stream: HTTP2Stream, code: HTTP2ErrorCode) {
    end(code == .noError ? .finished : .reset(code))
  }
}
