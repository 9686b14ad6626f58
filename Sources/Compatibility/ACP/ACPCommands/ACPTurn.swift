import AgentCommands
import JSON
import JSONRPC

/// Turns the entries of one turn into `session/update`s. No I/O.
struct ACPTurn {
  enum Event: Equatable {
    case update(JSON)
    /// From us, not from the agent.
    case notice(String)
  }

  /// A `permission_request`, and the parameters of `session/request_permission` for it.
  typealias Question = (request: JSON, parameters: JSON)

  private struct Call {
    /// Unique in the session, which a `tool_id` need not be.
    var id: JSON
    var kind: String
    var diffs: [JSON] = []
    var output = ""
  }

  private static let kinds = [
    "fs.ls": "read", "fs.read": "read", "fs.write": "edit", "fs.edit": "edit", "search.code": "search",
    "cmd.run": "execute", "http.request": "fetch", "workspace.restore": "edit",
  ]
  /// Each update replaces the output of a call, so only its end is sent while it runs.
  private static let runningOutputBytesMax = 4096

  let request: JSON
  /// Those without an answer.
  private(set) var questions: [Question] = []
  private let prompt: String?
  private let workspace: String
  private var calls: [String: Call] = [:]
  private var step: JSON?

  /// - Parameter showsPrompt: `false` if the editor has sent it.
  init(_ prompt: JSON, showsPrompt: Bool) {
    (request, self.prompt) = (prompt["request_id"] ?? "", showsPrompt ? prompt["prompt"].text : nil)
    workspace = "/state/workspaces/" + (prompt["workspace"]?.stringValue ?? "default")
  }

  static func chunk(_ kind: JSON, _ text: String) -> JSON {
    ["sessionUpdate": kind, "content": ["type": "text", "text": .string(text)]]
  }

  /// The answer to `session/prompt`.
  static func result(of ending: JSON) throws(RPCError) -> JSON {
    if ending["type"] != "error" { return ["stopReason": ending["type"] == "cancelled" ? "cancelled" : "end_turn"] }
    if ending["code"] == "refused" { return ["stopReason": "refusal"] }
    if let limit = ending["stop_reason"], ["max_tokens", "max_turn_requests"].contains(limit) {
      return ["stopReason": limit]
    }
    // Not -32000 for a program that lacks a key: the editor would offer a login, and has none that helps.
    throw RPCError(.internal, (ending["error"] ?? ending["message"]).text, data: ending.members("code"))
  }

