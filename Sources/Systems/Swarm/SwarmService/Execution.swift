import AppsSchema
import CommonSchema
import ContainersSchema
import Gateway
import Glibc
import Governance
import JSON
import Model
import Store
import SwarmSchema
import Telemetry

/// Carries out the tasks that are leased to this node's members.
extension LocalSwarm {
  func startJobs(of member: View) {
    for initiative in member.state.open {
      for (number, task) in initiative.tasks.enumerated() {
        guard case .leased(member.name, _, _) = task.state else { continue }
        let lease: JSON = [
          "initiative": .count(initiative.id), "task": .count(number), "attempt": .count(task.holders.count),
        ]
        run("task \(initiative.id)/\(number)/\(task.holders.count)") {
          try await self.carryOut(task, of: initiative, lease: lease, as: member)
        }
      }
    }
    startValidators(of: member)
    startTurns(of: member)
    startReportingLoad(of: member)
  }

  private func startReportingLoad(of member: View) {
    let isDue = loadsReportedAt[member.name].map { .now - $0 >= .milliseconds(NodeLoad.interval) } ?? true
    run("load of \(member.name)", if: member.state.needsLoads && isDue && member.canDecide) {
      try await self.reportLoad(of: member)
    }
  }

  func reportLoad(of member: View) async throws {
    guard let usage = HostUsage.current() else { throw APIError(.unavailable, "/proc cannot be read") }
    let idle = Double(sysconf(Int32(_SC_NPROCESSORS_ONLN))) - usage.load[0]
    let free: JSON = ["memory": .integer(usage.memoryAvailableBytes), "cpu": .count(Int(max(0, idle) * 1000))]
    try await submit(.load, free, through: member)
    loadsReportedAt[member.name] = .now
  }

  private func carryOut(_ task: SwarmTask, of initiative: Initiative, lease: JSON, as member: View) async throws {
    let gateway = try gateway()
    let renewal = Duration.milliseconds(member.state.charter.rules.lease / 3)
    do {
      // After a restart the member may see a lease that has long ended, so the swarm confirms it first.
      try await submit(.renew, lease, through: member)
      let report = try await withThrowingTaskGroup(of: JSON.self) { [key] group in
        group.addTask {
          do {
            if task.isForAgent { return try await self.delegate(task, of: initiative) }
            let caller = try await self.caller(for: initiative)
            let message = try await Gateway.$approvedBy.withValue(key) { try await gateway.perform(task, by: caller) }
            return ["succeeded": true, "message": .string(message)]
          } catch { return ["message": .string(APIError(wrapping: error).message)] }
        }
        group.addTask {
          try await Task.sleep(for: .milliseconds(task.timeout))
          return [
            "message": .string(
              "not \(task.isForAgent ? "done" : task.fields.until.rawValue) after \(task.timeout / 1000) s")
          ]
        }
        group.addTask {
          while true {
            try await Task.sleep(for: renewal)
            try await self.submit(.renew, lease, through: member)
          }
        }
        defer { group.cancelAll() }
        return try await group.next() ?? [:]
      }
      try Task.checkCancellation()
      try await submit(
        .report, lease.with(["succeeded": report["succeeded"], "message": report["message"]]), through: member)
    } catch {
      // The lease runs out, or has; either way the swarm sees to the task.
      logger.debug(
        "gave up a task", ["initiative": .init(initiative.id), "task": .string(task.name), "error": .init(error)])
      try? await Task.sleep(for: .milliseconds(500))
    }
  }
}

extension SwarmTask {
  fileprivate var fields: V1.Initiative.Spec.Task { .init(spec) }
}

extension Gateway {
  func declarations(of task: JSON, by caller: Caller) async throws -> [Resource] {
    let documents = V1.Initiative.Spec.Task(task).apply
    for document in documents.map({ V1.Manifest($0) }) {
      try authorize(.apply, kind: document.kind, name: document.metadata.name, by: caller)
    }
    return documents.isEmpty ? [] : try await checked(documents, by: caller).resources
  }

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

