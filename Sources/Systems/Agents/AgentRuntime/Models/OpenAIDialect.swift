import HTTP
import JSON

/// Chat completions, as OpenAI and most other servers have them.
struct OpenAIDialect: ModelDialect {
  private(set) var reply = ModelReply()
  /// Places in `reply.calls` by the stream's `index`.
  private var places: [Int64: Int] = [:]
  private var reasoning = ""

  func encode(_ request: ModelRequest) -> (path: String, headers: HTTPHeaders, body: JSON) {
    let settings = request.settings
    let tools = request.functions
    // Some chat templates take only one.
    let instructions = request.instructions.joined(separator: "\n\n")
    let system: [JSON] = instructions.isEmpty ? [] : [["role": "system", "content": .string(instructions)]]
    // OpenAI's newer models refuse the older name, which is the only one that many other servers know.
    let isOpenAI = [".openai.com", ".azure.com"].contains { settings["url"].text.contains($0) }
    let limit = isOpenAI || request.quirks.contains(.needsCompletionTokens) ? "max_completion_tokens" : "max_tokens"
    let messages = Self.messages(request.entries, request.quirks)
    let body = request.options.with(["max_tokens": .none]).with([
      "model": settings["name"], "messages": .array(system + messages),
      "tools": tools.isEmpty ? .none : .array(tools.map { ["type": "function", "function": $0] }),
      "parallel_tool_calls": tools.isEmpty ? .none : request.options["parallel_tool_calls"],
      limit: request.maxTokens.map { .integer(Int64($0)) }, "stream": true,
      "stream_options": request.quirks.contains(.refusesStreamOptions) ? .none : ["include_usage": true],
    ])
    return ("/chat/completions", [:], body)
  }

  /// Only users can send images, so those of tools follow the last result of their step.
  private static func messages(_ entries: [JSON], _ quirks: Set<ModelProfile.Quirk>) -> [JSON] {
    var (all, waiting) = ([JSON](), [JSON]())
    for (index, entry) in entries.enumerated() {
      if let message = message(entry, quirks) { all.append(message) }
      guard entry["type"] == "tool_complete" else { continue }
      waiting += entry["images"].items
      guard !waiting.isEmpty, entries[(index + 1)...].first?["type"] != "tool_complete" else { continue }
      all.append(["role": "user", "content": content("The images of these results:", exchange(&waiting, with: []))])
    }
    return all
  }

  private static func content(_ text: JSON, _ images: [JSON]) -> JSON {
    let parts = images.map { image -> JSON in ["type": "image_url", "image_url": ["url": Images.url(of: image)]] }
    return parts.isEmpty ? text : .array([["type": "text", "text": text]] + parts)
  }

  private static func message(_ entry: JSON, _ quirks: Set<ModelProfile.Quirk>) -> JSON? {
    switch entry["type"].text {
    case "system": return ["role": "system", "content": entry["text"] ?? ""]
    case "prompt":
      let content = content(entry["prompt"] ?? "", entry["images"].items)
      return JSON.null.with(["role": "user", "content": content, "name": entry["name"]])
    case "tool_complete":
      return ["role": "tool", "tool_call_id": entry["tool_id"] ?? "", "content": entry["result"] ?? ""]
    case "step_end":
      let calls = entry["calls"].items.map { call in
        let arguments = JSON.object(call["args"]?.objectValue ?? [:]).text()
        return JSON.null.with([
          "id": call["id"], "type": "function", "extra_content": call["opaque"],
          "function": ["name": .string(Tool.wireName(call["name"].text)), "arguments": .string(arguments)],
        ])
      }
      if calls.isEmpty, entry["text"].text.isEmpty { return .none }
      // Most servers that want reasoning back need it only with calls.
      var reasoning = calls.isEmpty ? nil : entry["opaque"]?.stringValue
      if quirks.contains(.needsAllReasoning) { reasoning = entry["opaque"].text }
      if quirks.contains(.refusesReasoning) { reasoning = nil }
      return JSON.null.with([
        "role": "assistant", "content": entry["text"] ?? "", "name": entry["name"],
        "tool_calls": calls.isEmpty ? .none : .array(calls), "reasoning_content": reasoning.map(JSON.string),
      ])
    default: return .none
    }
  }

  mutating func take(_ event: JSON) -> [Delta] {
    if let usage = event["usage"]?.objectValue {
      (reply.inputTokens, reply.outputTokens) = (usage["prompt_tokens"].whole, usage["completion_tokens"].whole)
    }
    guard let choice = event["choices"].items.first else { return [] }
    let delta = choice["delta"] ?? choice["message"] ?? [:]
    reasoning += delta["reasoning_content"].text
    for part in delta["tool_calls"].items { take(call: part) }
    if !choice["finish_reason"].text.isEmpty || choice["message"] != nil {
      reply.stopReason = choice["finish_reason"].text
      if !reasoning.isEmpty { reply.opaque = .string(reasoning) }
    }
    let text = delta["content"]?.stringValue ?? delta["content"].items.map { $0["text"].text }.joined()
    return [
      .thinking(delta["reasoning_content"]?.stringValue ?? delta["reasoning"].text),
      .text(text + delta["refusal"].text),
    ]
  }

  private mutating func take(call part: JSON) {
    let (index, id, name) = (part["index"].whole, part["id"].text, (part["function"]?["name"]).text)
    // Some servers give every call the index 0, or none; others repeat the name in each part.
    let known = places[index].flatMap { place in
      let call = reply.calls[place]
      return !name.isEmpty && !call.name.isEmpty
        && (id.isEmpty ? (try? JSON.parse(call.arguments)) != nil : id != call.id) ? nil : place
    }
    if known == nil { reply.calls.append(.init(id: id)) }
    let place = known ?? reply.calls.count - 1
    places[index] = place
    if !name.isEmpty { reply.calls[place].name = name }
    if let opaque = part["extra_content"] { reply.calls[place].opaque = opaque }
    if let arguments = part["function"]?["arguments"], !arguments.isNull {
      reply.calls[place].arguments += arguments.stringValue ?? arguments.text()
    }
  }
}
