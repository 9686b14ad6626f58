import Arguments
import Client
import CommonSchema
import ComposePlanning
import ComposeSchema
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
    try await scope.application.perform(scope.request(.stop, grace: grace))
    return 0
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
      var request = try await scope.request(.stop, grace: 0)
      if arguments.flag("remove-orphans"), scope.named.isEmpty { request = request.without(.fileServices) }
      try await scope.application.perform(request)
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
    .start, "Start stopped or exited services",
    [.flag("wait", nil, "Wait until the services are healthy; fail if one is not"), ComposeCommands.waitTimeout])
  static let restart = makeStartCommand(
    .restart, "Restart services; use up to apply changes to the Compose file",
    [ComposeCommands.timeout, .flag("no-deps", nil, "Do not restart the services that depend on the named ones")])

  /// Returns the command for `action`, which is `start` or `restart`. It acts on the services in dependency order.
  private static func makeStartCommand(_ action: V1.ComposeRequest.Action, _ summary: String, _ options: [Option])
    -> Command
  {
    Command(action.rawValue, summary, options: options, operands: [ComposeCommands.services]) { arguments in
      let grace = try arguments.graceSeconds()
      let timeout = try arguments.seconds("wait-timeout")
      let scope = try await Scope(arguments)
      var request = try await scope.request(action, grace: grace)
      request.timeoutSeconds = timeout
      request.noDependencies = arguments.flag("no-deps")
      request.wait = arguments.flag("wait")
      try await scope.application.perform(request)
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
