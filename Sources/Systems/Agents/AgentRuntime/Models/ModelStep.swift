import HTTP
import JSON
import Synchronization

/// What a model is asked.
struct ModelRequest {
  /// `spec.model`
  var settings: JSON
  /// Entries of the record: prompts, ends of steps, results of tools.
  var entries: [JSON]
  var tools: [Tool]
  /// The prompt, with what a client may have brought: instructions, tools, and options as chat completions name them.
  var prompt: JSON = [:]

  var options: JSON { prompt["options"] ?? [:] }
  /// Each has a `name`, and may have `description`, `parameters` and `strict`.
  var clientTools: [JSON] {
    let names = prompt["callable"].items
    return prompt["tools"].items.filter { names.contains($0["name"] ?? .null) }
  }
  /// The agent's, and then the client's.
  var instructions: [String] {
    (settings["instructions"].map { [$0.stringValue ?? ""] } ?? []) + History.instructions(of: prompt)
  }
  var maxTokens: JSON? {
    [settings["maxTokens"], options["max_tokens"]].compactMap { $0?.integerValue }.min().map(JSON.integer)
  }
  /// Those of the agent that the model is offered: none if it must call one of the client's, whose names come first.
  var ownTools: [Tool] {
    let taken = prompt["tools"].items.map { $0["name"].text }
    return options["tool_choice"] == nil ? tools.filter { !taken.contains(Tool.wireName($0.name)) } : []
  }
}

/// What a model has said besides its text.
struct ModelReply {
  struct Call {
    var id = ""
    var name = ""
    /// JSON, if the model is right.
    var arguments = ""
    /// What the provider wants back with the call.
    var opaque: JSON?
  }

  var calls: [Call] = []
  var inputTokens: Int64 = 0
  var outputTokens: Int64 = 0
  /// What the provider wants back with the step: its reasoning.
  var opaque: JSON?
  /// Why it has ended, in the provider's word.
  var stopReason: String?

  var isComplete: Bool { stopReason != nil }
  var isCut: Bool { ["length", "max_tokens", "model_context_window_exceeded"].contains(stopReason) }
  var isRefused: Bool { ["refusal", "content_filter"].contains(stopReason) }
}

enum Delta: Equatable {
  case text(String)
  case thinking(String)
}

/// The requests and events of one kind of endpoint, without I/O.
protocol ModelDialect {
  var reply: ModelReply { get }
  /// - Returns: the path below the endpoint's URL, and what to post there.
  func encode(_ request: ModelRequest) -> (path: String, headers: HTTPHeaders, body: JSON)
  /// Takes an event of a stream, or a whole answer.
  mutating func take(_ event: JSON) -> [Delta]
}

/// One answer of the model, with as many attempts as it takes.
final class ModelStep {
  private static let attemptsMax = 8
  private static let silenceMax = Duration.seconds(600)
  private static let textBytesMax = 1 << 20

  private let agent: Agent
  private let number: Int64
  private let turn: Conversation.Turn
  /// What clients have got of this step, and how much of that the present attempt has repeated.
  private var sent: [UInt8]
  private var repeated = 0

  init(_ agent: Agent, _ turn: Conversation.Turn, number: Int64) {
    (self.agent, self.turn, self.number, sent) = (agent, turn, number, Array(turn.partial.utf8))
  }

  func run() throws {
    if !turn.isInsideStep { try agent.add(["type": "step_start", "step": .integer(number)]) }
    // A prompt that got no answer may be the reason why.
    var past = agent.state.withLock { $0.conversation.past }.filter {
      !turn.isApart && !$0.all("step_end").isEmpty && $0.entries.last?["code"] != "refused"
    }
    let opening =
      turn.isApart
      ? try History(of: turn.prompt, in: agent, stepBytes: agent.configuration.contextBytes).entries : [turn.prompt]
    var (attempt, shortened) = (0, 0)
    while true {
      var entries = past.flatMap(\.entries) + opening + turn.entries.dropFirst()
      // What a client has sent has no number, and is never changed.
      let results = entries.indices.filter { entries[$0]["result"].text.utf8.count > 200 && entries[$0]["seq"] != nil }
      for index in results.prefix(shortened) {
        entries[index] = entries[index].with(["result": "[left out for lack of room]"])
      }
      let configuration = agent.configuration
      let request = ModelRequest(
        settings: configuration.model, entries: entries, tools: try Tool.offered(to: agent), prompt: turn.prompt)
      let reply: ModelReply
      repeated = 0
      do {
        reply =
          switch request.settings["provider"].text {
          case "openai": try call(OpenAIDialect(), request)
          case "anthropic": try call(AnthropicDialect(), request)
          default: try ScriptedModel.answer(request, pause: agent.cancel.pause) { try emit(.text($0)) }
          }
      } catch {
        let failure =
          error as? Failure
          ?? Failure("the connection to the model has failed: \(error)", code: "model_error", retryAfter: .zero)
        // Old results go first, then old turns, and the newest result last.
        if failure.code == "context_too_long", shortened < results.count || !past.isEmpty {
          if shortened < results.count - 1 || past.isEmpty {
            shortened += (results.count - shortened + 1) / 2
          } else {
            (past, shortened) = (past.suffix(past.count / 2), 0)
          }
          continue
        }
        attempt += 1
        guard let least = failure.retryAfter, attempt < Self.attemptsMax else { throw failure }
        try agent.add(["type": "retry", "reason": .string(failure.description)])
        try agent.cancel.pause(max(least, .milliseconds(125 << attempt) * Double.random(in: 0.75...1)))
        continue
      }
      return try end(reply, request)
    }
  }

