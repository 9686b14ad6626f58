import AppFormat

/// Runs apps for the manager; implemented by the runtime.
public protocol AppRunner: Sendable {
  /// Starts an app.
  ///
  /// Returns when the guest's entry point has been called, or when there is none and the app waits for events. Throws
  /// if that takes longer than `launch.startTimeout`; nothing of the app then remains.
  ///
  /// - Parameter onExit: called exactly once for each successful start, from any thread, also after
  ///   ``RunningApp/stop(timeout:)``; possibly before this method has returned. It does not block.
  func start(
    _ launch: AppLaunch, onExit: @escaping @Sendable (AppExit) -> Void
  ) async throws(AppStartError) -> any RunningApp

  /// Records a security event. Called from any thread; it does not block.
  func note(_ event: AppSecurityEvent)
}

/// A security-relevant finding about an app's bytes.
public struct AppSecurityEvent: Sendable, Equatable {
  public enum Kind: Sendable, Equatable {
    /// The module is malformed, or differs from the installed bytes.
    case integrityFailure
    case signatureFailure, signatureValid
  }

  public var kind: Kind
  /// The requested name if nothing better is known; may be "".
  public var app: String
  public var detail: String

  public init(_ kind: Kind, app: String, detail: String) {
    self.kind = kind
    self.app = app
    self.detail = detail
  }
}

/// One start of an app, until its exit.
public protocol RunningApp: AnyObject, Sendable {
  /// Asks the app to end, and kills it after the timeout; returns when it has ended. Does nothing if the app has
  /// already ended.
  func stop(timeout: Duration) async

  /// Takes effect at the guest's next call.
  func setGrants(_ capabilities: CapabilitySet)

  func statistics() -> AppStatistics

  /// Sends the app a command (topic `<name>.cmd`) and waits for one answer (topic `<name>.evt`).
  func command(_ bytes: [UInt8], timeout: Duration) async -> CommandReply
}

/// Everything that a start of an app needs. Plain data that does not change while the app runs.
public struct AppLaunch: Sendable {
  public var name: AppName
  /// From the manifest; "" if it has none.
  public var version: String
  /// The module, verified against ``sha256`` when it was read.
  public var module: [UInt8]
  /// Path of the module; the file does not change while the app runs.
  public var modulePath: String
  /// Of the module, 32 bytes: its identity, and the cache key for compiled code.
  public var sha256: [UInt8]
  /// `model.tflite` from the app's package.
  public var modelPath: String?
  /// The manifest that applies.
  public var manifest: AppManifest
  /// The manifest is covered by a trusted signature.
  public var isAttested: Bool
  public var trust: AppTrustLevel
  /// The app's capabilities at its start.
  public var capabilities: CapabilitySet
  public var quotas: AppQuotas
  /// Earlier starts of this app.
  public var startCount: UInt64
  /// Consecutive restarts after crashes; 0 when a user starts it.
  public var restartCount: Int
  /// The app's own folder, which exists; nobody else writes to it.
  public var dataDirectory: String
  /// After the name, which is argument 0.
  public var arguments: [String]
  public var environment: [String: String]
  public var startTimeout: Duration
  /// Whether it may connect to this machine, to link-local networks, and to cloud metadata addresses.
  public var allowsLocalAddresses: Bool

  public init(
    name: AppName, version: String = "", module: [UInt8], modulePath: String, sha256: [UInt8],
    modelPath: String? = nil, manifest: AppManifest, isAttested: Bool = false, trust: AppTrustLevel = .user,
    capabilities: CapabilitySet, quotas: AppQuotas = AppQuotas(), startCount: UInt64 = 0, restartCount: Int = 0,
    dataDirectory: String, arguments: [String] = [], environment: [String: String] = [:],
    startTimeout: Duration = .seconds(15), allowsLocalAddresses: Bool = false
  ) {
    self.name = name
    self.version = version
    self.module = module
    self.modulePath = modulePath
    self.sha256 = sha256
    self.modelPath = modelPath
    self.manifest = manifest
    self.isAttested = isAttested
    self.trust = trust
    self.capabilities = capabilities
    self.quotas = quotas
    self.startCount = startCount
    self.restartCount = restartCount
    self.dataDirectory = dataDirectory
    self.arguments = arguments
    self.environment = environment
    self.startTimeout = startTimeout
    self.allowsLocalAddresses = allowsLocalAddresses
  }
}

/// Resource limits of an app. They are set by the node or the operator; a manifest can only lower them.
public struct AppQuotas: Codable, Sendable, Equatable {
  /// Linear memory and memory that the host holds for the app, together. ``AppManifest/memoryQuota`` lowers it to that
  /// many bytes above the module's initial memory.
  public var memoryBytesMax: Int
  /// Total size of the files in ``AppLaunch/dataDirectory``.
  public var storageBytesMax: Int
  /// Open files, sockets, timers and similar handles at a time.
  public var handlesMax: Int
  /// Processor time of one call, without waits in host functions.
  public var executionTimeout: Duration
  /// Share of one processor in percent, averaged over a second; `nil`: no limit.
  public var cpuPercentMax: Int?
  public var logLinesPerSecondMax: Int
  public var networkBytesPerSecondMax: Int?
  /// Approximate number of instructions for one run; `nil`: not counted. If it is set, every run of the same module
  /// with the same input ends at the same instruction on every processor.
  public var fuelMax: UInt64?

