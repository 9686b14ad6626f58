import JSON

/// What follows from the entries of a record, and nothing else; so a turn goes on after a crash as it would without one.
struct Conversation {
  /// A prompt and all that is done about it.
  struct Turn {
    /// What is due.
    enum Next: Equatable {
      case begin
      case ask(step: Int64)
      case run(call: JSON)
      /// The call was begun by an earlier process. It may have had effects, and is not repeated.
      case abandon(call: JSON)
      case complete
    }

    /// Beginning with the prompt, without the deltas.
    fileprivate(set) var entries: [JSON]
    /// The text of a step that has not ended.
    fileprivate(set) var partial = ""
    private var followsCall = false
    /// Known once it has ended.
    fileprivate var byteCount = 0
    /// Of all its requests, including summaries and answers that were discarded.
    private(set) var inputTokens: Int64 = 0
    private(set) var outputTokens: Int64 = 0
    /// For what the provider has not counted.
    private(set) var estimatedTokens: Int64 = 0

    init(_ prompt: JSON) { entries = [prompt] }

    /// The `seq` of its prompt.
    var id: Int64 { prompt["seq"].whole }
    var prompt: JSON { entries[0] }
    /// Its client has brought a ``History``, and it is no part of the agent's own conversation.
    var isApart: Bool { prompt["messages"] != nil }
    var isInsideStep: Bool { entries.last?["type"] == "step_start" }

    func all(_ type: JSON) -> [JSON] { entries.filter { $0["type"] == type } }

    var next: Next {
      if entries.count == 1 { return .begin }
      guard let end = entries.lastIndex(where: { $0["type"] == "step_end" }) else { return .ask(step: 1) }
      let (asked, done) = (entries[end]["calls"].items, entries[end...].count { $0["type"] == "tool_complete" })
      let calls = asked.filter { $0["for_client"] != true }
      if calls.isEmpty || (done >= calls.count && calls.count < asked.count) { return .complete }
      if done >= calls.count { return .ask(step: Int64(all("step_end").count + 1)) }
      return entries.last?["type"] == "tool_start" ? .abandon(call: calls[done]) : .run(call: calls[done])
    }

    mutating func take(_ entry: JSON) {
      if Conversation.billed.contains(entry["type"] ?? "") {
        inputTokens &+= entry["input_tokens"].whole
        outputTokens &+= entry["output_tokens"].whole
        estimatedTokens &+= entry["estimated_tokens"].whole
      }
      switch entry["type"].text {
      case "text_delta":
        let text = entry["text"].text
        if !text.isEmpty, exchange(&followsCall, with: false), isApart { partial.endParagraph() }
        partial += text
      case "tool_start":
        followsCall = true
        entries.append(entry)
      case "thinking_delta", "tool_output", "retry", "tool_update", "plan", "usage", "notice": break
      case "spent", "compacted", "profile": break
      case "step_start", "step_end":
        // A program's text is only in its deltas.
        let lacksText = isApart && entry["type"] == "step_end" && entry["text"] == nil
        entries.append(lacksText ? entry.with(["text": .string(partial)]) : entry)
        partial = ""
      default: entries.append(entry)
      }
    }
  }

  /// Where the record has a client's conversation: it ends with the first `kept` messages of that turn.
  struct Place {
    var digest: String
    var turn: Int64
    var kept: Int64
  }

  /// The totals of all turns.
  struct Usage: Equatable {
    var turns: Int64 = 0
    var toolCalls: Int64 = 0
    var inputTokens: Int64 = 0
    var outputTokens: Int64 = 0
  }

  /// The key with which a client can repeat a prompt, and the turn that the prompt began.
  struct IdempotencyKey {
    let key: JSON
    let turn: Int64
  }

  /// The full state between two turns.
  struct Snapshot {
    let usage: Usage
    let keys: [IdempotencyKey]
    let entries: [JSON]
    let compaction: Compaction
    let profile: ModelProfile
    let places: [Place]
  }

  static let endings: [JSON] = ["turn_complete", "error", "cancelled"]
  private static let billed: [JSON] = ["step_end", "spent"]
  private static let keysMax = 1024
  private static let pastBytesMax = 8 << 20
  private static let apartBytesMax = 2 << 20
  private static let placesMax = 4096

