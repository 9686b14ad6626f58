import JSON

/// `speaks: json`
extension Program {
  /// What the program may say, with the type that each field gets.
  private static let events: [String: JSONObject] = [
    "text_delta": ["text": ""], "thinking_delta": ["thinking": ""],
    "tool_start": ["tool_id": "", "tool_name": "", "args": .null],
    "tool_complete": ["tool_id": "", "result": "", "is_error": false],
  ]

  /// A program that is cancelled, or breaks the protocol, is killed and started again for the next prompt.
  func converseInJSON(_ prompt: JSON) throws -> Tokens {
    var kept =
      try lineResident.take().flatMap { $0.child.hasEnded ? nil : $0 } ?? (child: start(prompt), lines: Lines())
    kept.child.send(prompt.with(["seq": nil, "time": nil, "key": nil, "hash": nil]).bytes() + [10], isLast: false)
    while let bytes = try output(of: kept.child) {
      for line in try kept.lines.add(bytes) {
        let event = (try? JSON.parse(line)) ?? [:]
        if Conversation.endings.contains(event["type"] ?? "") {
          lineResident = kept
          if event["type"] == "turn_complete" { return (event["input_tokens"].whole, event["output_tokens"].whole) }
          throw Failure(Tool.shortened((event["error"] ?? event["message"] ?? event["type"]).text), code: "TURN_ERROR")
        }
        guard let shape = Self.events[event["type"].text], line.count < 512 << 10 else {
          agent.log(line.text)
          continue
        }
        var entry: JSONObject = ["type": event["type"] ?? ""]
        for field in shape.members {
          entry[field.name] =
            event[field.name].flatMap { field.value.isNull || $0.typeName == field.value.typeName ? $0 : .none }
            ?? field.value
        }
        try agent.add(.object(entry))
      }
    }
    throw Failure("the program exited without turn_complete", code: "TURN_ERROR")
  }
}
