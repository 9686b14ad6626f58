import System
import AppDevices
import AppFormat
import AppManager
import Crypto
import Glibc
import Synchronization
import Wasmtime

/// Runs apps, each on its own thread in a sandbox with its capabilities and quotas.
///
/// A new module is first compiled by Winch, so that it starts quickly, and then by Cranelift in the background for its
/// next start. Compiled code is cached in files that only this process's user may write.
public final class AppRuntime: Sendable {
  public struct Options: Sendable {
    /// Cache of compiled code.
    public var cacheFolder: String
    /// Folder for the apps' settings.
    public var dataFolder: String
    /// Key for the HMAC of the audit log; a random one if `nil`.
    public var auditKey: Secret?
    public var auditEntriesMax: Int
    public var auditSink: (@Sendable (AuditLog.Entry) -> Void)?
    /// Stack limit of the guest code, for each app.
    public var stackBytesMax: Int
    /// Devices available to apps.
    public var devices = DeviceOptions()
    /// Preallocated instance slots for each compiler's code, for the fastest starts; `nil`: each start allocates its
    /// own.
    public var pool: EngineOptions.Pool?

    public init(
      cacheFolder: String, dataFolder: String, auditKey: Secret? = nil, auditEntriesMax: Int = 1024,
      auditSink: (@Sendable (AuditLog.Entry) -> Void)? = nil, stackBytesMax: Int = 256 << 10,
      pool: EngineOptions.Pool? = nil
    ) {
      self.cacheFolder = cacheFolder
      self.dataFolder = dataFolder
      self.auditKey = auditKey
      self.auditEntriesMax = auditEntriesMax
      self.auditSink = auditSink
      self.stackBytesMax = stackBytesMax
      self.pool = pool
    }
  }

  /// Milliseconds between two epoch ticks of the engines, which is the precision of deadlines.
  static let tickMilliseconds = 10

  public let audit: AuditLog
  public let services: AppServices
  private let fast: Engine
  private let optimising: Engine
  /// Counts instructions, and is deterministic across processors.
  private let metered: Engine
  private let cache: CodeCache
  private let linker: Linker<AppHost>
  let ticker: Ticker
  private let logs = Mutex<[String: AppLog]>([:])
  private let running = Mutex<[String: AppThread]>([:])
  /// Modules that Cranelift has compiled or is compiling, by SHA-256.
  private let optimised = Mutex<Set<[UInt8]>>([])
  private let linked = Mutex<[LinkedKey: LinkedModule<AppHost>]>([:])
  private let code = Mutex(CodeFigures())

  private struct LinkedKey: Hashable {
    var sha256: [UInt8]
    var compiler: EngineOptions.Compiler
  }

  public init(_ options: Options) throws {
    let allocation = options.pool.map { EngineOptions.Allocation.pooling($0) } ?? .onDemand()
    let stack = options.stackBytesMax
    fast = try Engine(EngineOptions(compiler: .winch, stackBytesMax: stack, allocation: allocation))
    optimising = try Engine(EngineOptions(stackBytesMax: stack, allocation: allocation))
    metered = try Engine(EngineOptions(countsFuel: true, canonicalizesNaN: true, stackBytesMax: stack))
    cache = try CodeCache(folder: options.cacheFolder)
    linker = try NativeLibrary().linker()
    audit = AuditLog(capacity: options.auditEntriesMax, key: options.auditKey, sink: options.auditSink)
    services = AppServices(dataFolder: options.dataFolder, devices: Devices(options.devices))
    ticker = Ticker(engines: [fast, optimising, metered])
  }

  /// The log of an app, which continues over restarts.
  public func log(of name: AppName) -> AppLog {
    logs.withLock { logs in
      if let log = logs[name.text] { return log }
      let log = AppLog()
      logs[name.text] = log
      return log
    }
  }

  /// Deletes an app's log and settings; called when it is uninstalled.
  public func forget(_ name: AppName) {
    logs.withLock { $0.removeValue(forKey: name.text) }?.close()
    services.forget(name.text)
  }

