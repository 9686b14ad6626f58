import JSON
import JSONRPC

/// The requests to a program for one prompt, and all that it says and asks meanwhile.
final class ACPTurn {
  private typealias Instant = SuspendingClock.Instant

  /// For a program to end a cancelled turn, before it is killed.
  private static let cancelTime = Duration.seconds(5)
  private static let recordBytesMax = 64 << 20
  private static let questionsMax = 64

  private(set) var isCancelled = false
  private let workspace: String
  private let id: Int64
  private let agent: Agent
  private let connection: ACPConnection
  private let services: ACPServices
  /// Set while the prompt is worked on. Updates before that are the replay of a session, which the record has.
  private var session: JSON?
  private var updates = ACPUpdates()
  /// Requests for permission that the program has no answer to.
  private var questions: [(id: JSON, entry: JSON, deadline: Instant)] = []
  private var questionCount = 0
  private var byteCount = 0

  init(_ id: Int64, in workspace: String, _ agent: Agent, _ connection: ACPConnection, _ services: ACPServices) {
    (self.id, self.workspace) = (id, workspace)
    (self.agent, self.connection, self.services) = (agent, connection, services)
  }

  /// What a session is opened with.
  var place: JSON { ["cwd": .string(workspace), "mcpServers": []] }

  func prompt(_ text: String, in session: JSON) throws -> JSON {
    self.session = session
    let result = Result {
      try call(
        "session/prompt", ["sessionId": session, "prompt": [["type": "text", "text": .string(text)]]], within: nil)
    }
    self.session = .none
    try withdrawQuestions()
    for entry in updates.end() { try agent.add(entry) }
    return try result.get()
  }

  /// - Throws: ``RPCError`` if that is the program's answer; after any other error the process is of no more use.
  func call(_ method: String, _ parameters: JSON, within time: Duration?) throws -> JSON {
    let request = connection.request(method, parameters)
    var deadline = time.map { Instant.now + $0 }
    while true {
      let budgetDeadline = isCancelled ? nil : agent.cancel.deadline
      switch try connection.next(by: ([deadline, budgetDeadline].compactMap(\.self) + questions.map(\.deadline)).min())
      {
      case .result(request, let result): return result
      case .failure(request, let error): throw error
      case .result, .failure: break
      case .notification(let method, let parameters): try take(method, parameters)
      case .request(let id, let method, let parameters): try serve(method, parameters, id: id)
      case nil:
        if !isCancelled, (try? agent.cancel.pause(.zero)) == nil {
          try cancel()
          deadline = .now + Self.cancelTime
        }
        if let deadline, deadline <= .now {
          agent.log("the program is killed: it has not answered \(method) in time", level: "warn")
          throw isCancelled
            ? Failure.cancelled
            : Failure("the program has not answered \(method); does it speak ACP? See its logs", code: "TURN_ERROR")
        }
        try add(updates.entries(services.unseenOutput))
        try settleQuestions()
      }
      for message in services.takeDue() { connection.send(message) }
    }
  }

  private func cancel() throws {
    isCancelled = true
    guard let session else { throw Failure.cancelled }
    connection.send(.notification(method: "session/cancel", parameters: ["sessionId": session]))
    services.killAwaited()
    try withdrawQuestions()
  }

  private func take(_ method: String, _ parameters: JSON) throws {
    if method == "session/update", let session, parameters["sessionId"] == session {
      try add(updates.entries(for: parameters["update"] ?? [:], services.unseenOutput))
    } else if method == "$/cancel_request", let question = questions.first(where: { $0.id == parameters["requestId"] })
    {
      try agent.answerPermission(question.entry["permission_id"] ?? "", with: .null, by: "cancel")
    }
  }

  private func serve(_ method: String, _ parameters: JSON, id: JSON) throws {
    if method == "session/request_permission" { return try ask(parameters, id: id) }
    // A terminal that is released takes its output with it.
    try add(updates.entries(services.unseenOutput))
    if let answer = services.serve(method, parameters, id: id, in: workspace) { connection.send(answer) }
    // The program may begin to wait for a command before it has heard that the turn is cancelled.
    if isCancelled { services.killAwaited() }
  }

  private func add(_ entries: [JSON]) throws {
    for entry in entries {
      byteCount += entry.bytes().count
      guard byteCount <= Self.recordBytesMax else {
        throw Failure("the turn has recorded more than \(Self.recordBytesMax >> 20) MiB", code: "TURN_ERROR")
      }
      try agent.add(entry)
    }
  }

  // MARK: Permissions

  private func ask(_ parameters: JSON, id request: JSON) throws {
    let call = parameters["toolCall"] ?? [:]
    if session != nil { try add(updates.entries(forCall: call, services.unseenOutput)) }
    questionCount += 1
    guard questions.count < Self.questionsMax,
      let entry = Permission.request(
        id: .string("\(id)-\(questionCount)"), call: updates.call(call), options: parameters["options"].items)
    else {
      let accepted = "1 to \(Permission.optionsMax) options with an optionId, and \(Self.questionsMax) open requests"
      return connection.send(.failure(id: request, RPCError(.invalidParameters, "accepted: " + accepted)))
    }
    let configuration = agent.configuration
    if configuration.asksForPermissions, !isCancelled {
      try add([entry])
      return questions.append((request, entry, .now + configuration.permissionTime))
    }
    // Once where it can be, so that the program does not remember it when the policy changes.
    let option = isCancelled ? .none : Permission.option(of: entry, "allow_once", "allow_always")
    let answer = Permission.answer(to: entry, option, by: isCancelled ? "cancel" : "policy")
    try add([answer])
    connection.send(.result(id: request, Permission.outcome(of: answer)))
  }

  /// Tells the program the answers that the record has.
  private func settleQuestions() throws {
    for (request, entry, deadline) in questions {
      let permission = entry["permission_id"] ?? ""
      if deadline <= .now {
        try agent.answerPermission(
          permission, with: Permission.option(of: entry, "reject_once")?["id"] ?? .null, by: "timeout")
      }
      guard let answer = agent.state.withLock({ $0.conversation.open.first?.permissionAnswer(permission) }) else {
        continue
      }
      try agent.record.sync()
      questions.removeAll { $0.entry == entry }
      connection.send(.result(id: request, Permission.outcome(of: answer)))
    }
  }

  private func withdrawQuestions() throws {
    for question in questions {
      try agent.answerPermission(question.entry["permission_id"] ?? "", with: .null, by: "cancel")
    }
    try settleQuestions()
  }
}
