@preconcurrency import Dispatch
import Model
import Synchronization

/// Limits the concurrent work of each owner, so that nobody can occupy all memory and CPUs. Requests above an owner's
/// quota are rejected, and long computations run one after the other per owner, outside of the event loops.
final class OwnerShares: Sendable {
  private struct Load {
    var requests: Int64 = 0
    var bytes: Int64 = 0
    /// Whether a long computation runs for the owner, and which ones wait.
    var isBusy = false
    var waiting: [CheckedContinuation<Void, Never>] = []

    var isIdle: Bool { requests == 0 && bytes == 0 && !isBusy }
  }

  let open = OpenRequests()
  private let loads = Mutex<[ExactString: Load]>([:])
  private let isOverridden: @Sendable (Quota, _ owner: String) -> Bool

  /// - Parameter isOverridden: Tells whether an administrator has set an owner's quota, which a refusal mentions.
  init(isOverridden: @escaping @Sendable (Quota, _ owner: String) -> Bool = { _, _ in false }) {
    self.isOverridden = isOverridden
  }

  private func change<Value: Sendable>(_ owner: ExactString, _ body: (inout Load) -> Value) -> Value {
    loads.withLock { loads in
      var load = loads[owner] ?? Load()
      defer { loads[owner] = load.isIdle ? nil : load }
      return body(&load)
    }
  }

  func amounts(of owner: String) -> (requests: Int64, bytes: Int64) {
    change(ExactString(owner)) { ($0.requests, $0.bytes) }
  }

  fileprivate func add(
    _ quota: Quota, _ amount: Int64, _ owner: ExactString, _ limits: QuotaAmounts
  ) throws(APIError) {
    let excess = change(owner) { load -> Int64? in
      let sum = amount + (quota == .requests ? load.requests : load.bytes)
      if sum > limits[quota] { return sum }
      if quota == .requests { load.requests = sum } else { load.bytes = sum }
      return nil
    }
    guard let excess else { return }
    let isOwn = isOverridden(quota, owner.text)
    throw .quotaExceeded(quota, owner: owner.text, amount: excess, limit: limits[quota], isOwn: isOwn)
  }

  fileprivate func end(_ owner: ExactString, bytes: Int64) {
    change(owner) { load in
      load.requests -= 1
      load.bytes -= bytes
    }
  }

  /// Runs a long computation after all earlier ones of the owner.
  fileprivate func inTurn<Value: Sendable>(
    of owner: ExactString, _ body: @Sendable () async throws -> Value
  ) async throws -> Value {
    await withCheckedContinuation { continuation in
      let isNext = change(owner) { load in
        if load.isBusy { load.waiting.append(continuation) }
        defer { load.isBusy = true }
        return !load.isBusy
      }
      if isNext { continuation.resume() }
    }
    defer {
      let next = change(owner) { load in
        load.isBusy = !load.waiting.isEmpty
        return load.isBusy ? load.waiting.removeFirst() : nil
      }
      next?.resume()
    }
    try Task.checkCancellation()
    return try await withTaskExecutorPreference(LongWork.executor) { try await body() }
  }
}

/// One request's share of its owner's quota; released when nothing refers to it any more, including streams that are
/// still being written and WebSockets.
final class Share: Sendable {
  /// The share of the current request; `nil` when it has no owner.
  @TaskLocal static var current: Share?

  /// Requests or responses of at least this many bytes are processed on another thread.
  static let longBytes = 16 << 10

  private let shares: OwnerShares
  private let owner: ExactString
  private let limits: QuotaAmounts
  private let bytes = Atomic<Int64>(0)
  let request: OpenRequest

  init(
    _ shares: OwnerShares, owner: String, limits: QuotaAmounts, request: OpenRequest
  ) throws(APIError) {
    let owner = ExactString(owner)
    try shares.add(.requests, 1, owner, limits)
    self.shares = shares
    self.owner = owner
    self.limits = limits
    self.request = request
    shares.open.add(request)
  }

  deinit {
    shares.end(owner, bytes: bytes.load(ordering: .relaxed))
    // An upgraded connection is watched until it closes.
    if request.connection == nil { shares.open.remove(request) }
  }

  /// Counts bytes held in memory for this request.
  func hold(_ count: Int) throws(APIError) {
    try shares.add(.requestBytes, Int64(count), owner, limits)
    bytes.wrappingAdd(Int64(count), ordering: .relaxed)
  }

  /// Runs work on that many bytes: immediately, or in the owner's turn outside of the event loop.
  static func work<Value: Sendable>(
    on byteCount: Int, _ body: @Sendable () async throws -> Value
  ) async throws -> Value {
    guard byteCount > longBytes else { return try await body() }
    guard let share = current else {
      return try await withTaskExecutorPreference(LongWork.executor) { try await body() }
    }
    return try await share.shares.inTurn(of: share.owner, body)
  }
}

/// Threads for long computations, which must not block event loops or actors.
private final class LongWork: TaskExecutor {
  static let executor = LongWork()
  private let queue = DispatchQueue.global(qos: .utility)

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    queue.async { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