  /// The code of a module: compiled by Cranelift if available, otherwise by Winch while Cranelift compiles in the
  /// background.
  func link(_ launch: AppLaunch) throws(WasmtimeError) -> LinkedModule<AppHost> {
    if launch.quotas.fuelMax != nil {
      let code = GuestHeap.code(of: launch)
      return try linker.link(load(code.module, code.sha256, .metered))
    }
    for compiler in [EngineOptions.Compiler.cranelift, .winch] {
      if let found = linked.withLock({ $0[LinkedKey(sha256: launch.sha256, compiler: compiler)] }) {
        code.withLock { $0.memoryHits += 1 }
        return found
      }
    }
    let (bytes, identity) = GuestHeap.code(of: launch)
    if let module = cache.cached(bytes, identity: identity, engine: optimising) {
      code.withLock { $0.fileHits += 1 }
      return keep(try linker.link(module), launch.sha256, .cranelift)
    }
    let first = try linker.link(load(bytes, identity, .fast))
    optimise(bytes, identity, launch.sha256)
    return keep(first, launch.sha256, .winch)
  }

  /// Compilations and cache hits since the runtime was created.
  public var codeFigures: CodeFigures { code.withLock { $0 } }

  /// Loads the code of a module for an engine from the cache, or compiles it.
  private func load(
    _ module: [UInt8], _ sha256: [UInt8], _ kind: CodeFigures.Engine
  ) throws(WasmtimeError) -> Module {
    let engine =
      switch kind {
      case .fast: fast
      case .optimising: optimising
      case .metered: metered
      }
    let loaded = try cache.load(module, identity: sha256, engine: engine)
    code.withLock { figures in
      if loaded.wasCached { figures.fileHits += 1 } else { figures.compiles[kind, default: 0] += 1 }
    }
    return loaded.module
  }

  /// Whether the next start uses Cranelift's code.
  public func isOptimised(_ sha256: [UInt8]) -> Bool {
    linked.withLock { $0[LinkedKey(sha256: sha256, compiler: .cranelift)] != nil }
  }

  private func keep(
    _ module: LinkedModule<AppHost>, _ sha256: [UInt8], _ compiler: EngineOptions.Compiler
  ) -> LinkedModule<AppHost> {
    linked.withLock { linked in
      // Code of modules that are no longer running is still in the file cache.
      if linked.count >= 64 { linked.removeAll() }
      linked[LinkedKey(sha256: sha256, compiler: compiler)] = module
    }
    return module
  }

  /// - Parameter sha256: of the app's module, the key for the next start.
  private func optimise(_ module: [UInt8], _ identity: [UInt8], _ sha256: [UInt8]) {
    guard optimised.withLock({ $0.insert(sha256).inserted }) else { return }
    let started: Void? = try? Thread.start(name: "app-compiler", stackBytes: 8 << 20) { [self] in
      // If Cranelift fails, the app keeps using the existing code.
      guard let better = try? load(module, identity, .optimising),
        let linked = try? linker.link(better)
      else { return }
      _ = keep(linked, sha256, .cranelift)
    }
    if started == nil { optimised.withLock { _ = $0.remove(sha256) } }
  }

  var threadStackBytes: Int { fast.threadStackBytes }

  func began(_ thread: AppThread) throws(SystemError) {
    try ticker.begin()
    running.withLock { $0[thread.name] = thread }
  }

  func ended(_ thread: AppThread) {
    running.withLock { running in
      if running[thread.name] === thread { running[thread.name] = nil }
    }
    ticker.end()
  }

  /// A duration in epoch ticks, plus one so that no deadline is early.
  static func ticks(_ duration: Duration) -> UInt64 {
    let milliseconds = duration.components.seconds * 1000 + duration.components.attoseconds / 1_000_000_000_000_000
    return UInt64(max(0, milliseconds)) / UInt64(tickMilliseconds) + 1
  }
}

extension AppRuntime: AppRunner {
  public func start(
    _ launch: AppLaunch, onExit: @escaping @Sendable (AppExit) -> Void
  ) async throws(AppStartError) -> any RunningApp {
    let thread = AppThread(runtime: self, launch: launch, onExit: onExit)
    if let error = await thread.bringUp() { throw error }
    return thread
  }

  public func note(_ event: AppSecurityEvent) { audit.note(event) }
}

/// Compilations and cache hits.
public struct CodeFigures: Codable, Sendable, Equatable {
  public enum Engine: String, Codable, Sendable, CaseIterable {
    /// Winch, for the first start of a module.
    case fast
    /// Cranelift, in the background.
    case optimising
    /// Cranelift with instruction counting.
    case metered
  }

  /// Number of compiled modules.
  public var compiles: [Engine: UInt64] = [:]
  /// Code loaded from the file cache.
  public var fileHits: UInt64 = 0
  /// Code reused from memory.
  public var memoryHits: UInt64 = 0

  public init() {}

  public mutating func add(_ other: CodeFigures) {
    compiles.merge(other.compiles) { $0 &+ $1 }
    fileHits &+= other.fileHits
    memoryHits &+= other.memoryHits
  }
}
