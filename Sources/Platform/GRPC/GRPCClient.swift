import Async
import HTTP
import Net
import Protobuf

/// Options of a client's connection and calls.
public struct GRPCClientConfiguration: Sendable {
  /// TLS (which must offer `h2`), the expected peer, and the connection timeout, which includes receiving the server's
  /// HTTP/2 settings.
  public var connect = ConnectOptions()
  /// The `:authority` of calls; by default the endpoint's host and port.
  public var authority: String?
  public var limits = GRPCLimits()
  /// Default timeout of calls; nil for none.
  public var timeout: Duration?
  /// Delay after the first failed connection attempt; doubled after each further one, with a jitter of a fifth.
  public var backoffMin: Duration = .milliseconds(200)
  public var backoffMax: Duration = .seconds(30)
  /// While calls are open, sends a ping after this long without data from the server; nil: never. Servers with default
  /// settings close connections with more than one ping in 5 minutes (gRPC, doc/keepalive.md).
  public var keepaliveInterval: Duration? = .seconds(330)
  /// The connection is closed if a ping is not answered within this time.
  public var keepaliveTimeout: Duration = .seconds(20)

  public init() {}
}

/// Options of one call.
public struct GRPCCallOptions: Sendable {
  /// Time until the end of the call.
  public var timeout: Duration?
  public var metadata: GRPCMetadata
  /// Wait for a connection, up to the timeout, instead of failing immediately when the server is unreachable.
  public var waitForReady: Bool
  /// Called when the call has ended, successfully or not, with its initial and trailing metadata. Runs on the client's
  /// loop before the caller resumes.
  public var onEnd: EndObserver?

  public typealias EndObserver = @Sendable (_ initial: GRPCMetadata, _ trailing: GRPCMetadata) -> Void

  public init(
    timeout: Duration? = nil, metadata: GRPCMetadata = GRPCMetadata(), waitForReady: Bool = false,
    onEnd: EndObserver? = nil
  ) {
    self.timeout = timeout
    self.metadata = metadata
    self.waitForReady = waitForReady
    self.onEnd = onEnd
  }
}

/// Calls services over one connection, which is opened on first use and reopened when it is lost. Generated clients
/// (`NAMEClient`) use it.
///
/// Calls without a connection wait for the current attempt; if that fails, they end with UNAVAILABLE unless they set
/// `waitForReady`. Further attempts use exponential backoff.
public final class GRPCClient: @unchecked Sendable {
  // Sendable: constants are set once; everything else is used on the loop only.
  private enum State {
    case idle
    case connecting
    case ready(ClientTransport)
    case waiting(GRPCError)
    case closed
  }

  let loop: EventLoop
  let configuration: GRPCClientConfiguration
  private let endpoint: Endpoint
  private let authority: String
  private var state = State.idle
  private var queue: [ClientCall] = []
  private var backoff: Backoff
  private var timer: TimerToken?

  public init(_ endpoint: Endpoint, on loop: EventLoop, configuration: GRPCClientConfiguration = .init()) {
    self.endpoint = endpoint
    self.loop = loop
    self.configuration = configuration
    authority = configuration.authority ?? Self.authority(of: endpoint)
    backoff = Backoff(first: configuration.backoffMin, last: configuration.backoffMax)
  }

  deinit {
    // Calls in progress keep the connection open; without any it can be closed.
    if case .ready(let transport) = state { transport.loop.execute { transport.endWhenIdle() } }
  }

  private static func authority(of endpoint: Endpoint) -> String {
    switch endpoint {
    case .address(.unix): "localhost"
    case .address(let address): "\(address)"
    case .host(let name, let port): "\(name):\(port)"
    }
  }

  /// Closes the connection; open calls end with CANCELLED. Later calls fail with UNAVAILABLE.
  public func close() async {
    await loop.run { [self] in
      let last = state
      state = .closed
      if let timer { loop.cancel(timer) }
      timer = nil
      let waiting = queue
      queue = []
      for call in waiting { call.end(GRPCError(.cancelled, "the client was closed")) }
      if case .ready(let transport) = last { transport.end() }
    }
  }

  // MARK: Calls

