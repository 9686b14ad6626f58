import Arguments
import Client
import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Linux
import Model

/// `aether compose stop`, `kill`, `start`, `restart` and `wait`.
enum ServiceCommands {
  static let stop = Command(
    "stop", "Stop services, keeping their files and logs", options: [ComposeCommands.timeout],
    operands: [ComposeCommands.services]
  ) { arguments in
    let grace = try arguments.graceSeconds()
    let scope = try await Scope(arguments)
    try await stop(scope.ownPods(), services: scope.named, grace: grace, in: scope.application)
    return 0
  }

  /// Stops services in reverse dependency order, also where one depends on another only through a third that goes on.
  ///
  /// - Parameter services: The services to stop. An empty list means all services of the pods.
  private static func stop(_ pods: [Pod], services: [String], grace: Int64?, in application: Application) async throws {
    let chosen = pods.flatMap(\.services).filter { services.isEmpty || services.contains($0) }
    guard !chosen.isEmpty else { return }
    try await application.stop(application.pods(), services: chosen, grace: grace)
  }

  static let kill = Command(
    "kill", "Kill services, or send them a signal",
    discussion: "After SIGKILL a service stays stopped, whatever its restart policy.",
    options: [
      .value("signal", "s", "SIGNAL", "Name or number of the signal", default: "SIGKILL"),
      .flag("remove-orphans", nil, "Include the project's services that are not in the Compose file"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let text = arguments.value("signal") ?? ""
    guard let signal = PosixSignal(name: text)?.description else {
      throw UsageError("--signal is \"\(text)\"; accepted: \(PosixSignal.accepted)", path: arguments.path)
    }
    let scope = try await Scope(arguments)
    let pods = try await arguments.flag("remove-orphans") ? scope.pods() : scope.ownPods()
    let active = pods.flatMap { $0.processes(of: scope.named) }.filter { !$0.isAtRest }
    if active.isEmpty { Progress.print("no container to kill") }
    if signal == "SIGKILL" {
      try await scope.application.stop(pods, services: scope.named, grace: 0)
      return 0
    }
    for process in active where process.isRunning || process.status.pid != nil {
      _ = try await scope.application.client.call(
        "POST", Application.path(V1.Process.kind, process.name) + "/control",
        body: ["action": "reload", "signal": .string(signal)])
      Progress.print("\(signal) sent to \(process.cell)")
    }
    return 0
  }

  static let start = makeStartCommand(
    "start", "Start stopped or exited services",
    [.flag("wait", nil, "Wait until the services are healthy; fail if one is not"), ComposeCommands.waitTimeout])
  static let restart = makeStartCommand(
    "restart", "Restart services; use up to apply changes to the Compose file",
    [ComposeCommands.timeout, .flag("no-deps", nil, "Do not restart the services that depend on the named ones")])

  /// Returns the command for `action`, which is `start` or `restart`. It acts on the services in dependency order.
  private static func makeStartCommand(_ action: String, _ summary: String, _ options: [Option]) -> Command {
    Command(action, summary, options: options, operands: [ComposeCommands.services]) { arguments in
      let grace = try arguments.graceSeconds()
      let timeout = try arguments.seconds("wait-timeout")
      let scope = try await Scope(arguments)
      let application = scope.application
      let named = scope.named
      let given = Set(try await (named.isEmpty ? scope.ownPods() : application.pods(of: named)).map(\.name))
      guard !given.isEmpty else {
        throw APIError(.notFound, "the project \(application.name) has no services; start it with aether compose up")
      }
      let all = try await application.pods()
      let chosen = arguments.flag("no-deps") ? given : all.reached(from: given, byRestart: action == "restart")
      let dependencies = all.dependencies(among: chosen)
      func services(of pod: Pod) -> [String] {
        pod.services.filter { named.isEmpty || !given.contains(pod.name) || named.contains($0) }
      }
      let pods = all.filter { chosen.contains($0.name) }
      // A service stops before what it depends on restarts. The others restart in one step, so that they come back
      // even if this command is interrupted.
      let stopped = action == "restart" ? pods.filter { dependencies[$0.name]?.isEmpty == false } : []
      try await stop(stopped, services: stopped.flatMap(services), grace: grace, in: application)
      let steps = pods.map { pod in
        let services = services(of: pod)
        let wasStopped = stopped.contains { $0.name == pod.name }
        return Startup.Step(pod: pod.name, services: services, dependencies: dependencies[pod.name] ?? []) { _ in
          if pod.resource.spec.stopped == true {
            _ = try await application.client.call(
              "POST", Application.path(V1.Pod.kind, pod.name) + "/control", body: ["action": "start"])
            return true
          }
          let processes = pod.processes(of: services, toRestart: action == "restart")
          try await application.control(wasStopped ? "start" : action, processes, of: pod, grace: grace)
          return !processes.isEmpty
        }
      }
      var startup = Startup(application, timeout: timeout)
      try await startup.run(steps, goal: arguments.flag("wait") ? .healthy : .started)
      return 0
    }
  }

  static let wait = Command(
    "wait", "Wait until services have exited, and exit with the status of the first that has failed",
    options: [.flag("down-project", nil, "Afterwards, do what down --remove-orphans does")],
    operands: [Operand("SERVICE", "services to wait for", .atLeastOne)]
  ) { arguments in
    var scope = try await Scope(arguments, deletes: arguments.flag("down-project"))
    var processes: [Fetched<V1.Process>] = []
    try await Waiting.poll(.now + .seconds(UInt32.max)) {
      let pods = try await scope.application.pods(of: scope.named)
      processes = pods.flatMap { $0.processes(of: scope.named) }
      let hasEnded = processes.allSatisfy { $0.isAtRest && $0.isObserved }
      return (hasEnded && pods.allSatisfy(\.isSettled), "the services are still running")
    }
    let exits = processes.compactMap { process in process.status.lastExit.map { (process.cell, $0.status) } }
    guard !exits.isEmpty else { throw APIError(.failedPrecondition, "no container of these services has run") }
    for (cell, status) in exits { try Output.write("container \"\(cell)\" exited with status code \(status)\n") }
    if arguments.flag("down-project") {
      scope.named = []
      try await DownCommand.run(scope, arguments, removesOrphans: true, grace: nil)
    }
    return exits.map(\.1).first { $0 != 0 } ?? 0
  }
}

extension [Pod] {
  /// Returns the dependencies of the chosen pods on each other, by pod. They include those that lead through pods that
  /// are not chosen. The array must be in start order.
  fileprivate func dependencies(among chosen: Set<String>) -> [String: [Dependency]] {
    var found: [String: [Dependency]] = [:]
    for pod in self {
      var list: [Dependency] = []
      // A pod that comes later is in a cycle with this one, and is not waited for.
      for dependency in pod.dependencies where found[dependency.pod] != nil {
        for var next in chosen.contains(dependency.pod) ? [dependency] : found[dependency.pod] ?? [] {
          next.isRequired = next.isRequired && dependency.isRequired
          if !list.contains(next) { list.append(next) }
        }
      }
      found[pod.name] = list
    }
    return found
  }
}
