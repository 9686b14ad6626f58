import AgentsSchema
import Arguments
import Client
import CommonSchema
import Glibc
import JSON
import Model
import NodeClient

/// `aether agent`
public enum AgentCommands {
  public static let all = CommandSet([
    Command(
      "agent", "Create, chat with and fork AI agents",
      discussion: "`aether explain agent` lists the fields of an agent.",
      subcommands: [Creation.create, KindCommands.list("agents"), Chat.command] + actions.map(control) + [
        Creation.fork, checkpoint, rollback, delete, exec, ModelTrial.command,
      ] + Inspection.all)
  ])

  /// Adds commands of another module to `aether agent`.
  package static func extended(by commands: Command...) -> CommandSet {
    CommandSet([Command("agent", "", subcommands: commands)])
  }

  static let resources = "/v1/resources/agents"
  package static let operand = Operand("AGENT", "agent name", completion: .dynamic("kind:agents"))
  private static let operands = Operand("AGENT", "agent names", .atLeastOne, completion: .dynamic("kind:agents"))

  package static func path(_ name: String) -> String { "/v1/agents/" + APIClient.segment(name) }
  package static func path(_ arguments: ParsedArguments) -> String { path(arguments.operand("AGENT") ?? "") }
  package static func resource(_ name: String) -> String { resources + "/" + APIClient.segment(name) }

  /// Waits until an agent's specification is in effect, and prints its progress if standard error is a terminal.
  ///
  /// - Throws: If the agent has failed, cannot start or is being deleted.
  @discardableResult
  package static func settle(_ name: String, _ client: APIClient) async throws -> V1.AgentProgress {
    var shown = ""
    while true {
      let state = V1.AgentProgress(try await client.call("GET", path(name) + "/state"))
      let message = state.message
      if state.phase == "Terminating" { throw APIError(.notFound, "agent \(name) is being deleted") }
      if state.phase == "Error" || state.reason != nil {
        throw APIError(.failedPrecondition, "agent \(name): \(message)")
      }
      if state.settled { return state }
      let isNewMessage = exchange(&shown, with: message) != message
      if isNewMessage, isatty(STDERR_FILENO) == 1 { Output.error("\(name): \(message)") }
    }
  }

  private static let actions = [
    ("hibernate", "Hibernate an agent to free its memory; any request wakes it"), ("wake", "Wake a hibernating agent"),
    ("stop", "Stop an agent's processes, keeping its files and conversation"),
    ("start", "Start a stopped or failed agent"), ("restart", "Restart an agent"),
  ]

  /// Returns the subcommand that sends an action to the named agents and waits until it is in effect.
  private static func control(_ action: String, _ summary: String) -> Command {
    Command(action, summary, operands: [operands]) { arguments in
      let (client, names) = (try APIClient(arguments), arguments.allOperands("AGENT"))
      for name in names.dropFirst() { _ = try await client.call("GET", resource(name)) }
      var faults: [String: JSON] = [:]
      for name in names {
        if action == "wake" { faults[name] = try await client.call("GET", path(name) + "/state")["lastFault"] ?? .null }
        _ = try await client.call("POST", path(name) + "/control", body: ["action": .string(action)])
      }
      for name in names {
        guard let fault = try await settle(name, client).json["lastFault"], let earlier = faults[name] else { continue }
        if fault != earlier { Output.error("agent \(name): \(fault["message"].text)") }
      }
      return 0
    }
  }

  private static let checkpoint = Command(
    "checkpoint", "Save an agent's files, processes and conversation, for rollback and fork",
    options: [
      .flag("list", "l", "List the agent's checkpoints instead"), .flag("rm", nil, "Delete the checkpoint instead"),
      .json,
    ],
    operands: [operand, Operand("NAME", "checkpoint name; an existing one is replaced [default: last]", .optional)]
  ) { arguments in
    let (client, list) = (try APIClient(arguments), path(arguments) + "/checkpoints")
    guard arguments.flag("list") else {
      let name = arguments.operand("NAME") ?? "last"
      _ = try await client.call(arguments.flag("rm") ? "DELETE" : "PUT", list + "/" + APIClient.segment(name))
      try Output.write(["name": .string(name)], arguments, or: "")
      return 0
    }
    if arguments.flag("rm") || arguments.operand("NAME") != nil {
      throw UsageError("--list accepts neither NAME nor --rm", path: arguments.path)
    }
    var table = Table(["NAME", "TAKEN"])
    let answer = try await client.call("GET", list)
    for item in V1.Checkpoints(answer).items {
      table.add([item.name ?? "", item.takenAt ?? ""])
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }

  private static let rollback = Command(
    "rollback", "Roll an agent back to a checkpoint, discarding later changes",
    operands: [operand, Operand("CHECKPOINT", "checkpoint name [default: the newest]", .optional)]
  ) { arguments in
    let (client, name) = (try APIClient(arguments), arguments.operand("AGENT") ?? "")
    let answer = try await client.call(
      "POST", path(name) + "/rollback",
      body: JSON.null.with(["checkpoint": arguments.operand("CHECKPOINT").map(JSON.string)]))
    try await settle(name, client)
    try Output.write("agent \(name) was rolled back to checkpoint \(V1.RollBackAgentAnswer(answer).checkpoint ?? "")\n")
    return 0
  }

  private static let delete = Command(
    "delete", "Permanently delete agents and their checkpoints, in any state", operands: [operands]
  ) { arguments in
    let (client, names) = (try APIClient(arguments), arguments.allOperands("AGENT"))
    for name in names.dropFirst() { _ = try await client.call("GET", resource(name)) }
    let kind = try await client.kind("agent")
    for name in names {
      let uid = V1.Resource(try await client.call("DELETE", resource(name))).metadata.uid
      try await Waiting.untilGone(kind, name, uid: uid, client, .now + .seconds(600))
      try Output.write("agent \(name) deleted; its memory, disk, checkpoints and logs are gone\n")
    }
    return 0
  }

  private static let exec = Command(
    "exec", "Run a command or open a terminal in an agent's workspace",
    discussion: "example:\n  aether agent exec -it scout -- sh",
    options: Attachment.options, operands: [operand], runsCommand: true
  ) { arguments in
    guard !arguments.rest.isEmpty else {
      throw UsageError("-- COMMAND is missing, as in: aether agent exec -it scout -- sh", path: arguments.path)
    }
    return try await Attachment(
      path(arguments) + "/exec", query: Attachment.query(ofCommand: arguments),
      hasInput: arguments.flag("stdin") || arguments.flag("tty"), arguments, APIClient(arguments)
    ).run()
  }
}
