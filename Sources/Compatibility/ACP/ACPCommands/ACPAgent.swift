import AgentCommands
import AgentsSchema
import Client
import CommonSchema
import JSON
import JSONRPC
import Model
import Version

/// The agent's side of the Agent Client Protocol, version 1.
///
/// A session is a view of the agent's one conversation. There is a connection only during a turn, so an editor that
/// stays open does not keep the agent awake.
actor ACPAgent {
  private struct Session {
    /// What the editor may assume wrongly. It is told with the first prompt, when it has a place to show it.
    var caveats: String?
  }

  /// A chat for a prompt of the editor, or for the turns that were open when a session was loaded.
  private struct Run {
    var session: String
    /// Of `session/prompt`.
    var id: JSON?
    var link: ChatLink
    var requests: [JSON]
    var task: Task<Void, Never>?
    var isCancelled = false
  }

  private static let workspace = "/state/workspaces/default"

  private let name: String
  private let client: SocketClient
  private let editor = ACPEditor()
  private var sessions: [String: Session] = [:]
  private var runs: [Int: Run] = [:]
  /// Those of other requests than prompts.
  private var tasks: [Int: Task<Void, Never>] = [:]
  private var count = 0

  init(_ name: String, _ client: SocketClient) { (self.name, self.client) = (name, client) }

  /// Never waits for the agent, so that a cancellation gets through.
  func take(_ message: Result<RPCMessage, RPCError>) async {
    switch message {
    case .failure(let error): ACPCommand.send(.failure(id: .null, error))
    case .success(.request(let id, "session/prompt", let parameters)):
      do { try await prompt(parameters, id: id) } catch { ACPCommand.send(.failure(id: id, RPCError(error))) }
    case .success(.request(let id, let method, let parameters)):
      count += 1
      tasks[count] = Task { [count] in
        do { ACPCommand.send(.result(id: id, try await answer(method, parameters))) } catch {
          ACPCommand.send(.failure(id: id, RPCError(error)))
        }
        tasks[count] = nil
      }
    case .success(.notification("session/cancel", let parameters)):
      await cancel { $0.session == parameters["sessionId"].text }
    case .success(.notification("$/cancel_request", let parameters)):
      await cancel { $0.id != nil && $0.id == parameters["requestId"] }
    case .success(.notification): break
    case .success(.result(let id, let result)): await editor.take(answer: result, to: id)
    case .success(.failure(let id, _)): await editor.take(answer: [:], to: id)
    }
  }

  /// Turns go on in the agent, and `session/load` finds them there.
  func finish() async { for task in tasks.values { await task.value } }

  private func answer(_ method: String, _ parameters: JSON) async throws -> JSON {
    switch method {
    case "initialize": return try await initialize(parameters)
    case "session/new":
      let id = try await conversation().id + "." + String(UInt64.random(in: 0 ... .max), radix: 36)
      try await open(id, parameters)
      return ["sessionId": .string(id)]
    case "session/load", "session/resume":
      let (id, conversation) = (parameters["sessionId"].text, try await conversation())
      guard conversation.hasRecord else { throw RPCError(.unknownMethod, "agent \(name) keeps no record") }
      guard id.prefix(while: { $0 != "." }) == conversation.id else {
        throw RPCError(.notFound, "sessionId does not identify a session with agent \(name)")
      }
      try await open(id, parameters)
      if method == "session/load" { try await replay(in: id) }
      return [:]
    case "session/list":
      guard parameters["cursor"]?.isNull != false else { throw RPCError(.invalidParameters, "there is no such cursor") }
      let conversation = try await conversation()
      // It belongs to no folder of the editor, so it is offered in each.
      let session: JSON = [
        "sessionId": .string(conversation.id), "title": .string(name),
        "cwd": .string(parameters["cwd"]?.stringValue ?? Self.workspace),
      ]
      return ["sessions": conversation.hasRecord ? [session] : []]
    case "session/close":
      let id = try known(parameters)
      sessions[id] = nil
      await cancel { $0.session == id }
      for run in runs.values where run.session == id { await run.task?.value }
      return [:]
    default: throw RPCError(.unknownMethod, "there is no method \(method.prefix(80))")
    }
  }

  private func initialize(_ parameters: JSON) async throws -> JSON {
    guard parameters["protocolVersion"]?.integerValue != nil else {
      throw RPCError(.invalidParameters, "protocolVersion must be an integer, such as 1")
    }
    editor.introduce(parameters["clientCapabilities"] ?? [:])
    let hasRecord = try await conversation().hasRecord
    return [
      "protocolVersion": 1, "authMethods": [],
      "agentInfo": ["name": "aether", "title": .string(name), "version": .string(Version.current)],
      "agentCapabilities": [
        "loadSession": .bool(hasRecord),
        "promptCapabilities": ["image": false, "audio": false, "embeddedContext": true],
        "mcpCapabilities": ["http": false, "sse": false],
        "sessionCapabilities": hasRecord ? ["list": [:], "resume": [:], "close": [:]] : ["close": [:]],
      ],
    ]
  }

  // MARK: Sessions

  /// A new agent of the same name has another id.
  private func conversation() async throws -> (id: String, hasRecord: Bool) {
    let resource = try await client.client.resource(V1.Agent.self, at: AgentCommands.resource(name))
    return (resource.metadata.uid, resource.spec.speaks != .websocket)
  }

  private func known(_ parameters: JSON) throws -> String {
    guard sessions[parameters["sessionId"].text] != nil else {
      throw RPCError(.notFound, "sessionId does not identify an open session; session/new or session/load opens one")
    }
    return parameters["sessionId"].text
  }

  private func open(_ id: String, _ parameters: JSON) async throws {
    guard parameters["cwd"]?.stringValue != nil else { throw RPCError(.invalidParameters, "cwd must be a path") }
    if parameters["systemPrompt"]?.isNull == false {
      throw RPCError(
        .invalidParameters, "systemPrompt cannot be set for a session; the agent has spec.model.instructions")
    }
    // This wakes it, and shows whether the user may chat with it.
    _ = try? await AgentCommands.settle(name, client.client)
    try await client.connect(AgentCommands.path(name) + "/chat").close()
    let servers = parameters["mcpServers"].items.map { $0["name"].text }.joined(separator: ", ")
    sessions[id] = Session(
      caveats: "Agent \(name) has one conversation in all sessions. It works in its own sandbox, "
        + "and of \(parameters["cwd"].text) it sees only what you attach."
        + (servers.isEmpty ? "" : " It does not use the editor's MCP servers (\(servers))."))
  }

  /// Sends the whole record, and then follows the turns that have not ended.
  private func replay(in session: String) async throws {
    let replay = try await editor.replay(AgentCommands.path(name) + "/record", client.client, in: session)
    let followed = runs.values.filter { $0.session == session }.flatMap(\.requests)
    let open = replay.open.filter { !followed.contains($0.value.request) }
    guard !open.isEmpty else { return }
    let link = ChatLink(name, client, followsAll: true, after: replay.seq, wakesAgain: true)
    start(Run(session: session, link: link, requests: open.values.map(\.request))) { [editor] in
      try await editor.follow(open, on: link, in: session)
    }
  }

  // MARK: AsyncSemaphore

  private func prompt(_ parameters: JSON, id: JSON) async throws {
    let session = try known(parameters)
    let message = try ChatLink.prompt(ACPPrompt.text(of: parameters["prompt"]))
    if let caveats = sessions[session]?.caveats.take() {
      editor.show(.notice(caveats), in: session)
    }
    let link = ChatLink(name, client, followsAll: false, wakesAgain: true)
    await link.send(message)
    let turn = ACPTurn(message, showsPrompt: false)
    start(Run(session: session, id: id, link: link, requests: [turn.request])) { [editor] in
      try await editor.follow([nil: turn], on: link, in: session)
    }
  }

  /// - Parameter follow: returns the entry that ends the turn.
  private func start(_ run: Run, _ follow: @escaping @Sendable () async throws -> JSON) {
    count += 1
    runs[count] = run
    runs[count]?.task = Task { [count] in
      let result: Result<JSON, RPCError>
      do { result = .success(try ACPTurn.result(of: await follow())) } catch { result = .failure(RPCError(error)) }
      // The protocol demands this stop reason, whatever else has happened meanwhile.
      let isCancelled = runs.removeValue(forKey: count)?.isCancelled == true
      switch (run.id, isCancelled ? .success(["stopReason": "cancelled"]) : result) {
      case (let id?, .success(let result)): ACPCommand.send(.result(id: id, result))
      case (let id?, .failure(let error)): ACPCommand.send(.failure(id: id, error))
      case (.none, .failure(let error)): Output.error(error.description)
      case (.none, .success): break
      }
    }
  }

  private func cancel(where matches: (Run) -> Bool) async {
    for (number, run) in runs where matches(run) {
      runs[number]?.isCancelled = true
      for request in run.requests { await run.link.send(["type": "cancel", "request_id": request]) }
    }
  }
}

extension RPCError.Code {
  static let authenticationRequired = Self(-32000)
  static let notFound = Self(-32002)
}

extension RPCError {
  fileprivate init(_ error: any Error) {
    guard let refusal = error as? APIError else {
      self = error as? RPCError ?? RPCError(.internal, "\(error)")
      return
    }
    let codes: [APIError.Code: Code] = [
      .unauthenticated: .authenticationRequired, .notFound: .notFound, .invalid: .invalidParameters,
    ]
    self.init(codes[refusal.code] ?? .internal, refusal.message, data: ["code": .string(refusal.code.rawValue)])
  }
}
