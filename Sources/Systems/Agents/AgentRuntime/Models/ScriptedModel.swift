import JSON

/// Stands in for a model, for tests and use without one. Each line of a prompt is an order, and takes one step; the same
/// conversation always gets the same answer. A token is a word.
enum ScriptedModel {
  private static let help =
    "I am scripted, not a model. I understand, one to a line: list the files, read PATH, write PATH TEXT, search PATTERN, "
    + "run COMMAND, fetch URL, call TOOL JSON, say TEXT, count N [MILLISECONDS], history, "
    + "if WORD ORDER, unless WORD ORDER."

  static func answer(_ request: ModelRequest, pause: (Duration) throws -> Void, emit: (String) throws -> Void) throws
    -> ModelReply
  {
    let prompts = request.entries.filter { $0["type"] == "prompt" }.map { $0["prompt"].text }
    let turn = request.entries.reversed().prefix { $0["type"] != "prompt" }
    let results = turn.filter { $0["type"] == "tool_complete" }.map { $0["result"].text }
    var reply = ModelReply(inputTokens: Int64((results.first ?? prompts.last ?? "").utf8.split { $0 <= 32 }.count))
    func say(_ text: String) throws {
      var rest = (text.utf8.last == 10 ? text : text + "\n").utf8[...]
      while !rest.isEmpty {
        // Long texts go out in larger pieces.
        let end = rest.dropFirst(text.utf8.count / 64).drop { $0 > 32 }.drop { $0 <= 32 }.startIndex
        try emit(rest[..<end].text)
        rest = rest[end...]
      }
      reply.outputTokens += Int64(text.utf8.split { $0 <= 32 }.count)
    }

    if let result = results.first { try say(result) }
    var (skipped, hasHelped) = (results.count, false)
    for line in (prompts.last ?? "").utf8.split(whereSeparator: { $0 == 10 || $0 == 13 }) {
      var (word, rest) = split(line.text)
      // The condition is on the results that there were when the line was first reached.
      if word == "if" || word == "unless" {
        let wanted = split(rest).word
        let isFound = results.dropFirst(skipped).contains { $0.firstRange(of: wanted) != nil }
        guard isFound == (word == "if") else { continue }
        (word, rest) = split(split(rest).rest)
      }
      let order = word.lowercased()
      let call = call(order, rest)
      if skipped > 0 {
        if call != nil { skipped -= 1 }
      } else if let call {
        reply.calls = [call]
        break
      } else if order == "say" {
        try say(rest)
      } else if order == "history" {
        for prompt in prompts.dropLast() { try say(prompt) }
      } else if order == "count", let last = UInt16(split(rest).word) {
        for number in 0..<last {
          try pause(.milliseconds(UInt16(split(rest).rest) ?? 0))
          try say("\(number + 1)")
        }
      } else if !order.isEmpty, !exchange(&hasHelped, with: true) {
        try say(help)
      }
    }
    return reply
  }

  private static func split(_ line: String) -> (word: String, rest: String) {
    let parts = line.utf8.split(separator: 32, maxSplits: 1)
    return (parts.first?.text ?? "", parts.dropFirst().first?.text ?? "")
  }

  private static func call(_ order: String, _ rest: String) -> ModelReply.Call? {
    func call(_ name: String, _ arguments: JSON) -> ModelReply.Call { .init(name: name, arguments: arguments.text()) }
    let (first, second) = split(rest)
    return switch order {
    case "list", "ls": call("fs.ls", ["path": .string(second.isEmpty && !["", "files"].contains(first) ? first : ".")])
    case "read": call("fs.read", ["path": .string(rest)])
    case "write": call("fs.write", ["path": .string(first), "content": .string(second + "\n")])
    case "search": call("search.code", ["pattern": .string(rest)])
    case "run": call("cmd.run", ["command": .string(rest)])
    case "fetch": call("http.request", ["url": .string(rest)])
    case "call": .init(name: first, arguments: second)
    default: nil
    }
  }
}
