import AppsSchema
import CommonSchema
import ContainersSchema
import Gateway
import Governance
import JSON
import Logging
import Model
import Store
import SwarmSchema

/// Identifies one attempt at a task, for which the swarm has given a member the lease.
struct TaskLease: Hashable, Sendable {
  let initiative: UInt64
  let taskIndex: Int
  let attempt: Int

  /// The fields of the operation `renew`.
  var json: JSON { ["initiative": .count(initiative), "task": .count(taskIndex), "attempt": .count(attempt)] }

  /// Returns the fields of the operation `report`.
  func report(_ outcome: TaskOutcome) -> JSON {
    switch outcome {
    case .finished(let succeeded, let message):
      json.with(["succeeded": .bool(succeeded), "message": message.map(JSON.string)])
    case .aborted(let reason):
      json.with(["message": .string(reason)])
    }
  }
}

/// How an attempt at a task has ended.
enum TaskOutcome: Sendable, Equatable {
  /// The work has come to its end. An agent says itself whether it has succeeded.
  case finished(succeeded: Bool, message: String?)
  /// An error or the task's timeout has ended the work.
  case aborted(reason: String)
}

/// Carries out the tasks that are leased to this node's members.
struct TaskRunner: Sendable {
  /// How long a job waits after it has given up a task, so that it is not started again at once.
  private static let retryDelay = Duration.milliseconds(500)

  let key: ResourceKey
  let client: ConsensusClient
  let node: NodeAccess
  let warrants: Warrants
  let agentTurns: AgentTurns
  let jobs: Jobs
  let logger: Logger

  /// Starts a job for each task that is leased to the member. Must be called on the swarm's queue.
  func startLeasedTasks(of member: MemberView) {
    for initiative in member.state.open {
      for (index, task) in initiative.tasks.enumerated() {
        guard case .leased(member.name, _, _) = task.state else { continue }
        let lease = TaskLease(initiative: initiative.id, taskIndex: index, attempt: task.holders.count)
        jobs.start(.task(lease)) { try await carryOut(task, of: initiative, lease: lease, as: member) }
      }
    }
  }

  /// Runs the task while it renews the lease, and reports the outcome to the swarm.
  private func carryOut(_ task: SwarmTask, of initiative: Initiative, lease: TaskLease, as member: MemberView)
    async throws
  {
    let gateway = try node.gateway()
    let renewalInterval = Duration.milliseconds(member.state.charter.rules.lease / 3)
    do {
      // After a restart the member may see a lease that has long ended, so the swarm confirms it first.
      try await client.submit(.renew, lease.json, through: member)
      let outcome = try await withThrowingTaskGroup(of: TaskOutcome.self) { group in
        group.addTask { await perform(task, of: initiative, in: gateway) }
        group.addTask {
          try await Task.sleep(for: .milliseconds(task.timeout))
          let goal = task.isForAgent ? "done" : task.fields.until.rawValue
          return .aborted(reason: "not \(goal) after \(task.timeout / 1000) s")
        }
        group.addTask {
          while true {
            try await Task.sleep(for: renewalInterval)
            try await client.submit(.renew, lease.json, through: member)
          }
        }
        defer { group.cancelAll() }
        guard let first = try await group.next() else { throw CancellationError() }
        return first
      }
      try Task.checkCancellation()
      try await client.submit(.report, lease.report(outcome), through: member)
    } catch {
      // The lease runs out, or has; either way the swarm sees to the task.
      logger.debug(
        "gave up a task", ["initiative": .init(initiative.id), "task": .string(task.name), "error": .init(error)])
      try? await Task.sleep(for: Self.retryDelay)
    }
  }

  /// Does the work of a task, or has its agent do it. An error is returned as an aborted outcome.
  private func perform(_ task: SwarmTask, of initiative: Initiative, in gateway: Gateway) async -> TaskOutcome {
    do {
      if task.isForAgent { return try await agentTurns.delegate(task, of: initiative) }
      let caller = try warrants.caller(for: initiative)
      let message = try await Gateway.$approvedBy.withValue(key) { try await gateway.perform(task, by: caller) }
      return .finished(succeeded: true, message: message)
    } catch {
      return .aborted(reason: APIError(wrapping: error).message)
    }
  }
}

extension SwarmTask {
  fileprivate var fields: V1.Initiative.Spec.Task { .init(spec) }
}

extension Gateway {
  /// Authorizes and validates the documents that a task applies, and returns them as resources. It writes nothing.
  func declarations(of task: JSON, by caller: Caller) async throws -> [Resource] {
    let documents = V1.Initiative.Spec.Task(task).apply
    for document in documents.map({ V1.Manifest($0) }) {
      try authorize(.apply, kind: document.kind, name: document.metadata.name, by: caller)
    }
    return documents.isEmpty ? [] : try await checked(documents, by: caller).resources
  }

