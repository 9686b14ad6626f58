import AppFormat

/// The states of an app, with AkiraOS's numbers.
public enum AppPhase: Int32, Codable, Sendable, CaseIterable {
  case new = 0
  case installed = 1
  case running = 2
  case stopped = 3
  case error = 4
  case failed = 5

  /// In upper case, as AkiraOS's lists show it.
  public var word: String {
    switch self {
    case .new: "NEW"
    case .installed: "INSTALLED"
    case .running: "RUNNING"
    case .stopped: "STOPPED"
    case .error: "ERROR"
    case .failed: "FAILED"
    }
  }
}

/// The state of an app, with everything that the next decision needs. Times are those of ``AppMoment/elapsed``.
public enum AppState: Sendable, Equatable {
  /// Its first installation is in progress.
  case new
  case installed
  case starting(Start)
  case running(Run)
  /// Told to stop; `next` follows once it has ended.
  case stopping(run: UInt64, next: Next)
  /// Another version is becoming current; nothing is running.
  case replacing(Replacement)
  /// - exitCode: `nil` if it was stopped by the host.
  case stopped(exitCode: Int32?)
  /// It has failed; `restartAt` is the time of the automatic restart.
  case error(AppFailure, restartAt: Duration?)
  /// It has failed too often; only a user can start it again.
  case failed(AppFailure)
  case removing
  case removed

  public struct Start: Sendable, Equatable {
    /// Identifies a run of the app.
    public var run: UInt64
    public var cause: AppStartCause
    /// What was requested during the start; `nil`: to keep running.
    public var next: Next?
  }

  public struct Run: Sendable, Equatable {
    public var run: UInt64
    public var since: Duration
  }

  public struct Replacement: Sendable, Equatable {
    public var version: AppVersion
    /// Whether the app is started afterwards.
    public var starts: Bool
    public var reason: Reason

    public enum Reason: Sendable, Equatable {
      case update
      case rollback
      /// The new version did not start or failed in its probation period.
      case failedTrial(AppFailure)
    }
  }

  public enum Next: Sendable, Equatable {
    case rest
    case start
    case replace(Replacement)
    case remove
  }

  public var phase: AppPhase {
    switch self {
    case .new, .removed: .new
    case .installed, .starting, .replacing, .removing: .installed
    case .running, .stopping: .running
    case .stopped: .stopped
    case .error: .error
    case .failed: .failed
    }
  }

  /// The state in lower case, or the change in progress.
  public var word: String {
    switch self {
    case .starting: "starting"
    case .stopping: "stopping"
    case .replacing: "replacing"
    case .removing: "removing"
    case .removed: "removed"
    default: phase.word.lowercased()
    }
  }

  /// Nothing is in progress, except a pending restart.
  public var isSettled: Bool {
    switch self {
    case .new, .starting, .stopping, .replacing, .removing: false
    case .installed, .running, .stopped, .error, .failed, .removed: true
    }
  }

  /// Whether the app counts towards the limit of running apps.
  public var takesPlace: Bool {
    switch self {
    case .starting, .running, .stopping: true
    case .replacing(let replacement): replacement.starts
    case .error(_, let restartAt): restartAt != nil
    case .new, .installed, .stopped, .failed, .removing, .removed: false
    }
  }
}

/// Why an app is started.
public enum AppStartCause: Sendable, Equatable {
  case user
  /// The node has booted.
  case boot
  /// By its restart policy.
  case policy
  /// It was running before it was replaced.
  case replacement
}

/// The current time as passed to a core.
public struct AppMoment: Sendable, Equatable {
  /// Since an arbitrary fixed point; monotonic.
  public var elapsed: Duration
  /// Milliseconds since 1970, for display.
  public var unixMilliseconds: Int64

  public init(elapsed: Duration, unixMilliseconds: Int64) {
    self.elapsed = elapsed
    self.unixMilliseconds = unixMilliseconds
  }
}

/// How an app failed. Texts are truncated.
public struct AppFailure: Sendable, Equatable, CustomStringConvertible {
  public enum Kind: String, Sendable, CaseIterable {
    /// It did not start.
    case start
    /// It ended with a code other than 0.
    case exit
    case trap
    /// It exceeded its execution timeout.
    case timeout
    /// The host killed it.
    case killed
  }

  public var kind: Kind
  public var reason: String
  /// The exit code for ``Kind/exit``; AkiraOS's error number, negative, for ``Kind/start``; otherwise 0.
  public var code: Int32
  public var backTrace: [String]

  public static let reasonBytesMax = 512
  public static let framesMax = 32
  public static let frameBytesMax = 160

  public init(_ kind: Kind, _ reason: String, code: Int32 = 0, backTrace: [String] = []) {
    self.kind = kind
    self.reason = Self.cut(reason, Self.reasonBytesMax)
    self.code = code
    self.backTrace = backTrace.prefix(Self.framesMax).map { Self.cut($0, Self.frameBytesMax) }
  }

  public init(_ error: AppStartError) {
    let backTrace = if case .trapped(let trap) = error { trap.backTrace } else { [String]() }
    self.init(.start, error.description, code: error.errno, backTrace: backTrace)
  }

  /// `nil` for an exit that is not a failure: code 0, or a requested stop.
  public init?(_ exit: AppExit) {
    switch exit {
    case .exited(0), .killed(.stopped): return nil
    case .exited(let code): self.init(.exit, "exit code \(code)", code: code)
    case .trapped(let trap): self.init(.trap, trap.reason, backTrace: trap.backTrace)
    case .killed(.executionTimeout(let trap)): self.init(.timeout, trap.reason, backTrace: trap.backTrace)
    case .killed(.fuelExhausted(let trap)): self.init(.killed, trap.reason, backTrace: trap.backTrace)
    case .killed(.other(let reason)): self.init(.killed, reason)
    }
  }

  public var description: String { "\(kind.rawValue): \(reason)" }

  private static func cut(_ text: String, _ bytesMax: Int) -> String {
    guard text.utf8.count > bytesMax else { return text }
    var end = text.startIndex
    var count = 0
    for character in text {
      count += character.utf8.count
      if count > bytesMax { break }
      end = text.index(after: end)
    }
    return String(text[..<end])
  }
}

/// A recorded failure of an app.
public struct AppCrash: Sendable, Equatable {
  /// Milliseconds since 1970.
  public var at: Int64
  public var versionID: AppVersionID
  /// From the manifest.
  public var version: String
  /// How long it ran; 0 if it did not start.
  public var uptimeMilliseconds: Int64
  public var failure: AppFailure

  public init(at: Int64, versionID: AppVersionID, version: String, uptimeMilliseconds: Int64, failure: AppFailure) {
    self.at = at
    self.versionID = versionID
    self.version = version
    self.uptimeMilliseconds = uptimeMilliseconds
    self.failure = failure
  }
}

extension AppExit: CustomStringConvertible {
  public var description: String {
    AppFailure(self)?.description ?? (self == .killed(.stopped) ? "stopped" : "exit code 0")
  }
}

extension AppStartError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .module(let reason): "the module is refused: \(reason)"
    case .trapped(let trap): "trapped during the start: \(trap.reason)"
    case .timeout(let limit): "did not start within \(limit)"
    case .outOfMemory(let reason): "out of memory: \(reason)"
    case .host(let reason): reason
    }
  }

  /// AkiraOS's error number, negative.
  public var errno: Int32 {
    switch self {
    case .module, .trapped, .host: -5
    case .timeout: -110
    case .outOfMemory: -12
    }
  }
}