  mutating func take(_ entry: JSON) -> [Event] {
    let tool = entry["tool_id"].text
    switch entry["type"].text {
    // Not at `prompt`, which may be recorded in the middle of an earlier turn.
    case "turn_start": return prompt.map { [.update(Self.chunk("user_message_chunk", $0))] } ?? []
    case "step_start":
      // Text cannot be taken back.
      let isRepeated = step != nil && step == entry["step"]
      step = entry["step"]
      return isRepeated ? [.notice("The answer was interrupted, and starts again.")] : []
    case "text_delta": return [.update(Self.chunk("agent_message_chunk", entry["text"].text))]
    case "thinking_delta": return [.update(Self.chunk("agent_thought_chunk", entry["thinking"].text))]
    case "retry": return [.notice("Trying again: " + entry["reason"].text)]
    case "notice": return [.notice(entry["text"].text)]
    case "plan": return [.update(["sessionUpdate": "plan", "entries": .array(entry["entries"].items)])]
    case "usage": return [.update(entry.members("used", "size", "cost").with(["sessionUpdate": "usage_update"]))]
    case "tool_start": return [start(entry)]
    case "tool_update":
      if let kind = entry["kind"]?.stringValue { calls[tool]?.kind = kind }
      if let diffs = entry["diffs"]?.arrayValue { calls[tool]?.diffs = diffs.map(Self.diff) }
      return update(tool, entry.members("title", "kind", "locations").with(["rawInput": entry["args"]]))
    case "tool_output":
      let output = ((calls[tool]?.output ?? "") + entry["content"].text).utf8.suffix(Self.runningOutputBytesMax)
      calls[tool]?.output = String(decoding: output.drop { $0 & 0xc0 == 0x80 }, as: UTF8.self)
      return update(tool, [:])
    case "tool_complete":
      defer { calls[tool] = nil }
      calls[tool]?.output = entry["result"].text
      if entry["is_error"] == true { calls[tool]?.diffs = [] }
      return update(
        tool,
        ["status": entry["is_error"] == true ? "failed" : "completed", "rawOutput": .string(entry["result"].text)])
    case "permission_request":
      let options = entry["options"].items.map { $0.members("name", "kind").with(["optionId": $0["id"]]) }
      let call = entry.members("title").with(["toolCallId": calls[tool]?.id ?? entry["permission_id"]])
      questions.append((entry, ["toolCall": call, "options": .array(options)]))
      return update(tool, ["status": "pending"])
    case "permission_answer":
      guard let index = questions.firstIndex(where: { $0.request["permission_id"] == entry["permission_id"] }) else {
        return []
      }
      questions.remove(at: index)
      if entry["by"] == "timeout" { return [.notice("Rejected, since nobody answered: " + entry["title"].text)] }
      return entry["is_allowed"] == true ? update(tool, ["status": "in_progress"]) : []
    case let type where Transcript.endings.contains(type):
      // After a crash, or from a program that speaks json.
      let events = calls.keys.sorted().flatMap { update($0, ["status": "failed"]) }
      (calls, questions) = ([:], [])
      return events + (prompt != nil && type == "error" ? [.notice("The turn has failed: " + entry["error"].text)] : [])
    default: return []
    }
  }

  private mutating func start(_ entry: JSON) -> Event {
    let (name, arguments) = (entry["tool_name"].text, entry["args"] ?? [:])
    let number = entry["seq"]?.integerValue ?? .random(in: 0 ... .max)
    var call = Call(
      id: .string("call-\(number)"), kind: entry["kind"]?.stringValue ?? Self.kinds[name] ?? "other",
      diffs: entry["diffs"].items.map(Self.diff))
    var locations = entry["locations"]
    if Self.kinds[name] != nil, let given = arguments["path"]?.stringValue {
      let path = JSON.string(given.hasPrefix("/") ? given : given == "." ? workspace : workspace + "/" + given)
      let line = arguments["line"]?.integerValue.flatMap { UInt32(exactly: $0) }
      locations = [JSON.null.with(["path": path, "line": line.map { .integer(Int64($0)) }])]
      if call.kind == "edit" {
        call.diffs = [
          Self.diff(arguments.members("old").with(["path": path, "new": arguments["new"] ?? arguments["content"]]))
        ]
      }
    }
    calls[entry["tool_id"].text] = call
    return .update(
      JSON.null.with([
        "sessionUpdate": "tool_call", "toolCallId": call.id, "name": .string(name), "kind": .string(call.kind),
        "title": .string(String(Transcript.Call(entry).title.prefix(300))), "status": "in_progress",
        "locations": locations, "rawInput": arguments, "content": .array(call.diffs),
      ]))
  }

  private func update(_ tool: String, _ fields: JSON) -> [Event] {
    guard let call = calls[tool] else { return [] }
    // Editors read it as Markdown.
    let isVerbatim = ["execute", "read", "search", "fetch"].contains(call.kind) && !call.output.contains("```")
    let text = isVerbatim ? "```\n\(call.output)\(call.output.hasSuffix("\n") ? "" : "\n")```" : call.output
    let output: [JSON] =
      call.output.isEmpty ? [] : [["type": "content", "content": ["type": "text", "text": .string(text)]]]
    return [
      .update(
        fields.with([
          "sessionUpdate": "tool_call_update", "toolCallId": call.id, "content": .array(call.diffs + output),
        ]))
    ]
  }

  private static func diff(_ diff: JSON) -> JSON {
    [
      "type": "diff", "path": .string(diff["path"].text), "oldText": diff["old"]?.stringValue.map(JSON.string) ?? .null,
      "newText": .string(diff["new"].text),
    ]
  }
}