  /// Authorizes the deletions of a task, and returns the keys of their resources. It deletes nothing.
  func deletions(of task: JSON, by caller: Caller) throws -> [ResourceKey] {
    try V1.Initiative.Spec.Task(task).delete.enumerated().map { index, item in
      guard let kind = kinds[item.kind]?.kind else {
        throw APIError.invalid(
          "delete[\(index)].kind", "is not known", accepted: kinds.kinds.map(\.kind).joined(separator: ", "))
      }
      try authorize(.delete, kind: kind, name: item.name, by: caller)
      return ResourceKey(owner: caller.user, kind: kind, name: item.name)
    }
  }

  /// Deletes and applies the resources of a task, and waits for the state that its `until` asks for. It can be
  /// repeated, since a task declares a desired state.
  ///
  /// - Returns: what became of the resources.
  fileprivate func perform(_ task: SwarmTask, by caller: Caller) async throws -> String {
    let until = task.fields.until.rawValue
    let resources = try await declarations(of: task.spec, by: caller)
    try await requireVersions(of: task, declaring: resources, owner: caller.user)
    var lines: [String] = []
    for (key, item) in try zip(deletions(of: task.spec, by: caller), task.fields.delete) {
      guard let resource = try await store.find(key) else { continue }
      try await delete(key, purges: item.purge == true, by: caller)
      if until != "stored" || resources.contains(where: { $0.key == key }) { try await store.wait(for: resource) }
      lines.append("\(key.kind.lowercased()) \(key.name) deleted")
    }
    // A process that has failed permanently runs again only if it is recreated. It has no data of its own.
    for resource in resources where task.holders.count > 1 && kinds[resource.kind]?.parentKind != nil {
      guard let earlier = try await store.find(resource.key), earlier.phase == "Failed" else { continue }
      try await delete(resource.key, by: caller)
      try await store.wait(for: earlier)
    }
    for outcome in try await commit(resources.map { .apply($0) }, by: caller) {
      guard let resource = outcome.resource else { continue }
      let isWatched = until != "stored" && kinds[resource.kind]?.isOnlyStored == false
      let result =
        isWatched ? try await waitUntilSettled(resource, untilCompleted: until == "completed") : outcome.action.rawValue
      lines.append("\(resource.kind.lowercased()) \(resource.metadata.name) \(result)")
    }
    return lines.isEmpty ? "nothing to do" : lines.joined(separator: ", ")
  }

  /// Throws `conflict` if a resource no longer has the version that the task expects, unless it already is as the task
  /// would leave it.
  private func requireVersions(of task: SwarmTask, declaring resources: [Resource], owner: String) async throws {
    for expected in task.fields.expect {
      guard let key = ResourceKey(expected: expected.name, owner: owner) else {
        throw APIError.invalid("expect", "has \"\(expected.name.prefix(80))\"", accepted: "KIND/NAME")
      }
      let stored = try await store.find(key)
      let wanted = resources.first { $0.key == key }
      let isLeaving = stored.isDeleting(after: expected.value)
      // An earlier attempt may have done it. But if it is to be purged, another deletion may have left its data in the trash.
      let isDone =
        if let wanted {
          stored?.spec == wanted.spec && stored?.metadata.labels == wanted.metadata.labels
            && stored?.metadata.annotations == wanted.metadata.annotations
        } else {
          (stored == nil || isLeaving) && !task.fields.delete.isEmpty
            && (!task.fields.delete.contains { $0.purge == true && $0.name == key.name } || isLeaving)
        }
      guard isDone || stored.isVersion(expected.value) else {
        throw APIError(.conflict, "\(key.label) has changed since this was proposed; ask for it again")
      }
    }
  }

  /// Waits until a resource has left its transitional phases, and returns its phase, or a note that it was changed
  /// again. It throws if the resource has failed or was deleted.
  private func waitUntilSettled(_ resource: Resource, untilCompleted: Bool) async throws -> String {
    let generation = resource.metadata.generation
    let label = "\(resource.kind.lowercased()) \(resource.metadata.name)"
    let mustComplete = untilCompleted && [V1.Process.kind, V1.App.kind].contains(resource.kind)
    let transitionalPhases =
      ["", "Pending", "Creating", "Starting", "Updating", "Stopping", "Provisioning"]
      + (mustComplete ? ["Running", "Installed", "BackOff"] : [])
    let settled = try await store.wait(for: resource) { current in
      let isUpdated = current.commonStatus.conditions[type: "Updated"]?.isTrue != false
      if current.metadata.generation > generation { return true }
      guard current.observedGeneration == generation, !transitionalPhases.contains(current.phase ?? "") else {
        return false
      }
      return isUpdated || current.phase != "Running"
    }
    guard let settled, !settled.isDeleting else {
      throw APIError(.failedPrecondition, "\(label) was deleted meanwhile")
    }
    // Another attempt would undo the later change.
    guard settled.metadata.generation == generation else { return "changed again meanwhile" }
    guard ["Failed", "BackOff", "Degraded", "Error"].contains(settled.phase) else { return settled.phase ?? "" }
    let reason = settled.commonStatus.message ?? Typed<V1.Process>(settled)?.status.lastExit?.message
    throw APIError(.failedPrecondition, "\(label) is \(settled.phase ?? "")" + (reason.map { ": \($0)" } ?? ""))
  }
}
