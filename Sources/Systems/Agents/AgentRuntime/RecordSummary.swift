import JSON

/// The contents of `db/summary.json`: the conversation as of one entry of the record.
///
/// It is only a cache. If it cannot be decoded, the record is read from its start.
struct RecordSummary {
  /// The end of the last entry that the summary covers.
  let head: Record.Head
  let conversation: Conversation.Snapshot

  var json: JSON {
    [
      "usage": conversation.usage.json, "keys": .array(conversation.keys.map(\.json)),
      "entries": .array(conversation.entries), "compaction": conversation.compaction.json,
      "profile": conversation.profile.json, "places": .array(conversation.places.map(\.json)),
      "seq": .integer(head.seq), "hash": .string(head.hash), "offset": .integer(Int64(head.offset)),
    ]
  }
}

extension RecordSummary {
  /// Returns `nil` if a required field is missing or any part cannot be decoded.
  init?(json: JSON) {
    guard let seq = json["seq"]?.integerValue, let hash = json["hash"]?.stringValue,
      let offset = json["offset"]?.integerValue, offset >= 0,
      let usage = json["usage"].flatMap(Conversation.Usage.init(json:)),
      let keys = json["keys"]?.decodedItems(Conversation.IdempotencyKey.init(json:)),
      let entries = json["entries"]?.arrayValue,
      let places = json["places"]?.decodedItems(Conversation.Place.init(json:))
    else { return nil }
    // Earlier versions wrote neither a compaction nor a profile.
    guard let compaction = json["compaction"].map(Compaction.init(json:)) ?? Compaction(),
      let profile = json["profile"].map(ModelProfile.init(json:)) ?? ModelProfile()
    else { return nil }
    head = Record.Head(seq: seq, hash: hash, offset: Int(offset))
    conversation = Conversation.Snapshot(
      usage: usage, keys: keys, entries: entries, compaction: compaction, profile: profile, places: places)
  }
}

extension Conversation.Usage {
  var json: JSON {
    [
      "turns": .integer(turns), "tool_calls": .integer(toolCalls), "input_tokens": .integer(inputTokens),
      "output_tokens": .integer(outputTokens),
    ]
  }

  fileprivate init?(json: JSON) {
    guard let turns = json["turns"]?.integerValue, let toolCalls = json["tool_calls"]?.integerValue,
      let inputTokens = json["input_tokens"]?.integerValue, let outputTokens = json["output_tokens"]?.integerValue
    else { return nil }
    self.init(turns: turns, toolCalls: toolCalls, inputTokens: inputTokens, outputTokens: outputTokens)
  }
}

extension Conversation.IdempotencyKey {
  fileprivate var json: JSON { ["key": key, "turn": .integer(turn)] }

  fileprivate init?(json: JSON) {
    guard let key = json["key"], let turn = json["turn"]?.integerValue else { return nil }
    self.init(key: key, turn: turn)
  }
}

extension Conversation.Place {
  fileprivate var json: JSON { ["digest": .string(digest), "turn": .integer(turn), "kept": .integer(kept)] }

  fileprivate init?(json: JSON) {
    guard let digest = json["digest"]?.stringValue, let turn = json["turn"]?.integerValue,
      let kept = json["kept"]?.integerValue
    else { return nil }
    self.init(digest: digest, turn: turn, kept: kept)
  }
}

extension JSON {
  /// Returns the decoded items of an array, or `nil` if this is not an array or an item cannot be decoded.
  func decodedItems<Item>(_ decode: (JSON) -> Item?) -> [Item]? {
    guard let items = arrayValue else { return nil }
    let decoded = items.compactMap(decode)
    return decoded.count == items.count ? decoded : nil
  }
}
