@preconcurrency import Dispatch
import Records
import System
import AppFormat
import Glibc
import Logging

/// Configuration of an app manager.
public struct AppManagerOptions: Sendable {
  public var rules: AppInstallRules
  public var timing = AppCore.Timing()
  /// Limits for apps without limits of their own.
  public var quotas = AppQuotas()
  /// The upper limit of capabilities for unsigned apps.
  public var unsignedCapabilities = CapabilitySet(mask: .max)
  public var appsMax = 4096
  /// Limit for apps that are running, starting or waiting for a restart.
  public var runningMax = 2048
  public var startTimeout = Duration.seconds(15)
  public var stopTimeout = Duration.seconds(5)
  /// How long a runner may take to report the exit of an app that it has stopped.
  public var exitGrace = Duration.seconds(2)
  /// Apps that are started at the same time when the node boots.
  public var bootStartsMax = 4
  /// Called before each change to the file system; for tests.
  public var faults: FaultPoint?

  public init(rules: AppInstallRules) { self.rules = rules }
}

/// The apps of a node: installs them, runs them through an ``AppRunner``, and stores what must survive the daemon.
///
/// One ``AppCore`` per app makes the decisions. All state belongs to the actor's own queue, which may block on the
/// disk.
public actor AppManager {
  let options: AppManagerOptions
  let registry: AppRegistry
  let runner: any AppRunner
  let feed = AppEventFeed()
  private nonisolated let board = AppFigureBoard()
  let log = Logger("apps")
  var entries: [AppName: AppEntry] = [:]
  var isClosed = false
  /// Apps that must not start, since their data is being copied.
  private var halted: Set<String> = []
  /// Number of entries so far; distinguishes successive apps with the same name.
  var entryCount: UInt64 = 0
  /// Damage found while opening the registry.
  public nonisolated let damage: [AppDamage]

  private let lock: FileDescriptor
  private nonisolated let executor = QueueExecutor("apps")
  private let origin = ContinuousClock.now

  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  /// Opens the registry and cleans up unfinished changes of an earlier daemon. Starts no apps: see ``startAtBoot()``.
  ///
  /// - Parameter root: a folder for the manager alone, created if missing. Throws `inUse` if another manager uses it.
  public static func open(
    root: String, options: AppManagerOptions, runner: any AppRunner
  ) async throws(AppError) -> AppManager {
    // Disk access, on a thread that may block.
    let opened = await withCheckedContinuation { (continuation: CheckedContinuation<Result<Opened, AppError>, Never>) in
      DispatchQueue.global().async {
        do throws(AppError) {
          continuation.resume(returning: .success(try Opened(root: root, options: options)))
        } catch {
          continuation.resume(returning: .failure(error))
        }
      }
    }
    return AppManager(try opened.get(), options, runner)
  }

  /// The result of opening the registry.
  private struct Opened: Sendable {
    var registry: AppRegistry
    /// Descriptor of the lock file; the manager takes ownership.
    var lock: Int32
    var apps: [StoredApp]
    var damage: [AppDamage]

    init(root: String, options: AppManagerOptions) throws(AppError) {
      registry = AppRegistry(root: root, faults: options.faults)
      do throws(SystemError) {
        try Files.makeDirectories(root, mode: 0o700)
        let file = try FileDescriptor.open("\(root)/lock", O_RDWR | O_CREAT, mode: 0o600)
        guard flock(file.raw, LOCK_EX | LOCK_NB) == 0 else { throw SystemError("lock", root, errno: EWOULDBLOCK) }
        (apps, damage) = try registry.open()
        lock = file.release()
      } catch {
        throw error.call == "lock" ? .inUse(root) : .storage(error)
      }
    }
  }

  private init(_ opened: Opened, _ options: AppManagerOptions, _ runner: any AppRunner) {
    self.options = options
    self.runner = runner
    registry = opened.registry
    lock = FileDescriptor(owning: opened.lock)
    damage = opened.damage
    for app in opened.apps {
      entryCount += 1
      let entry = AppEntry(AppCore(record: app.record, timing: options.timing), app.manifest, serial: entryCount)
      entries[app.record.name] = entry
      board.note(entry)
    }
    for damage in opened.damage { log.error("the app registry is damaged", ["what": LogValue(damage)]) }
  }

  /// Starts the apps that were running when the node shut down, and those with autostart: by priority, a few at a time.
  /// Returns when each has started or failed.
  public func startAtBoot(except skipped: Set<String> = []) async {
    let order = AppRecord.bootOrder(entries.values.map(\.core.record)).filter { !skipped.contains($0.text) }
    await withTaskGroup(of: Void.self) { group in
      var pending = order[...]
      for _ in 0..<max(1, options.bootStartsMax) {
        guard let name = pending.popFirst() else { break }
        group.addTask { await self.boot(name) }
      }
      while await group.next() != nil {
        guard let name = pending.popFirst() else { continue }
        group.addTask { await self.boot(name) }
      }
    }
  }

  private func boot(_ name: AppName) async {
    guard !isClosed, !halted.contains(name.text), let entry = entries[name], entry.core.state.isSettled else { return }
    do throws(AppError) {
      try checkRoom(for: entry)
    } catch {
      return log.error("app could not be started at boot", ["app": LogValue(name), "why": LogValue(error)])
    }
    _ = await settled(entry, behind: .start(.boot))
  }

  /// Stops an app as the end of the daemon does. Nothing starts it until ``resume(_:starts:)``.
  public func halt(_ name: String) async {
    halted.insert(name)
    guard let entry = try? entry(name) else { return }
    // A version that is being put in place would start afterwards.
    _ = await settled(entry)
    _ = await settled(entry, behind: .suspend)
  }

  /// - Parameter starts: whether to start the app if the start of a daemon would.
  public func resume(_ name: String, starts: Bool) async {
    guard halted.remove(name) != nil, starts, let entry = try? entry(name), entry.core.record.startsAtBoot else {
      return
    }
    await boot(entry.name)
  }

  /// Gives a halted app the state that its user wanted on another node.
  public func setDesire(of name: String, _ desired: AppDesire) throws(AppError) {
    let entry = try entry(name)
    var record = entry.core.record
    record.desired = desired
    entry.core = AppCore(record: record, timing: options.timing)
    if let error = write(entry) { throw .storage(error) }
  }

  /// Where an app has its record, and its own files.
  public nonisolated func paths(of name: AppName) -> (record: String, data: String) {
    (registry.recordPath(name), registry.dataFolder(name))
  }

  /// Stops all running apps; they are started again at the next boot.
  public func close() async {
    guard !isClosed else { return }
    isClosed = true
    for entry in entries.values {
      entry.timer?.cancel()
      send(.suspend, to: entry)
    }
    for entry in entries.values { _ = await settled(entry) }
    feed.finish()
    _ = flock(lock.raw, LOCK_UN)
  }

  // MARK: Observers

  /// Subscribes to lifecycle events from now on.
  ///
  /// - Parameters:
  ///   - bufferMax: buffered events before the oldest are dropped.
  ///   - hooks: bits of ``SystemHook/mask``; other events are not sent. With all bits, events without a hook are included.
  public nonisolated func subscribe(bufferMax: Int = 256, hooks: UInt32 = .max) -> AppEventSubscription {
    feed.subscribe(bufferMax: bufferMax, hooks: hooks)
  }

  /// Metrics of all apps, sorted by name. Never blocks.
  public nonisolated var figures: [AppFigures] { board.figures }

  /// Updates the metrics of an app, or removes them with it.
  func noteFigures(of entry: AppEntry) {
    switch entry.core.state {
    case .new: break
    case .removed: if entries[entry.name] == nil || entries[entry.name] === entry { board.remove(entry.name) }
    default: board.note(entry)
    }
  }

  // MARK: Time

  var now: AppMoment {
    AppMoment(elapsed: ContinuousClock.now - origin, unixMilliseconds: Self.unixMilliseconds())
  }

  static func unixMilliseconds() -> Int64 { SystemClock.wall / 1_000_000 }

  // MARK: Lookup

  func entry(_ name: String) throws(AppError) -> AppEntry {
    if isClosed { throw .closed }
    guard let name = AppName(name), let entry = entries[name], entry.core.state != .new else { throw .notFound(name) }
    return entry
  }

  func checkRoom(for entry: AppEntry) throws(AppError) {
    guard !entry.core.state.takesPlace else { return }
    let count = entries.values.count { $0.core.state.takesPlace }
    guard count < options.runningMax else { throw .tooManyRunning(max: options.runningMax) }
  }

  /// Throws if the app cannot accept an event now.
  func check(_ event: AppEvent, _ entry: AppEntry) throws(AppError) {
    let name = entry.core.record.name.text
    if halted.contains(name), ![.stop, .disable, .uninstall].contains(event) { throw .busy(name) }
    switch entry.core.refusal(of: event) {
    case nil: return
    case .busy: throw .busy(name)
    case .preloaded: throw .preloaded(name)
    case .noPreviousVersion: throw .noPreviousVersion(name)
    case .notInstalled: throw .notFound(name)
    }
  }
}

