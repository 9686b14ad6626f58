import System
import AppManager
import Crypto
import Glibc
import Synchronization

/// The latest security events, chained by HMAC-SHA-256, so that a changed or missing entry can be detected. Kept in
/// memory; a sink writes them to persistent storage.
public final class AuditLog: Sendable {
  /// Numbers up to `appStopped` are AkiraOS's.
  public enum Event: UInt8, Codable, Sendable, CaseIterable {
    case callRefused = 0
    case rateLimited, watchdogKill, capabilityDenied, integrityFailure, signatureFailure, signatureValid
    case appLoaded, appStarted, appStopped
    /// Additional events: a privileged capability was granted to an unsigned app; grants changed; a quota was reached.
    case privilegedGrant, grantChanged, quotaReached

    /// An app can cause any number of these.
    var isOfGuest: Bool { self == .capabilityDenied || self == .rateLimited || self == .quotaReached }

    public var name: String {
      switch self {
      case .callRefused: "SYSCALL_DENIED"
      case .rateLimited: "RATE_LIMITED"
      case .watchdogKill: "WATCHDOG_KILL"
      case .capabilityDenied: "CAPABILITY_DENIED"
      case .integrityFailure: "INTEGRITY_FAIL"
      case .signatureFailure: "SIGNATURE_FAIL"
      case .signatureValid: "SIGNATURE_OK"
      case .appLoaded: "APP_LOADED"
      case .appStarted: "APP_STARTED"
      case .appStopped: "APP_STOPPED"
      case .privilegedGrant: "PRIVILEGED_GRANT"
      case .grantChanged: "GRANT_CHANGED"
      case .quotaReached: "QUOTA_REACHED"
      }
    }
  }

  public struct Entry: Sendable, Equatable {
    public var number: UInt64
    public var event: Event
    /// Milliseconds since 1970.
    public var time: Int64
    public var app: String
    public var detail: String
    /// How many consecutive identical events this entry stands for.
    public var count: UInt64
    /// HMAC-SHA-256 over the previous tag and this entry.
    public var tag: [UInt8]
  }

  private struct State {
    var entries: [Entry] = []
    var next: UInt64 = 1
    /// By app: entries in the current second, and events omitted since its last entry.
    var recent: [String: (second: Int64, count: Int, leftOut: UInt64)] = [:]
    /// Tag of the entry before the first one kept.
    var firstTag = [UInt8](repeating: 0, count: 32)
  }

  private let state = Mutex(State())
  private let key: Secret
  /// In a child: takes all events instead, for the log of the daemon.
  let relay = Mutex<(@Sendable (Event, _ app: String, _ detail: String) -> Void)?>(nil)
  public let capacity: Int
  private let sink: (@Sendable (Entry) -> Void)?

  /// - Parameters:
  ///   - capacity: number of entries kept, at least 16.
  ///   - key: for the HMAC; a random one if `nil`.
  ///   - sink: receives each new entry, but not repetitions that only increase its count.
  public init(capacity: Int = 1024, key: Secret? = nil, sink: (@Sendable (Entry) -> Void)? = nil) {
    self.capacity = max(16, capacity)
    self.key = key ?? .random(32)
    self.sink = sink
  }

  /// Entries per second for one app; further events are counted and reported with its next entry.
  public static let entriesPerSecond = 20

  /// Records an event. Consecutive identical events share one entry, and the entries of one app per second are limited,
  /// so that a flood cannot displace the events of others.
  public func note(_ event: Event, app: String, detail: String, count: UInt64 = 1) {
    if let relay = relay.withLock({ $0 }) { return relay(event, app, detail) }
    let entry: Entry? = state.withLock { state in
      let last = state.entries.count - 1
      if last >= 0, state.entries[last].event == event, state.entries[last].app == app,
        state.entries[last].detail == detail
      {
        state.entries[last].count &+= count
        state.entries[last].tag = tag(
          of: state.entries[last], after: last > 0 ? state.entries[last - 1].tag : state.firstTag)
        return nil
      }
      let now = SystemClock.wall
      let second = now / 1_000_000_000
      var recent = state.recent[app] ?? (second, 0, 0)
      if recent.second != second { (recent.second, recent.count) = (second, 0) }
      guard recent.count < Self.entriesPerSecond || !event.isOfGuest else {
        recent.leftOut &+= count
        state.recent[app] = recent
        return nil
      }
      var entry = Entry(
        number: state.next, event: event, time: now / 1_000_000, app: app,
        detail: recent.leftOut == 0 ? detail : "\(detail) (\(recent.leftOut) earlier events omitted)", count: count,
        tag: []
      )
      // The state of an app that was quiet for a second is not needed.
      if state.recent.count > 1024 {
        state.recent = state.recent.filter { $0.value.second == second || $0.value.leftOut > 0 }
      }
      state.recent[app] = (second, recent.count + 1, 0)
      entry.tag = tag(of: entry, after: state.entries.last?.tag ?? state.firstTag)
      state.next += 1
      state.entries.append(entry)
      if state.entries.count > capacity { state.firstTag = state.entries.removeFirst().tag }
      return entry
    }
    if let entry { sink?(entry) }
  }

  /// The entries kept, oldest first.
  public var entries: [Entry] { state.withLock { $0.entries } }

  /// Verifies the HMAC chain.
  public var isIntact: Bool {
    state.withLock { state in
      var previous = state.firstTag
      for entry in state.entries {
        guard constantTimeEqual(entry.tag, tag(of: entry, after: previous)) else { return false }
        previous = entry.tag
      }
      return true
    }
  }

  private func tag(of entry: Entry, after previous: [UInt8]) -> [UInt8] {
    let text = "\(entry.number) \(entry.event.rawValue) \(entry.time) \(entry.count) \(entry.app)\0\(entry.detail)"
    return hmacSHA256(previous + Array(text.utf8), key: key)
  }
}

extension AuditLog {
  public func note(_ event: AppSecurityEvent) {
    let kind: AuditLog.Event =
      switch event.kind {
      case .integrityFailure: .integrityFailure
      case .signatureFailure: .signatureFailure
      case .signatureValid: .signatureValid
      }
    note(kind, app: event.app, detail: event.detail)
  }
}
