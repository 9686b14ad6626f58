import CNet
import Glibc

/// A connection for async code, with back-pressure both ways. One task at a time reads, and one writes; cancelling
/// either while it waits aborts the connection.
public actor ByteStream {
  private static let unreadBytesMax = 128 << 10

  public nonisolated let loop: EventLoop
  private var connection: Connection?
  private var input: [UInt8] = []
  private var hasInputEnded = false
  private var end: CloseReason?
  private var dependent: ByteStream?
  private var changeCount = 0
  private var waiters: [CheckedContinuation<Void, Never>] = []

  public nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

  /// It is usable once ``handler(of:)`` has been called.
  public init(on loop: EventLoop) { self.loop = loop }

  public init(to endpoint: Endpoint, on loop: EventLoop, options: ConnectOptions) async throws(NetError) {
    self.loop = loop
    _ = try await Connection.connect(to: endpoint, on: loop, options: options) { self.handler(of: $0) }
  }

  /// On a socket that is connected, which it closes.
  public init(adopting socket: Int32, on loop: EventLoop, options: ConnectOptions = ConnectOptions())
    async throws(NetError)
  {
    var options = options
    options.adopt(socket)
    try await self.init(to: .address(.loopback(port: 0)), on: loop, options: options)
  }

  /// On the loop only.
  public nonisolated func handler(of connection: Connection) -> any ConnectionHandler {
    assumeIsolated { $0.connection = connection }
    connection.keepReadingAfterFailedWrite()
    return Events(self)
  }

  /// - Returns: `nil` when the peer has closed its side.
  public func read() async throws(NetError) -> [UInt8]? {
    while input.isEmpty {
      // Many peers end TLS without its closing alert; the protocols above know where their messages end.
      if hasInputEnded || end == .tls(.truncated) { return nil }
      if let end { throw .closed(end) }
      // Only now, or a reader who puts bytes back would let them pile up.
      connection?.resumeReading()
      await change()
    }
    return exchange(&input, with: [])
  }

  /// Makes these the next bytes to be read.
  public func unread(_ bytes: [UInt8]) { input.insert(contentsOf: bytes, at: 0) }

  /// Returns when there is room for more.
  public func write(_ bytes: [UInt8]) async throws(NetError) {
    connection?.write(bytes)
    while end == nil, connection?.isWritable == false { await change() }
    if let end { throw .closed(end) }
  }

  /// Sends a short `greeting` in the clear, and is a TLS server from then on. The next call must be ``read()``.
  public func acceptTLS(_ context: TLSContext, after greeting: [UInt8]) throws(NetError) {
    guard let connection, end == nil, input.isEmpty, connection.pendingOutputBytes == 0, !connection.isTLS,
      send(connection.descriptor, greeting, greeting.count, Int32(MSG_NOSIGNAL)) == greeting.count
    else { throw .closed(end ?? .aborted) }
    if let error = connection.prepareTLS(context, expecting: nil) { throw .tls(error) }
    connection.beginHandshake(timeout: .seconds(60))
  }

  /// The peer has closed its side, or the connection is gone.
  public var hasEnded: Bool { hasInputEnded || end != nil }

  /// Aborts the other stream when this one ends.
  public func tie(_ other: ByteStream?) { dependent = other }

  /// Closes after what has been written.
  public nonisolated func close() { loop.execute { self.assumeIsolated { $0.connection?.close() } } }
  public nonisolated func abort() { loop.execute { self.assumeIsolated { $0.connection?.abort() } } }

  public func endOutput() { connection?.endOutput() }

  private func change() async {
    let seen = changeCount
    await withTaskCancellationHandler {
      // The loop may have run in between, and its event may have been the last one.
      await withCheckedContinuation { if changeCount == seen { waiters.append($0) } else { $0.resume() } }
    } onCancel: {
      abort()
    }
  }

  private nonisolated func note(_ body: @Sendable (isolated ByteStream) -> Void) {
    assumeIsolated { stream in
      body(stream)
      stream.changeCount += 1
      if stream.hasEnded { stream.dependent.take()?.abort() }
      if stream.end == nil, stream.input.count > Self.unreadBytesMax { stream.connection?.pauseReading() }
      for waiter in exchange(&stream.waiters, with: []) { waiter.resume() }
    }
  }

  private final class Events: ConnectionHandler {
    let stream: ByteStream

    init(_ stream: ByteStream) { self.stream = stream }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
      stream.note { [bytes = Array(bytes)] in $0.input += bytes }
    }
    func inputEnded(on connection: Connection) { stream.note { $0.hasInputEnded = true } }
    func writabilityChanged(_ isWritable: Bool, on connection: Connection) { stream.note { _ in } }
    func closed(_ reason: CloseReason, on connection: Connection) { stream.note { $0.end = reason } }
  }
}
