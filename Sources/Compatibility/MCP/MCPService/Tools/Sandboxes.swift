import CommonSchema
import HTTP
import JSON
import MachinesSchema
import Model

/// The tools for the life of agents and machines.
extension API {
  func create(_ arguments: JSON) async throws -> JSON {
    var spec = arguments["spec"]?.objectValue ?? [:]
    for field in ["image", "memory"] {
      guard let value = arguments[field] else { continue }
      guard spec[field] == .none || spec[field] == value else {
        throw APIError.invalid("arguments.\(field)", "differs from arguments.spec.\(field)")
      }
      spec[field] = value
    }
    return try await make(target(arguments), .object(spec))
  }

  func fork(_ arguments: JSON) async throws -> JSON {
    let (source, checkpoint) = (try target(arguments), arguments["checkpoint"]?.stringValue)
    let copy = Target(kind: source.kind, name: arguments["newName"].text)
    progress.set("forking \(source)")
    if source.isAgent {
      let from: JSON = ["agent": .string(source.name)]
      if checkpoint == nil {
        // A name that is refused must not cost the earlier checkpoint.
        try await call(.post, copy.kind.collection, [("dryRun", "true")], body: document(copy, ["from": from]))
        try await takeCheckpoint("fork", of: source)
      }
      return try await make(copy, ["from": from.with(["checkpoint": .string(checkpoint ?? "fork")])])
    }
    if let checkpoint { return try await make(copy, ["from": .string(snapshot(checkpoint, of: source).name)]) }
    // Clones do not need their snapshot once they run.
    let temporary = Target(kind: try kind(V1.MachineSnapshot.kind), name: "fork-" + randomName(byteCount: 6))
    try await make(temporary, ["machine": .string(source.name)])
    do {
      let state = try await make(copy, ["from": .string(temporary.name)])
      await discard(temporary)
      return state
    } catch {
      await discard(temporary)
      throw error
    }
  }

  func control(_ arguments: JSON) async throws -> JSON {
    let action = arguments["action"].text
    let verb = Verb(rawValue: action)
    let replicas = arguments["replicas"]
    var checkpoint = arguments["checkpoint"]
    guard checkpoint == .none || ["checkpoint", "rollback"].contains(action) else {
      throw APIError.invalid("arguments.checkpoint", "has no meaning for \(action)")
    }
    guard (replicas != .none) == (action == "scale") else {
      throw APIError.invalid("arguments.replicas", replicas == .none ? "is missing" : "has no meaning for \(action)")
    }
    let target = try await target(arguments, for: verb ?? .start)
    let isSandbox = target.isAgent || target.kind.kind == V1.Machine.kind
    progress.set("\(target): \(action)")
    // The state of a machine does not tell that a restart is still to come.
    if let verb, !isSandbox || replicas != .none || verb == .restart && !target.isAgent {
      return try await perform(verb, on: target, replicas: replicas)
    }
    guard isSandbox else {
      throw APIError.invalid("arguments.action", "is not for \(target)", accepted: "start, stop, restart, scale")
    }
    switch action {
    case "checkpoint":
      checkpoint = checkpoint ?? "last"
      try await takeCheckpoint(checkpoint.text, of: target)
    case "rollback":
      guard target.isAgent else {
        throw APIError(.invalid, "a machine cannot be rolled back; fork makes a new one from its checkpoint")
      }
      let body = JSON.null.with(["checkpoint": checkpoint])
      checkpoint = try await call(.post, target.route("rollback"), body: body)["checkpoint"]
    default:
      try await call(.post, target.route("control"), body: ["action": .string(action)])
    }
    return try await settle(target).with(["checkpoint": checkpoint])
  }

  func prompt(_ arguments: JSON) async throws -> JSON {
    let agent = Target(kind: try kind("agent"), name: arguments["name"].text)
    progress.set("\(agent) is working")
    let body: JSON = ["prompt": arguments["prompt"] ?? "", "cancelOnClose": true]
    let answer = try await call(.post, agent.route("prompts"), body: body)["answer"]
    return ["answer": .string(Excerpt(head: 32 << 10, tail: 32 << 10, of: Array(answer.text.utf8)).text)]
  }

  private func takeCheckpoint(_ name: String, of target: Target) async throws {
    if target.isAgent {
      try await call(.put, target.route("checkpoints/" + PercentCoding.encode(name)))
    } else {
      try await make(snapshot(name, of: target), ["machine": .string(target.name)])
    }
  }

  private func snapshot(_ checkpoint: String, of machine: Target) throws(APIError) -> Target {
    Target(kind: try kind(V1.MachineSnapshot.kind), name: "\(machine.name)-\(checkpoint)")
  }

  private func document(_ target: Target, _ spec: JSON) -> JSON {
    ["kind": .string(target.kind.kind), "metadata": ["name": .string(target.name)], "spec": spec]
  }

  /// Creates a resource and waits for it. After a failure or a cancellation its name is free again.
  @discardableResult
  private func make(_ target: Target, _ spec: JSON) async throws -> JSON {
    progress.set("creating \(target)")
    try await call(.post, target.kind.collection, body: document(target, spec))
    do { return try await settle(target) } catch {
      await discard(target)
      guard let error = error as? APIError, error.code == .failedPrecondition else { throw error }
      throw APIError(.invalid, error.message + "; it has been deleted again")
    }
  }

  /// In a task of its own, which is not cancelled. Its failure would hide what the caller has to tell.
  private func discard(_ target: Target) async {
    _ = await Task { try await remove(target) }.result
  }

  /// Waits until the specification is in effect. Each request waits for that up to a second.
  private func settle(_ target: Target) async throws -> JSON {
    while true {
      try Task.checkCancellation()
      let state: JSON
      do { state = try await call(.get, target.route("state")) } catch let error as APIError
        where error.code == .rateLimited
      {
        try await Task.sleep(for: .seconds(1))
        continue
      }
      let resource = V1.Resource(state)
      let status = target.isAgent ? V1.ResourceStatus(state) : resource.commonStatus
      let phase = status.phase ?? ""
      let message = status.message ?? ""
      let isObserved = target.isAgent || resource.isObserved
      if isObserved, ["Error", "Failed", "BackOff", "Degraded", "Terminating"].contains(phase) {
        throw APIError(.failedPrecondition, "\(target) is in phase \(phase): \(message)")
      }
      let isBusy = ["", "Creating", "Starting", "Stopping", "Updating"].contains(phase)
      if target.isAgent ? state["settled"] == true : isObserved && !isBusy {
        return JSON.null.with([
          "kind": .string(target.kind.singular), "name": .string(target.name), "phase": .string(phase),
          "isolation": status.json["isolation"]?.stringValue.map(JSON.string),
        ])
      }
      progress.set("\(target): \(message.isEmpty ? phase : message)")
    }
  }
}
