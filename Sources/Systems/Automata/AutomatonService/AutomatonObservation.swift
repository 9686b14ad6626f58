import Automata
import AutomataHost
import AutomataSchema
import AutomatonRuns
import Control
import JSON
import Model

/// The observed state of an automaton on the node.
public struct AutomatonObservation: DataObservation, Equatable {
  public enum Execution: Sendable, Equatable {
    case running
    case paused
    case stopped
    /// A script error stopped it.
    case failed
  }

  public var workload: WorkloadID
  /// ``AutomatonSpec/fingerprint`` of the specification that it runs.
  public var fingerprint: Fingerprint
  public var liveFingerprint: Fingerprint
  public var execution: Execution
  public var startedAt: Timestamp
  /// Time on its clock in milliseconds, which orders reports.
  public var time: Int64
  /// Members of the status that change while it runs: state, outputs, counters.
  public var live: JSONObject
  public var lastError: ScriptFailure?
  /// When it was last started, and when a script error stopped it.
  public var beganAt: Timestamp
  public var failedAt: Timestamp?
  /// Inactive connections, with the reasons.
  public var linkProblems: [String]
  /// Whether ticks are skipped because the automata of its owner exceed their share of CPU time.
  public var isSlowed: Bool
  var hasSnapshot = false
  /// It has run before, but began in its initial state because there was no snapshot.
  var isStartedOver = false
  /// Why its latest snapshot could not be written.
  var snapshotFailure: String?

  public init(
    workload: WorkloadID, fingerprint: Fingerprint, liveFingerprint: Fingerprint, execution: Execution,
    startedAt: Timestamp, time: Int64 = 0, live: JSONObject = [:], lastError: ScriptFailure? = nil,
    beganAt: Timestamp? = nil, failedAt: Timestamp? = nil, linkProblems: [String] = [], isSlowed: Bool = false
  ) {
    self.workload = workload
    self.fingerprint = fingerprint
    self.liveFingerprint = liveFingerprint
    self.execution = execution
    self.startedAt = startedAt
    self.time = time
    self.live = live
    self.lastError = lastError
    self.beganAt = beganAt ?? startedAt
    self.failedAt = failedAt
    self.linkProblems = linkProblems
    self.isSlowed = isSlowed
  }

  public var isRunning: Bool { execution == .running }

  public func isOlder(than other: AutomatonObservation) -> Bool {
    startedAt == other.startedAt ? time < other.time : startedAt < other.startedAt
  }

  public var hasData: Bool { hasSnapshot }
  public var halting: (any NodeCommand)? { AutomatonCommand.suspendAutomaton(workload) }
  public var removal: any NodeCommand { AutomatonCommand.removeAutomaton(workload) }

  /// The phase that follows from this observation.
  var phase: String {
    switch execution {
    case .running: "Running"
    case .paused: "Paused"
    case .stopped: "Stopped"
    case .failed: "Failed"
    }
  }
}

extension AutomatonObservation {
  init(_ status: AutomatonStatus, on host: AutomatonHost) {
    self.init(status)
    hasSnapshot = host.hasSnapshot(of: status.id)
    snapshotFailure = host.snapshotFailure(of: status.id)
  }

  init(_ status: AutomatonStatus) {
    let execution: Execution =
      switch status.execution {
      case .running: .running
      case .paused: .paused
      case .error: .failed
      case .stopped, .loaded, .unloaded: .stopped
      }
    self.init(
      workload: status.id, fingerprint: Fingerprint(text: status.revision),
      liveFingerprint: Fingerprint(text: status.liveRevision), execution: execution,
      startedAt: Timestamp(milliseconds: status.startedAt), time: status.time, live: status.live,
      lastError: status.lastError, beganAt: Timestamp(milliseconds: status.beganAt),
      failedAt: status.failedAt.map { Timestamp(milliseconds: $0) }, linkProblems: status.linkProblems,
      isSlowed: status.isSlowed)
    isStartedOver = status.isStartedOver
  }
}

extension AutomatonStatus {
  /// The members of a resource's status that change while the automaton runs.
  public var live: JSONObject {
    V1.Automaton.Status(
      state: states.joined(separator: ","), states: states.count > 1 ? states : nil,
      outputs: .object(JSONObject(outputs.map { ($0.name, $0.value.json) })), ticks: Int64(clamping: counters.ticks),
      transitions: Int64(clamping: counters.transitions), errors: Int64(clamping: counters.errors),
      lastError: lastError?.text
    ).object
  }
}