  private(set) var past: [Turn] = []
  private(set) var pastBytes = 0
  /// The last turns that were apart, which saves reading them from the record.
  private(set) var apart: [Turn] = []
  private(set) var apartBytes = 0
  private var places: [Place] = []
  /// The first one is in progress.
  private(set) var open: [Turn] = []
  private(set) var usage = Usage()
  /// The last idempotency keys, with their turns.
  private var keys: [IdempotencyKey] = []
  private(set) var compaction = Compaction()
  private(set) var profile = ModelProfile()
  /// Of the last request whose tokens the model has counted.
  private(set) var tokenCount: Window.Count?

  init() {}

  mutating func apply(_ entry: JSON) {
    let type = entry["type"] ?? ""
    if type == "prompt" {
      let turn = Turn(entry)
      if let key = entry["key"] { keys = keys.suffix(Self.keysMax - 1) + [IdempotencyKey(key: key, turn: turn.id)] }
      return open.append(turn)
    }
    guard let index = open.firstIndex(where: { $0.id == entry["turn"].whole }) else { return }
    switch type {
    case "turn_start": usage.turns &+= 1
    case "tool_start": usage.toolCalls &+= 1
    case "step_end": tokenCount = Window.Count(entry) ?? tokenCount
    case "compacted": compaction = Compaction(json: entry) ?? compaction
    case "profile": profile = ModelProfile(json: entry) ?? profile
    default: break
    }
    if Self.billed.contains(type) {
      usage.inputTokens &+= entry["input_tokens"].whole
      usage.outputTokens &+= entry["output_tokens"].whole
    }
    open[index].take(entry)
    guard Self.endings.contains(type) else { return }
    var turn = open.remove(at: index)
    if turn.isApart { return remember(turn) }
    turn.byteCount = JSON.array(turn.entries).bytes().count
    past.append(turn)
    pastBytes += turn.byteCount
    forget(beyond: Self.pastBytesMax)
  }

  private mutating func remember(_ whole: Turn) {
    var turn = whole
    turn.entries[0] = whole.prompt.with(["tools": .none, "instructions": .none, "system": .none])
    turn.byteCount = JSON.array(turn.entries).bytes().count
    apart.append(turn)
    apartBytes += turn.byteCount
    while apartBytes > Self.apartBytesMax, apart.count > 1 { apartBytes -= apart.removeFirst().byteCount }
    assert(apartBytes >= turn.byteCount, "the latest turn is kept and counted")

    var digests = turn.prompt["messages"].items.map { $0["digest"].text }
    if turn.entries.last?["type"] == "turn_complete", let last = digests.last, !last.isEmpty {
      digests.append(History.digest(of: turn.answer, after: last))
    }
    for (index, digest) in digests.enumerated() where !digest.isEmpty {
      places.append(Place(digest: digest, turn: turn.id, kept: Int64(index + 1)))
    }
    places.removeFirst(max(0, places.count - Self.placesMax))
  }

  /// - Parameter digests: of a conversation after each of its messages.
  /// - Returns: how many of those messages the record has, and their latest place.
  func place(ofLongest digests: some Sequence<String>) -> (count: Int, place: Place)? {
    let counts = Dictionary(zip(digests, 1...)) { $1 }
    return places.reversed().compactMap { place in counts[place.digest].map { ($0, place) } }.max { $0.0 < $1.0 }
  }

  /// Drops the oldest turns, but never the last one.
  ///
  /// - Parameter onlyCompacted: it keeps those that the summary does not cover.
  mutating func forget(beyond bytes: Int, onlyCompacted: Bool = false) {
    while pastBytes > bytes, past.count > 1, !onlyCompacted || past[0].id < compaction.firstTurn {
      pastBytes -= past.removeFirst().byteCount
    }
    assert(past.isEmpty == (pastBytes == 0), "the byte count is that of the turns that are kept")
  }

  func turn(withKey key: JSON) -> Int64? { keys.last { $0.key == key }?.turn }

  var snapshot: Snapshot {
    Snapshot(
      usage: usage, keys: keys, entries: (past + apart + open).flatMap(\.entries), compaction: compaction,
      profile: profile, places: places)
  }

  init(_ snapshot: Snapshot) {
    for entry in snapshot.entries { apply(entry) }
    usage = snapshot.usage
    keys = snapshot.keys
    compaction = snapshot.compaction
    profile = snapshot.profile
    places = snapshot.places
  }
}
