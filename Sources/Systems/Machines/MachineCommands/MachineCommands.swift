import Arguments
import Client
import CommonSchema
import Glibc
import JSON
import MachinesSchema
import Model
import NodeClient

/// `aether machine`
public enum MachineCommands {
  public static let all = CommandSet([
    Command(
      "machine", "Run, clone and hibernate virtual machines",
      discussion: "`aether get snapshots` lists the snapshots of machines.",
      subcommands: [MachineRun.command, exec, snapshot] + KindCommands.all("machines") + actions.map(control) + [
        resize, console, logs, top, GuestAPI.command,
      ])
  ])

  static let operand = Operand("MACHINE", "machine name", completion: .dynamic("kind:machines"))

  static func path(_ arguments: ParsedArguments) -> String {
    "/v1/machines/" + APIClient.segment(arguments.operand("MACHINE") ?? "")
  }

  private static func machine(at path: String, _ client: APIClient) async throws -> Fetched<V1.Machine> {
    Fetched(answer: try await client.resource(path))
  }

  /// Waits until the specification of a machine or a snapshot is in effect, and prints its progress if standard error
  /// is a terminal.
  ///
  /// - Throws: If the resource has failed, lacks a dependency or is being deleted.
  static func settle(_ path: String, _ client: APIClient) async throws {
    var shown = ""
    while true {
      let resource = try await client.resource(path + "/state")
      guard resource.isObserved else { continue }
      let status = resource.commonStatus
      let message = status.message ?? ""
      if status.phase == "Terminating" { throw APIError(.notFound, "it is being deleted") }
      if status.conditions[type: "Updated"]?.isTrue == true { return }
      let lacksDependency = Fetched<V1.Machine>(resource)?.status.lacksDependency == true
      if ["Failed", "Degraded", "BackOff"].contains(status.phase) || lacksDependency {
        throw APIError(.failedPrecondition, message)
      }
      if message != shown, isatty(STDERR_FILENO) == 1 { Output.error(message) }
      shown = message
    }
  }

  /// Creates a resource, and deletes it again if `start` fails.
  static func create<Value>(
    _ kind: String, _ name: String, _ spec: JSON, _ client: APIClient, skipsTrash: Bool = false,
    start: (_ path: String) async throws -> Value
  ) async throws -> Value {
    let list = "/v1/\(kind.lowercased())s"
    let metadata: JSON = ["name": .string(name), "annotations": skipsTrash ? ["aether/purge": "true"] : [:]]
    _ = try await client.call(
      "POST", list, body: ["kind": .string(kind), "metadata": metadata, "spec": spec])
    let path = "\(list)/\(APIClient.segment(name))"
    do {
      try await showBuild(of: path, client)
      return try await start(path)
    } catch {
      // A failed deletion must not hide the original error.
      _ = try? await client.call("DELETE", path + "?purge=true")
      try? await Waiting.poll(.now + .seconds(10)) { (try await client.call("GET", path).isNull, "") }
      throw error
    }
  }

  /// Waits while `make run` builds the guest image that machines boot, and prints the steps of that build.
  private static func showBuild(of path: String, _ client: APIClient) async throws {
    var shown = ""
    try await Waiting.poll(.now + .seconds(3600)) {
      let status = try await client.resource(path).commonStatus
      let message = status.message ?? ""
      guard status.reason == V1.Machine.buildingGuest else { return (true, message) }
      if exchange(&shown, with: message) != message { Output.error(message) }
      return (false, message)
    }
  }

  private static let actions = [
    ("start", "Boot a stopped machine"), ("stop", "Power off a machine, keeping its disk"),
    ("pause", "Pause a machine's CPUs, keeping its memory"), ("resume", "Resume a paused machine"),
    ("hibernate", "Save a machine to disk and free its memory"), ("wake", "Wake a hibernated machine"),
  ]

