import Confinement
import Glibc
import Linux
import Net
import Synchronization

/// Asks the supervisor of a cell for connections to one port (aether-init/connectors.c).
final class Connector: @unchecked Sendable {
  // Sendable: but for constants and the atomic, all is used on `loop` only.

  /// Their answers must fit into the socket.
  private static let askedMax = 32
  /// The supervisor of a paused cell answers nothing.
  private static let waitingMax = 16_384

  private let socket: Descriptor
  private let loop: EventLoop
  private let hasEnded = Atomic(false)
  private var watch: DescriptorWatch?
  private var waiting: [(attempt: UInt8, caller: CheckedContinuation<Int32?, Never>)] = []
  private var askedCount = 0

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

  func connect(attempt: UInt8) async -> Int32? {
    await withCheckedContinuation { caller in
      loop.execute { [self] in
        guard isOpen, waiting.count < Self.waitingMax else { return caller.resume(returning: nil) }
        waiting.append((attempt, caller))
        ask()
      }
    }
  }

  private func ask() {
    while askedCount < min(waiting.count, Self.askedMax) {
      guard send(socket.raw, [waiting[askedCount].attempt], 1, Int32(MSG_NOSIGNAL)) == 1 else { return end() }
      askedCount += 1
    }
  }

  private func receive() {
    var connected: Int32?
    // It fails when this process has no descriptor left; the answer is consumed then, too.
    switch try? MessageSocket.receive(from: socket.raw) {
    case .nothingNow: return
    case .end: return end()
    case .message(_, let descriptors): connected = descriptors.first
    case nil: break
    }
    guard askedCount > 0 else { return end() }
    askedCount -= 1
    waiting.removeFirst().caller.resume(returning: connected)
    ask()
  }

  private func end() {
    hasEnded.store(true, ordering: .relaxed)
    watch.take()?.cancel()
    for request in exchange(&waiting, with: []) { request.caller.resume(returning: nil) }
  }
}
