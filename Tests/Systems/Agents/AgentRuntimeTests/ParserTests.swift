import JSON
import PythonPeer
import Testing

@testable import AgentRuntime

@Suite struct ParserTests {
  @Test func fragmentsAroundAPing() throws {
    var (frames, found) = (Frames(), [String]())
    for byte: UInt8 in [1, 0x81, 1, 2, 3, 4, 96, 0x89, 0x80, 0, 0, 0, 0, 0x80, 0x81, 0, 0, 0, 0, 98] {
      frames.add([byte])
      if let (opcode, payload) = try frames.next() { found.append("\(opcode) \(payload.text)") }
    }
    #expect(found == ["ping ", "text ab"])
    frames.add([0x81] + Array(repeating: 0xff, count: 13))
    #expect(throws: Frames.Violation(closeCode: 1009)) { try frames.next() }
  }

  /// Servers number, name and split their calls in different ways.
  @Test(arguments: [
    #"[{"index":0,"id":"1","function":{"name":"a"}},{"index":1,"id":"2","function":{"name":"b","arguments":"{}"}},{"index":0,"function":{"arguments":"{}"}}]"#,
    #"[{"index":0,"id":"1","function":{"name":"a","arguments":"{}"}},{"index":0,"id":"2","function":{"name":"b","arguments":"{}"}}]"#,
    #"[{"function":{"name":"a","arguments":{}}},{"function":{"name":"b","arguments":"{"}},{"function":{"name":"b","arguments":"}"}}]"#,
  ])
  func toolCalls(_ parts: String) throws {
    var dialect = OpenAIDialect()
    for part in try JSON.parse(parts).arrayValue! { _ = dialect.take(["choices": [["delta": ["tool_calls": [part]]]]]) }
    #expect(dialect.reply.calls.map { $0.name + $0.arguments } == ["a{}", "b{}"])
  }

  /// Nothing may trap, and text is the same however it is split.
  @Test func randomInput() throws {
    var random = SeededNumbers.forTest("parsers")
    let words =
      "type index choices delta message tool_calls function name usage content content_block content_block_start content_block_delta tool_use prompt request_id response response.completed response.output_item.done item output error code"
      .split(separator: " ").map(String.init)
    func json(_ depth: Int) -> JSON {
      switch random.next() % (depth == 0 ? 2 : 6) {
      case 0: .string(words.randomElement(using: &random)!)
      case 1: .integer([0, -1, .max].randomElement(using: &random)!)
      case 2: [json(depth - 1), json(depth - 1)]
      default: .object(JSONObject((0..<5).map { _ in (words.randomElement(using: &random)!, json(depth - 1)) }))
      }
    }
    var (openAI, anthropic, events) = (OpenAIDialect(), AnthropicDialect(), EventStream())
    var responses = ResponsesDialect(model: "m")
    for _ in 0..<1000 {
      let (event, bytes) = (
        json(4),
        (0..<40).map { _ in
          [0, 1, 10, 0x80, 0x81, 0x82, 0xc3, 0xe2, 0xf0, 0x9f, 0xfe, 0xff].randomElement(using: &random)! as UInt8
        }
      )
      _ = (
        openAI.take(event), anthropic.take(event), anthropic.reply, try? ChatProtocol.prompt(event),
        try events.add("data:".utf8 + bytes)
      )
      _ = (responses.take(event), responses.reply, Refusal(event: event)?.overflow, ModelProfile(json: event))
      var (frames, decoder) = (Frames(), TextDecoder())
      frames.add(bytes)
      while (try? frames.next()) != nil {}
      #expect((bytes + [10]).map { decoder.add([$0]) }.joined() == (bytes + [10]).text)
    }
  }
}