  /// Can be repeated, since a task says what is to be, not what to do.
  ///
  /// - Returns: what became of the resources.
  fileprivate func perform(_ task: SwarmTask, by caller: Caller) async throws -> String {
    let (until, resources) = (task.fields.until.rawValue, try await declarations(of: task.spec, by: caller))
    try await requireVersions(of: task, declaring: resources, owner: caller.user)
    var lines: [String] = []
    for (key, item) in try zip(deletions(of: task.spec, by: caller), task.fields.delete) {
      guard let resource = try await present(key) else { continue }
      try await delete(key, purges: item.purge == true, by: caller)
      if until != "stored" || resources.contains(where: { $0.key == key }) { try await store.wait(for: resource) }
      lines.append("\(key.kind.lowercased()) \(key.name) deleted")
    }
    // A process that has failed for good runs again only if it is declared anew. It has no data of its own.
    for resource in resources where task.holders.count > 1 && kinds[resource.kind]?.parentKind != nil {
      guard let earlier = try await present(resource.key), earlier.phase == "Failed" else { continue }
      try await delete(resource.key, by: caller)
      try await store.wait(for: earlier)
    }
    for outcome in try await commit(resources.map { .apply($0) }, by: caller) {
      guard let resource = outcome.resource else { continue }
      let isWatched = until != "stored" && kinds[resource.kind]?.isOnlyStored == false
      let result = isWatched ? try await watch(resource, untilCompleted: until == "completed") : outcome.action.rawValue
      lines.append("\(resource.kind.lowercased()) \(resource.metadata.name) \(result)")
    }
    return lines.isEmpty ? "nothing to do" : lines.joined(separator: ", ")
  }

  private func requireVersions(of task: SwarmTask, declaring resources: [Resource], owner: String) async throws {
    for expected in task.fields.expect {
      guard let key = ResourceKey(expected: expected.name, owner: owner) else {
        throw APIError.invalid("expect", "has \"\(expected.name.prefix(80))\"", accepted: "KIND/NAME")
      }
      let (now, wanted) = (try await present(key), resources.first { $0.key == key })
      let isLeaving = now.isDeleting(after: expected.value)
      // An earlier attempt may have done it. But if it is to be purged, another deletion may have left its data in the trash.
      let isDone =
        if let wanted {
          now?.spec == wanted.spec && now?.metadata.labels == wanted.metadata.labels
            && now?.metadata.annotations == wanted.metadata.annotations
        } else {
          (now == nil || isLeaving) && !task.fields.delete.isEmpty
            && (!task.fields.delete.contains { $0.purge == true && $0.name == key.name } || isLeaving)
        }
      guard isDone || now.isVersion(expected.value) else {
        throw APIError(.conflict, "\(key.label) has changed since this was proposed; ask for it again")
      }
    }
  }

  private func watch(_ resource: Resource, untilCompleted: Bool) async throws -> String {
    let (generation, label) = (resource.metadata.generation, "\(resource.kind.lowercased()) \(resource.metadata.name)")
    let passing =
      ["", "Pending", "Creating", "Starting", "Updating", "Stopping", "Provisioning"]
      + (untilCompleted && [V1.Process.kind, V1.App.kind].contains(resource.kind)
        ? ["Running", "Installed", "BackOff"] : [])
    let now = try await store.wait(for: resource) { now in
      let isUpdated = now.commonStatus.conditions[type: "Updated"]?.isTrue != false
      return now.metadata.generation > generation
        || now.observedGeneration == generation && !passing.contains(now.phase ?? "")
          && (isUpdated || now.phase != "Running")
    }
    guard let now, !now.isDeleting else { throw APIError(.failedPrecondition, "\(label) was deleted meanwhile") }
    // Another attempt would undo the later change.
    guard now.metadata.generation == generation else { return "changed again meanwhile" }
    guard ["Failed", "BackOff", "Degraded", "Error"].contains(now.phase) else { return now.phase ?? "" }
    let reason = now.commonStatus.message ?? now.processStatus.lastExit?.message
    throw APIError(.failedPrecondition, "\(label) is \(now.phase ?? "")" + (reason.map { ": \($0)" } ?? ""))
  }
}