  private func end(_ reply: ModelReply, _ request: ModelRequest) throws {
    if repeated < sent.count { try restart() }
    let calls = reply.calls.enumerated().map { index, call -> JSON in
      let isUnique = !call.id.isEmpty && !reply.calls[..<index].contains { $0.id == call.id }
      let isForClient = request.clientTools.contains { $0["name"].text == call.name }
      let own = isForClient ? nil : request.ownTools.first { Tool.wireName($0.name) == call.name }
      return JSON.null.with([
        "id": .string(isUnique ? call.id : "call_\(turn.id)_\(number)_\(index)"),
        "name": .string(own?.name ?? call.name),
        "args": call.arguments.isEmpty ? [:] : (try? JSON.parse(call.arguments)) ?? .string(call.arguments),
        "opaque": call.opaque, "for_client": isForClient ? true : .none,
      ])
    }
    try agent.add(
      JSON.null.with([
        "type": "step_end", "text": .string(sent.text), "calls": .array(reply.isCut || reply.isRefused ? [] : calls),
        "opaque": reply.opaque,
        "input_tokens": .integer(reply.inputTokens), "output_tokens": .integer(reply.outputTokens),
      ]))
    if reply.isRefused { throw Failure("the provider has refused to answer", code: "refused") }
    if reply.isCut {
      throw Failure(
        "the answer reached the token limit; see spec.model.maxTokens", code: "model_error",
        stopReason: "max_tokens")
    }
  }

  /// Leaves out what a new attempt only repeats.
  private func emit(_ delta: Delta) throws {
    switch delta {
    case .thinking(let text): if !text.isEmpty { try agent.add(["type": "thinking_delta", "thinking": .string(text)]) }
    case .text(let text):
      if !zip(text.utf8, sent[repeated...]).allSatisfy(==) { try restart() }
      let new = text.utf8.dropFirst(sent.count - repeated)
      repeated += text.utf8.count
      guard repeated <= Self.textBytesMax else { throw Failure("the answer is longer than 1 MiB", code: "model_error") }
      guard !new.isEmpty else { return }
      sent += new
      try agent.add(["type": "text_delta", "text": .string(new.text)])
    }
  }

  /// A step that starts a second time replaces its earlier text.
  private func restart() throws {
    sent.removeSubrange(repeated...)
    try agent.add(["type": "step_start", "step": .integer(number)])
    if !sent.isEmpty { try agent.add(["type": "text_delta", "text": .string(sent.text)]) }
  }

  private func call(_ dialect: some ModelDialect, _ request: ModelRequest) throws -> ModelReply {
    var (dialect, events) = (dialect, EventStream())
    var (path, headers, body) = dialect.encode(request)
    var members = body.objectValue ?? [:]
    for option in request.settings["options"]?.objectValue?.members ?? []
    where option.value.isNull || request.options[option.name] == nil {
      members[option.name] = option.value.isNull ? .none : option.value
    }
    headers.add("content-type", "application/json")
    headers.add("user-agent", "aether-agent")
    let url = request.settings["url"].text
    let base = url.prefix { $0 != "?" }
    let response = try Incoming(
      .post, (base.hasSuffix("/") ? base.dropLast() : base) + path + url[base.endIndex...], headers: headers,
      body: JSON.object(members).bytes(),
      to: agent.configuration.proxy, patience: Self.silenceMax, cancel: agent.cancel)
    guard response.status.isSuccess else { throw failure(response) }

    func take(_ data: [UInt8]) throws {
      guard let event = try? JSON.parse(data) else {
        throw Failure("the model has sent this instead of JSON: \(data.prefix(200).text)", code: "model_error")
      }
      if let error = event["error"], !error.isNull {
        throw Failure(
          "the model says: " + (error["message"]?.stringValue ?? error.text()).prefix(2000), code: "model_error",
          retryAfter: .zero)
      }
      for delta in dialect.take(event) { try emit(delta) }
    }
    guard response.message.response?.headers["content-type"]?.lowercased().hasPrefix("text/event-stream") == true else {
      try take(response.collect(upTo: Lines.bytesMax))
      guard dialect.reply.isComplete else {
        throw Failure("the response of \(url) is not a model response", code: "model_error")
      }
      return dialect.reply
    }
    while !events.hasEnded {
      for data in try events.add(response.next()) {
        if data.elementsEqual("[DONE]".utf8) { return dialect.reply }
        try take(data)
      }
    }
    guard dialect.reply.isComplete else {
      throw Failure("the model's response was cut off", code: "model_error", retryAfter: .zero)
    }
    return dialect.reply
  }

  private func failure(_ response: Incoming) -> Failure {
    let (status, reason) = (response.status.code, response.reason())
    let pause = response.message.response?.headers["retry-after"].flatMap { UInt16($0) } ?? 0
    // Providers have no common code for it.
    let isTooLong =
      status == 413
      || (status == 400 && ["context", "too long", "token count"].contains { reason.lowercased().contains($0) })
    let isClientsFault = turn.isApart && [400, 422].contains(status)
    return Failure(
      "the model's endpoint responded with status \(reason)",
      code: isTooLong
        ? "context_too_long" : status == 429 ? "rate_limited" : isClientsFault ? "bad_request" : "model_error",
      retryAfter: [408, 409, 429].contains(status) || status >= 500 ? .seconds(min(pause, 120)) : nil)
  }
}
