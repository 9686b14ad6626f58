import Async
import CommonSchema
import HTTP
import JSON
import Model
import Store
import Synchronization

/// Workloads of any kind, by their names.
extension API {
  private static let controlTime = Duration.seconds(120)
  /// A deployment is degraded while further replicas start.
  private static let busyPhases = [
    "Pending", "Creating", "Starting", "Stopping", "Updating", "Progressing", "Degraded",
  ]

  /// What the arguments stand for. Without `kind`, the API finds the name among the kinds that have the verb.
  func target(_ arguments: JSON, for verb: Verb) async throws -> Target {
    guard arguments["kind"] == .none else { return try target(arguments) }
    let word = arguments["name"].text
    let match = try await find(word, for: verb)
    if !match.several, let part = match.parts.first { return Target(kind: try kind(part.kind), name: part.name) }
    let whole = try kind(match.kind)
    let container = match.name + "/" + ResourceName.leaf(word)
    let isWhole = word.split(separator: "/").count == 2 && kinds[String(word.prefix { $0 != "/" })]?.kind == whole.kind
    let namesContainer = verb != .events && !isWhole && ("/" + word).hasSuffix("/" + container)
    return Target(kind: whole, name: namesContainer ? container : match.name)
  }

  func find(_ word: String, kind: String? = nil, for verb: Verb) async throws -> V1.WorkloadMatch {
    let query = [("verb", verb.rawValue)] + (kind.map { [("kind", $0)] } ?? [])
    return V1.WorkloadMatch(try await call(.get, "/v1/workloads/" + PercentCoding.encode(word), query))
  }

  /// One page of them. The cursor is a position in the list.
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

  /// Starts, stops, restarts or scales, and returns the phase that follows.
  func perform(_ verb: Verb, on target: Target, replicas: JSON?) async throws -> JSON {
    let body = JSON.null.with(["replicas": replicas, "action": replicas == .none ? .string(verb.rawValue) : .none])
    var changed: [(part: V1.WorkloadPart, answer: V1.Resource)] = []
    for part in try await find(target.name, kind: target.kind.kind, for: verb).parts {
      changed.append((part, V1.Resource(try await call(.post, part.route, body: body))))
    }
    let deadline = ContinuousClock.now + API.controlTime
    var phase = ""
    for (part, answer) in changed { phase = try await outcome(of: verb, part, after: answer, deadline) }
    return ["kind": .string(target.kind.singular), "name": .string(target.name), "phase": .string(phase)]
  }

  /// Waits until a request has had its effect, or until the deadline.
  ///
  /// - Parameter answer: the response to the request: the resource before the change, or the state of its kind after it.
  /// - Returns: the phase.
  private func outcome(
    of verb: Verb, _ part: V1.WorkloadPart, after answer: V1.Resource, _ deadline: ContinuousClock.Instant
  ) async throws -> String {
    @Sendable func run(_ resource: V1.Resource) -> [JSON?] {
      ["phase", "pid", "startedAt", "finishedAt", "restartCount"].map { resource.status[$0] }
    }
    let hasEnded = ["Completed", "Failed"].contains(answer.commonStatus.phase)
    // These restart after the response, and keep their generation.
    let kinds = ["Process", "Deployment", "Pod"] + (verb == .restart ? ["Machine"] : [])
    let runsAgain = kinds.contains(part.kind) && answer.isObserved && (verb == .restart || verb == .start && hasEnded)
    let latest = Mutex("Pending")
    @Sendable func isDone() async throws -> Bool {
      let now = V1.Resource(try await call(.get, part.path))
      let status = now.commonStatus
      let phase = status.phase ?? "Pending"
      latest.withLock { $0 = phase }
      progress.set("\(part.name): \(status.message ?? phase)")
      let isCurrent = now.isObserved && !(runsAgain && run(now) == run(answer))
      if isCurrent, verb != .stop, ["Failed", "Error", "BackOff"].contains(phase) || status.reason == "RolledBack" {
        throw APIError(
          .failedPrecondition, "\(part.kind.lowercased()) \(part.name) is in phase \(phase): \(status.message ?? "")")
      }
      let isBehind = verb == .stop ? phase == "Running" : status.conditions[type: "Updated"]?.isTrue == false
      return isCurrent && !isBehind && !API.busyPhases.contains(phase)
    }
    let filter = ChangeFilter(kind: part.kind, owner: try owner, name: part.name)
    _ = try await atMost(max(deadline - .now, .seconds(1))) { try await store.wait(on: filter, until: isDone) }
    return latest.withLock { $0 }
  }
}
