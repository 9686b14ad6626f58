import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model
import NodeClient

/// `aether start`, `stop`, `restart` and `reload`.
enum ControlCommands {
  static let all = [
    command("start", "Start workloads that were stopped or have exited"),
    command("stop", "Stop workloads, keeping their files"),
    command("restart", "Restart workloads; replicas are replaced one at a time"),
    command("reload", "Send processes their reload.signal, SIGHUP by default"),
  ]

  static let waitOptions: [Option] = [
    .flag("no-wait", nil, "Do not wait until it is done"),
    .value("timeout", nil, "TIME", "How long to wait", default: "10m"),
  ]

  /// Prints the outcome of an action on a target, or the target's resource if JSON is wanted.
  static func report(_ target: V1.WorkloadPart, _ outcome: String, _ arguments: ParsedArguments, _ client: APIClient)
    async throws
  {
    try Output.write(
      (arguments.wantsJSON ? try await client.call("GET", target.path).text() : "\(target) \(outcome)") + "\n")
  }

  private static func command(_ action: String, _ summary: String) -> Command {
    let completion = Completion.dynamic("workloads:" + (action == "reload" ? "restart" : action))
    return Command(
      action, summary,
      discussion: """
        examples:
          aether \(action) web                  a workload of any kind; for a cell, all of its processes
          aether \(action) hello/web            a process, or a container in all replicas of a pod
          aether \(action) process hello/web    with the kind, where a name is not unique
          aether \(action) \(action == "reload" ? "pod/shop             the same" : "agent/scout          the same")
        """,
      options: [.json] + (action == "reload" ? [] : waitOptions),
      operands: [
        Operand("NAME", "NAME, KIND/NAME or POD/CONTAINER", completion: completion),
        Operand("MORE", "further names", .any, completion: completion),
      ]
    ) { arguments in
      let waits = action != "reload" && !arguments.flag("no-wait")
      let deadline = waits ? try Waiting.deadline(arguments) : .now
      let client = try APIClient(arguments)
      var words = [arguments.operand("NAME") ?? ""] + arguments.allOperands("MORE")
      if action == "start" {
        words = try await startStoppedCells(among: words, arguments, client, until: waits ? deadline : nil)
      }
      for target in try await targets(words, Verb(rawValue: action), client) {
        let before = V1.Resource(
          try await client.call("POST", target.route, body: ["action": .string(action)]))
        if waits, target.hasReplicas {
          let hasEnded = ["Completed", "Failed"].contains(before.commonStatus.phase)
          let isNew = action == "restart" || (action == "start" && hasEnded)
          try await RolloutCommands.follow(target, after: isNew ? before : nil, client, deadline)
        } else if waits, target.kind == V1.Process.kind {
          try await wait(for: action, target, Fetched(answer: before), client, deadline)
        } else if waits, target.kind == V1.Job.kind {
          // A run may take hours; aether wait is for that.
          try await Waiting.poll(deadline) {
            let last = Fetched<V1.Job>(answer: try await client.resource(target.path)).status.runs.last
            return (action != "stop" || last?.phase != .running, "\(target) is still running")
          }
        } else if waits {
          let workload = Waiting.Target(try await client.kind(target.kind), target.name)
          try await Waiting.untilReady([workload], isIndirect: true, client, deadline) { _ in }
        }
        let done = action == "stop" ? "stopped" : action + "ed"
        try await report(target, waits || action == "reload" ? done : "is asked to \(action)", arguments, client)
      }
      return 0
    }
  }

  /// Returns the resources that the operands name.
  ///
  /// - Parameters:
  ///   - words: names, or a kind followed by names.
  ///   - verb: `nil` for `reload`, which only containers have.
  private static func targets(_ words: [String], _ verb: Verb?, _ client: APIClient) async throws -> [V1.WorkloadPart] {
    let kinds = [V1.Deployment.kind, V1.Pod.kind, V1.Process.kind, V1.Cell.kind]
    let known = words.count > 1 ? try await client.kinds() : []
    var kind = known.first { !$0.verbs.isEmpty && [$0.singular, $0.plural].contains(words[0]) }?.kind
    // `stop app db` also names two workloads.
    if let other = kind, !kinds.contains(other), (try? await client.workload(words[0], for: .events)) != nil {
      kind = nil
    }
    var all: [V1.WorkloadPart] = []
    for word in words.dropFirst(kind == nil ? 0 : 1) {
      let match = try await client.workload(word, kind: kind, for: verb ?? .restart)
      guard verb != nil || kinds.contains(match.kind) else {
        throw APIError(.invalid, "\(match.kind.lowercased()) \(match.name) cannot be reloaded; restart it")
      }
      all += match.parts
    }
    return all
  }

  /// Starts the cells among `words` that have `spec.stopped`, such as those that the disk quota has stopped, and
  /// reports each. Their processes start with them.
  ///
  /// - Returns: The words that name something else.
  private static func startStoppedCells(
    among words: [String], _ arguments: ParsedArguments, _ client: APIClient, until deadline: ContinuousClock.Instant?
  ) async throws -> [String] {
    var others: [String] = []
    for word in words {
      let name = String(word.trimmingPrefix("cell/"))
      let path = "/v1/cells/" + APIClient.segment(name)
      // A container of a pod has the name of its cell.
      guard !name.contains("/"), var cell = try? await Fetched<V1.Cell>(answer: client.resource(path)),
        cell.spec.stopped == true
      else {
        others.append(word)
        continue
      }
      cell.spec.stopped = nil
      _ = try await client.call("PUT", path, body: cell.untyped.without(.status).json)
      if let deadline {
        try await Waiting.poll(deadline) {
          let now = try await client.resource(path)
          let phase = now.commonStatus.phase ?? "Pending"
          return (now.isObserved && phase == "Running", "cell \(name) is \(phase)")
        }
      }
      let part = V1.WorkloadPart(kind: V1.Cell.kind, name: name, path: path, route: path)
      try await report(part, deadline == nil ? "is asked to start" : "started", arguments, client)
    }
    return others == ["cell"] && words.count > 1 ? [] : others
  }

  /// Waits until a process has stopped, started or restarted. It throws if the new run fails.
  private static func wait(
    for action: String, _ process: V1.WorkloadPart, _ before: Fetched<V1.Process>, _ client: APIClient,
    _ deadline: ContinuousClock.Instant
  ) async throws {
    // Kubernetes reports no pid.
    let wasRunning = before.status.pid != nil || ["Running", "Unready"].contains(before.status.phase)
    let keepsRun = action == "start" && wasRunning
    try await Waiting.poll(deadline) {
      let now = try await client.resource(process.path)
      let phase = now.commonStatus.phase ?? "Pending"
      let state = "process \(process.name) is \(phase)" + (now.commonStatus.message.map { ": \($0)" } ?? "")
      guard now.isObserved else { return (false, state) }
      if action == "stop" { return (phase == "Stopped", state) }
      guard keepsRun || ProcessRunMark(now) != ProcessRunMark(before.untyped) else { return (false, state) }
      if phase == "Failed" || phase == "BackOff" { throw APIError(.failedPrecondition, state) }
      return (phase == "Running" || phase == "Completed", state)
    }
  }
}
