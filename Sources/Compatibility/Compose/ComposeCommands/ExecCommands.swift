import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import Glibc
import JSON
import Model
import NodeClient
import WebSocket

/// `aether compose exec` and `run`.
enum ExecCommands {
  private static let options =
    Attachment.options + [
      Option.flag("no-tty", "T", "Do not allocate a terminal").aliased("no-TTY"),
      Option.flag("interactive", nil, "Accepted for compatibility; standard input is always passed").beforeOperands,
    ]
  private static let operands = [Operand("SERVICE", "service name, such as web")]

  private static func wantsTerminal(_ arguments: ParsedArguments) -> Bool {
    !arguments.flag("no-tty") && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
  }

  static let exec = Command(
    "exec", "Run a command in a service's container, with its user and environment",
    discussion: "examples:\n  aether compose exec db psql -U postgres",
    options: options + [.value("index", nil, "N", "Index of the replica", default: "1")], operands: operands,
    runsCommand: true
  ) { arguments in
    guard !arguments.rest.isEmpty else {
      throw UsageError("COMMAND is missing, as in: aether compose exec web sh", path: arguments.path)
    }
    let application = try await Application(try Project.name(arguments), arguments)
    let service = arguments.operand("SERVICE") ?? ""
    let process = try await application.replicas(of: service, arguments)[0]
    // Here --env-file is for interpolation, and not for the command.
    let variables = try arguments.all("env").compactMap { try RunOptions.variable($0, arguments) }
    return try await Attachment(
      Application.path(V1.Cell.kind, process.cell) + "/exec",
      query: query(arguments.rest, user: arguments.value("user"), directory: arguments.value("workdir"), variables),
      hasInput: true, wantsTerminal: wantsTerminal(arguments), arguments, application.client
    ).run()
  }

  /// Returns the query parameters of an exec request, each as an encoded `name=value`.
  static func query(_ command: [String], user: String?, directory: String?, _ variables: [(String, String)]) -> [String]
  {
    var parameters: [(name: String, value: String?)] = [("user", user), ("directory", directory)]
    for word in command { parameters.append(("command", word)) }
    for (name, value) in variables { parameters.append(("env", "\(name)=\(value)")) }
    return parameters.compactMap { name, value in value.map { "\(name)=\(APIClient.segment($0))" } }
  }

  /// The options of `run` that count only before the service's name, because programs have them too, as in `compose run
  /// php -v`.
  private static let leadingOptions: [Option] = [
    Option.flag("detach", "d", "Run in the background and print the name of its cell"),
    .value("name", nil, "NAME", "Name of its cell"),
    .value("volume", "v", "SOURCE:TARGET", "Mount a directory or a volume", isRepeatable: true),
    .value("publish", "p", "HOSTPORT:PORT", "Publish a port", isRepeatable: true),
    .value("cap-add", nil, "NAME", "Add a capability", isRepeatable: true),
    .value("cap-drop", nil, "NAME", "Drop a capability", isRepeatable: true),
    .flag("quiet", "q", "Print no progress"), UpCommand.removeOrphans,
  ].map(\.beforeOperands)

