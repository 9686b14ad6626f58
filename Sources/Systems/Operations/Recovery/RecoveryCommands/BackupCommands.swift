import Arguments
import Client
import Glibc
import JSON
import Model
import OperationsSchema

/// `aether backup` and its subcommands.
enum BackupCommands {
  static let command = Command(
    "backup", "Run, cancel, list, verify and restore backups",
    discussion: """
      Create a Backup resource first: see `aether explain backup`. To restore a whole node, use
      `aetherd restore`.
      """,
    subcommands: [run, cancel, list, verify, restore])

  private static let nameOperand = Operand(
    "BACKUP", "name of the Backup resource", completion: .dynamic("kind:backups"))

  /// Returns the API path of a subresource of the Backup that the operand names.
  private static func path(_ arguments: ParsedArguments, _ rest: String) throws -> String {
    guard let name = arguments.operand("BACKUP"), !name.isEmpty else {
      throw UsageError("BACKUP is empty", path: arguments.path)
    }
    return "/v1/backups/\(APIClient.segment(name))/\(rest)"
  }

  /// Posts a request and returns its result. Progress goes to standard error: on one line on a terminal, and otherwise
  /// every ten seconds. A warning gets a line of its own at once.
  private static func postShowingProgress(_ path: String, body: JSON? = nil, _ client: APIClient) async throws -> JSON {
    let clearLine = isatty(STDERR_FILENO) == 1 ? "\r\u{1B}[K" : nil
    var shownAt = ContinuousClock.now
    var result: JSON?
    var lastWarning: String?
    defer { try? Output.write(clearLine ?? "", to: STDERR_FILENO) }
    try await client.lines("POST", path, body: body) { json in
      let line = V1.BackupProgress(json)
      result = line.result
      if let warning = line.progress, warning.contains("warning: ") {
        guard exchange(&lastWarning, with: warning) != warning else { return }
        try Output.write(clearLine ?? "", to: STDERR_FILENO)
        return Output.error(Readable.whole(warning))
      }
      guard let text = line.progress.map(Readable.line), clearLine != nil || .now - shownAt > .seconds(10)
      else { return }
      shownAt = .now
      try Output.write(clearLine.map { $0 + text.prefix(79) } ?? text + "\n", to: STDERR_FILENO)
    }
    guard let result else { throw APIError(.unavailable, "the daemon exited before it was done") }
    return result
  }

  private static let run = Command(
    "run", "Back up all nodes now",
    discussion: "The backup continues if this command is interrupted. `aether backup cancel` ends it.",
    options: [
      .flag("accept-missing", nil, "Give up host directories and disks that only earlier backups have"), .json,
    ],
    operands: [nameOperand]
  ) { arguments in
    let query = arguments.flag("accept-missing") ? "?acceptMissing=true" : ""
    let run = V1.BackupRun(try await postShowingProgress(path(arguments, "runs") + query, APIClient(arguments)))
    for text in run.warnings + run.problems { Output.error(Readable.whole(text)) }
    let text =
      "backup \(run.id) completed: \(Readable.bytes(run.addedBytes)) of new data, longest pause \(run.pauseMilliseconds) ms\n"
    try Output.write(run.json, arguments, or: run.problems.isEmpty ? text : "")
    return run.problems.isEmpty ? 0 : 1
  }

  private static let cancel = Command(
    "cancel", "Cancel the backup that is running",
    discussion: "The command waits for the backup's `after` hooks. Earlier backups are kept.", options: [.json],
    operands: [nameOperand]
  ) { arguments in
    let run = V1.BackupRun(try await APIClient(arguments).call("POST", path(arguments, "cancellations")))
    let isCancelled = run.cancelled == true
    // The first problem of a cancelled run only says so.
    for text in run.problems.dropFirst(isCancelled ? 1 : 0) { Output.error(Readable.whole(text)) }
    try Output.write(run.json, arguments, or: "backup \(run.id) \(isCancelled ? "cancelled" : "had already ended")\n")
    return 0
  }

