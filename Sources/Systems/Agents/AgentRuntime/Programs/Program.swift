import Glibc
import JSON
import System

/// Somebody else's agent, spoken to through its standard input and output.
final class Program {
  typealias Tokens = (input: Int64, output: Int64)

  /// The settings whose change restarts the program.
  private struct Origin: Equatable {
    let dialect: Configuration.Dialect?
    let command: [String]
    let variables: [String: String]
  }

  private static let answerBytesMax = 16 << 20

  let agent: Agent
  /// Between turns, by dialect.
  var lineResident: (child: Child, lines: Lines)?
  private var acpResident: ACPClient?
  /// What the resident was started from.
  private var origin: Origin?
  /// Of the turn in progress.
  private var errors: [UInt8] = []
  private var byteCount = 0

  init(_ agent: Agent) { self.agent = agent }

  /// Runs a program that serves the chat protocols itself. The runtime ends with it, and the node starts both again.
  func serve() -> Never {
    var ending = "the program has ended"
    do {
      let child = try start([:])
      child.send([], isLast: true)
      while case .output(let bytes, _) = try child.next() {
        errors = (errors + bytes).suffix(300)
        for line in bytes.split(separator: 10) { agent.log(line.text) }
      }
      if case .exit(let status) = try child.next() {
        ending += " with status \(status): \(errors.split(separator: 10).last?.text ?? "")"
      }
    } catch { ending = "\(error)" }
    agent.sendHeartbeat()
    print(ending)
    exit(1)
  }

  func answer(_ turn: Conversation.Turn) throws {
    guard turn.all("step_start").isEmpty else {
      throw Failure("the agent was restarted while its program worked on this prompt", code: "TURN_ERROR")
    }
    try agent.add(["type": "step_start", "step": 1])
    try agent.record.sync()
    (errors, byteCount) = ([], 0)
    var ending: JSON = ["type": "step_end"]
    defer { for line in errors.split(separator: 10) { agent.log(line.text) } }
    do {
      let tokens = try converse(turn)
      ending = ending.with([
        "input_tokens": tokens.map { .integer($0.input) }, "output_tokens": tokens.map { .integer($0.output) },
      ])
    } catch {
      // Its text is no context for a model, and is not repeated in the record.
      try agent.add(ending)
      throw error
    }
    try agent.syncOwnDisk()
    try agent.add(ending)
  }

  private func converse(_ turn: Conversation.Turn) throws -> Tokens? {
    let configuration = agent.configuration
    // A fork has another id, and goes on with the same process.
    let variables = configuration.variables.filter { $0.key != "AGENT_ID" }
    let wanted = Origin(dialect: configuration.dialect, command: configuration.command, variables: variables)
    if exchange(&origin, with: wanted) != wanted {
      lineResident = nil
      acpResident = nil
    }
    switch configuration.dialect {
    case .json: return try converseInJSON(History.retold(turn.prompt, isWhole: false, in: agent))
    case .acp:
      let client =
        try acpResident.take().flatMap { $0.isUsable ? $0 : nil } ?? ACPClient(start(turn.prompt), for: agent)
      defer { if client.isUsable { acpResident = client } }
      return try client.answer(turn)
    default:
      try converseInText(History.retold(turn.prompt, isWhole: true, in: agent))
      return nil
    }
  }

  func start(_ prompt: JSON) throws -> Child {
    let configuration = agent.configuration
    let workspace = try Workspace(prompt["workspace"]?.stringValue, of: agent).root
    // In a pod, the runtime has been started in the image's directory, or in / if that has none.
    let directory = configuration.directory.flatMap {
      $0 == "." && Files.resolved($0) == "/" ? nil : $0
    }
    return try Child(
      configuration.command, in: directory ?? workspace,
      environment: configuration.environment.merging(["WORKSPACE": workspace]) { $1 })
  }

  /// - Returns: `nil` when it has ended with success.
  func output(of child: Child) throws -> [UInt8]? {
    while true {
      switch try child.next(unless: agent.cancel) {
      case .output(let bytes, isErrors: true): errors = (errors + bytes).suffix(8192)
      case .output(let bytes, isErrors: false):
        byteCount += bytes.count
        if byteCount > Self.answerBytesMax {
          throw Failure("the answer is longer than \(Self.answerBytesMax >> 20) MiB", code: "TURN_ERROR")
        }
        return bytes
      case .exit(0): return nil
      case .exit(let status):
        throw Failure("the program exited with status \(status): \(errors.suffix(1000).text)", code: "TURN_ERROR")
      }
    }
  }
}
