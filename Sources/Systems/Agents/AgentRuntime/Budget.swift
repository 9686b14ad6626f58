import JSON
import System

/// The limits that end a runaway turn.
struct Budget {
  /// The longest sequence of calls that is recognised as a loop.
  private static let periodMax = 4
  private static let failedRepeatsMax = 5

  private let tokens: Int64?
  private let milliseconds: Int64?
  private let repeatsMax: Int

  init(_ configuration: Configuration) {
    let budget = configuration.model["budget"]
    tokens = budget?["tokens"]?.integerValue
    milliseconds = budget?["time"]?.integerValue
    repeatsMax = Int(budget?["repeats"]?.integerValue ?? 25)
  }

  /// - Parameter now: in milliseconds since 1970, like the times of the record.
  /// - Throws: why the turn may not take another step.
  func check(_ turn: Conversation.Turn, now: Int64 = Int64(SystemClock.wall / 1_000_000)) throws {
    func end(_ reason: String) -> Failure { Failure(reason, code: "TURN_ERROR", stopReason: "max_turn_requests") }
    if let tokens, case let used = turn.inputTokens &+ turn.outputTokens &+ turn.estimatedTokens, used >= tokens {
      let about = turn.estimatedTokens > 0 ? "about " : ""
      throw end("the turn has used \(about)\(used) tokens, and spec.model.budget.tokens is \(tokens)")
    }
    if let milliseconds, let start = turn.entries.first(where: { $0["type"] == "turn_start" })?["time"]?.integerValue,
      now &- start >= milliseconds
    {
      throw end(
        "the turn has run for \((now &- start) / 1000) s, and spec.model.budget.time is \(milliseconds / 1000) s")
    }
    if let (tool, count) = loop(in: turn) {
      throw end(
        "the model is in a loop: \(tool) has had the same arguments and result \(count) times in a row; "
          + "see spec.model.budget.repeats")
    }
  }

  private func loop(in turn: Conversation.Turn) -> (tool: String, count: Int)? {
    let calls = zip(turn.all("tool_start"), turn.all("tool_complete")).suffix(Self.periodMax * repeatsMax).map {
      (name: $0["tool_name"].text, arguments: $0["args"], result: $1["result"], hasFailed: $1["is_error"] == true)
    }
    for period in 1...Self.periodMax {
      let count = calls.suffix(period).allSatisfy(\.hasFailed) ? min(repeatsMax, Self.failedRepeatsMax) : repeatsMax
      let last = calls.suffix(period * count)
      if last.count == period * count, zip(last, last.dropFirst(period)).allSatisfy({ $0 == $1 }) {
        return (calls[calls.count - 1].name, count)
      }
    }
    return nil
  }
}
