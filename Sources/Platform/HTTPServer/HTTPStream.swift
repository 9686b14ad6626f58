import HTTP
import Net

/// How a stream has ended.
public enum HTTPStreamEnd: Sendable, Equatable {
  /// Request and response are complete.
  case finished
  /// The peer cancelled the request (HTTP/2 RST_STREAM), or this side did.
  case reset(HTTP2ErrorCode)
  /// The connection was lost.
  case connectionLost
  /// The peer was too slow in sending the request or reading the response.
  case timedOut
}

/// Receives the events of a stream after its request head; called on the stream's loop.
public protocol HTTPStreamHandler: AnyObject {
  /// A chunk of the request's content, valid only during the call. Call `HTTPStream.consume` to receive more.
  func received(_ content: UnsafeRawBufferPointer, on stream: HTTPStream)
  func requestEnded(trailers: HTTPHeaders, on stream: HTTPStream)
  /// Called when there is room again after `isWritable` was false.
  func writable(_ stream: HTTPStream)
  /// The last call.
  func closed(_ end: HTTPStreamEnd, on stream: HTTPStream)
}

extension HTTPStreamHandler {
  public func writable(_ stream: HTTPStream) {}
}

/// Information about the connection of a request.
public final class HTTPPeer: Sendable {
  public let loop: EventLoop
  public let address: SocketAddress
  public let isSecure: Bool
  /// The client's verified certificate, if one was requested and sent.
  public let certificate: PeerCertificate?
  /// The process at the other end of a Unix socket.
  public let credentials: PeerCredentials?
  /// That of `address`, formatted once for all requests of the connection.
  public let host: String

  public init(
    loop: EventLoop, address: SocketAddress, isSecure: Bool = false, certificate: PeerCertificate? = nil,
    credentials: PeerCredentials? = nil
  ) {
    self.certificate = certificate
    self.credentials = credentials
    self.loop = loop
    self.address = address
    host = address.host
    self.isSecure = isSecure
  }
}

/// One request and its response, over HTTP/1.1 or HTTP/2, without additional buffering.
///
/// Confined to `loop`: all methods must be called there, and its handler is called there. The stream holds its handler
/// until `closed`.
public class HTTPStream: @unchecked Sendable {
  // Sendable: confined to the loop; only constants are read elsewhere.
  public let request: HTTPRequestHead
  public let peer: HTTPPeer
  public var handler: (any HTTPStreamHandler)?
  /// Whether content may still arrive. False from the start for requests without content.
  public internal(set) var expectsContent: Bool
  /// Whether the minimum rate for content applies; disable it for long-lived uploads such as gRPC streams.
  public var enforcesRate = true
  /// Whether the response gets a `date` header; protocols on top of HTTP that do not need it can skip it.
  public var addsDate = true
  public internal(set) var hasResponded = false
  public internal(set) var isClosed = false
  /// Received bytes not yet consumed.
  public internal(set) var unreadBytes = 0
  /// Content bytes received in total.
  var contentBytes = 0
  /// The client has asked for a 100 response before it sends content, and has not got it.
  var waitsForContinue = false
  /// `nil` unless the peer was free to send at the last check of its rate.
  private var bytesAtLastCheck: Int?
  var outputEnded = false
  let context: ServerLoop

  public var loop: EventLoop { peer.loop }

  init(request: HTTPRequestHead, peer: HTTPPeer, expectsContent: Bool, context: ServerLoop) {
    self.request = request
    self.peer = peer
    self.expectsContent = expectsContent
    self.context = context
  }

  /// Whether too little content has arrived since the last call, which was one `bodyRateInterval` ago. An interval
  /// counts only if the peer was free to send at both of its ends, so the first call never finds it too slow.
  func checkIsTooSlow(isHeldBack: Bool) -> Bool {
    let isFree = !isHeldBack && !(waitsForContinue && !hasResponded)
    defer { bytesAtLastCheck = isFree ? contentBytes : nil }
    guard isFree, let bytesAtLastCheck else { return false }
    let limits = context.configuration.limits
    let wanted = Double(limits.bodyBytesPerSecond) * (limits.bodyRateInterval / .seconds(1))
    return Double(contentBytes - bytesAtLastCheck) < wanted
  }

  /// Whether more output should be written; if false, wait for `HTTPStreamHandler.writable`.
  public var isWritable: Bool { false }

  /// Tells a client that waits for it (`Expect: 100-continue`) to send the content. Otherwise does nothing.
  public func allowContent() {}

  /// Reports that `count` received bytes have been processed, so that the peer may send as many more.
  public func consume(_ count: Int) {}

  /// Sends the response head. Without `content-length` the content is chunked in HTTP/1.1.
  public func respond(_ head: HTTPResponseHead, endOfStream: Bool = false) {}

  /// Sends a complete response; `content-length` is added.
  public func respond(_ head: HTTPResponseHead, content: [UInt8]) {}

  /// Queues a copy of the bytes. They are dropped if the response cannot have content (HEAD, 204, 304) or has ended.
  public func write(_ bytes: UnsafeRawBufferPointer) {}

  public func write(_ bytes: [UInt8]) { bytes.withUnsafeBytes { write($0) } }

  /// Whether `sendFile` is supported; otherwise read the file and use `write`.
  public var sendsFiles: Bool { false }

  /// Queues a part of a file, which the kernel sends. Only if `sendsFiles`, and only with a known `content-length`.
  public func sendFile(_ file: OpenFile, offset: Int64, length: Int64) {}

  /// Ends the response after everything that was written.
  public func finish(trailers: HTTPHeaders? = nil) {}

  /// Ends the stream immediately; in HTTP/1.1 that closes the connection. `closed` follows.
  public func reset(_ code: HTTP2ErrorCode = .cancel) {}

  /// Responds with 101 and switches the connection to another protocol (HTTP/1.1 only). Bytes that the client has
  /// already sent are passed to the new handler. `closed(.finished)` follows for this stream.
  /// - Returns: false if the request did not ask for an upgrade, or already has a response.
  public func upgrade(_ head: HTTPResponseHead, to handler: any ConnectionHandler) -> Bool { false }

  /// Responds with the server's error response for a failure. Resets the stream if a response has already started.
  public func fail(_ failure: HTTPFailure) {
    guard !isClosed else { return }
    if hasResponded {
      reset(.internalError)
      return
    }
    let response = context.configuration.renderFailure(failure, request)
    let content: [UInt8] = if case .bytes(let bytes) = response.body { bytes } else { [] }
    respond(HTTPResponseHead(status: response.status, headers: response.headers), content: content)
  }

  func end(_ reason: HTTPStreamEnd) {
    guard !isClosed else { return }
    isClosed = true
    expectsContent = false
    let last = handler
    handler = nil
    last?.closed(reason, on: self)
  }
}
