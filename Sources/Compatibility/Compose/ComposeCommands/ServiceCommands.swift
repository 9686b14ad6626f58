import Arguments
import Client
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// `aether compose ps`, `stop`, `start` and `restart`.
enum ServiceCommands {
  static let list = Command(
    "ps", "List the containers of the services, also those that have ended",
    options: [
      .value("format", nil, "FORMAT", "Output format", default: "table", choices: ["table", "json"]),
      .flag("quiet", "q", "Only the names of their cells"), .flag("all", "a", "All are listed in any case"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let named = arguments.allOperands("SERVICE")
    let pods = try await Application(try Project.name(arguments), arguments).pods(of: named)
    let rows: [JSON] = pods.flatMap { (pod: Pod) -> [JSON] in
      pod.services.filter { named.isEmpty || named.contains($0) }.flatMap { (service: String) -> [JSON] in
        let processes = pod.processes(of: [service])
        return processes.isEmpty ? [row(service, .none, pod)] : processes.map { row(service, $0, pod) }
      }
    }.sorted { ($0["service"].text, $0["cell"].text) < ($1["service"].text, $1["cell"].text) }
    var table = Table(["SERVICE", "CELL", "IMAGE", "STATUS", "RESTARTS", "PORTS"])
    for row in rows {
      let detail = row["health"]?.stringValue ?? row["exitCode"]?.integerValue.map { String($0) }
      let status: String = row["state"].text + (detail.map { " (\($0))" } ?? "")
      table.add([
        row["service"].text, row["cell"].text, row["image"].text, status,
        String(row["restarts"].whole), row["ports"].words.joined(separator: ", "),
      ])
    }
    let cells = rows.compactMap { $0["cell"]?.stringValue }.map { $0 + "\n" }.joined()
    try Output.write(
      arguments.flag("quiet")
        ? cells : arguments.value("format") == "json" ? JSON.array(rows).text(.pretty) + "\n" : table.text)
    return 0
  }

  private static func row(_ service: String, _ process: JSON?, _ pod: Pod) -> JSON {
    let container = pod.containers.first { $0["name"].text == Names.resource(service) }
    let phase = process?.phase ?? (pod.resource.phase == "Stopped" ? "Stopped" : "Pending")
    let states = [
      "Running": "running", "Unready": "running", "BackOff": "restarting", "Completed": "exited", "Failed": "exited",
      "Stopped": "stopped", "Stopping": "stopping", "Terminating": "stopping",
    ]
    let (state, exit) = (states[phase] ?? "starting", process?["status"]?["lastExit"])
    let ports = (pod.resource["spec"]?["ports"]).items.map { port in
      let address = port["hostAddress"].text
      let shown = address == "::" ? "*" : address.contains(":") ? "[\(address)]" : address
      return JSON.string(
        "\(shown):\(port["hostPort"].whole)->\(port["port"].whole)/\(port["protocol"]?.stringValue ?? "tcp")")
    }
    let isChecked = state == "running" && container?["probes"]?["readiness"] != nil
    return JSON.object([:]).with([
      "service": .string(service), "cell": process.flatMap { ResourceName.parent($0.name) }.map { .string($0) },
      "image": container?["image"], "state": .string(state),
      "health": isChecked ? .string(phase == "Running" ? "healthy" : "unhealthy") : .none,
      "exitCode": state == "exited" || state == "restarting" ? exit?["exitCode"] : .none,
      "restarts": .integer((process?["status"]?["restarts"]).whole),
      "ports": .array(service == pod.services.first ? ports : []),
    ])
  }

  static let stop = Command(
    "stop", "Stop services; their files and logs stay", operands: [ComposeCommands.services]
  ) { arguments in
    try await halt(arguments.allOperands("SERVICE"), Application(try Project.name(arguments), arguments))
    return 0
  }

  /// - Parameter isLenient: some of the services may not be there.
  static func halt(_ services: [String], _ application: Application, isLenient: Bool = false) async throws {
    for wave in try await application.pods(of: isLenient ? [] : services).waves {
      try await withThrowingDiscardingTaskGroup { group in
        for pod in wave {
          group.addTask {
            for service in pod.services.reversed() where services.isEmpty || services.contains(service) {
              let active = pod.processes(of: [service]).filter {
                !["Stopped", "Completed", "Failed"].contains($0.phase)
              }
              try await application.control("stop", active, of: pod)
              if !active.isEmpty { Progress.print("service \(service) stopped") }
            }
          }
        }
      }
    }
  }

  static let start = starting("start", "Start services that are stopped or have ended")
  static let restart = starting("restart", "Restart services as they are; changes of the file need up")

  private static func starting(_ action: String, _ summary: String) -> Command {
    Command(action, summary, operands: [ComposeCommands.services]) { arguments in
      let application = try await Application(try Project.name(arguments), arguments)
      let named = arguments.allOperands("SERVICE")
      var chosen = Set(try await application.pods(of: named).map(\.name))
      let (given, all) = (chosen, try await application.pods())
      guard !all.isEmpty else {
        throw APIError(.notFound, "the project \(application.name) has no services; start it with aether compose up")
      }
      if action == "start" {
        for pod in all.reversed() where chosen.contains(pod.name) { chosen.formUnion(pod.dependencies.map(\.pod)) }
      } else {
        for pod in all where pod.dependencies.contains(where: { $0.restarts && chosen.contains($0.pod) }) {
          chosen.insert(pod.name)
        }
      }
      let steps = all.map { pod in
        let services = pod.services.filter { named.isEmpty || !given.contains(pod.name) || named.contains($0) }
        return Startup.Step(pod: pod.name, services: services, dependencies: pod.dependencies) { _ in
          if pod.resource["spec"]?["stopped"] == true {
            _ = try await application.client.call(
              "POST", Application.path(V1.Pod.kind, pod.name) + "/control", body: ["action": "start"])
            return true
          }
          let processes = pod.processes(of: services).filter {
            action == "restart" || ["Stopped", "Completed", "Failed"].contains($0.phase)
          }
          try await application.control(action, processes, of: pod)
          return !processes.isEmpty
        }
      }
      var startup = Startup(application)
      try await startup.run(steps.only { chosen.contains($0.pod) }, goal: .started)
      return 0
    }
  }
}