  private static let list = Command(
    "list", "List the backups in the repository, in the order in which they were made", options: [.json],
    operands: [nameOperand]
  ) { arguments in
    let answer = V1.BackupRuns(try await APIClient(arguments).call("GET", path(arguments, "runs")))
    var table = Table(["ID", "STATE", "NODE"])
    for item in answer.items {
      table.add([Readable.line(item.id), item.complete ? "complete" : "incomplete", item.node ?? ""])
    }
    try Output.write(answer.json, arguments, or: table.text)
    for text in answer.problems { Output.error(Readable.whole(text)) }
    return answer.problems.isEmpty ? 0 : 1
  }

  private static let verify = Command("verify", "Read and check all data in the repository", operands: [nameOperand]) {
    arguments in
    _ = try await postShowingProgress(path(arguments, "verifications"), APIClient(arguments))
    try Output.write("no errors were found\n")
    return 0
  }

  private static let restore = Command(
    "restore", "Restore one volume, machine, snapshot, agent, app, automaton, cell or host path",
    discussion: """
      Nothing is ever overwritten: use --as, or first delete the resource or move the path away.
      examples:
        aether backup restore nightly volume/data --as yesterday
        aether backup restore nightly agent/scout --of alice --from 20270131-020000
        aether backup restore nightly /srv/shop/postgres --node w1 --onto w2
      """,
    options: [
      .value("as", nil, "NAME", "Restore it under a different name, or to a different absolute path"),
      .value("from", nil, "ID", "Backup ID from `aether backup list` [default: the one made last]"),
      .value("of", nil, "OWNER", "Owner of the resource"),
      .value("node", nil, "NODE", "Node that it was on, even a removed one", completion: .dynamic("kind:nodes")),
      .value(
        "onto", nil, "NODE", "Node to restore it onto [default: its own node if connected, or the leader]",
        completion: .dynamic("kind:nodes")),
    ], operands: [nameOperand, Operand("RESOURCE", "KIND/NAME, or the absolute path of a host directory or file")]
  ) { arguments in
    let client = try APIClient(arguments)
    let operand = arguments.operand("RESOURCE") ?? ""
    guard !operand.hasPrefix("/") else { return try await restore(hostPath: operand, arguments, client) }
    guard !operand.hasPrefix("."), let (kind, name) = try await RecoveryCommands.target(operand, client) else {
      throw UsageError(
        "RESOURCE has no kind; accepted: KIND/NAME, such as volume/data, or an absolute path", path: arguments.path)
    }
    let owner = arguments.value("of").map(JSON.string)
    let body = restoreOptions(arguments).with(["kind": .string(kind.kind), "name": .string(name), "owner": owner])
    let resource = try await postShowingProgress(path(arguments, "restores"), body: body, client)
    try await RecoveryCommands.waitAndReport(resource, arguments.value("of").map(client.acting) ?? client)
    return 0
  }

  /// Returns the fields of a restore that resources and host paths have in common.
  private static func restoreOptions(_ arguments: ParsedArguments) -> JSON {
    var body = JSONObject()
    for name in ["as", "from", "node", "onto"] { body[name] = arguments.value(name).map(JSON.string) }
    return .object(body)
  }

  private static func restore(hostPath: String, _ arguments: ParsedArguments, _ client: APIClient) async throws -> Int32
  {
    guard !arguments.isGiven("of") else { throw UsageError("--of is not for a host path", path: arguments.path) }
    let body = restoreOptions(arguments).with(["path": .string(hostPath)])
    let result = V1.RestoredPath(try await postShowingProgress(path(arguments, "restores"), body: body, client))
    let place = result.node.map { " on node \($0)" } ?? ""
    try Output.write(Readable.whole("\(result.path) restored\(place)") + "\n")
    return 0
  }
}
