import Async
import CommonSchema
import HTTP
import JSON
import Model
import Store
import Synchronization

/// Finding, listing and controlling workloads of any kind by name.
extension API {
  private static let controlTimeout = Duration.seconds(120)
  /// The phases in which a workload is still changing. They include `Degraded`, which a deployment has while further
  /// replicas start.
  private static let busyPhases = [
    "Pending", "Creating", "Starting", "Stopping", "Updating", "Progressing", "Degraded",
  ]

  /// Returns the resource that a tool's arguments name. Without `kind`, the API looks up the name among the kinds that
  /// support the verb.
  func target(_ arguments: JSON, for verb: Verb) async throws -> Target {
    guard arguments["kind"] == .none else { return try target(arguments) }
    let name = arguments["name"].text
    let match = try await find(name, for: verb)
    if !match.several, let part = match.parts.first { return Target(kind: try kind(part.kind), name: part.name) }
    let workloadKind = try kind(match.kind)
    let container = match.name + "/" + ResourceName.leaf(name)
    let isKindAndName =
      name.split(separator: "/").count == 2 && kinds[String(name.prefix { $0 != "/" })]?.kind == workloadKind.kind
    let namesContainer = verb != .events && !isKindAndName && ("/" + name).hasSuffix("/" + container)
    return Target(kind: workloadKind, name: namesContainer ? container : match.name)
  }

  /// Asks the API which workload a name refers to.
  func find(_ name: String, kind: String? = nil, for verb: Verb) async throws -> V1.WorkloadMatch {
    let query = [("verb", verb.rawValue)] + (kind.map { [("kind", $0)] } ?? [])
    return V1.WorkloadMatch(try await call(.get, "/v1/workloads/" + PercentCoding.encode(name), query))
  }

  /// Returns one page of workloads. The cursor is an offset into the list.
  func listWorkloads(_ arguments: JSON) async throws -> JSON {
    guard let start = UInt32(arguments["cursor"]?.stringValue ?? "0").map({ Int($0) }) else {
      throw APIError.invalid("arguments.cursor", "is not valid", accepted: "nextCursor of the previous page")
    }
    let query: Query = arguments["selector"]?.stringValue.map { [("selector", $0)] } ?? []
    let rows = V1.WorkloadList(try await call(.get, "/v1/workloads", query)).items
    let end = start + API.pageSize
    return JSON.null.with([
      "items": Array(rows.dropFirst(start).prefix(API.pageSize)).json,
      "nextCursor": end < rows.count ? .string(String(end)) : .none,
    ])
  }

  /// Starts, stops, restarts or scales a workload, and returns its resulting phase.
  func perform(_ verb: Verb, on target: Target, replicas: JSON?) async throws -> JSON {
    let body = JSON.null.with(["replicas": replicas, "action": replicas == .none ? .string(verb.rawValue) : .none])
    var changed: [(part: V1.WorkloadPart, response: V1.Resource)] = []
    for part in try await find(target.name, kind: target.kind.kind, for: verb).parts {
      changed.append((part, V1.Resource(try await call(.post, part.route, body: body))))
    }
    let deadline = ContinuousClock.now + API.controlTimeout
    var phase = ""
    for (part, response) in changed { phase = try await outcome(of: verb, part, after: response, deadline) }
    return ["kind": .string(target.kind.singular), "name": .string(target.name), "phase": .string(phase)]
  }

  /// Waits until a request has had its effect, or until the deadline.
  ///
  /// - Parameter response: The API's response to the request. It is the resource before the change, or the kind's own
  ///   state after it.
  /// - Returns: The last phase that was seen.
  private func outcome(
    of verb: Verb, _ part: V1.WorkloadPart, after response: V1.Resource, _ deadline: ContinuousClock.Instant
  ) async throws -> String {
    /// Returns the status fields that differ between two runs of a workload.
    @Sendable func runIdentity(_ resource: V1.Resource) -> [JSON?] {
      ["phase", "pid", "startedAt", "finishedAt", "restartCount"].map { resource.status[$0] }
    }
    let hasEnded = ["Completed", "Failed"].contains(response.commonStatus.phase)
    // These kinds restart after the response and keep their generation, so only their status shows the new run.
    let kinds = ["Process", "Deployment", "Pod"] + (verb == .restart ? ["Machine"] : [])
    let startsAgain = verb == .restart || (verb == .start && hasEnded)
    let expectsNewRun = kinds.contains(part.kind) && response.isObserved && startsAgain
    let latest = Mutex("Pending")
    @Sendable func isDone() async throws -> Bool {
      let resource = V1.Resource(try await call(.get, part.path))
      let status = resource.commonStatus
      let phase = status.phase ?? "Pending"
      latest.withLock { $0 = phase }
      progress.set("\(part.name): \(status.message ?? phase)")
      let isCurrent = resource.isObserved && !(expectsNewRun && runIdentity(resource) == runIdentity(response))
      if isCurrent, verb != .stop, ["Failed", "Error", "BackOff"].contains(phase) || status.reason == "RolledBack" {
        throw APIError(
          .failedPrecondition, "\(part.kind.lowercased()) \(part.name) is in phase \(phase): \(status.message ?? "")")
      }
      let isLagging = verb == .stop ? phase == "Running" : status.conditions[type: "Updated"]?.isTrue == false
      return isCurrent && !isLagging && !API.busyPhases.contains(phase)
    }
    let filter = ChangeFilter(kind: part.kind, owner: try owner, name: part.name)
    _ = try await withTimeout(max(deadline - .now, .seconds(1))) { try await store.wait(on: filter, until: isDone) }
    return latest.withLock { $0 }
  }
}
