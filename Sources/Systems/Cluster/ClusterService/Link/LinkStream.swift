import Async
import JSON
import Model
import Net
import NodeProtocol
import Tunnels

/// One stream of ``Links``, the same on both sides and whichever of them has dialled.
final class LinkStream: Tunnel {
  private struct State {
    var isAttached = false
    var hasEndedOutput = false
    var hasReadEnd = false
    /// What the other side's handler has returned, or why the stream broke.
    var outcome: Result<Void, APIError>?
  }

  private static let frameBytesMax = 64 << 10

  private let (inbox, outbox) = (Channel<[UInt8]>(capacity: 2), Channel<Link.Frame>(capacity: 2))
  private let state = Monitor(State())
  private let lost: APIError

  /// - Parameter peer: for messages.
  init(to peer: Peer) { lost = APIError(.unavailable, "the stream to \(peer.title) has ended", retryAfterSeconds: 1) }

  var hasEnded: Bool { state.value.outcome != nil }

  // MARK: Tunnel

  func read() async throws -> [UInt8]? {
    if let bytes = try await inbox.receive() { return bytes }
    state.update { $0.hasReadEnd = true }
    return nil
  }

  func write(_ bytes: [UInt8]) async throws {
    for start in stride(from: 0, to: bytes.count, by: Self.frameBytesMax) {
      let piece = bytes.count <= Self.frameBytesMax ? bytes : Array(bytes[start...].prefix(Self.frameBytesMax))
      try await outbox.send(Link.Frame(body: .data(piece)))
    }
  }

  func endOutput() async {
    let isFirst = state.update { state in
      defer { state.hasEndedOutput = true }
      return !state.hasEndedOutput
    }
    if isFirst { outbox.post(Link.Frame(body: .end(Link.Nothing()))) }
  }

  func requirePresence() async throws { try state.value.outcome?.get() }

  // MARK: The two roles

  /// If both directions have ended, the handler gets the time to deliver the rest; otherwise it is cancelled.
  func use<Value: Sendable>(_ body: @Sendable (any Tunnel) async throws -> Value) async throws -> Value {
    let value = try await body(self)
    if state.value.hasEndedOutput, state.value.hasReadEnd { try await state.when { $0.outcome }.get() }
    return value
  }

  /// Returns when the side that opened the stream has closed it: what the handler wrote has arrived by then.
  func serve(_ handler: @escaping @Sendable (any Tunnel) async throws -> Void) async throws {
    try await race(
      on: globalConcurrentExecutor,
      [
        untilEnded,
        { [self] in
          var failure: [UInt8] = []
          do { try await handler(self) } catch { failure = APIError(link: error).json().bytes() }
          inbox.finish()
          outbox.post(Link.Frame(body: .done(failure)))
          try await untilCancelled()
        },
      ])
  }

  // MARK: The call that carries it

  /// Moves frames until the stream ends.
  ///
  /// - Parameter loop: that of the call's connection, which saves each frame a change of threads.
  func carry(
    on loop: EventLoop,
    send: @escaping @Sendable (Link.Frame) async throws -> Void,
    receive: @escaping @Sendable () async throws -> Link.Frame?
  ) async {
    let isFirst = state.update { state in
      defer { state.isAttached = true }
      return !state.isAttached
    }
    guard isFirst else { return }
    // However it fails, the users of the stream learn that it is lost.
    try? await race(
      on: loop,
      [
        untilEnded,
        { [self] in while let frame = try await outbox.receive() { try await send(frame) } },
        { [self] in
          while let frame = try await receive() {
            switch frame.body {
            // Nobody reads what comes after the handler has returned.
            case .data(let bytes): if !bytes.isEmpty { try? await inbox.send(bytes) }
            case .end: inbox.finish()
            case .done(let failure): return end(APIError(sent: failure).map { .failure($0) } ?? .success(()))
            default: continue
            }
          }
        },
      ])
    close()
  }

  func requireAttached(within time: Duration) async throws {
    try await withTimeout(time) { [state] in try await state.wait { $0.isAttached || $0.outcome != nil } }
    guard state.value.isAttached else { throw lost }
  }

  func close() { end(.failure(lost)) }

  @Sendable private func untilEnded() async throws { try await state.wait { $0.outcome != nil } }

  private func end(_ outcome: Result<Void, APIError>) {
    var failure: APIError?
    if case .failure(let error) = outcome { failure = error }
    inbox.finish(throwing: failure)
    state.update { $0.outcome = $0.outcome ?? outcome }
    outbox.finish(throwing: failure ?? lost)
  }
}

/// The streams of one session. They end with it.
final class StreamTable: Sendable {
  /// In each direction.
  static let countMax = 1024

  private let peer: Peer
  private let state = Monitor((streams: [UInt64: LinkStream](), last: UInt64(0), isClosed: false))

  init(to peer: Peer) { self.peer = peer }

  subscript(id: UInt64) -> LinkStream? { state.value.streams[id] }

  /// - Parameter id: `nil`: a new one.
  func add(_ id: UInt64? = nil) throws -> (id: UInt64, stream: LinkStream) {
    try state.update { state in
      guard !state.isClosed else { throw peer.notConnected }
      guard state.streams.count < Self.countMax else {
        throw APIError(.unavailable, "\(Self.countMax) streams to \(peer.title) are open", retryAfterSeconds: 1)
      }
      state.last += 1
      let (id, stream) = (id ?? state.last, LinkStream(to: peer))
      state.streams[id] = stream
      return (id, stream)
    }
  }

  func close(_ id: UInt64) { state.update { $0.streams.removeValue(forKey: id) }?.close() }

  func closeAll() {
    state.update { $0.isClosed = true }
    for id in state.value.streams.keys { close(id) }
  }
}

extension Peer {
  var title: String {
    switch self {
    case .leader: "the control plane"
    case .worker(let name), .follower(let name): "node \(name)"
    }
  }

  var notConnected: APIError { APIError(.unavailable, "\(title) is not connected", retryAfterSeconds: 1) }
}
