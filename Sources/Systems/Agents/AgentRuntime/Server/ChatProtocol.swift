import JSON

/// How entries of the record look on a WebSocket. Each message has the `seq` of its entry.
enum ChatProtocol: String {
  /// What Aura Swarm's gateway and terminal speak.
  case stream
  /// What Aura Swarm's documents describe.
  case chat
  /// The lines as they are.
  case record

  private static let streamed: Set = [
    "turn_start", "step_start", "text_delta", "thinking_delta", "tool_start", "tool_complete", "turn_complete", "error",
    "cancelled",
  ]
  /// Types, and the names of fields in the record and in the message.
  private static let renamed: [String: (type: JSON, fields: KeyValuePairs<String, String>)] = [
    "turn_start": ("assistant_message_start", [:]),
    "text_delta": ("assistant_message_delta", ["text": "delta"]),
    "tool_start": ("tool_use_start", ["tool_id": "tool_use_id", "tool_name": "tool_name", "args": "input"]),
    "tool_output": ("terminal_output", ["tool_id": "process_id", "stream": "stream", "content": "content"]),
    "tool_complete": ("tool_result", ["tool_id": "tool_use_id", "result": "output", "is_error": "is_error"]),
    "turn_complete": ("assistant_message_end", [:]),
    "cancelled": ("assistant_message_end", ["type": "stop_reason"]),
    "error": ("error", ["code": "code", "error": "message"]),
  ]

  /// - Returns: `nil` for an entry that the protocol has no message for.
  func message(_ entry: JSON, agent: String) -> JSON? {
    guard self == .chat else {
      guard Self.streamed.contains(entry["type"].text) else { return .none }
      return entry.with(["time": nil, "hash": nil, "turn": nil, "agent_id": .string(agent)])
    }
    guard let (type, fields) = Self.renamed[entry["type"].text] else { return .none }
    var message: JSONObject = ["type": type, "message_id": entry["request_id"] ?? ""]
    message["seq"] = entry["seq"]
    for (old, new) in fields { message[new] = entry[old] }
    if type == "assistant_message_end" {
      message["usage"] = ["input_tokens": entry["input_tokens"] ?? 0, "output_tokens": entry["output_tokens"] ?? 0]
    }
    return .object(message)
  }

  /// The entry for a client's `prompt` or `user_message`.
  static func prompt(_ message: JSON) throws -> JSON {
    func field(_ name: String, isOptional: Bool = false, upTo limit: Int = 256) throws -> JSON? {
      if isOptional, message[name]?.isNull != false { return .none }
      guard (1...limit).contains(message[name].text.utf8.count), !message[name].text.allSatisfy(\.isWhitespace) else {
        throw Failure("\(name) must be a string of 1 to \(limit) bytes that is not blank")
      }
      return message[name]
    }
    let (id, text) = message["type"] == "prompt" ? ("request_id", "prompt") : ("message_id", "content")
    let workspace = try field("workspace", isOptional: true).map { _ in
      JSON.string(
        try Workspace.checked(String(message["workspace"].text.trimmingPrefix("/state/workspaces/")), "workspace"))
    }
    return JSON.null.with([
      "type": "prompt", "request_id": try field(id), "prompt": try field(text, upTo: Frames.messageBytesMax),
      "workspace": workspace,
      "key": try field("key", isOptional: true),
    ])
  }
}

extension Agent {
  private static let promptImagesMax = 8

  /// Adds the images that a client's message names by their paths in the workspace to the entry of its prompt.
  func attach(imagesOf message: JSON, to prompt: JSON) throws -> JSON {
    guard let given = message["images"], ![.null, []].contains(given) else { return prompt }
    guard case let paths = Optional(given).words, (1...Self.promptImagesMax).contains(paths.count),
      paths.count == given.arrayValue?.count
    else { throw Failure("images must be a list of up to \(Self.promptImagesMax) paths in the workspace") }
    guard configuration.usesProvider else {
      throw Failure("images need an agent with a model of openai or anthropic, and without spec.speaks")
    }
    let workspace = try Workspace(prompt["workspace"]?.stringValue, of: self)
    let images = try paths.map { path in
      do { return try Images(of: self).store(Tool.contents(of: workspace.resolve(path))) } catch {
        throw Failure("images has \(path.prefix(200)): \(error)")
      }
    }
    return prompt.with(["images": .array(images)])
  }
}
