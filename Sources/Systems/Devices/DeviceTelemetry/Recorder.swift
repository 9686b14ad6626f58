import Async
import DeviceModel
import JSON
import Logging
import Model
import Synchronization
import System
import Telemetry
import TimeSeries

/// Numbers the records, tells observers, and writes them in batches.
final class Recorder: DeviceHistory {
  private enum Work {
    case append(ResourceKey, DeviceRecord)
    case remove(ResourceKey)
  }

  private struct State {
    var cursor: Int64
    var queue: [Work] = []
    var observers: [@Sendable (ResourceKey, DeviceRecord) -> Void] = []
    var followers: [ResourceKey: [Int64: AsyncStream<Void>.Continuation]] = [:]
  }

  static let queuedMax = 100_000

  let store: SeriesStore
  private let state: Mutex<State>
  private let wakeUps = WorkQueue<Never>()
  private let recorded: Counter
  private let dropped: Counter

  init(_ store: SeriesStore, metrics: MetricsRegistry, dropped: Counter) async throws {
    self.store = store
    self.dropped = dropped
    // Microseconds, so that cursors rise even if the last records were lost.
    state = Mutex(State(cursor: max(try await store.load(), SystemClock.wall / 1000)))
    recorded = metrics.counter("aether_device_records_total", help: "Records of devices that were stored.")
  }

  @discardableResult func append(_ record: DeviceRecord, to device: ResourceKey) -> Int64 {
    var record = record
    let observers = state.withLock { state in
      state.cursor += 1
      record.cursor = state.cursor
      if state.queue.count < Self.queuedMax { state.queue.append(.append(device, record)) } else { dropped.increment() }
      return state.observers
    }
    wakeUps.wake()
    for observer in observers { observer(device, record) }
    return record.cursor
  }

  func observe(_ observer: @escaping @Sendable (ResourceKey, DeviceRecord) -> Void) {
    state.withLock { $0.observers.append(observer) }
  }

  /// Removes all records so far, and ends those who follow them.
  func forget(_ device: ResourceKey) {
    let followers = state.withLock { state in
      state.queue.append(.remove(device))
      return state.followers[device] ?? [:]
    }
    wakeUps.wake()
    for follower in followers.values { follower.finish() }
  }

  func records(
    of device: ResourceKey, _ series: Set<DeviceRecord.Series>, from: Timestamp?, through: Timestamp?, limit: Int
  ) async throws(APIError) -> [DeviceRecord] {
    try await records(of: device, RecordQuery(series: series, from: from, through: through, limit: limit))
  }

  /// Includes all that were appended before.
  func records(of device: ResourceKey, _ query: RecordQuery) async throws(APIError) -> [DeviceRecord] {
    await flush(store)
    do { return try await store.records(of: device, query) } catch {
      throw APIError(.unavailable, "the records of \(device.name) cannot be read: \(error)")
    }
  }

  /// Has an element after new records of the device, and ends with it.
  func changes(of device: ResourceKey) -> AsyncStream<Void> {
    let (stream, follower) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    let id = state.withLock { state in
      state.cursor += 1
      state.followers[device, default: [:]][state.cursor] = follower
      return state.cursor
    }
    follower.onTermination = { [self] _ in
      state.withLock { state in
        state.followers[device]?[id] = nil
        if state.followers[device]?.isEmpty == true { state.followers[device] = nil }
      }
    }
    return stream
  }

  /// Writes until it is cancelled.
  func run() async {
    await wakeUps.run(pause: .milliseconds(50)) { _ in
      await flush(store)
      return nil
    }
    await flush(store)
  }

  /// Takes the queue on the store's thread, so that batches keep their order.
  private func flush(_ store: isolated SeriesStore) {
    var entries: [(device: ResourceKey, record: DeviceRecord)] = []
    func write() {
      defer { entries = [] }
      do {
        try store.write(ofDevices: entries)
        recorded.increment(by: UInt64(entries.count))
      } catch {
        dropped.increment(by: UInt64(entries.count))
        Logger("devices").warning("records of devices are lost", ["error": .string("\(error)")])
      }
      let followers = state.withLock { $0.followers }
      guard !followers.isEmpty else { return }
      for device in Set(entries.map(\.device)) {
        for follower in (followers[device] ?? [:]).values { follower.yield() }
      }
    }
    let queue = state.withLock { state in
      defer { state.queue = [] }
      return state.queue
    }
    for work in queue {
      switch work {
      case .append(let device, let record): entries.append((device, record))
      case .remove(let device):
        write()
        do { try store.remove(device: device) } catch {
          Logger("devices").warning("records of a deleted device remain", ["error": .string("\(error)")])
        }
      }
    }
    write()
  }
}
