import AgentService
import Gateway
import JSON
import Model

extension CompletionRequest {
  init(chat body: JSON, to addressee: Addressee) throws {
    var reader = try FieldReader(body, path: "")
    try self.init(.chat, body, &reader, to: addressee)
    try Self.refuse("n", unless: 1, "a turn has effects, and so one answer", &reader)
    try Self.refuse("logprobs", unless: false, "the record has no probabilities", &reader)
    try Self.refuse("modalities", unless: ["text"], "agents answer in text", &reader)
    try Self.refuse("audio", "agents answer in text", &reader)
    try Self.refuse("web_search_options", "an agent has the tools of its specification", &reader)
    for name in ["functions", "function_call"] { try Self.refuse(name, "use tools and tool_choice", &reader) }
    for name in ["max_tokens", "max_completion_tokens"] { try limit(name, &reader) }
    for name in ["frequency_penalty", "presence_penalty"] { try number(name, -2...2, &reader) }
    for name in ["reasoning_effort", "verbosity"] { options[name] = try reader.optionalString(name).map(JSON.string) }
    options["seed"] = try reader.optionalInteger("seed").map(JSON.integer)
    if let bias = try reader.optionalObject("logit_bias"), bias != [:] { options["logit_bias"] = bias }
    let stops = try reader.optional("stop")?.stringValue.map { [$0] } ?? reader.stringArray("stop")
    if !stops.isEmpty { options["stop"] = .array(stops.map(JSON.string)) }
    try readFormat("response_format", &reader)
    client["store"] = false
    client["include_usage"] = .bool(body["stream_options"]?["include_usage"] == true)

    // Clients send back all that their SDK has added to a message, so its other members are not refused.
    for (index, item) in try reader.array("messages").enumerated() {
      var message = try FieldReader(item, path: "messages[\(index)]")
      try Self.refuse("audio", "agents accept only text", &message)
      try Self.refuse("function_call", "use tool_calls", &message)
      let calls = try message.array("tool_calls").enumerated().map { index, item in
        var call = try FieldReader(item, path: message.path("tool_calls[\(index)]"))
        var function = try FieldReader(call.required("function"), path: call.path("function"))
        return try Self.call(call.string("id"), &function)
      }
      try readMessage(&message, calls: calls)
    }
    try check(reader)
  }
}

/// The objects and chunks of chat completions.
struct ChatFormat: AnswerFormat {
  private let model: String
  /// A chunk of text up to its `content`, and after it.
  private var around = (start: "", end: "")

  init(model: String) { self.model = model }

  func whole(_ answer: Answer) -> JSON {
    let (text, calls) = (answer.text, answer.calls.map(Self.call))
    let message = JSON.null.with([
      "role": "assistant", "content": .some(text.isEmpty && !calls.isEmpty ? .null : .string(text)),
      "refusal": .some(.null),
      "tool_calls": calls.isEmpty ? .none : .array(calls),
    ])
    return head("chat.completion", answer).with([
      "choices": [["index": 0, "message": message, "logprobs": .null, "finish_reason": Self.finishReason(answer)]],
      "usage": Self.usage(answer),
    ])
  }

  mutating func begin(_ answer: Answer, _ events: ServerEvents) async throws {
    around = (
      head("chat.completion.chunk", answer).text().dropLast() + #","choices":[{"index":0,"delta":{"content":"#,
      #"},"logprobs":null,"finish_reason":null}]}"#
    )
    try await events.send(chunk(["role": "assistant", "content": ""], answer))
  }

  func add(_ text: String, _ events: ServerEvents) async throws {
    var line = ""
    line.reserveCapacity(around.start.utf8.count + 2 * text.utf8.count + 64)
    for part in [around.start, JSON.string(text).text(), around.end] { line += part }
    try await events.send(line: line)
  }

  func end(_ answer: Answer, _ events: ServerEvents) async throws {
    for (index, call) in answer.calls.enumerated() {
      // Some clients take the name from a call's first chunk, and arguments only from later ones.
      let index = JSON.integer(Int64(index))
      let first = Self.call(Answer.Call(id: call.id, name: call.name, arguments: "")).with(["index": index])
      for part in [first, ["index": index, "function": ["arguments": call.arguments]]] {
        try await events.send(chunk(["tool_calls": [part]], answer))
      }
    }
    try await events.send(chunk([:], answer, finishReason: Self.finishReason(answer)))
    if answer.prompt["client"]?["include_usage"] == true {
      try await events.send(head("chat.completion.chunk", answer).with(["choices": [], "usage": Self.usage(answer)]))
    }
    try await events.send(line: "[DONE]")
  }

  func fail(_ answer: Answer, _ error: OpenAIError, _ events: ServerEvents) async throws {
    try await events.send(["error": error.json])
  }

  private func head(_ object: JSON, _ answer: Answer) -> JSON {
    [
      "id": .string("chatcmpl-" + TurnID(of: answer).text), "object": object,
      "created": .integer((answer.prompt["client"]?["created_at"]).whole), "model": .string(model),
    ]
  }

  private func chunk(_ delta: JSON, _ answer: Answer, finishReason: JSON = .null) -> JSON {
    head("chat.completion.chunk", answer).with([
      "choices": [["index": 0, "delta": delta, "logprobs": .null, "finish_reason": finishReason]]
    ])
  }

  private static func call(_ call: Answer.Call) -> JSON {
    ["id": call.id, "type": "function", "function": ["name": call.name, "arguments": call.arguments]]
  }

  private static func finishReason(_ answer: Answer) -> JSON {
    .string(answer.stopReason ?? (answer.calls.isEmpty ? "stop" : "tool_calls"))
  }

  private static func usage(_ answer: Answer) -> JSON {
    let tokens = answer.tokens
    return ["prompt_tokens": tokens.input, "completion_tokens": tokens.output, "total_tokens": tokens.total]
  }
}
