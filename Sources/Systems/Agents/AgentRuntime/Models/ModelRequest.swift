import HTTP
import JSON

/// What a model is asked.
struct ModelRequest {
  /// `spec.model`
  var settings: JSON
  /// Entries of the record: prompts, ends of steps, results of tools.
  var entries: [JSON]
  var tools: [Tool]
  /// The prompt, with what a client may have brought: instructions, tools, and options as chat completions name them.
  var prompt: JSON = [:]
  /// It asks for a summary: a single answer in plain text, which no later request builds on.
  var isAside = false
  var quirks: Set<ModelProfile.Quirk> = []
  /// What the window leaves for the answer, if it is known.
  var tokensLeft: Int?

  var options: JSON { prompt["options"] ?? [:] }
  /// Each has a `name`, and may have `description`, `parameters` and `strict`.
  var clientTools: [JSON] {
    let names = prompt["callable"].items
    return prompt["tools"].items.filter { names.contains($0["name"] ?? .null) }
  }
  /// The agent's, and then the client's.
  var instructions: [String] {
    (settings["instructions"].map { [$0.stringValue ?? ""] } ?? []) + History.instructions(of: prompt)
  }
  /// The limit on the answer that the user or the API asks for.
  var wantedTokens: Int? {
    let wanted = [settings["maxTokens"], options["max_tokens"]].compactMap { $0?.integerValue }.min()
    return wanted.map(Int.init) ?? (settings["provider"] == "anthropic" ? Window.answerTokensMax : nil)
  }
  /// Some servers refuse a limit that reaches beyond the window.
  var maxTokens: Int? { wantedTokens.map { min($0, tokensLeft ?? .max) } }
  /// Those of the agent that the model is offered: none if it must call one of the client's, whose names come first.
  var ownTools: [Tool] {
    let taken = prompt["tools"].items.map { $0["name"].text }
    return options["tool_choice"] == nil ? tools.filter { !taken.contains(Tool.wireName($0.name)) } : []
  }
  /// All tools that the model is offered, in the form of ``clientTools``.
  var functions: [JSON] {
    let own = ownTools.map { tool -> JSON in
      ["name": .string(Tool.wireName(tool.name)), "description": .string(tool.summary), "parameters": tool.schema]
    }
    return own + clientTools
  }

  /// About as much as the model reads, whatever the dialect.
  var byteCount: Int {
    instructions.reduce(JSON.array(functions).bytes().count) { $0 + $1.utf8.count } + Self.byteCount(of: entries)
  }

  static func byteCount(of entries: some Sequence<JSON>) -> Int {
    let framingBytes = 40
    var count = 0
    for entry in entries {
      count += framingBytes + (entry["prompt"] ?? entry["text"] ?? entry["result"]).text.utf8.count
      count += entry["images"].items.count * Images.equivalentBytes
      for call in entry["calls"].items { count += framingBytes + (call["args"]?.bytes().count ?? 0) }
    }
    return count
  }
}

/// What a model has said besides its text.
struct ModelReply {
  struct Call {
    var id = ""
    var name = ""
    /// JSON, if the model is right.
    var arguments = ""
    /// What the provider wants back with the call.
    var opaque: JSON?
  }

  var calls: [Call] = []
  var inputTokens: Int64 = 0
  var outputTokens: Int64 = 0
  /// For what the provider has not counted.
  var estimatedTokens: Int64 = 0
  /// What the provider wants back with the step: its reasoning.
  var opaque: JSON?
  /// Why it has ended, in the provider's word.
  var stopReason: String?

  /// As fields of an entry.
  var usage: JSON {
    JSON.null.with([
      "input_tokens": .integer(inputTokens), "output_tokens": .integer(outputTokens),
      "estimated_tokens": estimatedTokens > 0 ? .integer(estimatedTokens) : .none,
    ])
  }
  var isComplete: Bool { stopReason != nil }
  var isCut: Bool {
    ["length", "max_tokens", "max_output_tokens", "model_context_window_exceeded"].contains(stopReason)
  }
  var isRefused: Bool { ["refusal", "content_filter"].contains(stopReason) }
}

enum Delta: Equatable {
  case text(String)
  case thinking(String)
}

/// The requests and events of one kind of endpoint, without I/O.
protocol ModelDialect {
  var reply: ModelReply { get }
  /// - Returns: the path below the endpoint's URL, and what to post there.
  func encode(_ request: ModelRequest) -> (path: String, headers: HTTPHeaders, body: JSON)
  /// Takes an event of a stream, or a whole answer.
  mutating func take(_ event: JSON) -> [Delta]
}
