import Synchronization
import Wasmtime

/// Memory of one app: its linear memory, the allocator's bookkeeping, and what the host holds for it. Used from any
/// thread, since other apps add messages to its queues.
///
/// The sum stays below the limit: growing the linear memory takes the host's share into account, and the reverse. The
/// app's own requests are exact; messages that others add to its queues are included when it waits, or at the next
/// epoch tick.
final class MemoryAccount: Sendable {
  let bytesMax: Int
  let held = HeldMemory()
  /// As last reported by the app's thread.
  private let linear = Atomic<Int>(0)
  private let counters: AppCounters

  init(bytesMax: Int, counters: AppCounters) {
    self.bytesMax = bytesMax
    self.counters = counters
  }

  /// False, without counting anything, if the app's limit would be exceeded.
  func charge(_ bytes: Int) -> Bool {
    guard held.add(bytes, upTo: bytesMax - linear.load(ordering: .relaxed)) else { return false }
    count()
    return true
  }

  func refund(_ bytes: Int) {
    held.subtract(bytes)
    count()
  }

  /// Called by the app's thread.
  func see(linear bytes: Int) {
    linear.store(bytes, ordering: .relaxed)
    count()
  }

  private func count() {
    let bytes = held.bytes + linear.load(ordering: .relaxed)
    counters.memoryBytes.store(bytes, ordering: .relaxed)
    counters.memoryBytesPeak.max(bytes, ordering: .relaxed)
  }

  /// The node's limit, lowered by a manifest's quota: that many bytes above the module's initial memory, rounded to
  /// whole pages since memories grow by pages.
  ///
  /// - Parameter quota: 0: none.
  static func bytesMax(_ nodeMax: Int, initial: Int, quota: UInt32) -> Int {
    guard quota > 0 else { return nodeMax }
    guard initial < nodeMax, Int(quota) <= nodeMax - initial else { return nodeMax }
    let rest = (initial + Int(quota)) % 65536
    return rest == 0 ? initial + Int(quota) : min(nodeMax, initial + Int(quota) - rest + 65536)
  }
}

/// Number of open files, timers, queues and similar handles of an app.
struct HandleCount {
  let max: Int
  private let counters: AppCounters
  private(set) var count = 0

  init(max: Int, counters: AppCounters) {
    self.max = max
    self.counters = counters
  }

  /// −EMFILE if the app has reached its limit.
  mutating func take() throws(NativeError) {
    guard count < max else { throw .tooManyHandles }
    count += 1
    counters.handles.store(count, ordering: .relaxed)
  }

  mutating func giveBack(_ number: Int = 1) {
    count = Swift.max(0, count - number)
    counters.handles.store(count, ordering: .relaxed)
  }
}
