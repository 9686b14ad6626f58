import Confinement
import Glibc
import Linux
import Net
import Synchronization

/// Asks the supervisor of a cell for connections to one port (aether-init/connectors.c).
final class Connector: @unchecked Sendable {
  // Sendable: apart from the constants and the atomic, all state is used on `loop` only.

  /// The limit on requests that have been sent but not answered. Their replies must fit into the socket's buffer.
  private static let inFlightMax = 32
  /// The limit on waiting callers. It is needed because the supervisor of a paused cell does not reply.
  private static let waitingMax = 16_384

  private let socket: Descriptor
  private let loop: EventLoop
  private let hasEnded = Atomic(false)
  private var watch: DescriptorWatch?
  private var waiting: [(attempt: UInt8, caller: CheckedContinuation<Int32?, Never>)] = []
  /// The number of requests at the front of `waiting` that have been sent.
  private var inFlightCount = 0

  init(_ socket: Descriptor, on loop: EventLoop) {
    self.socket = socket
    self.loop = loop
    loop.execute {
      self.watch = try? loop.register(socket.raw, .readable) { _ in self.receive() }
      if self.watch == nil { self.end() }
    }
  }

  var isOpen: Bool { !hasEnded.load(ordering: .relaxed) }

  func close() { loop.execute { self.end() } }

  /// Returns a socket that the caller must close, or `nil` if the connection has failed.
  ///
  /// - Parameter attempt: The byte that is sent as the request. For a supervisor, 0 means IPv4 and 1 means IPv6. For
  ///   the dialer, it is the index of a node.
  func connect(attempt: UInt8) async -> Int32? {
    await withCheckedContinuation { caller in
      loop.execute { [self] in
        guard isOpen, waiting.count < Self.waitingMax else { return caller.resume(returning: nil) }
        waiting.append((attempt, caller))
        sendRequests()
      }
    }
  }

  private func sendRequests() {
    while inFlightCount < min(waiting.count, Self.inFlightMax) {
      guard send(socket.raw, [waiting[inFlightCount].attempt], 1, Int32(MSG_NOSIGNAL)) == 1 else { return end() }
      inFlightCount += 1
    }
  }

  /// Reads one reply and hands its socket to the caller that has waited longest.
  private func receive() {
    var connected: Int32?
    // Receiving fails when this process has run out of descriptors. The reply is consumed in that case too.
    switch try? MessageSocket.receive(from: socket.raw) {
    case .nothingNow: return
    case .end: return end()
    case .message(_, let descriptors): connected = descriptors.first
    case nil: break
    }
    guard inFlightCount > 0 else { return end() }
    inFlightCount -= 1
    waiting.removeFirst().caller.resume(returning: connected)
    sendRequests()
  }

  private func end() {
    hasEnded.store(true, ordering: .relaxed)
    watch.take()?.cancel()
    for request in exchange(&waiting, with: []) { request.caller.resume(returning: nil) }
  }
}