/// The manager's state of one app. Used only on the manager's queue.
final class AppEntry {
  /// Unique for each installation, even if an app is removed and another one installed under the same name.
  struct Key: Sendable, Equatable {
    var name: AppName
    var serial: UInt64
  }

  let key: Key
  var core: AppCore
  /// Manifest of the current version.
  var manifest: AppManifest
  /// The version on disk that is about to replace the current one.
  var image: AppImage?
  var running: (any RunningApp)?
  /// Counters of ended runs since the manager was opened.
  var past = AppStatistics()
  /// An exit reported before the runner had reported the start.
  var earlyExit: (run: UInt64, exit: AppExit)?
  var timer: Task<Void, Never>?
  var timerAt: Duration?
  /// The record on disk is outdated, because writing failed.
  var isUnwritten = false
  var episode = Episode()
  var waiters: [CheckedContinuation<Episode, Never>] = []

  /// What has happened since the app was last settled.
  struct Episode: Sendable {
    var hasStarted = false
    var startFailure: AppFailure?
    var rollback: AppFailure?
    var storage: SystemError?
  }

  init(_ core: AppCore, _ manifest: AppManifest, serial: UInt64) {
    key = Key(name: core.record.name, serial: serial)
    self.core = core
    self.manifest = manifest
  }

  var name: AppName { key.name }
}
