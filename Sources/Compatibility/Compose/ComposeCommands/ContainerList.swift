import Arguments
import Client
import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// `aether compose ps`
enum ContainerList {
  private static let states = ["created", "starting", "running", "restarting", "stopping", "stopped", "exited"]

  static let command = Command(
    "ps", "List the containers of the services, including exited ones",
    options: [
      .json,
      .value(
        "format", nil, "FORMAT", "As --output; JSON also has the members that Docker Compose prints",
        choices: ["text", "table", "json"]),
      .flag("quiet", "q", "Print only the cell names"), .flag("services", nil, "Print only the service names"),
      .value("status", nil, "STATUS", "Only containers with this status", choices: states, isRepeatable: true),
      .value(
        "filter", nil, "status=STATUS", "The same as --status", choices: states.map { "status=" + $0 },
        isRepeatable: true),
      .flag("all", "a", "Accepted for compatibility; all containers are always listed"),
      .flag("no-trunc", nil, "Accepted for compatibility; nothing is truncated"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let scope = try await Scope(arguments)
    let wanted = Set(arguments.all("status") + arguments.all("filter").map { String($0.trimmingPrefix("status=")) })
    let rows = try await scope.pods().flatMap(Row.all).filter { row in
      scope.includes(row.service) && (wanted.isEmpty || !wanted.isDisjoint(with: [row.state, row.dockerState]))
    }.sorted { ($0.service, $0.cell ?? "") < ($1.service, $1.cell ?? "") }
    let isDocker = arguments.value("format") == "json"
    let json: JSON
    let text: String
    if arguments.flag("quiet") || arguments.flag("services") {
      let names = arguments.flag("quiet") ? rows.compactMap(\.cell) : Set(rows.map(\.service)).sorted()
      json = names.json
      text = names.map { $0 + "\n" }.joined()
    } else {
      var table = Table(["SERVICE", "CELL", "IMAGE", "STATUS", "RESTARTS", "PORTS"])
      for row in rows {
        let ports = row.portTexts.joined(separator: ", ")
        table.add([row.service, row.cell ?? "", row.image ?? "", row.status, String(row.restarts), ports])
      }
      json = .array(rows.map { isDocker ? $0.dockerJSON(of: scope.application.name) : $0.json })
      text = table.text
    }
    try Output.write(isDocker || arguments.wantsJSON ? json.text(.pretty) + "\n" : text)
    return 0
  }

  struct Row {
    private static let states = [
      "Running": "running", "Unready": "running", "BackOff": "restarting", "Completed": "exited", "Failed": "exited",
      "Stopped": "stopped", "Stopping": "stopping", "Terminating": "stopping",
    ]

    let service, state: String
    let cell, image, health: String?
    let restarts: Int64
    private let lastStatus: Int64?
    private let ports: [V1.Pod.Spec.Port]

    /// One for each container, and one for a service that has none.
    static func all(of pod: Pod) -> [Row] {
      pod.services.flatMap { (service: String) -> [Row] in
        pod.processes(of: [service]).map { Row(service, $0, pod) }.nonEmpty ?? [Row(service, nil, pod)]
      }
    }

    private init(_ service: String, _ process: V1.Resource?, _ pod: Pod) {
      let container = pod.container(of: service)
      let phase = process?.phase ?? (pod.resource.phase == "Stopped" ? "Stopped" : "Pending")
      self.service = service
      state = Self.states[phase] ?? "starting"
      cell = process?.cell
      image = container?.image
      let isChecked = state == "running" && container?.probes?.readiness != nil
      let unready = process?.isHealthStarting == true ? "starting" : "unhealthy"
      health = isChecked ? phase == "Running" ? "healthy" : unready : nil
      lastStatus = (process?.processStatus.lastExit).map { Int64($0.status) }
      restarts = process?.processStatus.restarts ?? 0
      ports = service == pod.services.first ? pod.resource.podSpec.ports : []
    }

    private var exitCode: Int64? { state == "exited" || state == "restarting" ? lastStatus : nil }

    var status: String {
      let detail = health ?? exitCode.map { String($0) }
      return state + (detail.map { " (\($0))" } ?? "")
    }

    var dockerState: String {
      switch state {
      case "starting": "created"
      case "stopping": "running"
      case "stopped": cell == nil ? "created" : "exited"
      default: state
      }
    }

    var portTexts: [String] {
      ports.map { port in
        let address = port.hostAddress
        let shown = address == "::" ? "*" : address.contains(":") ? "[\(address)]" : address
        return "\(shown):\(port.hostPort)->\(port.port)/\(port.protocol)"
      }
    }

    var json: JSON {
      JSON.object([:]).with([
        "service": service.json, "cell": cell?.json, "image": image?.json, "state": state.json, "health": health?.json,
        "exitCode": exitCode?.json, "restarts": restarts.json, "ports": portTexts.json,
      ])
    }

    func dockerJSON(of project: String) -> JSON {
      let publishers = ports.map { (port: V1.Pod.Spec.Port) -> JSON in
        [
          "URL": .string(port.dockerAddress), "TargetPort": .integer(port.port),
          "PublishedPort": .integer(port.hostPort), "Protocol": .string(port.transport),
        ]
      }
      let name = JSON.string(cell ?? "")
      let code: Int64 = state == "running" ? 0 : lastStatus ?? 0
      return json.with([
        "ID": name, "Name": name, "Project": project.json, "Service": service.json, "Image": image?.json,
        "State": dockerState.json, "Status": status.json, "Health": JSON.string(health ?? ""), "ExitCode": code.json,
        "Publishers": JSON.array(publishers),
      ])
    }
  }
}

extension V1.Pod.Spec.Port {
  /// `::` takes IPv4 too, and scripts split at the first colon.
  var dockerAddress: String { hostAddress == "::" ? "0.0.0.0" : hostAddress }
  var transport: String { self.protocol == .udp ? "udp" : "tcp" }
}
