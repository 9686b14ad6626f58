import JSON
import JSONRPC
import System
import Version

/// `speaks: acp`: the client's side of the Agent Client Protocol, version 1, for one process of a program.
final class ACPClient {
  /// A program may first have to fetch itself, in an emulated machine.
  private static let setupTime = Duration.seconds(300)
  /// Some programs have a process for each session.
  private static let apartMax = 8

  private let agent: Agent
  private let connection: ACPConnection
  private let services: ACPServices
  /// The result of `initialize`.
  private var introduction: JSON?
  /// Those that this process has open, by workspace.
  private var sessions: [String: JSON] = [:]
  /// Those for conversations that clients have brought, each with its last turn.
  private var apart: [(turn: Int64, session: JSON)] = []
  /// Workspaces whose session the program says that it has loaded, and has not been asked in since.
  private var unproven: Set<String> = []
  private var isInStep = true

  init(_ child: Child, for agent: Agent) {
    (self.agent, connection, services) = (agent, ACPConnection(child, for: agent), ACPServices(agent))
  }

  /// Otherwise the process is killed, and another one is started for the next prompt.
  var isUsable: Bool { isInStep && !connection.hasEnded }

  func answer(_ turn: Conversation.Turn) throws -> Program.Tokens {
    let name = turn.prompt["workspace"]?.stringValue ?? "default"
    let exchange = ACPTurn(turn.id, in: try Workspace(name, of: agent).root, agent, connection, services)
    isInStep = false
    var result: JSON
    do {
      if introduction == nil { introduction = try initialize(exchange) }
      if !turn.isApart, sessions[name] == nil {
        sessions[name] = try authenticated(exchange) { try openSession(name, exchange) }
      }
      let (session, prompt) = try turn.isApart ? sessionApart(for: turn, exchange) : (sessions[name] ?? "", turn.prompt)
      let (isUnproven, offset) = (!turn.isApart && unproven.remove(name) != nil, agent.record.head.offset)
      func ask(in session: JSON) throws -> JSON {
        try authenticated(exchange) { try exchange.prompt(prompt["prompt"].text, in: session) }
      }
      do { result = try ask(in: session) } catch let error as RPCError
        where isUnproven && [.invalidParameters, .notFound].contains(error.code) && agent.record.head.offset == offset
      {
        // Some programs accept session/load for any id.
        sessions[name] = try startSession(name, loss: "session/prompt: \(error.description.prefix(300))", exchange)
        result = try ask(in: sessions[name] ?? "")
      }
    } catch let error as RPCError {
      // A new process reads the credentials that have been added meanwhile.
      isInStep = error.code != .authenticationRequired
      throw exchange.isCancelled ? Failure.cancelled : failure(error)
    }
    isInStep = true
    // Some programs answer a cancellation with end_turn.
    switch exchange.isCancelled ? "cancelled" : result["stopReason"].text {
    case "cancelled": throw Failure.cancelled
    case "refusal": throw Failure("the program has refused to answer", code: "refused")
    case let limit where ["max_tokens", "max_turn_requests"].contains(limit):
      throw Failure("the program has stopped at its limit \(limit)", code: "TURN_ERROR", stopReason: limit)
    default: return (max(0, (result["usage"]?["inputTokens"]).whole), max(0, (result["usage"]?["outputTokens"]).whole))
    }
  }

  private func initialize(_ exchange: ACPTurn) throws -> JSON {
    let result = try exchange.call(
      "initialize",
      [
        "protocolVersion": 1, "clientInfo": ["name": "aether", "version": .string(Version.current)],
        "clientCapabilities": [
          "fs": ["readTextFile": true, "writeTextFile": true], "terminal": true, "session": ["notices": [:]],
        ],
      ], within: Self.setupTime)
    guard result["protocolVersion"] == 1 else {
      throw Failure(
        "the program speaks version \((result["protocolVersion"] ?? .null).text().prefix(40)) of ACP; accepted: 1",
        code: "TURN_ERROR")
    }
    return result
  }

  /// The session's id is kept with the agent's state, so that forks and rollbacks have it.
  private func path(ofSession name: String) -> String { "\(agent.directory)/db/acp-session-\(name)" }

