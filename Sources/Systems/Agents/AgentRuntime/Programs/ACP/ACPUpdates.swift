import JSON

/// Turns the `session/update`s of one turn into entries of the record, each of a bounded size. No I/O.
struct ACPUpdates {
  /// What a terminal has printed since it was last asked.
  typealias TerminalOutput = (_ id: String) -> String

  private struct Call {
    /// What the record has of `title`, `kind`, `args`, `locations` and `diffs`.
    var fields: JSONObject = [:]
    var text = ""
    var terminals: [String] = []
    var printed = ""
    var streamedBytes = 0

    /// Clients get the start of the output as it comes.
    mutating func stream(_ piece: String, id: String) -> [JSON] {
      guard !piece.isEmpty, streamedBytes < Tool.resultBytesMax else { return [] }
      streamedBytes += piece.utf8.count
      return [["type": "tool_output", "tool_id": .string(id), "stream": "stdout", "content": .string(piece)]]
    }

    mutating func read(_ output: TerminalOutput, id: String) -> [JSON] {
      let piece = terminals.map(output).joined()
      if !piece.isEmpty { printed = (printed + piece).utf8.suffix(Tool.resultBytesMax).text }
      return stream(piece, id: id)
    }
  }

  private static let pieceBytesMax = 64 << 10
  private static let itemsMax = 100

  private var open: [(id: String, call: Call)] = []
  private var ended: Set<String> = []

  /// The `tool_id` and `title` of a call.
  func call(_ update: JSON) -> JSON {
    let id = update["toolCallId"].clipped(256)
    let known = open.first { .string($0.id) == id }?.call.fields["title"]
    return ["tool_id": id, "title": known ?? update["title"].clipped(1024)]
  }

  /// Updates that tell nothing about the turn, such as those of modes and commands, have no entries.
  mutating func entries(for update: JSON, _ output: TerminalOutput) -> [JSON] {
    switch update["sessionUpdate"].text {
    case "agent_message_chunk":
      return Self.pieces(of: update["content"]).map { ["type": "text_delta", "text": $0] }
    case "agent_thought_chunk":
      return Self.pieces(of: update["content"]).map { ["type": "thinking_delta", "thinking": $0] }
    case "tool_call":
      // Some programs use an id again.
      ended.remove(update["toolCallId"].clipped(256).stringValue ?? "")
      return entries(forCall: update, output)
    case "tool_call_update": return entries(forCall: update, output)
    case "plan":
      let entries = update["entries"].items.prefix(Self.itemsMax).map { entry -> JSON in
        [
          "content": entry["content"].clipped(1024), "priority": entry["priority"].one(of: "medium", "high", "low"),
          "status": entry["status"].one(of: "pending", "in_progress", "completed"),
        ]
      }
      return [["type": "plan", "entries": .array(entries)]]
    case "usage_update":
      let cost = update["cost"].flatMap { cost in
        cost["amount"]?.doubleValue.map { ["amount": .number($0), "currency": cost["currency"].clipped(16)] as JSON }
      }
      return [
        JSON.null.with([
          "type": "usage", "used": .integer(max(0, update["used"].whole)),
          "size": .integer(max(0, update["size"].whole)), "cost": cost,
        ])
      ]
    case "notice":
      let text = [update["title"].text, update["description"].text].filter { !$0.isEmpty }.joined(separator: ": ")
      return text.isEmpty ? [] : [["type": "notice", "text": .string(text.utf8.prefix(4096).text)]]
    default: return []
    }
  }