  public init(
    memoryBytesMax: Int = 16 << 20, storageBytesMax: Int = 4 << 20, handlesMax: Int = 64,
    executionTimeout: Duration = .seconds(5), cpuPercentMax: Int? = nil, logLinesPerSecondMax: Int = 200,
    networkBytesPerSecondMax: Int? = nil, fuelMax: UInt64? = nil
  ) {
    self.memoryBytesMax = memoryBytesMax
    self.storageBytesMax = storageBytesMax
    self.handlesMax = handlesMax
    self.executionTimeout = executionTimeout
    self.cpuPercentMax = cpuPercentMax
    self.logLinesPerSecondMax = logLinesPerSecondMax
    self.networkBytesPerSecondMax = networkBytesPerSecondMax
    self.fuelMax = fuelMax
  }
}

/// AkiraOS's trust levels, highest first. Apps installed from outside always have the user level.
public enum AppTrustLevel: UInt8, Sendable, CaseIterable {
  case kernel = 0
  case system = 1
  case trusted = 2
  case user = 3
}

/// A trap in the guest, with its location.
public struct AppTrap: Codable, Sendable, Equatable {
  /// Such as "out of bounds memory access".
  public var reason: String
  /// One line per guest function, innermost first.
  public var backTrace: [String]

  public init(reason: String, backTrace: [String] = []) {
    self.reason = reason
    self.backTrace = backTrace
  }
}

/// How an app ended.
public enum AppExit: Codable, Sendable, Equatable {
  /// Its entry point returned, or it called `exit`. Any code but 0 is a crash.
  case exited(code: Int32)
  case trapped(AppTrap)
  /// The host killed it.
  case killed(AppKill)
}

/// Why the host killed an app.
public enum AppKill: Codable, Sendable, Equatable {
  /// By ``RunningApp/stop(timeout:)``, whether or not force was needed.
  case stopped
  /// ``AppQuotas/executionTimeout``.
  case executionTimeout(AppTrap)
  /// ``AppQuotas/fuelMax``.
  case fuelExhausted(AppTrap)
  /// Another quota, or a failure of the host.
  case other(String)
}

/// Why an app does not start.
public enum AppStartError: Codable, Error, Sendable, Equatable {
  /// The module is invalid, or its imports do not match those of the host.
  case module(String)
  /// The module's start function trapped.
  case trapped(AppTrap)
  case timeout(Duration)
  /// The node has no memory left, or the module's initial memory exceeds its quota.
  case outOfMemory(String)
  /// Any other failure of the host, such as an unreadable file.
  case host(String)
}

/// Resource usage of an app since its start.
public struct AppStatistics: Codable, Sendable, Equatable {
  /// Processor time.
  public var executionTime: Duration = .zero
  /// From the start of loading to the first instruction.
  public var loadTime: Duration = .zero
  /// Calls from the guest to the host.
  public var callCount: UInt64 = 0
  public var memoryBytes = 0
  public var memoryPeakBytes = 0
  public var storageBytes = 0
  public var handleCount = 0
  /// Calls refused because a capability is missing.
  public var deniedCount: UInt64 = 0
  /// Calls refused by a rate limit.
  public var rateLimitedCount: UInt64 = 0
  public var droppedMessageCount: UInt64 = 0
  public var logLineCount: UInt64 = 0
  public var droppedLogLineCount: UInt64 = 0
  /// Part of ``AppQuotas/fuelMax`` used, as of the last call to the host; `nil`: not counted.
  public var fuelUsed: UInt64?

  public init() {}

  /// Adds the counters of a later run; sizes are those of the later run.
  mutating func add(_ run: AppStatistics) {
    executionTime += run.executionTime
    loadTime = run.loadTime
    callCount &+= run.callCount
    memoryBytes = run.memoryBytes
    memoryPeakBytes = max(memoryPeakBytes, run.memoryPeakBytes)
    storageBytes = run.storageBytes
    handleCount = run.handleCount
    deniedCount &+= run.deniedCount
    rateLimitedCount &+= run.rateLimitedCount
    droppedMessageCount &+= run.droppedMessageCount
    logLineCount &+= run.logLineCount
    droppedLogLineCount &+= run.droppedLogLineCount
    if let used = run.fuelUsed { fuelUsed = (fuelUsed ?? 0) &+ used }
  }
}

public enum CommandReply: Codable, Sendable, Equatable {
  case answer([UInt8])
  /// The app does not accept commands, or is not running.
  case notListening
  /// The command was delivered, but no answer came.
  case timeout
}