  private func openSession(_ name: String, _ exchange: ACPTurn) throws -> JSON {
    let path = path(ofSession: name)
    var loss: String?
    if Files.exists(path) {
      let (session, abilities) = (JSON.string(try Files.read(path).text), introduction?["agentCapabilities"])
      let methods =
        (abilities?["sessionCapabilities"]?["resume"]?.objectValue != nil ? ["session/resume"] : [])
        + (abilities?["loadSession"] == true ? ["session/load"] : [])
      loss = "it cannot load sessions"
      for method in methods {
        do {
          _ = try exchange.call(method, exchange.place.with(["sessionId": session]), within: Self.setupTime)
          unproven.insert(name)
          return session
        } catch let error as RPCError where error.code != .authenticationRequired {
          loss = "\(method): \(error.description.prefix(300))"
        }
      }
    }
    return try startSession(name, loss: loss, exchange)
  }

  /// - Parameter loss: why an earlier one cannot be used.
  private func startSession(_ name: String, loss: String?, _ exchange: ACPTurn) throws -> JSON {
    let id = try newSession(exchange)
    try Files.replace(path(ofSession: name), with: Array(id.utf8), mode: 0o600, durable: false)
    if let loss {
      try agent.add([
        "type": "notice",
        "text": .string("the program was started again, and does not know the earlier turns (\(loss))"),
      ])
    }
    return .string(id)
  }

  private func newSession(_ exchange: ACPTurn) throws -> String {
    guard let id = try exchange.call("session/new", exchange.place, within: Self.setupTime)["sessionId"]?.stringValue,
      id.utf8.count <= 4096
    else { throw Failure("the program's answer to session/new has no usable sessionId", code: "TURN_ERROR") }
    return id
  }

  /// - Returns: the session that has had just this conversation, or else a new one; and what it has yet to be told.
  private func sessionApart(for turn: Conversation.Turn, _ exchange: ACPTurn) throws -> (JSON, prompt: JSON) {
    let parent = try History.continued(by: turn.prompt, in: agent)
    let known = apart.firstIndex { $0.turn == parent }.map { apart.remove(at: $0).session }
    if apart.count >= Self.apartMax, case let oldest = apart.removeFirst().session,
      introduction?["agentCapabilities"]?["sessionCapabilities"]?["close"]?.objectValue != nil
    {
      // Its answer changes nothing.
      _ = connection.request("session/close", ["sessionId": oldest])
    }
    let session = try known ?? authenticated(exchange) { .string(try newSession(exchange)) }
    apart.append((turn.id, session))
    return (session, try History.retold(turn.prompt, isWhole: known == nil, in: agent))
  }

  /// Some programs use a key in their environment only when they are told to. Other methods need a person.
  private func authenticated(_ exchange: ACPTurn, _ body: () throws -> JSON) throws -> JSON {
    do { return try body() } catch let error as RPCError where error.code == .authenticationRequired {
      let methods = (introduction?["authMethods"]).items.filter {
        $0["type"] != "terminal" && $0["id"].text.lowercased().contains("key")
      }
      for method in methods.prefix(8) where !exchange.isCancelled {
        do {
          _ = try exchange.call("authenticate", ["methodId": method["id"] ?? ""], within: Self.setupTime)
        } catch is RPCError { continue }
        return try body()
      }
      throw error
    }
  }

  private func failure(_ error: RPCError) -> Failure {
    let detail = error.data.flatMap { $0.isNull ? nil : " " + ($0.stringValue ?? $0.text()) } ?? ""
    let said = (error.description + detail).utf8.prefix(2000).text
    guard error.code == .authenticationRequired else {
      return Failure("the program has answered with the error \(error.code.number): \(said)", code: "TURN_ERROR")
    }
    let methods = (introduction?["authMethods"]).items.prefix(8).map { method in
      let text = method["name"].text + (method["description"]?.stringValue.map { " (\($0))" } ?? "")
      return text.utf8.prefix(300).text
    }
    return Failure(
      "the program needs authentication: \(said). "
        + (methods.isEmpty ? "" : "It offers: \(methods.joined(separator: "; ")). ")
        + "Give it a key with spec.model.secret or spec.egress, or log in with aether agent exec -it",
      code: "authentication_required")
  }
}