  /// Begins, changes or ends a call. Fields that are left out stay as they are.
  mutating func entries(forCall update: JSON, _ output: TerminalOutput) -> [JSON] {
    let id = update["toolCallId"].text.utf8.prefix(256).text
    guard !ended.contains(id) else { return [] }
    let known = open.firstIndex { $0.id == id }
    var call = known.map { open[$0].call } ?? Call()
    let changes = Self.fields(of: update).members.filter { call.fields[$0.name] != $0.value }
    var head: JSONObject = ["type": known == nil ? "tool_start" : "tool_update", "tool_id": .string(id)]
    if known == nil {
      let name = [update["name"], update["kind"]].first { !$0.text.isEmpty } ?? "other"
      (head["tool_name"], head["args"]) = (name.clipped(256), [:])
    }
    for change in changes { (call.fields[change.name], head[change.name]) = (change.value, change.value) }
    var entries = known == nil || !changes.isEmpty ? [JSON.object(head)] : []

    if let content = update["content"]?.arrayValue {
      call.terminals = content.prefix(Self.itemsMax).compactMap { $0["terminalId"]?.stringValue }
      let text = Tool.shortened(content.compactMap { $0["content"].map(Self.text) }.joined(separator: "\n"))
      let earlier = exchange(&call.text, with: text)
      if !Self.isLast(update), text.utf8.starts(with: earlier.utf8) {
        entries += call.stream(text.utf8.dropFirst(earlier.utf8.count).text, id: id)
      }
    }
    entries += call.read(output, id: id)
    guard Self.isLast(update) else {
      if let known { open[known].call = call } else { open.append((id, call)) }
      return entries
    }
    if let known { open.remove(at: known) }
    ended.insert(id)
    let raw = update["rawOutput"].flatMap { $0.isNull ? nil : $0.stringValue ?? $0.text() }
    let result = [call.printed, call.text].filter { !$0.isEmpty }.joined(separator: "\n")
    return entries + [Self.completion(id, result.isEmpty ? raw ?? "" : result, isError: update["status"] == "failed")]
  }

  /// What the terminals of open calls have printed.
  mutating func entries(_ output: TerminalOutput) -> [JSON] {
    open.indices.flatMap { index in
      let id = open[index].id
      return open[index].call.read(output, id: id)
    }
  }

  /// Every call gets a result.
  mutating func end() -> [JSON] {
    exchange(&open, with: []).map { Self.completion($0.id, "the turn ended before this call did", isError: true) }
  }

  private static func isLast(_ update: JSON) -> Bool { ["completed", "failed"].contains(update["status"].text) }

  private static func completion(_ id: String, _ result: String, isError: Bool) -> JSON {
    [
      "type": "tool_complete", "tool_id": .string(id), "result": .string(Tool.shortened(result)),
      "is_error": .bool(isError),
    ]
  }

  private static func fields(of update: JSON) -> JSONObject {
    var fields: JSONObject = [:]
    if update["title"]?.stringValue != nil { fields["title"] = update["title"].clipped(1024) }
    if update["kind"]?.stringValue != nil {
      fields["kind"] = update["kind"].one(
        of: "other", "read", "edit", "delete", "move", "search", "execute", "think", "fetch", "switch_mode")
    }
    if let input = update["rawInput"], !input.isNull {
      let text = input.text()
      fields["args"] = text.utf8.count <= pieceBytesMax ? input : .string(Tool.shortened(text))
    }
    if let places = update["locations"]?.arrayValue {
      fields["locations"] = .array(
        places.prefix(itemsMax).map { place in
          let line = place["line"]?.integerValue.flatMap { UInt32(exactly: $0) }
          return JSON.null.with(["path": place["path"].clipped(1024), "line": line.map { .integer(Int64($0)) }])
        })
    }
    let diffs = JSON.array(
      update["content"].items.filter { $0["type"] == "diff" }.map {
        [
          "path": $0["path"].clipped(1024), "old": $0["oldText"]?.stringValue.map(JSON.string) ?? .null,
          "new": .string($0["newText"].text),
        ]
      })
    // Part of a diff would be a wrong one.
    if diffs != [], diffs.bytes().count <= 512 << 10 { fields["diffs"] = diffs }
    return fields
  }

  /// The record holds text only, so other content is named.
  private static func text(of block: JSON) -> String {
    switch block["type"].text {
    case "text": block["text"].text
    case "resource_link": "[\(block["name"].text)](\(block["uri"].text))"
    case "resource": block["resource"]?["text"]?.stringValue ?? "[\((block["resource"]?["uri"]).text)]"
    case let type: "[\(type)]"
    }
  }

  private static func pieces(of block: JSON?) -> [JSON] {
    let bytes = Array((block.map(text) ?? "").utf8)
    var decoder = TextDecoder()
    return stride(from: 0, to: bytes.count, by: pieceBytesMax).map {
      .string(decoder.add(Array(bytes[$0...].prefix(pieceBytesMax))))
    }
  }
}

extension JSON? {
  /// A string of about that many bytes at most; empty for any other value.
  func clipped(_ bytes: Int) -> JSON { .string(text.utf8.prefix(bytes).text) }

  fileprivate func one(of standard: String, _ others: String...) -> JSON {
    .string(others.contains(text) ? text : standard)
  }
}
