import Async
import ClusterAPI
import ClusterSchema
import CommonSchema
import Control
import JSON
import Logging
import Model
import Store

/// The shell around ``SchedulerCore``: follows the store, and carries out its steps. Runs on the leader.
public actor Scheduler {
  private static let writesAtOnceMax = 128
  private static let movesAtOnceMax = 4
  private static let movedTogetherMax = 200
  private static let moveRetryDelay = Duration.seconds(10)
  private static let writeRetryDelay = Duration.milliseconds(300)
  /// Bounds how often the statuses of nodes are written.
  private static let reportPause = Duration.milliseconds(250)

  private let store: ResourceStore
  private let controller: Controller
  private let kinds: KindRegistry
  private let leader: String
  private let mover: any Mover
  private let logger = Logger("scheduler")
  private var core: SchedulerCore
  private var pendingDeletions = PendingDeletions()
  private var writes: ArraySlice<SchedulerCore.Step> = []
  private var moves: [String: [SchedulerCore.Step]] = [:]
  private var (writeCount, moveCount) = (0, 0)
  /// The feed, the timer and finished steps all say here that there may be something to do.
  private var rounds = WorkQueue<Never>()
  /// Every change of the core is followed by a round.
  private let roundCount = Monitor(0)

  /// - Parameter leader: the name of this node.
  public init(store: ResourceStore, controller: Controller, kinds: KindRegistry, leader: String, mover: any Mover) {
    (self.store, self.controller, self.kinds, self.leader, self.mover) = (store, controller, kinds, leader, mover)
    core = SchedulerCore(kinds: kinds, leader: leader, at: .now())
  }

  /// Returns when the task is cancelled.
  public func run() async {
    let startedAt = Timestamp.now()
    var work: [Task<Void, Never>] = []
    await store.follow(logger: logger) {
      await end(exchange(&work, with: []))
      core = SchedulerCore(kinds: kinds, leader: leader, at: startedAt)
      (writes, moves, writeCount, moveCount) = ([], [:], 0, 0)
      for kind in kinds.kinds {
        // They are neither placed nor make anything, and may be large.
        if case .withUsers = kind.site, kind.keepsUsersTogether == nil { continue }
        for resource in try await store.sharedList(kind: kind.kind) { core.take(resource, at: .now()) }
      }
      work = [Task { await self.decide() }, Task { try? await self.keepReporting() }]
    } take: { changes in
      for change in changes { core.take(change.resource, isRemoved: change.type == .deleted, at: .now()) }
      // The parts of one transaction are placed together, so all that is there is read first.
      if changes.last?.revision == store.revision || changes.count < StoreLimits.logChunkChangesMax { rounds.wake() }
    }
    await end(work)
  }

  private func end(_ work: [Task<Void, Never>]) async {
    for task in work { task.cancel() }
    for task in work { await task.value }
  }

  private func decide() async {
    rounds = WorkQueue()
    rounds.wake()
    await withDiscardingTaskGroup { tasks in
      var nodeChanges = core.nodeChanges
      await rounds.run { _ in
        if exchange(&nodeChanges, with: core.nodeChanges) != core.nodeChanges {
          for step in exchange(&moves, with: [:]).values.joined() { core.finish(step) }
        }
        for step in core.plan(at: .now()) {
          if case .move(let node) = step.action { moves[node, default: []].append(step) } else { writes.append(step) }
        }
        while writeCount < Self.writesAtOnceMax, let step = writes.popFirst() {
          writeCount += 1
          tasks.addTask { await self.carryOut(step) }
        }
        while moveCount < Self.movesAtOnceMax, let (node, steps) = nextMoves() {
          moveCount += 1
          tasks.addTask { await self.carryOut(steps, to: node) }
        }
        roundCount.update { $0 += 1 }
        return core.wakeAt.map { max(.zero, $0 - .now()) }
      }
    }
  }

  /// Has the replicas replaced that would get a better node now.
  public func spread(isDryRun: Bool) async throws -> V1.ClusterSpread {
    let replicas = core.misplaced
    for replica in replicas where !isDryRun && !replica.isLeaving {
      guard await write(.init(action: .replace, workloads: [replica])) else {
        throw APIError(.unavailable, "\(replica.description) has just changed; try again", retryAfterSeconds: 1)
      }
    }
    rounds.wake()
    return V1.ClusterSpread(
      items: replicas.map { .init(owner: $0.key.owner, name: $0.key.name, node: $0.node ?? "", leaving: $0.isLeaving) })
  }

  /// Returns the replicas that a drain of the node would stop before their successors start.
  public func downtime(ofDraining node: String) throws(APIError) -> V1.NodeDowntime {
    guard roundCount.value > 0 else {
      throw APIError(.unavailable, "the leader is still reading the resources", retryAfterSeconds: 1)
    }
    let replicas = core.inventory.downtime(ofDraining: node)
    return V1.NodeDowntime(
      items: replicas.map { .init(owner: $0.replica.owner, name: $0.replica.name, reason: $0.reason) })
  }

  // MARK: Steps

  private func carryOut(_ step: SchedulerCore.Step) async {
    _ = await write(step)
    writeCount -= 1
    rounds.wake()
  }

  /// - Returns: whether all of it is stored.
  private func write(_ step: SchedulerCore.Step) async -> Bool {
    do throws(StoreError) {
      var rest = step.workloads[...]
      while !rest.isEmpty {
        let part = rest.prefix(StoreLimits.batchWritesMax - 1)
        rest = rest.dropFirst(part.count)
        for outcome in try await commit(step.action, part) {
          core.take(outcome, at: .now())
        }
      }
      if step.action == .release { pendingDeletions.add(step.workloads, at: .now()) }
      await record(step)
      if case .markUnknown = step.action {
        // A control plane that reaches the store but not the leader writes its own statuses back.
        core.finish(step, retryAt: .now() + SchedulerCore.unknownAfter)
      } else {
        core.finish(step)
      }
      return true
    } catch {
      switch error {
      case .conflict, .notFound, .replaced: break
      default: logger.error("cannot place resources", ["error": .init(error)])
      }
      core.finish(step, retryAt: .now() + Self.writeRetryDelay)
      return false
    }
  }

  /// A write to etcd that has timed out may still be made. A halted source must not run again before that is known.
  private func commit(_ action: SchedulerCore.Step.Action, _ workloads: ArraySlice<Workload>) async throws(StoreError)
    -> [WriteOutcome]
  {
    while true {
      do { return try await store.transaction(try await writes(action, workloads)) } catch {
        guard case .move = action, case .unavailable = error,
          (try? await Task.sleep(for: Self.writeRetryDelay)) != nil
        else { throw error }
      }
    }
  }

  private func writes(_ action: SchedulerCore.Step.Action, _ workloads: ArraySlice<Workload>) async throws(StoreError)
    -> [Write]
  {
    var writes: [Write] = []
    if case .markUnknown(let name, _, _) = action, let node = try await store.find(NodeRecord.key(name)) {
      // A node that is back has reported everything, and would not do so again.
      if NodeRecord(node).isConnected, !node.isDeleting { throw .conflict(node.key, expected: 0, current: 0) }
      writes.append(.require(node.key, revision: node.metadata.revision))
    }
    // The lists at the start are of different moments.
    if case .delete(let outer) = action { writes.append(.require(outer, revision: 0)) }
    for workload in workloads {
      guard let resource = try await store.find(workload.key), resource.metadata.uid == workload.uid else { continue }
      writes.append(action.write(resource, at: .now()))
    }
    return writes
  }

  private func record(_ step: SchedulerCore.Step) async {
    guard let first = step.workloads.first else { return }
    if case .place(let node) = step.action { await warnOfDataLeftBehind(by: step, placedOn: node) }
    let (reason, message, isWarning): (String, String, Bool)
    switch (step.action, first.node) {
    case (.place(let node), let old?):
      (reason, message, isWarning) = ("Moved", "recreated on \(node), was on \(old)", false)
    case (.move(let node), let old?):
      (reason, message, isWarning) = (
        "Moved",
        "from \(old) to \(node)" + (step.workloads.contains(where: \.needs.keepsData) ? ", with its data" : ""), false
      )
    case (.replace, let old?):
      (reason, message, isWarning) = ("Leaving", "it is replaced, since it must leave \(old)", false)
    case (.markUnschedulable(let why), _): (reason, message, isWarning) = ("Unschedulable", why, true)
    default: return
    }
    await controller.keep(
      EventRecord(
        at: .now(), key: first.key, workload: first.uid, isWarning: isWarning, reason: reason, message: message))
  }

  /// Records a warning for each workload of a step whose data stays on the lost node that it leaves.
  private func warnOfDataLeftBehind(by step: SchedulerCore.Step, placedOn node: String) async {
    for workload in step.workloads where workload.needs.keepsData {
      guard let old = workload.node else { continue }
      await controller.keep(
        EventRecord(
          at: .now(), key: workload.key, workload: workload.uid, isWarning: true, reason: "DataLeftBehind",
          message: "it starts on \(node) without any data that it had on \(old)"))
    }
  }

  private func nextMoves() -> (node: String, steps: [SchedulerCore.Step])? {
    guard let (node, waiting) = moves.max(by: { $0.value.count < $1.value.count }) else { return nil }
    var count = 0
    let steps = waiting.prefix { step in
      defer { count += step.workloads.count }
      return count < Self.movedTogetherMax
    }
    moves[node] = steps.count == waiting.count ? nil : Array(waiting.dropFirst(steps.count))
    return (node, Array(steps))
  }

  private func carryOut(_ steps: [SchedulerCore.Step], to node: String) async {
    await move(steps[...], to: node)
    moveCount -= 1
    rounds.wake()
  }

  private func move(_ steps: ArraySlice<SchedulerCore.Step>, to node: String) async {
    var resources: [ResourceKey: Resource] = [:]
    func present(_ steps: some Sequence<SchedulerCore.Step>) -> [Resource] {
      steps.flatMap(\.workloads).compactMap { resources[$0.key] }
    }
    do {
      for workload in steps.flatMap(\.workloads) { resources[workload.key] = try await store.find(workload.key) }
      try await mover.prepare(present(steps), for: node)
    } catch {
      await mover.abandon(present(steps))
      guard steps.count == 1 || Task.isCancelled else {
        // One that cannot move must not hold the others back.
        await move(steps.prefix(steps.count / 2), to: node)
        return await move(steps.dropFirst(steps.count / 2), to: node)
      }
      let problem = "cannot move to \(node): \((error as? APIError)?.message ?? "\(error)")"
      for step in steps { core.finish(step, retryAt: .now() + Self.moveRetryDelay, problem: problem) }
      for first in present(steps).prefix(1) {
        await controller.keep(
          EventRecord(
            at: .now(), key: first.key, workload: first.metadata.uid, isWarning: true, reason: "CannotMove",
            message: problem))
      }
      return
    }
    await withDiscardingTaskGroup { [mover] tasks in
      for step in steps {
        let resources = present([step])
        tasks.addTask { if await !self.write(step), !Task.isCancelled { await mover.abandon(resources) } }
      }
    }
  }

  // MARK: Nodes

  private func keepReporting() async throws {
    while true {
      let seen = roundCount.value
      var hasFailed = false
      for (name, fields) in core.reports {
        do throws(StoreError) {
          let node = try await store.get(V1.Node.self, NodeRecord.key(name))
          var fields = fields
          if node.isDeleting {
            try await store.removeFinalizer(node.key, KindDefinition.nodeFinalizer, uid: node.metadata.uid)
          } else if core.inventory.nodes[name]?.offer == Candidate.Offer(NodeRecord(node)) {
            fields.observedGeneration = node.metadata.generation
            if let refusal = node.status.refusal { fields.message = refusal }
            fields[.pendingDeletions] = .some(pendingDeletions.entries(of: node)?.json ?? .null)
            if fields.changes(node) {
              try await store.report(fields, ofNode: name)
            }
          }
        } catch .notFound {
          continue
        } catch {
          logger.error("cannot write status", ["node": .string(name), "error": .init(error)])
          hasFailed = true
        }
      }
      try await Task.sleep(for: Self.reportPause)
      if !hasFailed { try await roundCount.wait { $0 != seen } }
    }
  }
}

