import AgentCommands
import JSON

/// A record as `session/load` tells it: text in few pieces, and calls with their results only.
struct ACPReplay {
  private static let heldBytesMax = 32 << 10

  private(set) var open: [Int64?: ACPTurn] = [:]
  private(set) var seq: Int64 = 0
  /// Deltas of one type and turn.
  private var held: (entry: JSON, field: String, text: String)?

  mutating func take(_ entry: JSON) -> [ACPTurn.Event] {
    seq = max(seq, entry["seq"].whole)
    switch entry["type"].text {
    case "prompt":
      // One with messages has brought a conversation of its own.
      if entry["messages"] == nil { open[entry["seq"].whole] = ACPTurn(entry, showsPrompt: true) }
      return []
    case "text_delta", "thinking_delta":
      let field = entry["type"] == "text_delta" ? "text" : "thinking"
      let events = held?.field == field && held?.text.utf8.count ?? 0 < Self.heldBytesMax ? [] : flush()
      if held == nil { held = (entry, field, "") }
      held?.text += entry[field].text
      return events
    case "tool_output", "retry": return []
    default: return flush() + pass(entry)
    }
  }

  mutating func flush() -> [ACPTurn.Event] {
    guard let (entry, field, text) = held.take() else { return [] }
    return pass(entry.with([field: .string(text)]))
  }

  private mutating func pass(_ entry: JSON) -> [ACPTurn.Event] {
    let turn = entry["turn"].whole
    defer { if Transcript.endings.contains(entry["type"].text) { open[turn] = nil } }
    return open[turn]?.take(entry) ?? []
  }
}
