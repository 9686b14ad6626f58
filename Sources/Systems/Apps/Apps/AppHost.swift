import System
import AppABI
import AppDevices
import AppFormat
import AppManager
import Wasmtime

/// The state of a running app in the host. Used by the app's thread only; state shared between threads has its own
/// types.
final class AppHost {
  let name: String
  let quotas: AppQuotas
  let log: AppLog
  let audit: AuditLog
  let counters: AppCounters
  let interrupter: Interrupter
  let waker: Waker
  /// State shared by all apps: messages, devices, settings.
  let services: AppServices
  let memory: MemoryAccount
  /// Files, timers, queues and similar handles together.
  var handles: HandleCount
  /// Limit for all blocks of `mem_alloc` together.
  let heapBytesMax: Int
  /// The app's own folder; "" if it has none.
  let folder: String
  /// The app was built with the first SDK, for which some functions return other results.
  let hasFirstResults: Bool
  private var files: AppFiles?
  var settings: KeptSettings?
  /// By topic, without a trailing `!`.
  var subscriptions: [String: Subscription] = [:]
  /// Set while the app runs, after its start function.
  var instance: Instance<AppHost>?
  /// Processor time of the thread when this object was created.
  private let processorNanoseconds = SystemClock.thread
  /// Identifies this run of the app to devices.
  let deviceUser: DeviceUser

  var buckets: TokenBuckets
  /// When exceeding the rate limit was last logged, in milliseconds.
  private var limitNotedAt = Int64.min / 2
  var heap = GuestHeap()
  var timers = Timers()
  var network = AppNetwork()
  var mqtt = AppMQTT()
  var power = AppPower()
  /// Whether button events are queued for the app.
  var hasInputQueue = false
  /// The clock set by the app, as an offset to the host's in seconds, and its alarm.
  var clockOffset: Int64 = 0
  var alarm: Int64?
  /// Collects partial lines: output and, for WASI programs, error output.
  var line = LineSplitter()
  var errorLine = LineSplitter()
  /// Set by `exit`, which ends the guest.
  var exitCode: Int32?
  let watch: ExecutionWatch
  /// Set after the start function, whose deadline is counted in ticks even while it waits.
  var ticker: Ticker?
  /// From the launch, for WASI programs; the app's name precedes them.
  var arguments: [String] = []
  /// From the launch: the environment of WASI programs, and defaults for `settings_get`.
  var environment: [String: String] = [:]
  /// State of a WASI program, created at its first WASI call.
  private(set) lazy var wasi = WASIProgram(
    arguments: [name] + arguments, environment: environment, hasFolder: !folder.isEmpty)

  init(
    name: String, quotas: AppQuotas, log: AppLog, audit: AuditLog, counters: AppCounters, interrupter: Interrupter,
    waker: Waker, services: AppServices, watch: ExecutionWatch, folder: String = "", memoryBytesMax: Int? = nil,
    heapBytesMax: Int? = nil, hasFirstResults: Bool = false
  ) {
    self.hasFirstResults = hasFirstResults
    self.name = name
    self.quotas = quotas
    self.log = log
    self.audit = audit
    self.counters = counters
    self.interrupter = interrupter
    self.waker = waker
    self.services = services
    self.watch = watch
    self.folder = folder
    memory = MemoryAccount(bytesMax: memoryBytesMax ?? quotas.memoryBytesMax, counters: counters)
    self.heapBytesMax = min(heapBytesMax ?? .max, memory.bytesMax)
    deviceUser = DeviceUser(app: name) { waker.signal() }
    handles = HandleCount(max: quotas.handlesMax, counters: counters)
    buckets = TokenBuckets(overrides: [.log: quotas.logLinesPerSecondMax], now: SystemClock.monotonic / 1_000_000)
  }

  /// Releases everything that the app holds. No host function runs after this.
  func close() {
    publish()
    for topic in Array(subscriptions.keys) { _ = unsubscribe(topic) }
    services.devices.release(deviceUser)
    finishLines()
    network.closeAll(self)
    mqtt.close(self)
    files = nil
    instance = nil
    handles.giveBack(handles.count)
  }

  /// Updates the counters for other threads: while the app waits, at every epoch tick while it computes, and at its
  /// end.
  func publish() {
    if let instance {
      memory.see(linear: instance.memorySize + heap.overheadBytesUsed)
      instance.countHeld()
      counters.calls.store(instance.callCount, ordering: .relaxed)
      if let most = quotas.fuelMax, let left = try? instance.fuel() {
        counters.fuelUsed.store(Int64(clamping: most - min(left, most)), ordering: .relaxed)
      }
    }
    counters.executionNanoseconds.store(executionNanoseconds, ordering: .relaxed)
  }

  /// Processor time of this run.
  var executionNanoseconds: Int64 { SystemClock.thread - processorNanoseconds }

  // MARK: Quotas

  /// Charges memory that the host holds for the app. −ENOMEM if the app's limit is exceeded.
  func charge(_ bytes: Int) throws(NativeError) {
    if let instance { memory.see(linear: instance.memorySize + heap.overheadBytesUsed) }
    guard memory.charge(bytes) else {
      quotaReached("memory")
      throw .outOfMemory
    }
    instance?.countHeld()
  }

  func refund(_ bytes: Int) {
    memory.refund(bytes)
    instance?.countHeld()
  }

  func quotaReached(_ what: String) { audit.note(.quotaReached, app: name, detail: what) }

  /// Writes a line to the app's log.
  func write(_ level: AppLog.Level, _ line: String) {
    log.write(level, line)
    counters.logLines.add(1, ordering: .relaxed)
  }

  // MARK: Opened on first use

  /// −ENODEV if the app has no folder.
  func openFiles() throws(NativeError) -> AppFiles {
    if let files { return files }
    guard !folder.isEmpty, let files = try? AppFiles(folder: folder, bytesMax: quotas.storageBytesMax) else {
      throw .noDevice
    }
    self.files = files
    return files
  }

  func keptSettings() throws(NativeError) -> KeptSettings {
    if let settings { return settings }
    guard let path = try? services.settingsPath(of: name) else { throw .inputOutput }
    let settings = try KeptSettings(path: path)
    if settings.wasDamaged { audit.note(.integrityFailure, app: name, detail: "its settings were damaged") }
    try charge(settings.bytes)
    self.settings = settings
    return settings
  }

  /// Takes a token. Refusals are counted, but logged only once a second, so that they cannot flood the log.
  func take(_ rate: RateClass) -> Bool {
    let now = SystemClock.monotonic / 1_000_000
    if buckets.take(rate, now: now) { return true }
    counters.rateLimited.add(1, ordering: .relaxed)
    if rate == .log { counters.logLinesDropped.add(1, ordering: .relaxed) }
    if now - limitNotedAt >= 1000 {
      limitNotedAt = now
      audit.note(.rateLimited, app: name, detail: rate.name)
    }
    return false
  }

  /// Counts a rejected call, and records it in the audit log if it is relevant for security.
  func refused(_ row: NativeFunction, _ errno: Int32) {
    switch errno {
    case 1:
      counters.denied.add(1, ordering: .relaxed)
      audit.note(.capabilityDenied, app: name, detail: row.name)
    case 14:
      counters.faults.add(1, ordering: .relaxed)
    default: break
    }
  }
}
