import JSON

/// The turns that the events of a chat add up to.
package struct Transcript {
  enum Part: Equatable {
    case text(String)
    case thinking(String)
    case tool(Call)
    /// Its entries.
    case plan([JSON])
    case permission(Permission)
  }

  /// A request that was put to the chat.
  struct Permission: Equatable {
    var request: JSON
    /// Of its call, when it was asked.
    var details: [String]
    var answer: JSON?

    var question: String { "Allow \(request["title"].text.isEmpty ? "this" : request["title"].text)?" }
    var choices: [String] { request["options"].items.enumerated().map { "\($0 + 1) \($1["name"].text)" } }

    var outcome: String {
      let chosen = request["options"].items.first { $0["id"] == answer?["option_id"] }
      return answer?["by"] == "timeout"
        ? "rejected, since nobody answered" : chosen?["name"]?.stringValue ?? "cancelled"
    }

    /// - Returns: the message for the choice with that number.
    func choose(_ typed: String) -> JSON? {
      let options = request["options"].items
      guard let number = Int(typed.filter { !$0.isWhitespace }), number >= 1, number <= options.count else {
        return .none
      }
      return ChatLink.permission(request, option: options[number - 1]["id"] ?? .null)
    }
  }

  package struct Call: Equatable {
    var id: String
    var name: String
    var arguments: JSON
    var output = ""
    /// `nil` while it runs.
    var isError: Bool?
    var givenTitle: String?
    /// The changes of files that a program has announced.
    var diffs: [JSON] = []

    package init(_ start: JSON) {
      (id, name, arguments) = (start["tool_id"].text, start["tool_name"].text, start["args"] ?? [:])
      update(start)
    }

    fileprivate mutating func update(_ event: JSON) {
      arguments = event["args"] ?? arguments
      givenTitle = event["title"]?.stringValue ?? givenTitle
      diffs = event["diffs"]?.arrayValue ?? diffs
    }

    /// What is to be allowed, as the title may not tell.
    var details: [String] {
      func marked(_ mark: String, _ text: JSON?) -> [String] {
        text.text.split(whereSeparator: \.isNewline).map { mark + $0 }
      }
      guard !diffs.isEmpty else { return arguments == [:] ? [] : [arguments.text()] }
      return diffs.flatMap { [$0["path"].text] + marked("- ", $0["old"]) + marked("+ ", $0["new"]) }
    }

    /// The program's own, or the name and the argument that says most.
    package var title: String {
      givenTitle ?? name + " "
        + (["command", "pattern", "path", "url"].lazy.compactMap { arguments[$0]?.stringValue }.first
          ?? arguments.text())
    }
  }

  package struct Turn {
    package var request: JSON
    package var prompt: String
    var parts: [Part] = []
    package var ending: JSON?
    /// The number of the present step, and its first part.
    fileprivate var step: (number: Int64, start: Int) = (0, 0)

    /// The first request that waits for an answer.
    var question: Permission? {
      for case .permission(let permission) in parts where permission.answer == nil && ending == nil {
        return permission
      }
      return nil
    }

    var json: JSON {
      var (texts, calls) = ([String](), [JSON]())
      for part in parts {
        if case .text(let text) = part { texts.append(text) }
        if case .tool(let call) = part {
          calls.append([
            "name": .string(call.name), "args": call.arguments, "result": .string(call.output),
            "is_error": .bool(call.isError == true),
          ])
        }
      }
      return (ending ?? [:]).with([
        "time": .none, "hash": .none, "turn": .none,
        "text": .string(texts.reduce("") { $0 + ($0.isEmpty || $0.hasSuffix("\n") ? "" : "\n") + $1 }),
        "tools": .array(calls),
      ])
    }

    fileprivate mutating func take(_ event: JSON) {
      switch (event["type"].text, parts.count > step.start ? parts.last : nil) {
      case ("step_start", _):
        // A step that starts again replaces its text.
        if event["step"].whole == step.number { parts.removeSubrange(step.start...) }
        step = (event["step"].whole, parts.count)
      case ("text_delta", .text(let text)): parts[parts.count - 1] = .text(text + event["text"].text)
      case ("text_delta", _): parts.append(.text(event["text"].text))
      case ("thinking_delta", .thinking(let text)): parts[parts.count - 1] = .thinking(text + event["thinking"].text)
      case ("thinking_delta", _): parts.append(.thinking(event["thinking"].text))
      case ("retry", _):
        parts.insert(
          .thinking("trying again: " + event["reason"].text), at: exchange(&step.start, with: step.start + 1))
      case ("notice", _): parts.append(.thinking(event["text"].text + "\n"))
      case ("plan", _):
        // Each has the whole plan.
        parts.removeAll { if case .plan = $0 { true } else { false } }
        step.start = min(step.start, parts.count)
        parts.append(.plan(event["entries"].items))
      case ("permission_request", _):
        var details: [String] = []
        for case .tool(let call) in parts where call.id == event["tool_id"].text { details = call.details }
        parts.append(.permission(Permission(request: event, details: details)))
      case ("permission_answer", _):
        for case (let index, .permission(let asked)) in parts.enumerated()
        where asked.request["permission_id"] == event["permission_id"] {
          parts[index] = .permission(Permission(request: asked.request, details: [], answer: event))
        }
      case ("tool_start", _): parts.append(.tool(Call(event)))
      case ("tool_update", _):
        for case (let index, .tool(var call)) in parts.enumerated()
        where call.id == event["tool_id"].text && call.isError == nil {
          call.update(event)
          parts[index] = .tool(call)
        }
      case ("tool_output", _), ("tool_complete", _):
        for case (let index, .tool(var call)) in parts.enumerated()
        where call.id == event["tool_id"].text && call.isError == nil {
          (call.output, call.isError) = (
            event["result"]?.stringValue ?? call.output + event["content"].text, event["is_error"]?.boolValue
          )
          parts[index] = .tool(call)
        }
      case (let type, _): if Transcript.endings.contains(type) { ending = event }
      }
    }
  }

  package static let endings = ["turn_complete", "error", "cancelled"]
  private static let turnsMax = 1000

  private(set) var turns: [Turn] = []

  /// An entry of a plan.
  package static func line(ofPlan entry: JSON) -> String {
    (["completed": "[x] ", "in_progress": "[>] "][entry["status"].text] ?? "[ ] ") + entry["content"].text
  }

  package var open: Turn? { turns.first { $0.ending == nil } }

  /// Also takes a prompt that is being sent.
  package mutating func take(_ event: JSON) {
    let request = event["request_id"] ?? open?.request ?? ""
    let index = turns.firstIndex { $0.ending == nil && $0.request == request }
    guard event["type"] == "prompt" else {
      if let index { turns[index].take(event) }
      return
    }
    // The agent's own account of it gives its place.
    if let index, turns[index].parts.isEmpty { turns.remove(at: index) }
    turns = turns.suffix(Self.turnsMax - 1) + [Turn(request: request, prompt: event["prompt"].text)]
  }
}
