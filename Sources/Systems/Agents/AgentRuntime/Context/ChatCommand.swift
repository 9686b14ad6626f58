import JSON

/// A prompt that the runtime answers itself. It is a turn, so it waits for earlier ones and works in every client.
enum ChatCommand: String {
  case clear = "/clear"
  case compact = "/compact"

  /// A longer prompt cannot be a command, and is not searched for one.
  private static let promptBytesMax = 15

  /// Returns `nil` unless the prompt is a single command in the agent's own conversation.
  init?(_ turn: Conversation.Turn) {
    let text = turn.prompt["prompt"].text.utf8
    guard !turn.isApart, text.count <= Self.promptBytesMax else { return nil }
    let words = text.split { $0 <= UInt8(ascii: " ") }
    guard words.count == 1 else { return nil }
    self.init(rawValue: words[0].text)
  }

  /// Carries out the command, and records its answer as the only step of the turn.
  func run(_ turn: Conversation.Turn, in agent: Agent) throws {
    var compaction = Compaction(firstTurn: turn.id + 1)
    let answer: JSON
    switch self {
    case .clear:
      try agent.add(ModelProfile().json.with(["type": "profile"]))
      answer = "The conversation is cleared. Files and the record are unchanged."
    case .compact:
      guard agent.configuration.usesProvider else {
        throw Failure("the scripted model cannot summarise; /clear starts a new conversation")
      }
      let context = Context(turn, in: agent)
      let client = ModelClient(agent)
      let emptyRequest = ModelRequest(
        settings: agent.configuration.model, entries: [], tools: try Tool.offered(to: agent))
      let freeBytes = client.window.bytesMax(for: emptyRequest) - emptyRequest.byteCount
      let room = min(freeBytes, agent.configuration.contextBytes)
      compaction.summary = try Summariser(agent, client).summary(
        of: context.kept.dropLast(), after: context.compaction.summary, room: room)
      answer = compaction.summary.isEmpty ? "There is nothing to summarise." : .string(compaction.summary)
    }
    try agent.add(compaction.json.with(["type": "compacted"]))
    try agent.add(["type": "step_start", "step": 1])
    try agent.add(["type": "text_delta", "text": answer])
    try agent.add(["type": "step_end", "text": answer])
  }
}
