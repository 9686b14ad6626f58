import Arguments
import Client
import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// The `aether compose ps` command.
enum ContainerList {
  private static let statusChoices = ["created", "starting", "running", "restarting", "stopping", "stopped", "exited"]

  static let command = Command(
    "ps", "List the containers of the services, including exited ones",
    options: [
      .json,
      .value(
        "format", nil, "FORMAT", "As --output; JSON also has the members that Docker Compose prints",
        choices: ["text", "table", "json"]),
      .flag("quiet", "q", "Print only the cell names"), .flag("services", nil, "Print only the service names"),
      .value("status", nil, "STATUS", "Only containers with this status", choices: statusChoices, isRepeatable: true),
      .value(
        "filter", nil, "status=STATUS", "The same as --status", choices: statusChoices.map { "status=" + $0 },
        isRepeatable: true),
      .flag("all", "a", "Accepted for compatibility; all containers are always listed"),
      .flag("no-trunc", nil, "Accepted for compatibility; nothing is truncated"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let scope = try await Scope(arguments)
    let wantedStates = Set(
      arguments.all("status") + arguments.all("filter").map { String($0.trimmingPrefix("status=")) })
    let rows = try await scope.pods().flatMap(Row.all).filter { row in
      scope.includes(row.service)
        && (wantedStates.isEmpty || !wantedStates.isDisjoint(with: [row.state, row.dockerState]))
    }.sorted { ($0.service, $0.cell ?? "") < ($1.service, $1.cell ?? "") }
    let usesDockerFormat = arguments.value("format") == "json"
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
      json = .array(rows.map { usesDockerFormat ? $0.dockerJSON(of: scope.application.name) : $0.json })
      text = table.text
    }
    try Output.write(usesDockerFormat || arguments.wantsJSON ? json.text(.pretty) + "\n" : text)
    return 0
  }

  /// One line of the list: a container, or a service that has no container.
  struct Row {
    private static let statesByPhase = [
      "Running": "running", "Unready": "running", "BackOff": "restarting", "Completed": "exited", "Failed": "exited",
      "Stopped": "stopped", "Stopping": "stopping", "Terminating": "stopping",
    ]

    let service: String
    let state: String
    let cell: String?
    let image: String?
    let health: String?
    let restarts: Int64
    /// What keeps the container from starting with its node, such as a dependency that is not healthy.
    private let wait: String?
    private let lastExitStatus: Int64?
    private let ports: [V1.Pod.Spec.Port]

    /// Returns a row for each container of the pod, and one for each service that has no container.
    static func all(of pod: Pod) -> [Row] {
      pod.services.flatMap { (service: String) -> [Row] in
        pod.processes(of: [service]).map { Row(service, $0, pod) }.nonEmpty ?? [Row(service, nil, pod)]
      }
    }

    private init(_ service: String, _ process: Fetched<V1.Process>?, _ pod: Pod) {
      let container = pod.container(of: service)
      let phase = process?.phase ?? (pod.resource.phase == "Stopped" ? "Stopped" : "Pending")
      self.service = service
      state = Self.statesByPhase[phase] ?? "starting"
      cell = process?.cell
      image = container?.image
      let hasHealthCheck = state == "running" && container?.probes?.readiness != nil
      if !hasHealthCheck {
        health = nil
      } else if phase == "Running" {
        health = "healthy"
      } else {
        health = process?.isHealthStarting == true ? "starting" : "unhealthy"
      }
      wait = process?.status.reason == "WaitingForDependency" ? process?.message : nil
      lastExitStatus = (process?.status.lastExit).map { Int64($0.status) }
      restarts = process?.status.restarts ?? 0
      ports = service == pod.services.first ? pod.resource.spec.ports : []
    }

    private var exitCode: Int64? { state == "exited" || state == "restarting" ? lastExitStatus : nil }

    /// The state followed by the health, the exit code or what it waits for, such as `running (healthy)`.
    var status: String {
      let detail = health ?? exitCode.map { String($0) } ?? wait.map(Readable.whole)
      return state + (detail.map { " (\($0))" } ?? "")
    }

    /// The name that Docker has for the state.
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
        var address = port.hostAddress
        if address == "::" {
          address = "*"
        } else if address.contains(":") {
          address = "[\(address)]"
        }
        return "\(address):\(port.hostPorts.portText)->\(port.ports.portText)/\(port.protocol)"
      }
    }

    var json: JSON {
      JSON.object([:]).with([
        "service": service.json, "cell": cell?.json, "image": image?.json, "state": state.json, "health": health?.json,
        "exitCode": exitCode?.json, "restarts": restarts.json, "ports": portTexts.json,
      ])
    }

    /// Returns ``json`` together with the members that Docker Compose prints.
    func dockerJSON(of project: String) -> JSON {
      let publishers = ports.flatMap { (port: V1.Pod.Spec.Port) in
        zip(port.ports, port.hostPorts).map { (target: Int64, published: Int64) -> JSON in
          [
            "URL": .string(port.dockerAddress), "TargetPort": .integer(target),
            "PublishedPort": .integer(published), "Protocol": .string(port.transport),
          ]
        }
      }
      let name = JSON.string(cell ?? "")
      let code: Int64 = state == "running" ? 0 : lastExitStatus ?? 0
      return json.with([
        "ID": name, "Name": name, "Project": project.json, "Service": service.json, "Image": image?.json,
        "State": dockerState.json, "Status": status.json, "Health": JSON.string(health ?? ""), "ExitCode": code.json,
        "Publishers": JSON.array(publishers),
      ])
    }
  }
}

extension V1.Pod.Spec.Port {
  /// The host address as Docker prints it. `::` becomes `0.0.0.0`, since it accepts IPv4 too, and scripts split the
  /// address at the first colon.
  var dockerAddress: String { hostAddress == "::" ? "0.0.0.0" : hostAddress }
  var transport: String { self.protocol == .udp ? "udp" : "tcp" }
}
