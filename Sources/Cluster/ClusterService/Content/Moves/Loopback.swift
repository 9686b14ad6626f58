import Synchronization
import Tunnels

/// One end of a stream within the daemon, for a leader that is itself the source or the target of a move.
struct Loopback: Tunnel {
  private let input: Pipe
  private let output: Pipe

  /// Like ``Links/open(_:_:to:_:)``.
  static func open<Value: Sendable>(
    to handler: @escaping @Sendable (any Tunnel) async throws -> Void, _ body: (any Tunnel) async throws -> Value
  ) async throws -> Value {
    let (requests, answers) = (Pipe(), Pipe())
    let task = Task {
      do { try await handler(Loopback(input: requests, output: answers)) } catch { answers.end(error) }
      for pipe in [requests, answers] { pipe.end(nil) }
    }
    defer {
      task.cancel()
      for pipe in [requests, answers] { pipe.end(CancellationError()) }
    }
    return try await body(Loopback(input: answers, output: requests))
  }

  func read() async throws -> [UInt8]? { try await input.read() }
  func write(_ bytes: [UInt8]) async throws { try await output.write(bytes) }
  func endOutput() { output.end(nil) }
  func requirePresence() {}

  /// For one reader and one writer.
  private final class Pipe: Sendable {
    private static let bytesMax = 1 << 20

    private struct State {
      var bytes: [UInt8] = []
      var end: Result<Void, any Error>?
      var waiting: [AsyncStream<Never>.Continuation] = []
    }

    private let state = Mutex(State())

    func end(_ error: (any Error)?) {
      state.withLock { state in
        state.end = state.end ?? error.map(Result.failure) ?? .success(())
        for waiter in exchange(&state.waiting, with: []) { waiter.finish() }
      }
    }

    func read() async throws -> [UInt8]? {
      try await when({ !$0.bytes.isEmpty }) { state in
        if !state.bytes.isEmpty { return exchange(&state.bytes, with: []) }
        try state.end?.get()
        return nil
      }
    }

    func write(_ bytes: [UInt8]) async throws {
      try await when({ $0.bytes.count < Self.bytesMax }) { state in
        guard state.end == nil else { throw Frames.broken }
        state.bytes += bytes
      }
    }

    /// Changes the state as soon as it is ready, or the pipe has ended.
    private func when<Value: Sendable>(_ isReady: (State) -> Bool, _ change: (inout State) throws -> Value) async throws
      -> Value
    {
      while true {
        try Task.checkCancellation()
        let (changes, waiter) = AsyncStream<Never>.makeStream()
        let result = try state.withLock { state -> Value? in
          guard isReady(state) || state.end != nil else {
            state.waiting.append(waiter)
            return .none
          }
          for waiter in exchange(&state.waiting, with: []) { waiter.finish() }
          return .some(try change(&state))
        }
        if let result { return result }
        for await _ in changes {}
      }
    }
  }
}
