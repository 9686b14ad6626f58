import Arguments
import Client
import Glibc
import JSON
import Model
import OperationsSchema

/// `aether backup` and its subcommands.
enum BackupCommands {
  static let command = Command(
    "backup", "Run, list, verify and restore backups",
    discussion: """
      Create a Backup resource first: see `aether explain backup`. To restore a whole node, use
      `aetherd restore`.
      """,
    subcommands: [run, list, verify, restore])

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
  /// every ten seconds.
  private static func postShowingProgress(_ path: String, body: JSON? = nil, _ client: APIClient) async throws -> JSON {
    let clearLine = isatty(STDERR_FILENO) == 1 ? "\r\u{1B}[K" : nil
    var shownAt = ContinuousClock.now
    var result: JSON?
    defer { try? Output.write(clearLine ?? "", to: STDERR_FILENO) }
    try await client.lines("POST", path, body: body) { json in
      let line = V1.BackupProgress(json)
      result = line.result
      guard let text = line.progress.map(Readable.line), clearLine != nil || .now - shownAt > .seconds(10)
      else { return }
      shownAt = .now
      try Output.write(clearLine.map { $0 + text.prefix(79) } ?? text + "\n", to: STDERR_FILENO)
    }
    guard let result else { throw APIError(.unavailable, "the daemon exited before it was done") }
    return result
  }

  private static let run = Command(
    "run", "Back up all nodes now", discussion: "The backup continues if this command is interrupted.",
    options: [.json],
    operands: [nameOperand]
  ) { arguments in
    let run = V1.BackupRun(try await postShowingProgress(path(arguments, "runs"), APIClient(arguments)))
    for text in run.warnings + run.problems { Output.error(Readable.whole(text)) }
    let text =
      "backup \(run.id) completed: \(Readable.bytes(run.addedBytes)) of new data, longest pause \(run.pauseMilliseconds) ms\n"
    try Output.write(run.json, arguments, or: run.problems.isEmpty ? text : "")
    return run.problems.isEmpty ? 0 : 1
  }

  private static let list = Command(
    "list", "List the backups in the repository", options: [.json], operands: [nameOperand]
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
    "restore", "Restore one volume, machine, snapshot or agent, or the files of a cell",
    discussion: """
      An existing resource is never overwritten: use --as, or delete it first.
      examples:
        aether backup restore nightly volume/data --as yesterday
        aether backup restore nightly agent/scout --of alice --from 20270131-020000
      """,
    options: [
      RecoveryCommands.asOption, .value("from", nil, "ID", "Backup ID from `aether backup list` [default: the latest]"),
      .value("of", nil, "OWNER", "Owner of the resource"),
      .value("node", nil, "NODE", "Node that the resource was on", completion: .dynamic("kind:nodes")),
    ], operands: [nameOperand, Operand("RESOURCE", "KIND/NAME")]
  ) { arguments in
    let client = try APIClient(arguments)
    guard let (kind, name) = try await RecoveryCommands.target(arguments.operand("RESOURCE") ?? "", client) else {
      throw UsageError("RESOURCE has no kind; accepted: KIND/NAME, such as volume/data", path: arguments.path)
    }
    var body: JSONObject = ["kind": .string(kind.kind), "name": .string(name)]
    for (field, option) in ["as": "as", "from": "from", "owner": "of", "node": "node"] {
      body[field] = arguments.value(option).map(JSON.string)
    }
    let resource = try await postShowingProgress(path(arguments, "restores"), body: .object(body), client)
    try await RecoveryCommands.waitAndReport(resource, arguments.value("of").map(client.acting) ?? client)
    return 0
  }
}
