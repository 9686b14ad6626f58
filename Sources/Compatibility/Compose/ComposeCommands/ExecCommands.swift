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
  private static let options = Attachment.options + [.flag("no-tty", "T", "Do not allocate a terminal")]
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
    let running = try await application.pods(of: [service]).flatMap { $0.processes(of: [service]) }
      .filter { ["Running", "Unready"].contains($0.phase) }
    guard let index = Int(arguments.value("index") ?? ""), index > 0, index <= running.count else {
      throw APIError(
        .failedPrecondition,
        running.isEmpty ? "service \(service) is not running" : "--index accepts 1 to \(running.count)")
    }
    let process = running[index - 1].name
    return try await Attachment(
      Application.path(V1.Cell.kind, ResourceName.parent(process) ?? "") + "/exec",
      query: try Attachment.query(ofCommand: arguments),
      hasInput: true, wantsTerminal: wantsTerminal(arguments), arguments, application.client
    ).run()
  }

  static let run = Command(
    "run", "Run a one-off command in a new container of a service, after starting its dependencies",
    discussion: "examples:\n  aether compose run --rm web ./manage.py migrate",
    options: options + UpCommand.preparationOptions + [
      .flag("rm", nil, "Accepted for compatibility; the container is always deleted afterwards"),
      .value("entrypoint", nil, "COMMAND", "Override the entrypoint"),
      .flag("service-ports", "P", "Publish the ports of the service"),
      .flag("use-aliases", nil, "Make the container reachable under the service's network aliases"),
    ], operands: operands, runsCommand: true
  ) { arguments in
    let service = arguments.operand("SERVICE") ?? ""
    let preparation = try await Preparation(try Project(arguments, services: [service]), arguments)
    let (application, workloads) = (preparation.application, preparation.translation.workloads)
    guard let workload = workloads.first(where: { $0.services.contains { $0.name == service } }) else { return 1 }
    guard workload.services[0].name == service else {
      throw APIError(.invalid, "\(service) has the network of \(workload.services[0].name); use up, then exec")
    }
    let volumes = RunVolumes(of: workload, in: application)
    let message = try request(for: workload, mounts: volumes.mounts, arguments)
    try await preparation.createShared()
    if !workload.values.isEmpty { _ = try await application.apply(workload.values) }
    if !arguments.flag("no-deps") {
      // What runs already stays as it is.
      let running = try await application.pods().filter {
        $0.processes(of: []).contains { ["Running", "Unready"].contains($0.phase) }
      }
      let steps = workloads.map { other in
        var step = UpCommand.step(other, application)
        if other.name == workload.name { step.services = [] }
        if other.name == workload.name || running.contains(where: { $0.name == other.name }) {
          step.start = { _ in false }
        }
        return step
      }
      var startup = Startup(application)
      try await startup.run(steps, goal: .started)
    }
    return try await volumes.provide {
      let attachment = try await Attachment(
        "/v1/runs", hasInput: true, wantsTerminal: wantsTerminal(arguments), arguments, application.client)
      try await attachment.socket.send(message.text())
      if let status = try await attachment.receive() { return status }
      return try await attachment.run(forwardsSignals: true)
    }
  }

  /// The pod and its first container as a cell with one command.
  private static func request(
    for workload: Translation.Workload, mounts: [V1.Cell.Spec.Mount], _ arguments: ParsedArguments
  ) throws
    -> JSON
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
    let cell = V1.Cell.Spec(spec.without(.replicas, .rollout, .containers, .services).json).with([
      .autoRemove: true, .root: root.json, .mounts: mounts.json, .devices: container[.devices], .network: network?.json,
      .ports: arguments.flag("service-ports") ? spec[.ports] : .none,
    ])
    var process = V1.Process.Spec(
      container.without(.name, .image, .pull, .readOnly, .mounts, .devices, .restart, .stop, .probes, .log, .tty).json)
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
    let name = Names.resource("\(workload.name)-run-\(String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16))")
    return ["name": .string(name), "cell": cell.json, "process": process.json]
  }
}