  /// Returns the subcommand that sends an action to the named machines and waits until it is in effect.
  private static func control(_ action: String, _ summary: String) -> Command {
    Command(
      action, summary,
      operands: [Operand("MACHINE", "machine names", .atLeastOne, completion: .dynamic("kind:machines"))]
    ) { arguments in
      let client = try APIClient(arguments)
      let paths = arguments.allOperands("MACHINE").map { "/v1/machines/" + APIClient.segment($0) }
      var losses: [String: V1.Machine.Status.LastLoss] = [:]
      for path in paths {
        if action == "wake" { losses[path] = try await machine(at: path, client).status.lastLoss ?? .empty }
        _ = try await client.call("POST", path + "/control", body: ["action": .string(action)])
      }
      for (name, path) in zip(arguments.allOperands("MACHINE"), paths) {
        try await settle(path, client)
        guard let earlier = losses[path], let loss = try await machine(at: path, client).status.lastLoss else {
          continue
        }
        if loss != earlier { Output.error("machine \(name): \(loss.message)") }
      }
      return 0
    }
  }

  private static let exec = Command(
    "exec", "Run a command inside a machine", discussion: "example:\n  aether machine exec -it dev -- bash",
    options: Attachment.options, operands: [operand], runsCommand: true
  ) { arguments in
    guard !arguments.rest.isEmpty else {
      throw UsageError("-- COMMAND is missing, as in: aether machine exec dev -- uname -r", path: arguments.path)
    }
    let attachment = try await Attachment(
      path(arguments) + "/exec", query: Attachment.query(ofCommand: arguments),
      hasInput: arguments.flag("stdin") || arguments.flag("tty"), arguments, APIClient(arguments))
    if let status = try await attachment.receive() { return status }
    return try await attachment.run()
  }

  private static let snapshot = Command(
    "snapshot", "Snapshot the memory and disk of a machine, for use with run --from",
    operands: [operand, Operand("SNAPSHOT", "name of the new snapshot")]
  ) { arguments in
    let client = try APIClient(arguments)
    try await create(
      V1.MachineSnapshot.kind, arguments.operand("SNAPSHOT") ?? "",
      ["machine": .string(arguments.operand("MACHINE") ?? "")],
      client
    ) { try await settle($0, client) }
    return 0
  }

  private static let resize = Command(
    "resize", "Change the memory or CPUs of a machine",
    options: MachineRun.sizeOptions + [
      .flag("reboot", nil, "Allow a reboot, which is needed to grow beyond the size that it booted with")
    ],
    operands: [operand]
  ) { arguments in
    let client = try APIClient(arguments)
    let size = try MachineRun.size(arguments)
    guard size != .empty else { throw UsageError("--memory or --cpu is needed", path: arguments.path) }
    var machine = try await Self.machine(at: path(arguments), client)
    let booted = machine.status.booted
    for (field, wanted, most) in [
      (V1.Machine.Spec.Field.memory, size.memory, booted?.memory), (.cpus, size.cpus, booted?.cpus),
    ]
    where size.has(field) {
      if !arguments.flag("reboot"), wanted ?? 0 > most ?? .max {
        throw APIError(
          .failedPrecondition,
          "--\(field == .cpus ? "cpu" : "memory") is more than the machine booted with; add --reboot, which loses what it has in memory"
        )
      }
      machine.spec[field] = size[field]
    }
    _ = try await client.call("PUT", path(arguments), body: machine.untyped.json)
    try await settle(path(arguments), client)
    return 0
  }

  private static let console = Command("console", "Attach to the serial console; Ctrl-] detaches", operands: [operand])
  {
    arguments in
    let attachment = try await Attachment(console: path(arguments) + "/console", APIClient(arguments))
    if isatty(STDIN_FILENO) == 1 { Output.error("Enter shows a prompt, Ctrl-] leaves") }
    return try await attachment.run()
  }

  private static let logs = Command(
    "logs", "Print the logs of a machine's process, or of its console if it has no process",
    options: LogOutput.workloadOptions + [.flag("console", nil, "Print the output of the kernel and the hypervisor")],
    operands: [operand]
  ) { arguments in
    try await LogOutput.run(arguments) { _ in "\(path(arguments))/logs?console=\(arguments.flag("console"))&" }
  }

  private static let top = Command(
    "top", "Show the live resource usage of machines", options: TopCommand.options,
    operands: [Operand("MACHINE", "only this machine", .optional, completion: .dynamic("kind:machines"))]
  ) { arguments in
    let name = arguments.operand("MACHINE")
    if name != nil { _ = try await APIClient(arguments).call("GET", path(arguments)) }
    return try await TopCommand.run(arguments, only: [name.map { "machine/" + $0 } ?? "machines"])
  }
}
