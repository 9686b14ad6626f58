import ContainersSchema
import Control
import JSON
import Model
import Node
import Store

/// What the restart rule depends on: the runs so far, and how they ended. Every run and every end counts once, however
/// often it is reported.
struct ProcessHistory: Sendable, Equatable {
  /// Restarts since the specification last changed, not counting those that the control loop caused.
  private(set) var restarts: Int64 = 0
  /// Consecutive ends without a long run in between.
  private(set) var quickEnds: Int64 = 0
  private(set) var lastExit: ExitRecord?
  /// The node still lists this run after a failed start, when `lastExit` no longer names it.
  private var runBeforeFailedStart: ProcessRun?
  /// The run that was last seen running.
  private(set) var current: ProcessRun?
  /// Fingerprint of the specification of the last run.
  private(set) var fingerprint: Fingerprint?
  private(set) var nextRestartAt: Timestamp?
  /// The control loop is stopping the current run.
  var isStopping = false
  /// The failed probe for which it does that.
  var sickness: String?
  /// The next run starts at once, whatever the restart rule says.
  private var isForgiven = false
  private(set) var outOfMemoryKills: Int64 = 0
  /// The versions of secrets and configs that the current run has: as variables, and as files.
  var variablesVersion: String?
  var filesVersion: String?

  mutating func forgive() {
    isForgiven = true
    quickEnds = 0
  }

  /// The decision of the restart rule while nothing runs.
  enum Verdict: Equatable {
    case start
    case wait(until: Timestamp, ExitRecord)
    case completed(ExitRecord)
    case failed(ExitRecord)
  }

  func verdict(_ spec: ProcessSpec) -> Verdict {
    guard !isForgiven, let exit = lastExit, exit.reason != .stopped else { return .start }
    // A node can be lost before it has reported the run.
    guard spec.describes(fingerprint) || fingerprint == nil && exit.reason == .lost else { return .start }
    let mayRestart = spec.restart.allows(quickEnds: quickEnds)
    switch spec.restart.policy {
    case .always where mayRestart, .onFailure where mayRestart && exit.isFailure:
      return nextRestartAt.map { .wait(until: $0, exit) } ?? .start
    case .always, .onFailure, .never:
      return exit.isFailure || spec.restart.policy == .always ? .failed(exit) : .completed(exit)
    }
  }

  mutating func absorb(_ process: ProcessObservation?, _ spec: ProcessSpec?, cellMemoryLimit: Int64?) {
    guard let process, process.run != lastExit?.run, process.run != runBeforeFailedStart else { return }
    noteRun(process.run, process.fingerprint)
    guard let exit = process.exit else { return }
    let record = ExitRecord(
      exit, of: current ?? process.run, wasStopped: isStopping,
      memoryLimits: (spec?.limits.memory, cellMemoryLimit))
    noteEnd(record, spec)
  }

  mutating func noteLoss(_ spec: ProcessSpec?, at now: Timestamp) {
    guard let run = current else { return }
    let record = ExitRecord(
      ProcessExit(.lost, at: now), of: run, wasStopped: isStopping, memoryLimits: (nil, nil))
    noteEnd(record, spec)
  }

  mutating func noteFailedStart(_ failure: NodeFailure, _ spec: ProcessSpec, at now: Timestamp) {
    runBeforeFailedStart = lastExit?.run ?? runBeforeFailedStart
    beginRun(spec.fingerprint)
    noteEnd(ExitRecord(startFailed: failure, at: now), spec)
  }

  private mutating func noteRun(_ run: ProcessRun, _ fingerprint: Fingerprint) {
    guard run != current else { return }
    beginRun(fingerprint)
    current = run
    isStopping = false
  }

  private mutating func beginRun(_ fingerprint: Fingerprint) {
    if fingerprint != self.fingerprint {
      restarts = 0
      quickEnds = 0
    } else if let lastExit, lastExit.reason != .stopped {
      restarts += 1
    }
    self.fingerprint = fingerprint
    isForgiven = false
    nextRestartAt = nil
  }

  private mutating func noteEnd(_ exit: ExitRecord, _ spec: ProcessSpec?) {
    var exit = exit
    if let sickness = sickness.take() {
      exit.conclude(.unhealthy)
      exit.message = sickness
    }
    if exit.reason == .oomKilled { outOfMemoryKills += 1 }
    lastExit = exit
    current = nil
    isStopping = false
    guard exit.reason != .stopped, let rule = spec?.restart else {
      nextRestartAt = nil
      return
    }
    quickEnds = rule.quickEnds(quickEnds, lived: exit.run.map { exit.finishedAt - $0.startedAt })
    nextRestartAt = rule.restartAt(exit.finishedAt, quickEnds: quickEnds)
  }
}

extension ProcessHistory {
  /// `status.history`, from which a restarted daemon restores this state.
  var saved: V1.Process.Status.History {
    .init(
      quickEnds: quickEnds, fingerprint: fingerprint?.text, variables: variablesVersion?.nonEmpty,
      files: filesVersion?.nonEmpty)
  }

  init(_ status: V1.Process.Status) {
    restarts = status.restarts
    quickEnds = status.history?.quickEnds ?? 0
    fingerprint = status.history?.fingerprint.map(Fingerprint.init(text:))
    lastExit = status.lastExit
    nextRestartAt = status.nextRestartAt
    outOfMemoryKills = status.outOfMemoryKills
    variablesVersion = status.history?.variables
    filesVersion = status.history?.files
    if status.phase == "Running" || status.phase == "Unready" {
      current = status.startedAt.map { ProcessRun(pid: status.pid ?? 0, startedAt: $0) }
    }
  }
}

extension ProcessHistory {
  /// Notes that the running processes were stopped together with the node, and did not fail: the next daemon starts them
  /// again, whatever their restart policy.
  ///
  /// - Parameter cells: those of this node; the store of a control plane also has the processes of others.
  static func noteOrderlyEnd(of cells: [CellStatus], in store: ResourceStore) async throws(StoreError) {
    let own = Set(cells.flatMap(\.processes).map(\.configuration.id))
    try await noteOrderlyEnd(in: store) { $0.metadata.node == nil || own.contains($0.metadata.uid) }
  }

  /// Notes the orderly end of the running processes that `isAffected` selects.
  static func noteOrderlyEnd(in store: ResourceStore, where isAffected: (Resource) -> Bool) async throws(StoreError) {
    var next: String?
    repeat {
      let page = try await store.list(kind: V1.Process.kind, limit: StoreLimits.batchWritesMax, continue: next)
      let writes = page.items.compactMap { resource -> Write? in
        guard isAffected(resource) else { return nil }
        var status = Typed<V1.Process>(expecting: resource).status
        var history = ProcessHistory(status)
        guard history.current != nil else { return nil }
        history.isStopping = true
        history.noteLoss(nil, at: .now())
        history.lastExit?.message = "it was stopped with the node"
        status.phase = "Pending"
        status.reason = "NodeStopped"
        status.message = "it was stopped with the node, and starts again with it"
        status.lastExit = history.lastExit
        return .updateStatus(resource.key, uid: resource.metadata.uid, status: status.json)
      }
      if !writes.isEmpty { _ = try await store.transaction(writes) }
      next = page.continue
    } while next != nil
  }
}