extension SchedulerCore.Step.Action {
  func write(_ resource: Resource, at now: Timestamp) -> Write {
    let (key, uid, revision) = (resource.key, resource.metadata.uid, resource.metadata.revision)
    func unready(_ phase: String, _ reason: String, _ message: String) -> JSON {
      var status = resource.commonStatus
      status.phase = phase
      status.reason = reason
      status.message = message
      status.conditions.set("Ready", false, reason: reason, message: message, at: now)
      return status.json
    }
    switch self {
    case .place(let node):
      let status: JSON = resource.hasEnded ? resource.status : resource.lostRun(at: now) ?? ["phase": "Pending"]
      return .place(key, uid: uid, expected: revision, node: node, status: status)
    case .move(let node):
      // The source may not have reported yet that it has halted it.
      let isFinal = Hold.isFinal(resource.status)
      let status = isFinal ? resource.status : unready("Pending", "Moving", "it is moving to node \(node)")
      return .place(key, uid: uid, node: node, status: status)
    case .replace, .stay:
      var marked = resource
      marked.metadata.isLeaving = self == .replace
      return .update(marked, expected: revision)
    case .release: return .discard(key, uid: uid)
    case .delete: return .delete(key, uid: uid)
    case .markUnschedulable(let message):
      let status = V1.ResourceStatus(
        phase: "Pending", observedGeneration: resource.metadata.generation, reason: "Unschedulable", message: message
      ).json
      return .updateStatus(key, uid: uid, expected: revision, status: status)
    case .markUnknown(_, let isRemoved, let message):
      guard !resource.hasEnded else { return .require(key, revision: revision) }
      let lost: JSON? = isRemoved ? resource.lostRun(at: now) : .none
      let status: JSON = lost ?? unready("Unknown", "NodeUnreachable", message)
      return .updateStatus(key, uid: uid, expected: revision, status: status)
    }
  }
}
