import ContainersSchema
import Control
import JSON
import Model

/// `spec.probes` of a process.
public struct Probes: Sendable, Equatable {
  enum Role: String, CaseIterable { case startup, readiness, liveness }

  private(set) var all: [Role: Probe] = [:]
  let fingerprint: Fingerprint
  private let onlyReport: Bool

  /// Whether they decide when the process is ready.
  var tellReadiness: Bool { all[.startup] != nil || all[.readiness] != nil }

  /// Whether clients wait until the process is ready.
  var holdClients: Bool { tellReadiness && !onlyReport }

  var runCommands: Bool { all.values.contains { if case .exec = $0.method { true } else { false } } }

  /// `nil` if there are none.
  init?(_ spec: V1.Process.Spec.Probes?) throws(APIError) {
    for role in Role.allCases {
      if let probe = spec?.object[role.rawValue] { all[role] = try Probe(.init(probe), path: "spec.probes.\(role)") }
    }
    guard let spec, !all.isEmpty else { return nil }
    fingerprint = Fingerprint(spec.json)
    onlyReport = spec.holdClients == false
  }
}

/// What the probes have found out about one run of a process. Results go in; there is no I/O or clock here.
public struct ProcessHealth: Sendable, Equatable {
  enum State: Equatable {
    case ready
    case unready(String)
    /// It has to be restarted.
    case dead(String)
  }

  let probes: Probes
  private(set) var state: State
  private(set) var hasStarted: Bool
  /// Its readiness probe has Docker's timing, and has neither passed nor failed yet.
  private(set) var isStarting: Bool
  /// Failed checks in a row.
  private var failures: [Probes.Role: Int] = [:]

  /// - Parameter wasReady: according to earlier probes, or an earlier daemon.
  init(_ probes: Probes, wasReady: Bool) {
    self.probes = probes
    hasStarted = wasReady || probes.all[.startup] == nil
    isStarting = !wasReady && probes.all[.readiness]?.start != nil
    state = wasReady || !probes.tellReadiness ? .ready : .unready("its probes have not passed yet")
  }

  /// The start period of a probe, while that applies.
  func start(of role: Probes.Role, elapsed: Duration) -> Probe.Start? {
    guard isStarting, let start = probes.all[role]?.start, elapsed < start.period else { return nil }
    return start
  }

  /// - Parameters:
  ///   - problem: `nil`: the check has passed.
  ///   - elapsed: since the first check; with Docker's timing, from the start of the process to that of this check.
  mutating func take(_ problem: String?, of role: Probes.Role, elapsed: Duration) {
    guard let probe = probes.all[role] else { return }
    if case .dead = state { return }
    let counts = problem != nil && start(of: role, elapsed: elapsed) == nil
    failures[role] = counts ? failures[role, default: 0] + 1 : nil
    let message = "\(role) probe: \(problem ?? "")"
    let hasFailed = failures[role, default: 0] >= probe.failuresMax
    if role == .readiness, problem == nil || hasFailed { isStarting = false }
    switch (role, problem) {
    case (.startup, nil):
      hasStarted = true
      if probes.all[.readiness] == nil { state = .ready }
    // Its checks come sooner than its interval says, so it is the time that counts.
    case (.startup, _): state = elapsed >= probe.interval * probe.failuresMax ? .dead(message) : .unready(message)
    case (.readiness, nil): state = .ready
    case (.readiness, _): if hasFailed || state != .ready { state = .unready(message) }
    case (.liveness, _): if hasFailed { state = .dead(message) }
    }
  }
}