  static let run = Command(
    "run", "Run a one-off command in a new container of a service, after starting its dependencies",
    discussion: "examples:\n  aether compose run --rm web ./manage.py migrate",
    options: options + UpCommand.imageOptions + leadingOptions + [
      UpCommand.noDependencies,
      .flag("rm", nil, "Delete the container when the command exits; without -d, it always is"),
      .value("entrypoint", nil, "COMMAND", "Override the entrypoint"),
      .flag("service-ports", "P", "Publish the ports of the service"),
      .flag("use-aliases", nil, "Make the container reachable under the service's network aliases"),
    ], operands: operands, runsCommand: true
  ) { arguments in
    let service = arguments.operand("SERVICE") ?? ""
    let run = try OneOffContainer(service, arguments)
    let workspace = try LocalWorkspace(arguments)
    let preparation = try await Preparation(try await run.project(in: workspace), arguments)
    let application = preparation.application
    let members = preparation.translation.workloads.map { $0.services.map(\.name) }.first { $0.contains(service) }
    if let host = members?.first, host != service {
      throw APIError(.invalid, "\(service) has the network of \(host); use up, then exec")
    }
    guard
      let workload = try await preparation.prepareOneOff().workloads.first(where: { $0.services[0].name == service })
    else { return 1 }
    let volumes = RunVolumes(of: workload, in: application)
    let name = run.name(beside: workload.name)
    let (cell, process) = try specifications(for: workload, mounts: volumes.mounts, arguments)
    if !workload.values.isEmpty { _ = try await application.apply(workload.values) }
    if !arguments.flag("no-deps"), !workload.dependencies.isEmpty {
      var request = workspace.source(services: [service]).request(.up)
      request.services = [service]
      request.onlyDependencies = true
      request.pull = false
      try await application.submit(request, printsWarnings: false).follow()
    }
    return try await volumes.withVolumes(keepsOnSuccess: arguments.flag("detach")) {
      if arguments.flag("detach") {
        try await run.detach(name, cell, process, like: workload.spec.containers.first ?? .empty, in: application)
        try Output.write(name + "\n")
        return 0
      }
      let message: JSON = [
        "name": .string(name), "labels": run.labels(in: application).json, "cell": cell.json, "process": process.json,
      ]
      let attachment = try await Attachment(
        "/v1/runs", hasInput: true, wantsTerminal: wantsTerminal(arguments), arguments, application.client)
      try await attachment.socket.send(message.text())
      if let status = try await attachment.receive() { return status }
      return try await attachment.run(forwardsSignals: true)
    }
  }

  /// Converts the pod and its first container to the specs of a cell and its one process, with the options of `run`
  /// applied.
  private static func specifications(
    for workload: Translation.Workload, mounts: [V1.Cell.Spec.Mount], _ arguments: ParsedArguments
  ) throws
    -> (cell: V1.Cell.Spec, process: V1.Process.Spec)
  {
    let spec = workload.spec
    let container = spec.containers.first ?? .empty
    var network = spec.network
    if !arguments.flag("use-aliases"), let own = network {
      // The service may run at the same time.
      network = own.without(.aliases, .address, .address6)
      network?[.others] = own.others.map { $0.without(.aliases, .address, .address6) }.nonEmpty?.json
    }
    let root = V1.Cell.Spec.Root(
      image: container.image, pull: container.pull, mode: container.readOnly == true ? .readOnly : nil)
    let cell = V1.Cell.Spec(spec.without(.replicas, .shareVolumes, .rollout, .containers, .services).json).with([
      .autoRemove: true, .root: root.json, .mounts: mounts.json, .devices: container[.devices], .network: network?.json,
      .container: true, .hasInit: container[.hasInit], .noNewPrivileges: container[.noNewPrivileges],
      .privileged: container[.privileged], .strictReadOnly: container[.strictReadOnly],
      .ports: arguments.flag("service-ports") || !arguments.publishedPorts.isEmpty ? spec[.ports] : .none,
    ])
    var process = V1.Process.Spec(
      container.without(.name, .image, .pull, .readOnly, .mounts, .devices, .restart, .stop, .probes, .log, .tty)
        .without(.hasInit, .noNewPrivileges, .privileged, .strictReadOnly, .stdinOpen).json)
    if !arguments.rest.isEmpty { process.args = arguments.rest }
    if let text = arguments.value("entrypoint") {
      guard let words = ShellWords.split(text)?.words else {
        throw UsageError("--entrypoint has a quote that is not closed")
      }
      process = process.with([.command: (words + arguments.rest).json, .args: .none])
    } else if workload.services[0].value["entrypoint"]?.words == [], !arguments.rest.isEmpty {
      process = process.with([.command: arguments.rest.json, .args: .none])
    }
    for text in arguments.all("env") {
      if let (name, value) = try RunOptions.variable(text, arguments) { process.environment[name] = .text(value) }
    }
    if let user = arguments.value("user") { process.user = .text(user) }
    if let directory = arguments.value("workdir") { process.directory = directory }
    return (cell, process)
  }
}
