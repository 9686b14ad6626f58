import Control
import Model
import Net
import Node
import NodeAPI
import Synchronization

/// Runs the probes of processes. Nothing of it is stored: the control loop asks a new daemon again.
final class Prober: Sendable {
  /// A process that is starting is found ready soon, whatever the interval.
  private static let earlyPauses = Duration.milliseconds(25)...(.milliseconds(500))

  private struct Watch {
    var startedAt: WallTime
    var health: ProcessHealth
    var task: Task<Void, Never>?
  }

  private struct State {
    var watches: [WorkloadID: Watch] = [:]
    /// Failed checks of the processes that have probes.
    var failures: [WorkloadID: [Probes.Role: Int]] = [:]
    /// The cell of each of those.
    var cells: [WorkloadID: WorkloadID] = [:]
    var changeCount = 0
  }

  private let node: NodeRuntime
  private let state = Mutex(State())

  init(_ node: NodeRuntime) { self.node = node }

  var failures: [WorkloadID: [Probes.Role: Int]] { state.withLock { $0.failures } }

  /// - Returns: with it a number that is higher for later results.
  func health(of process: WorkloadID, startedAt: WallTime) -> (health: ProcessHealth?, changeCount: Int) {
    state.withLock { state in
      (state.watches[process].flatMap { $0.startedAt == startedAt ? $0.health : nil }, state.changeCount)
    }
  }

  /// Probes the present run of a process until it ends, instead of what was probed before.
  ///
  /// - Parameter health: `nil` only ends the earlier probes.
  func watch(_ process: ProcessConfiguration, _ run: ProcessState, in cell: WorkloadID, _ health: ProcessHealth?) {
    guard case .running(_, let startedAt) = run else { return }
    state.withLock { state in
      state.watches.removeValue(forKey: process.id)?.task?.cancel()
      state.changeCount += 1
      guard let health else { return }
      state.cells[process.id] = cell
      state.failures[process.id] = health.probes.all.mapValues { _ in 0 }
        .merging(state.failures[process.id] ?? [:]) { $1 }
      let task = Task { [self] in
        if !health.hasStarted { await keepChecking(.startup, health.probes, process, run, cell) }
        async let liveness: Void = keepChecking(.liveness, health.probes, process, run, cell)
        await keepChecking(.readiness, health.probes, process, run, cell)
        await liveness
      }
      state.watches[process.id] = Watch(startedAt: startedAt, health: health, task: task)
    }
  }

  /// The run has ended.
  func end(_ process: WorkloadID, startedAt: WallTime) {
    state.withLock { state in
      if state.watches[process]?.startedAt == startedAt { state.watches.removeValue(forKey: process)?.task?.cancel() }
    }
  }

  /// For processes that are gone, also with a cell of which nothing can be asked any more.
  func forget(where isGone: (_ process: WorkloadID, _ cell: WorkloadID) -> Bool) {
    state.withLock { state in
      for (process, cell) in state.cells where isGone(process, cell) {
        state.watches.removeValue(forKey: process)?.task?.cancel()
        (state.failures[process], state.cells[process]) = (nil, nil)
      }
    }
  }

  private func keepChecking(
    _ role: Probes.Role, _ probes: Probes, _ process: ProcessConfiguration, _ run: ProcessState, _ cell: WorkloadID
  ) async {
    guard let probe = probes.all[role] else { return }
    var check = HealthCheck(probe, cell: cell, node: node, loop: node.portLoop)
    check.process = process
    var begin = ContinuousClock.now
    // A new daemon does not begin the start period again.
    if probe.start != nil, case .running(_, let startedAt) = run {
      begin -= max(.zero, Timestamp.now() - Timestamp(wall: startedAt))
    }
    func interval() -> Duration {
      state.withLock { $0.watches[process.id]?.health.start(of: role, elapsed: .now - begin) }?.interval
        ?? probe.interval
    }
    var isEarly = role != .liveness && probe.start == nil
    var pause = isEarly ? Prober.earlyPauses.lowerBound : interval()
    while (try? await Task.sleep(for: pause)) != nil {
      let checkedAt = ContinuousClock.now
      let problem = await check.problem()
      // A backup must not get a healthy process restarted.
      if problem != nil, await node.isFrozen(cell: cell) { continue }
      let hasChanged = state.withLock { state in
        guard !Task.isCancelled, let before = state.watches[process.id]?.health else { return false }
        let elapsed = (probe.start == nil ? ContinuousClock.now : checkedAt) - begin
        var health = before
        health.take(problem, of: role, elapsed: elapsed)
        state.watches[process.id]?.health = health
        if problem != nil, !isEarly, before.start(of: role, elapsed: elapsed) == nil {
          state.failures[process.id]?[role, default: 0] += 1
        }
        guard health.state != before.state || health.isStarting != before.isStarting else { return false }
        state.changeCount += 1
        return true
      }
      if hasChanged { node.publish(.process(cell: cell, process: process.id, run)) }
      if role == .startup, problem == nil { return }
      isEarly = isEarly && problem != nil && .now - begin < probe.interval * probe.failuresMax
      pause = isEarly ? min(pause * 2, Prober.earlyPauses.upperBound, probe.interval) : interval()
    }
  }
}
