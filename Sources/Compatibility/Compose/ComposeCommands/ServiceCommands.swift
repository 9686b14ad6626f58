import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// `aether compose ps`, `stop`, `start` and `restart`.
enum ServiceCommands {
  static let list = Command(
    "ps", "List the containers of the services, including exited ones",
    options: [
      .json.aliased("format"),
      .flag("quiet", "q", "Print only the cell names"),
      .flag("all", "a", "Accepted for compatibility; all containers are always listed"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let named = arguments.allOperands("SERVICE")
    let pods = try await Application(try Project.name(arguments), arguments).pods(of: named)
    let rows = pods.flatMap { (pod: Pod) -> [Row] in
      pod.services.filter { named.isEmpty || named.contains($0) }.flatMap { (service: String) -> [Row] in
        pod.processes(of: [service]).map { Row(service, $0, pod) }.nonEmpty ?? [Row(service, nil, pod)]
      }
    }.sorted { ($0.service, $0.cell ?? "") < ($1.service, $1.cell ?? "") }
    var table = Table(["SERVICE", "CELL", "IMAGE", "STATUS", "RESTARTS", "PORTS"])
    for row in rows {
      let detail = row.health ?? row.exitCode.map { String($0) }
      let status: String = row.state + (detail.map { " (\($0))" } ?? "")
      table.add([
        row.service, row.cell ?? "", row.image ?? "", status, String(row.restarts), row.ports.joined(separator: ", "),
      ])
    }
    let cells = rows.compactMap(\.cell).map { $0 + "\n" }.joined()
    if arguments.flag("quiet") {
      try Output.write(rows.compactMap(\.cell).json, arguments, or: cells)
    } else {
      try Output.write(.array(rows.map(\.json)), arguments, or: table.text)
    }
    return 0
  }

  private struct Row {
    static let states = [
      "Running": "running", "Unready": "running", "BackOff": "restarting", "Completed": "exited", "Failed": "exited",
      "Stopped": "stopped", "Stopping": "stopping", "Terminating": "stopping",
    ]

    let service, state: String
    let cell, image, health: String?
    let exitCode: Int64?
    let restarts: Int64
    let ports: [String]

    init(_ service: String, _ process: V1.Resource?, _ pod: Pod) {
      let container = pod.containers.first { $0.name == Names.resource(service) }
      let phase = process?.phase ?? (pod.resource.phase == "Stopped" ? "Stopped" : "Pending")
      self.service = service
      state = Self.states[phase] ?? "starting"
      cell = process.flatMap { ResourceName.parent($0.name) }
      image = container?.image
      let isChecked = state == "running" && container?.probes?.readiness != nil
      let unready = process?.isHealthStarting == true ? "starting" : "unhealthy"
      health = isChecked ? phase == "Running" ? "healthy" : unready : nil
      exitCode = state == "exited" || state == "restarting" ? process?.processStatus.lastExit?.exitCode : nil
      restarts = process?.processStatus.restarts ?? 0
      ports = (service == pod.services.first ? pod.resource.podSpec.ports : []).map { port in
        let address = port.hostAddress
        let shown = address == "::" ? "*" : address.contains(":") ? "[\(address)]" : address
        return "\(shown):\(port.hostPort)->\(port.port)/\(port.protocol)"
      }
    }

    var json: JSON {
      JSON.object([:]).with([
        "service": service.json, "cell": cell?.json, "image": image?.json, "state": state.json, "health": health?.json,
        "exitCode": exitCode?.json, "restarts": restarts.json, "ports": ports.json,
      ])
    }
  }

  static let stop = Command(
    "stop", "Stop services, keeping their files and logs", operands: [ComposeCommands.services]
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
              let active = pod.active(of: service)
              try await application.control("stop", active, of: pod)
              if !active.isEmpty { Progress.print("service \(service) stopped") }
            }
          }
        }
      }
    }
  }

  static let start = starting("start", "Start stopped or exited services")
  static let restart = starting("restart", "Restart services; use up to apply changes to the Compose file")

  private static func starting(_ action: String, _ summary: String) -> Command {
    Command(action, summary, operands: [ComposeCommands.services]) { arguments in
      let application = try await Application(try Project.name(arguments), arguments)
      let named = arguments.allOperands("SERVICE")
      let given = Set(try await application.pods(of: named).map(\.name))
      let all = try await application.pods()
      guard !all.isEmpty else {
        throw APIError(.notFound, "the project \(application.name) has no services; start it with aether compose up")
      }
      let chosen = all.reached(from: given, byRestart: action == "restart")
      let steps = all.map { pod in
        let services = pod.services.filter { named.isEmpty || !given.contains(pod.name) || named.contains($0) }
        return Startup.Step(pod: pod.name, services: services, dependencies: pod.dependencies) { _ in
          if pod.resource.podSpec.stopped == true {
            _ = try await application.client.call(
              "POST", Application.path(V1.Pod.kind, pod.name) + "/control", body: ["action": "start"])
            return true
          }
          let processes = pod.processes(of: services, toRestart: action == "restart")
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
