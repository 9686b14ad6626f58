import JSON
import Synchronization

/// A summary that the model reads instead of the start of the conversation. The record keeps everything.
struct Compaction: Equatable {
  /// Empty if the conversation was cleared.
  var summary = ""
  /// The first turn that the model still reads.
  var firstTurn: Int64 = 0
  /// The first entry after that turn's prompt that it still reads; 0 for all.
  var firstEntry: Int64 = 0

  var json: JSON {
    ["summary": .string(summary), "first_turn": .integer(firstTurn), "first_seq": .integer(firstEntry)]
  }
}

extension Compaction {
  init(_ json: JSON) {
    self.init(summary: json["summary"].text, firstTurn: json["first_turn"].whole, firstEntry: json["first_seq"].whole)
  }
}

/// What the model reads of the agent's own conversation.
struct Context {
  private static let omission: JSON = "[left out for lack of room]"
  /// Shorter arguments and results are not worth leaving out.
  private static let keptBytesMin = 200

  private(set) var compaction: Compaction
  /// Prompts, answers and results that the summary does not replace. Each turn has its prompt.
  private(set) var kept: [JSON]

  init(_ turns: [Conversation.Turn], _ compaction: Compaction) {
    self.compaction = compaction
    kept = Self.messages(turns.lazy.filter { $0.id >= compaction.firstTurn }.flatMap(\.entries))
    apply(compaction)
  }

  /// - Parameter turn: the one in progress.
  init(_ turn: Conversation.Turn, in agent: Agent) {
    let conversation = agent.state.withLock { $0.conversation }
    // A prompt that got no answer may be the reason why.
    let answered = conversation.past.filter { past in
      past.entries.contains { $0["type"] == "step_end" } && past.entries.last?["code"] != "refused"
    }
    self.init(answered + [turn], conversation.compaction)
  }

  static func messages(_ entries: some Sequence<JSON>) -> [JSON] {
    entries.filter { ["prompt", "step_end", "tool_complete"].contains($0["type"].text) }
  }

  mutating func apply(_ new: Compaction) {
    compaction = new
    kept.removeAll { entry in
      guard entry["type"] != "prompt" else { return entry["seq"].whole < new.firstTurn }
      let turn = entry["turn"].whole
      return turn < new.firstTurn || (turn == new.firstTurn && entry["seq"].whole < new.firstEntry)
    }
  }

  /// The summary is part of the first prompt, since many chat templates demand that user and assistant alternate.
  var entries: [JSON] { entries(summaryBytes: .max) }

  func entries(summaryBytes: Int) -> [JSON] {
    guard !compaction.summary.isEmpty, let first = kept.first else { return kept }
    let notes = "<summary>\n\(compaction.summary.clipped(to: summaryBytes))\n</summary>"
    let text =
      first["seq"].whole == compaction.firstTurn && compaction.firstEntry > 0
      ? "\(first["prompt"].text)\n\nYou have begun this work. These are your own notes on all that came before:\n\(notes)"
      : "These are your own notes on the conversation so far:\n\(notes)\n\n\(first["prompt"].text)"
    return [first.with(["prompt": .string(text)])] + kept.dropFirst()
  }

  /// Divides it before a prompt or before a step of the last turn, whose prompt and newest step always stay.
  ///
  /// - Parameter keptBytes: the most that is to stay, besides that prompt.
  /// - Returns: what a summary has to cover, and where the rest begins; `nil` if nothing can go.
  func split(keeping keptBytes: Int) -> (older: [JSON], rest: Compaction)? {
    guard let prompt = kept.lastIndex(where: { $0["type"] == "prompt" }) else { return nil }
    var start: Int?
    var byteCount = 0
    for index in kept.indices.reversed() {
      if index != prompt { byteCount += ModelRequest.byteCount(of: [kept[index]]) }
      if start != nil, byteCount > keptBytes { break }
      if kept[index]["type"] == "prompt" || (index > prompt && kept[index]["type"] == "step_end") { start = index }
    }
    // The prompt stays anyway, so its first step is no better a place than the prompt itself.
    guard let start = start == prompt + 1 ? prompt : start, start > 0 else { return nil }
    let first = kept[start]
    let rest =
      start > prompt
      ? Compaction(firstTurn: first["turn"].whole, firstEntry: first["seq"].whole)
      : Compaction(firstTurn: first["seq"].whole)
    return (Array(kept[..<start]), rest)
  }

  /// For what no summary can replace: clips the agent's own arguments and results, the oldest first.
  static func shortened(_ entries: [JSON], by byteCount: Int) -> [JSON] {
    var excess = byteCount
    let lastStep = entries.lastIndex { $0["type"] != "tool_complete" } ?? 0
    func shortened(_ value: JSON, isNew: Bool) -> JSON {
      guard excess > 0, let text = value.stringValue, text.utf8.count > keptBytesMin else { return value }
      let result = isNew ? .string(text.clipped(to: max(text.utf8.count - excess - 32, keptBytesMin))) : omission
      excess -= text.utf8.count - (result.stringValue?.utf8.count ?? 0)
      return result
    }
    return entries.enumerated().map { index, entry in
      // What a client has sent has no number.
      guard excess > 0, entry["seq"] != nil else { return entry }
      if let result = entry["result"] {
        let short = entry.with(["result": shortened(result, isNew: index > lastStep)])
        guard excess > 0, case let count = entry["images"].items.count, count > 0 else { return short }
        excess -= count * Images.equivalentBytes
        return Images.noting("for lack of room", in: short.with(["images": .none]))
      }
      guard let calls = entry["calls"]?.arrayValue else { return entry }
      let short = calls.map { call in
        guard call["for_client"] == nil, let members = call["args"]?.objectValue?.members else { return call }
        let arguments = JSONObject(members.map { ($0.name, shortened($0.value, isNew: false)) })
        return call.with(["args": .object(arguments)])
      }
      return entry.with(["calls": .array(short)])
    }
  }
}
