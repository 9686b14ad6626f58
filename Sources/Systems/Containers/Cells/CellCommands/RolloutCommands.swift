import Arguments
import Client
import CommonSchema
import ContainersSchema
import Glibc
import JSON
import Model

/// `aether rollout`
enum RolloutCommands {
  static let rollout = Command(
    "rollout", "Manage the rolling updates of a deployment or pod", subcommands: [status, history, undo])

  private static let operand = Operand(
    "NAME", "a deployment or pod, such as web", completion: .dynamic("workloads:scale"))

  /// Returns the deployment or pod that the operand names, and the client that found it.
  private static func target(_ arguments: ParsedArguments) async throws -> (V1.WorkloadPart, APIClient) {
    let client = try APIClient(arguments)
    let word = arguments.operand("NAME") ?? ""
    do {
      let match = try await client.workload(word, for: .restart)
      if let workload = match.parts.first, workload.hasReplicas { return (workload, client) }
    } catch let error as APIError where error.code == .notFound {}
    throw APIError(.notFound, "there is no deployment or pod \(word)")
  }

  private static let status = Command(
    "status", "Wait until the latest revision is running, and fail if it was rolled back",
    options: [
      .value(
        "timeout", nil, "TIME", "How long to wait; for a firmware rollout, the default is 24h instead", default: "10m"),
      .json,
    ], operands: [operand]
  ) { arguments in
    let deadline = try Waiting.deadline(arguments)
    let (target, client) = try await Self.target(arguments)
    let result = try await follow(target, after: nil, client, deadline)
    try Output.write(try await client.call("GET", target.path), arguments, or: result + "\n")
    return 0
  }

  private static let history = Command("history", "List recent revisions", options: [.json], operands: [operand]) {
    arguments in
    let (target, client) = try await Self.target(arguments)
    let status = try await client.resource(target.path).replicatedStatus
    var table = Table(["REVISION", "CREATED", "OUTCOME", "CAUSE", "IMAGES"])
    for revision in status.history {
      table.add([
        "\(revision.revision)\(revision.revision == status.revision ? " (current)" : "")", "\(revision.createdAt)",
        "\(revision.outcome)", Readable.whole(revision.cause + (revision.message.map { "; " + $0 } ?? "")),
        Readable.line(revision.images.map(title).joined(separator: ", ")),
      ])
    }
    try Output.write(
      JSON.null.with(["revision": status.revision.map(JSON.integer), "items": status.history.json]), arguments,
      or: table.text)
    return 0
  }

  /// Returns the name of an image with the start of its digest, such as `web:1.4 (sha256:0123456789ab)`.
  private static func title(ofImage image: (name: String, value: String)) -> String {
    "\(image.name.prefix { $0 != "@" }) (\(image.value.prefix("sha256:".count + 12)))"
  }

  private static let undo = Command(
    "undo", "Roll back to an earlier revision, with its images",
    discussion:
      "Secrets and configs keep their current values. Applying the manifest again overrides the rollback.",
    options: [.value("to", nil, "REVISION", "Revision to roll back to [default: the latest complete one that differs]")]
      + ControlCommands.waitOptions, operands: [operand]
  ) { arguments in
    let deadline = try Waiting.deadline(arguments)
    let (target, client) = try await Self.target(arguments)
    let number = try arguments.value("to").map { text in
      guard let number = Int64(text) else {
        throw UsageError("--to is \"\(text)\"; accepted: a revision such as 3", path: arguments.path)
      }
      return number
    }
    let undo = try RevisionUndo(Resource(json: await client.call("GET", target.path)), to: number)
    _ = try await client.call("PUT", target.path, body: undo.resource.json.with(["status": .none]))
    try Output.write("\(target) returns to revision \(undo.revision)\n")
    if !arguments.flag("no-wait") { try Output.write(try await follow(target, after: nil, client, deadline) + "\n") }
    return 0
  }

  /// Prints the progress on standard error until the deployment or pod runs, has completed or is stopped.
  ///
  /// - Parameter earlier: The deployment as it was before a change. If given, a newer revision must have begun.
  /// - Returns: A sentence about the result.
  @discardableResult
  static func follow(
    _ deployment: V1.WorkloadPart, after earlier: V1.Resource?, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws -> String {
    func latest(_ resource: V1.Resource) -> Int64? { resource.replicatedStatus.history.last?.revision }
    var shown = ""
    var result = ""
    try await Waiting.poll(deadline) {
      let now = try await client.resource(deployment.path)
      let status = now.commonStatus
      let revision = now.replicatedStatus.revision ?? 0
      let message = "\(deployment): " + Readable.whole(status.message ?? "pending")
      let isStarted = earlier?.isObserved == false
      guard now.isObserved, isStarted || earlier.map({ latest($0) != latest(now) }) ?? true else {
        return (false, message)
      }
      switch status.phase {
      case "Running": result = "runs revision \(revision)"
      case "Completed": result = "has completed revision \(revision)"
      case "Stopped": result = "is stopped"
      case _ where status.reason == "RolledBack" || status.phase == "Failed":
        throw APIError(.failedPrecondition, message)
      default: if message != shown { try Output.write(message + "\n", to: STDERR_FILENO) }
      }
      shown = message
      return (!result.isEmpty, message)
    }
    return "\(deployment) \(result)"
  }
}

extension V1.Resource {
  /// The status of a deployment or pod.
  fileprivate var replicatedStatus: any ReplicatedStatus {
    if let pod = Fetched<V1.Pod>(self) { return pod.status }
    return Fetched<V1.Deployment>(answer: self).status
  }
}

extension V1.WorkloadPart {
  var hasReplicas: Bool { kind == V1.Deployment.kind || kind == V1.Pod.kind }
}
