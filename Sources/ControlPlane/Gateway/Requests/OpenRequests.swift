import Model
import Net
import Synchronization

/// A request with its response, or with the connection that it was upgraded to.
final class OpenRequest: Sendable {
  struct Facts: Sendable {
    var id: String
    var account: String
    var owner: String
    var method: String
    var path: String
    var address: SocketAddress
    /// Of the caller's token or certificate.
    var expiresAt: Timestamp?
    var startedAt = Timestamp.now()
  }

  private struct State: @unchecked Sendable {
    // Sendable: `handler` is only cancelled, under the lock, while its task is known to run.
    var isEnded = false
    var endsAtExpiry = false
    var handler: UnsafeCurrentTask?
    var connection: Connection?
    var waiters: [AsyncStream<Never>.Continuation] = []
  }

  let facts: Facts
  private let check: @Sendable () async -> Bool
  /// Seconds between two checks.
  fileprivate let interval: Int
  fileprivate let since = MonotonicInstant.now
  fileprivate let isBeingChecked = Atomic(false)
  private let state = Mutex(State())

  init(_ facts: Facts, interval: Int = 1, check: @escaping @Sendable () async -> Bool) {
    self.facts = facts
    self.interval = interval
    self.check = check
  }

  var isEnded: Bool { state.withLock(\.isEnded) }
  func isAdmitted() async -> Bool { isEnded ? false : await check() }

  var connection: Connection? {
    get { state.withLock(\.connection) }
    set { state.withLock { $0.connection = newValue } }
  }

  /// Runs a handler, which is cancelled if the request is ended meanwhile.
  func handling<Value>(_ body: () async throws -> Value) async rethrows -> Value {
    state.withLock { state in withUnsafeCurrentTask { state.handler = $0 } }
    defer { state.withLock { $0.handler = nil } }
    return try await body()
  }

  fileprivate var hasExpired: Bool {
    state.withLock { $0.endsAtExpiry && !$0.isEnded } && facts.expiresAt.map { $0 <= .now() } == true
  }

  /// - Parameter atExpiry: for what a client can open again with a new token. Commands and transfers outlive theirs.
  func untilEnded(atExpiry: Bool) async throws {
    if atExpiry { state.withLock { $0.endsAtExpiry = true } }
    let (signal, waiter) = AsyncStream.makeStream(of: Never.self)
    state.withLock { if $0.isEnded { waiter.finish() } else { $0.waiters.append(waiter) } }
    for await _ in signal {}
    try Task.checkCancellation()
  }

  /// A WebSocket that waits for this has a moment to say why it closes.
  func end() {
    let (waiters, connection) = state.withLock { state in
      state.isEnded = true
      state.handler?.cancel()
      return (exchange(&state.waiters, with: []), state.connection)
    }
    for waiter in waiters { waiter.finish() }
    guard let connection else { return }
    Task {
      try await Task.sleep(for: .milliseconds(500))
      await connection.loop.run { connection.abort() }
    }
  }
}

/// Checks every request that lasts against the present rights of its caller, whatever its route does.
final class OpenRequests: Sendable {
  private let state = Mutex((all: [ObjectIdentifier: OpenRequest](), isWatching: false))

  var all: [OpenRequest] { state.withLock { Array($0.all.values) } }

  func add(_ request: OpenRequest) {
    let isWatching = state.withLock { state in
      state.all[ObjectIdentifier(request)] = request
      return exchange(&state.isWatching, with: true)
    }
    if !isWatching { Task.detached { await self.watch() } }
  }

  func remove(_ request: OpenRequest) { _ = state.withLock { $0.all.removeValue(forKey: ObjectIdentifier(request)) } }

  /// Until none is left.
  private func watch() async {
    for second in 1... {
      try? await Task.sleep(for: .seconds(1))
      for request in all where request.hasExpired { request.end() }
      // A request that revokes its own token gets its answer.
      let now = MonotonicInstant.now
      for request in all
      where second % request.interval == 0 && now - request.since > .seconds(1)
        && !request.isBeingChecked.exchange(true, ordering: .relaxed)
      {
        // One that waits for its issuer must not hold up the others.
        Task { await review(request) }
      }
      let goesOn = state.withLock { state in
        state.isWatching = !state.all.isEmpty
        return state.isWatching
      }
      guard goesOn else { return }
    }
  }

  private func review(_ request: OpenRequest) async {
    defer { request.isBeingChecked.store(false, ordering: .relaxed) }
    if let connection = request.connection, await !connection.loop.run({ connection.isOpen }) {
      request.connection = nil
      return remove(request)
    }
    if await !request.isAdmitted() { request.end() }
  }
}
