import Model
import Net
import Synchronization

/// A request that is still being answered, or whose connection was upgraded and is still open.
final class OpenRequest: Sendable {
  /// What `GET /v1/connections` shows of a request, and when its credential expires.
  struct Summary: Sendable {
    var id: String
    var account: String
    var owner: String
    var method: String
    var path: String
    var address: SocketAddress
    /// When the caller's token or certificate expires.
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

  /// The time that a WebSocket has to tell its peer why it is closed.
  private static let closeGracePeriod = Duration.milliseconds(500)

  let summary: Summary
  /// Returns whether the caller still has the permissions with which the request was accepted.
  private let check: @Sendable () async -> Bool
  fileprivate let checkIntervalSeconds: Int
  fileprivate let openedAt = MonotonicInstant.now
  fileprivate let isBeingChecked = Atomic(false)
  private let state = Mutex(State())

  init(_ summary: Summary, checkIntervalSeconds: Int = 1, check: @escaping @Sendable () async -> Bool) {
    self.summary = summary
    self.checkIntervalSeconds = checkIntervalSeconds
    self.check = check
  }

  var isEnded: Bool { state.withLock(\.isEnded) }

  /// Whether the request has not been ended and its caller may continue it.
  func mayContinue() async -> Bool { isEnded ? false : await check() }

  /// The connection, once the request has been upgraded.
  var connection: Connection? {
    get { state.withLock(\.connection) }
    set { state.withLock { $0.connection = newValue } }
  }

  /// Runs a handler, which is cancelled if the request is ended meanwhile.
  func runCancellably<Value>(_ body: () async throws -> Value) async rethrows -> Value {
    state.withLock { state in withUnsafeCurrentTask { state.handler = $0 } }
    defer { state.withLock { $0.handler = nil } }
    return try await body()
  }

  /// Whether the request must be ended now because its credential has expired.
  fileprivate var hasExpired: Bool {
    guard state.withLock({ $0.endsAtExpiry && !$0.isEnded }), let expiresAt = summary.expiresAt else { return false }
    return expiresAt <= .now()
  }

  /// Waits until the request is ended.
  ///
  /// - Parameter atExpiry: whether the request also ends when its credential expires. That suits what a client can open
  ///   again with a new token. Commands and transfers outlive their token.
  func untilEnded(atExpiry: Bool) async throws {
    if atExpiry { state.withLock { $0.endsAtExpiry = true } }
    let (signal, waiter) = AsyncStream.makeStream(of: Never.self)
    state.withLock { if $0.isEnded { waiter.finish() } else { $0.waiters.append(waiter) } }
    for await _ in signal {}
    try Task.checkCancellation()
  }

  /// Cancels the handler and wakes those who wait for the end. An upgraded connection is closed after a grace period.
  func end() {
    let (waiters, connection) = state.withLock { state in
      state.isEnded = true
      state.handler?.cancel()
      return (exchange(&state.waiters, with: []), state.connection)
    }
    for waiter in waiters { waiter.finish() }
    guard let connection else { return }
    Task {
      try await Task.sleep(for: Self.closeGracePeriod)
      await connection.loop.run { connection.abort() }
    }
  }
}

/// Holds all open requests, and periodically ends those whose callers have lost access, whatever their routes do.
final class OpenRequests: Sendable {
  private let state = Mutex((all: [ObjectIdentifier: OpenRequest](), isWatching: false))

  var all: [OpenRequest] { state.withLock { Array($0.all.values) } }

  /// Adds a request, and starts the periodic checks unless they are running.
  func add(_ request: OpenRequest) {
    let isWatching = state.withLock { state in
      state.all[ObjectIdentifier(request)] = request
      return exchange(&state.isWatching, with: true)
    }
    if !isWatching { Task.detached { await self.checkPeriodically() } }
  }

  func remove(_ request: OpenRequest) { _ = state.withLock { $0.all.removeValue(forKey: ObjectIdentifier(request)) } }

  /// Checks the requests once per second, until none is left.
  private func checkPeriodically() async {
    for second in 1... {
      try? await Task.sleep(for: .seconds(1))
      for request in all where request.hasExpired { request.end() }
      let now = MonotonicInstant.now
      for request in all {
        // A new request is not checked yet, so that one which revokes its own token gets its answer.
        let isDue = second % request.checkIntervalSeconds == 0 && now - request.openedAt > .seconds(1)
        guard isDue, !request.isBeingChecked.exchange(true, ordering: .relaxed) else { continue }
        // A check that waits for an issuer must not hold up the others.
        Task { await removeOrEndIfNeeded(request) }
      }
      let hasRequests = state.withLock { state in
        state.isWatching = !state.all.isEmpty
        return state.isWatching
      }
      guard hasRequests else { return }
    }
  }

  /// Forgets a request whose connection has closed, and ends one whose caller may not continue it.
  private func removeOrEndIfNeeded(_ request: OpenRequest) async {
    defer { request.isBeingChecked.store(false, ordering: .relaxed) }
    if let connection = request.connection, await !connection.loop.run({ connection.isOpen }) {
      request.connection = nil
      return remove(request)
    }
    if await !request.mayContinue() { request.end() }
  }
}
