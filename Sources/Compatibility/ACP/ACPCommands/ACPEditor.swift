import AgentCommands
import Client
import JSON
import JSONRPC
import Model
import Synchronization

/// What an editor is shown and asked.
final class ACPEditor: Sendable {
  private struct State {
    var showsNotices = false
    /// Requests for permission that it has not answered, by their id in JSON-RPC.
    var questions: [Int64: (request: JSON, link: ChatLink)] = [:]
    var count: Int64 = 0
  }

  private let state = Mutex(State())

  func introduce(_ capabilities: JSON) {
    state.withLock { $0.showsNotices = capabilities["session"]?["notices"]?.objectValue != nil }
  }

  func show(_ event: ACPTurn.Event, in session: String) {
    let update: JSON =
      switch event {
      case .update(let update): update
      case .notice(let text) where state.withLock({ $0.showsNotices }):
        ["sessionUpdate": "notice", "severity": "info", "title": .string(text)]
      // Apart from the answer, and in every editor.
      case .notice(let text): ACPTurn.chunk("agent_thought_chunk", text + "\n\n")
      }
    ACPCommand.send(
      .notification(method: "session/update", parameters: ["sessionId": .string(session), "update": update]))
  }

  /// Shows the record at that route.
  func replay(_ route: String, _ client: APIClient, in session: String) async throws -> ACPReplay {
    var replay = ACPReplay()
    try await client.lines("GET", route) { for event in replay.take($0) { show(event, in: session) } }
    for event in replay.flush() { show(event, in: session) }
    return replay
  }

  /// Shows turns to their ends, and puts their requests for permission to the editor.
  ///
  /// - Parameter open: by their number in the record; `nil` for the one turn of a link that has no others.
  /// - Returns: the entry that has ended the last.
  func follow(_ open: [Int64?: ACPTurn], on link: ChatLink, in session: String) async throws -> JSON {
    let progress = Mutex((open: open, ending: JSON?.none))
    for question in open.values.flatMap(\.questions) { ask(question, on: link, in: session) }
    defer { withdraw { $0.link === link } }
    try await link.run { entry in
      try progress.withLock { progress in
        if entry["type"] == "rolled_back" { throw APIError(.conflict, "the agent has been rolled back") }
        let key = progress.open[nil] == nil ? entry["turn"].whole : nil
        for event in progress.open[key]?.take(entry) ?? [] { show(event, in: session) }
        guard let turn = progress.open[key] else { return true }
        if entry["type"] == "permission_request", let question = turn.questions.last {
          ask(question, on: link, in: session)
        }
        if entry["type"] == "permission_answer" {
          withdraw { $0.request["permission_id"] == entry["permission_id"] && $0.link === link }
        }
        if Transcript.endings.contains(entry["type"].text) { (progress.open[key], progress.ending) = (nil, entry) }
        return !progress.open.isEmpty
      }
    }
    guard let ending = progress.withLock({ $0.ending }) else { throw APIError(.unavailable, "the chat has ended") }
    return ending
  }

  /// An error, and an option that was not offered, allow nothing.
  func take(answer: JSON, to id: JSON) async {
    guard let (request, link) = state.withLock({ $0.questions.removeValue(forKey: id.integerValue ?? 0) }) else {
      return
    }
    let outcome = answer["outcome"] ?? [:]
    let chosen = request["options"].items.first { outcome["outcome"] == "selected" && $0["id"] == outcome["optionId"] }
    await link.send(ChatLink.permission(request, option: chosen?["id"] ?? .null))
  }

  private func ask(_ question: ACPTurn.Question, on link: ChatLink, in session: String) {
    let id = state.withLock { state in
      state.count += 1
      state.questions[state.count] = (question.request, link)
      return state.count
    }
    let parameters = question.parameters.with(["sessionId": .string(session)])
    ACPCommand.send(.request(id: .integer(id), method: "session/request_permission", parameters: parameters))
  }

  /// For those that somebody else has answered, or that have run out of time.
  private func withdraw(where matches: ((request: JSON, link: ChatLink)) -> Bool) {
    state.withLock { state in
      for (id, question) in state.questions where matches(question) {
        state.questions[id] = nil
        ACPCommand.send(.notification(method: "$/cancel_request", parameters: ["requestId": .integer(id)]))
      }
    }
  }
}
