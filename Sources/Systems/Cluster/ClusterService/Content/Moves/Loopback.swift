import Tunnels

/// One end of a stream within the daemon, for a leader that is itself the source or the target of a move.
struct Loopback: Tunnel {
  private let input: Channel<[UInt8]>
  private let output: Channel<[UInt8]>

  /// Like ``Links/open(_:_:to:_:)``.
  static func open(
    to handler: @escaping @Sendable (any Tunnel) async throws -> Void, _ body: (any Tunnel) async throws -> Void
  ) async throws {
    let (requests, answers) = (Channel<[UInt8]>(capacity: 4), Channel<[UInt8]>(capacity: 4))
    let task = Task {
      do { try await handler(Loopback(input: requests, output: answers)) } catch { answers.finish(throwing: error) }
      for channel in [requests, answers] { channel.finish() }
    }
    defer {
      task.cancel()
      for channel in [requests, answers] { channel.finish(throwing: CancellationError()) }
    }
    try await body(Loopback(input: answers, output: requests))
  }

  func read() async throws -> [UInt8]? { try await input.receive() }
  func write(_ bytes: [UInt8]) async throws { try await output.send(bytes) }
  func endOutput() { output.finish() }
  func requirePresence() {}
}