  /// One request, one response.
  public func unary<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ path: String, _ request: Request, options: GRPCCallOptions = GRPCCallOptions()
  ) async throws(GRPCError) -> Response {
    let call = start(path, options, MessageFraming.frame(request), isLast: true, replies: .one)
    return try await call.onlyReply()
  }

  /// One request, many responses.
  public func serverStreaming<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ path: String, _ request: Request, options: GRPCCallOptions = GRPCCallOptions()
  ) async throws(GRPCError) -> GRPCReplies<Response> {
    GRPCReplies(start(path, options, MessageFraming.frame(request), isLast: true, replies: .many))
  }

  /// Many requests, one response.
  public func clientStreaming<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ path: String, options: GRPCCallOptions = GRPCCallOptions()
  ) async throws(GRPCError) -> GRPCUploadCall<Request, Response> {
    GRPCUploadCall(start(path, options, [], isLast: false, replies: .one))
  }

  /// Many requests and many responses.
  public func bidirectional<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ path: String, options: GRPCCallOptions = GRPCCallOptions()
  ) async throws(GRPCError) -> GRPCDuplexCall<Request, Response> {
    GRPCDuplexCall(start(path, options, [], isLast: false, replies: .many))
  }

  private func start(
    _ path: String, _ options: GRPCCallOptions, _ frame: [UInt8], isLast: Bool, replies: ClientCall.Replies
  ) -> ClientCall {
    let call = ClientCall(self, path: path, frame: frame, isLast: isLast, replies: replies, options: options)
    loop.execute { call.begin() }
    return call
  }

  // MARK: The connection; all on the loop

  func place(_ call: ClientCall) {
    switch state {
    case .closed: call.end(GRPCError(.unavailable, "the client was closed"))
    case .waiting(let error) where !call.waitsForReady: call.end(error)
    case .ready(let transport) where transport.acceptsCalls: transport.start(call, authority)
    case .connecting, .waiting: queue.append(call)
    case .idle:
      queue.append(call)
      connect()
    case .ready(let transport):
      // All stream identifiers of the connection have been used.
      transport.endWhenIdle()
      queue.append(call)
      connect()
    }
  }

  private func connect() {
    state = .connecting
    let transport = ClientTransport(self)
    Task(executorPreference: loop) { [endpoint, loop, options = configuration.connect, weak self] in
      do throws(NetError) {
        _ = try await Connection.connect(to: endpoint, on: loop, options: options) { connection in
          transport.attach(connection)
          return transport
        }
      } catch {
        let reason = "\(error)"
        loop.execute { [weak self] in self?.failed(reason) }
      }
    }
  }

  /// The server speaks HTTP/2.
  func ready(_ transport: ClientTransport) {
    guard case .connecting = state else {
      transport.end()
      return
    }
    state = .ready(transport)
    backoff.reset()
    let waiting = queue
    queue = []
    for call in waiting where !call.hasEnded { place(call) }
  }

  /// A connection attempt failed, or the connection was closed before it was ready.
  func failed(_ reason: String) {
    guard case .connecting = state else { return }
    let error = GRPCError(.unavailable, reason)
    state = .waiting(error)
    let waiting = queue
    queue = waiting.filter { $0.waitsForReady && !$0.hasEnded }
    var random = SystemRandomNumberGenerator()
    timer = loop.schedule(after: backoff.nextWithJitter(using: &random)) { [weak self] in self?.backoffEnded() }
    for call in waiting where !call.waitsForReady { call.end(error) }
  }

  private func backoffEnded() {
    timer = nil
    guard case .waiting = state else { return }
    state = .idle
    queue.removeAll { $0.hasEnded }
    if !queue.isEmpty { connect() }
  }

  /// The connection accepts no more calls: it was closed, or is about to be.
  func retired(_ transport: ClientTransport) {
    if case .ready(let current) = state, current === transport { state = .idle }
  }
}

extension Backoff {
  /// Clients that have lost the same server do not come back at once (gRPC, doc/connection-backoff.md).
  mutating func nextWithJitter(using random: inout some RandomNumberGenerator) -> Duration {
    next() * Double.random(in: 0.8...1.2, using: &random)
  }
}
