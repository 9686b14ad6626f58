import Model

/// An operation on an agent's sandbox. Only one step runs at a time.
package enum Step: String, CaseIterable {
  case create
  /// Boots or wakes the sandbox, and configures its runtime.
  case start
  case hibernate, stop
  /// Kills a sandbox whose runtime does not answer.
  case kill
  /// Sets `spec.state` to `hibernated`, unless the runtime has work after all.
  case doze
  /// Events and requests start these steps. ``Lifecycle`` never chooses them.
  case refresh, copy, rollBack, erase

  /// The time after which the step is cancelled and counts as failed.
  package var bound: Duration {
    switch self {
    case .create, .copy, .rollBack, .erase: .seconds(1800)
    case .start, .hibernate: .seconds(300)
    case .stop, .kill, .doze, .refresh: .seconds(90)
    }
  }
}

/// Compares the desired state of an agent with the observed one, and decides which state it shows and which step comes
/// next. It has no I/O, clock or memory of its own.
package struct Lifecycle: Equatable {
  static let idleAfter = Duration.seconds(300)
  static let missedHeartbeatsMax = 3

  package private(set) var state: AgentState
  /// The step to begin now.
  private(set) var step: Step?
  /// Whether the desired state is in effect.
  package private(set) var isSettled = false
  /// The dependency that the next step waits for.
  private(set) var obstacle: DependencyStatus.Obstacle?
  /// When the result changes by time alone.
  private(set) var reviewAt: Timestamp?

  init(_ desired: DesiredState, _ observed: ObservedState, at now: Timestamp) {
    let needed = Self.neededStep(desired, observed)
    step = needed
    isSettled = needed == nil && [nil, .refresh, .copy, .doze].contains(observed.step)
    switch desired.state {
    case .running: state = .provisioning
    case .hibernated: state = .hibernating
    case .stopped: state = isSettled ? .stopped : .stopping
    }
    if desired.state == .running, isSettled { checkIdleness(desired, observed, now) }

    if !isSettled || step != nil, let fault = observed.fault, fault.generation == desired.generation {
      backOff(after: fault, desired, now)
    }
    if needed == .kill || observed.step == .kill { state = .error }
    let needsDependencies = needed == .start || (needed == .create && !desired.isFork)
    if observed.step == nil, needsDependencies { obstacle = observed.obstacle }
    if observed.step != nil || obstacle != nil { step = nil }

    assert(!isSettled || step == nil || step == .doze, "a settled agent can only fall asleep")
    assert(step != .doze || !observed.isBusy, "a busy agent does not fall asleep")
    assert(![.running, .idle].contains(state) || observed.presence == .ready, "a running agent has a ready runtime")
    assert(obstacle == nil || !observed.isUp, "a running sandbox waits for no dependency")
    assert(reviewAt.map { $0 > now } ?? true, "a review lies in the future")
  }

  /// Returns the step that leads towards the desired state, or `nil` if none is needed. It ignores faults, obstacles
  /// and the step in progress.
  private static func neededStep(_ desired: DesiredState, _ observed: ObservedState) -> Step? {
    switch (desired.state, observed.presence) {
    case (_, .absent): desired.state == .running || desired.isFork ? .create : nil
    case (.stopped, _): observed.presence == .stopped ? nil : .stop
    case (.hibernated, _): observed.isUp ? .hibernate : nil
    case (.running, .stopped): .start
    case _ where observed.missedHeartbeats >= missedHeartbeatsMax: .kill
    case _ where observed.boot != desired.boot || observed.restartedAt != desired.restartedAt: .stop
    case _ where observed.diskBytes < desired.diskBytes: .stop
    case _ where observed.appliedDependencies != observed.dependencies.version: .start
    default: observed.presence == .ready && observed.configuration == desired.configuration ? nil : .start
    }
  }

  /// Decides whether an agent that runs as desired is idle, and whether it should hibernate.
  private mutating func checkIdleness(_ desired: DesiredState, _ observed: ObservedState, _ now: Timestamp) {
    state = .running
    guard !observed.isBusy else { return }
    let usedAt = max(observed.activeAt, observed.sessionsUntil)
    let endsWithSession = observed.hasClosedSession || observed.sessionsUntil > observed.activeAt
    let idleAt = endsWithSession ? usedAt : usedAt + Self.idleAfter
    let sleepAt = desired.sleepAfter.map { observed.isEvicted ? usedAt : usedAt + $0 }
    if idleAt <= now { state = .idle }
    if let sleepAt, sleepAt <= now { step = .doze }
    reviewAt = [idleAt, sleepAt ?? now].filter { $0 > now }.min()
  }

  /// Holds the next step back until the delay of a fault has passed, and decides whether the fault shows as an error.
  private mutating func backOff(after fault: ObservedState.Fault, _ desired: DesiredState, _ now: Timestamp) {
    // A fault in the future means that the clock has been set back.
    let isWaiting = fault.at <= now && now < fault.at + fault.delay
    if isWaiting {
      step = nil
      reviewAt = fault.at + fault.delay
    }
    if !isSettled, isWaiting || fault.isLasting || desired.state != .running { state = .error }
  }
}
