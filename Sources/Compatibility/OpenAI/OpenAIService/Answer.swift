import AgentService
import JSON

/// What a client gets of a turn: the text of its steps as one message, and the calls of the client's own tools.
struct Answer {
  struct Call {
    var id: JSON
    var name: JSON
    var arguments: JSON
  }

  private static let bytesMax = 4 << 20

  /// As the record has it, once it is accepted.
  private(set) var prompt: JSON
  private(set) var isAccepted: Bool
  /// The model has said something, or called a tool; so its provider has nothing against the request.
  private(set) var hasBegun = false
  /// Its `turn_complete`.
  private(set) var ending: JSON?
  private var bytes: [UInt8] = []
  private var sentCount = 0
  /// The number of the present step, and where its text since the last call begins.
  private var step: (number: JSON?, start: Int) = (.none, 0)

  /// - Parameter isAccepted: no entry will say so.
  init(to prompt: JSON, isAccepted: Bool) { (self.prompt, self.isAccepted) = (prompt, isAccepted) }

  /// - Parameter turn: what a runtime says of a turn in its record.
  init(recorded turn: JSON) {
    self.init(to: turn["prompt"] ?? [:], isAccepted: true)
    bytes = Array((turn["answer"]?["text"]).text.utf8)
    if turn["last"]?["type"] == "turn_complete" { ending = turn["last"] }
  }

  /// Only the last step counts, since the text must be one JSON value.
  private var isStructured: Bool { prompt["options"]?["response_format"] != nil }

  var text: String { String(decoding: bytes, as: UTF8.self) }
  var calls: [Call] {
    (ending?["calls"]).items.map { call in
      let arguments = call["args"] ?? [:]
      return Call(
        id: .string(call["id"].text), name: .string(call["name"].text),
        arguments: .string(arguments.stringValue ?? arguments.text()))
    }
  }
  /// `length` or `content_filter`, if the model has not finished.
  var stopReason: String? { ["length", "content_filter"].first { $0 == (ending?["stop_reason"]).text } }
  var tokens: (input: JSON, output: JSON, total: JSON) {
    let (input, output) = ((ending?["input_tokens"]).whole, (ending?["output_tokens"]).whole)
    return (.integer(input), .integer(output), .integer(input &+ output))
  }

  /// - Throws: why there is no answer.
  mutating func take(_ event: JSON) throws(OpenAIError) {
    switch event["type"].text {
    case "text_delta":
      guard case let text = event["text"].text, !text.isEmpty else { return }
      // As `Conversation.Turn.answer` of the runtime, which knows an answer again by its text.
      if bytes.count == step.start, let last = bytes.last, last != 10 { bytes += [10, 10] }
      bytes += text.utf8
      hasBegun = true
      guard bytes.count <= Self.bytesMax else {
        throw OpenAIError(502, "the answer is longer than \(Self.bytesMax >> 20) MiB", code: "turn_failed")
      }
    case "step_start" where event["step"] != nil && event["step"] == step.number:
      guard sentCount <= step.start else {
        throw OpenAIError(502, "the model's response was cut off, and its next one was different", code: "turn_failed")
      }
      bytes.removeSubrange(step.start...)
    case "step_start":
      if isStructured, sentCount == 0 { bytes = [] }
      step = (event["step"], bytes.count)
    case "prompt" where !isAccepted: (prompt, isAccepted) = (event.with(["messages": .none]), true)
    case "tool_start": (step.start, hasBegun) = (bytes.count, true)
    case "thinking_delta": hasBegun = true
    case "turn_complete": ending = event
    case "error", "cancelled": throw OpenAIError(ending: event)
    default: break
    }
  }

  /// The text that a stream has not had yet.
  mutating func takeUnsent() -> String {
    guard !isStructured || ending != nil else { return "" }
    defer { sentCount = bytes.count }
    return String(decoding: bytes[sentCount...], as: UTF8.self)
  }
}
