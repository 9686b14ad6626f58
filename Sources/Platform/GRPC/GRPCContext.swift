import HTTP
import HTTPServer
import Net
import Protobuf

/// Information about a call for its handler. The handler's task is cancelled when the client cancels or disconnects, or
/// when the deadline passes.
public struct GRPCContext: Sendable {
  let call: ServerCall

  /// Address and verified certificate of the client.
  public var peer: HTTPPeer { call.stream.peer }
  /// The client's metadata.
  public var metadata: GRPCMetadata { GRPCMetadata(call.stream.request.headers) }
  /// Full name of the method, as `/package.Service/Method`.
  public var path: String { call.stream.request.path }
  /// The deadline set by the client; nil: none.
  public var deadline: MonotonicInstant? { call.deadline }
  /// Whether the response is no longer needed: the client cancelled or disconnected, or the deadline has passed.
  public var isCancelled: Bool { call.isAbandoned.load(ordering: .relaxed) }
  /// Time until the deadline; nil: none.
  public var timeLeft: Duration? { call.deadline.map { max(.zero, $0 - .now) } }

  /// Sends `metadata` before the first response; has no effect after that.
  public func setInitialMetadata(_ metadata: GRPCMetadata) { call.metadata.withLock { $0.initial = metadata } }

  /// Sends `metadata` with the status, for success or failure.
  public func setTrailingMetadata(_ metadata: GRPCMetadata) { call.metadata.withLock { $0.trailing = metadata } }
}

/// The requests of a call, in order. Unread requests apply back-pressure to the client.
public struct GRPCRequests<Request: ProtobufMessage>: AsyncSequence, Sendable {
  let call: ServerCall

  public struct AsyncIterator: AsyncIteratorProtocol {
    let call: ServerCall

    /// - Throws: `GRPCError`: `cancelled` when the client has disconnected, `internal` when a request is malformed.
    public mutating func next() async throws -> Request? {
      guard let bytes = try await call.next() else { return nil }
      return try call.decode(bytes)
    }
  }

  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(call: call) }
}

/// Sends the responses of a handler.
public struct GRPCResponses<Response: ProtobufMessage>: Sendable {
  let call: ServerCall

  /// Sends the headers now instead of with the first response. Some clients do nothing else until they have them.
  public func begin() async throws { try await call.send([]) }

  /// Returns when there is room for another response.
  /// - Throws: `GRPCError` with `cancelled` when the client has disconnected.
  public func send(_ response: Response) async throws { try await call.send(MessageFraming.frame(response)) }
}
