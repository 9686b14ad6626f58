import JSON
import PythonPeer
import Testing

@testable import AgentService

@Suite struct ToolServerTests {
  @Test func aTornEventIsAskedForAgain() throws {
    var events = ResumableEvents()
    let found = try events.add(Array(": hi\nid: 1\nretry: 250\ndata: a\r\ndata:b\r\n\r\nid: 2\ndata: to".utf8))
    #expect(found == [Array("a\nb".utf8)] && events.lastID == "1" && events.retry == .milliseconds(250))
    events.restart()
    #expect(try events.add(Array("data: torn\n\n".utf8)) == [Array("torn".utf8)])
  }

  /// Nothing may trap, streams are the same however they are split, and providers would accept every tool.
  @Test func randomInput() throws {
    var random = SeededNumbers.forTest("tool servers")
    let words =
      "jsonrpc 2.0 id method result error content type text image resource blob data object array items properties anyOf required inputSchema é = \r\n"
      .split(separator: " ").map(String.init)
    func pick(_ all: [String]) -> String { all.randomElement(using: &random)! }
    func json(_ depth: Int) -> JSON {
      switch random.next() % (depth == 0 ? 2 : 6) {
      case 0: .string(pick(words))
      case 1: [0, -1, .integer(.max), .null, true].randomElement(using: &random)!
      case 2: [json(depth - 1), json(depth - 1)]
      default: .object(JSONObject((0..<5).map { _ in (pick(words), json(depth - 1)) }))
      }
    }
    for _ in 0..<300 {
      let (value, name) = (json(3), (0...random.next() % 20).map { _ in pick(words) }.joined())
      _ = ToolResult.text(of: ["content": [value, value.with(["type": .string(pick(words))])]])
      _ = ServerMessages.parse(name.utf8 + value.with(["jsonrpc": "2.0"]).bytes()).map(\.outcome)
      if let tool = ServedTool(["inputSchema": value], ownName: name, server: "s") {
        #expect(tool.name.utf8.count <= 64 && tool.name.allSatisfy(\.fitsToolName))
        #expect(tool.schema["type"] == "object" && tool.schema["properties"]?.objectValue != nil)
      }
      let stream = Array(
        (0..<30).map { _ in pick(["data", "id", "retry", ":", " ", "\n", "\r\n", "9", "é"]) }.joined().utf8)
      var (whole, split) = (ResumableEvents(), ResumableEvents())
      #expect(try whole.add(stream) == stream.flatMap { try split.add([$0]) })
    }
  }
}
