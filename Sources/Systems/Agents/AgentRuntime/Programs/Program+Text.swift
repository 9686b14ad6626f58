import JSON

/// `speaks: text`
extension Program {
  func converseInText(_ prompt: JSON) throws {
    let child = try start(prompt)
    var decoder = TextDecoder()
    child.send(prompt["prompt"].text.utf8 + [10], isLast: true)
    while let bytes = try output(of: child) {
      try agent.add(["type": "text_delta", "text": .string(decoder.add(bytes))])
    }
  }
}
