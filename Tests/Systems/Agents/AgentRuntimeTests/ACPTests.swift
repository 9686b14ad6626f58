import JSON
import PythonPeer
import Testing

@testable import AgentRuntime

@Suite struct ACPTests {
  /// Whatever a program says, each call begins once and ends once, and no entry is too large for a client.
  @Test func randomUpdates() {
    var random = SeededNumbers.forTest("acp updates")
    func pick(_ values: JSON...) -> JSON { values.randomElement(using: &random)! }
    let names = "type text content terminalId path newText line entries amount".split(separator: " ").map(String.init)
    let long = JSON.string(String(repeating: "é\u{1}", count: 50_000))
    func json(_ depth: Int) -> JSON {
      switch random.next() % (depth == 0 ? 1 : 4) {
      case 0: random.next() % 100 == 0 ? long : pick(.null, -1, .integer(.max), 0.5, "", "text", "diff", "resource")
      case 1: [json(depth - 1), json(depth - 1)]
      default: .object(JSONObject((0..<4).map { _ in (names.randomElement(using: &random)!, json(depth - 1)) }))
      }
    }
    var (updates, entries) = (ACPUpdates(), [JSON]())
    for _ in 0..<500 {
      let update = json(3).with([
        "sessionUpdate": pick("agent_message_chunk", "tool_call", "tool_call_update", "plan", "usage_update", "notice"),
        "toolCallId": pick("a", "b", "c", 1), "status": pick("pending", "completed", "failed", .null),
        "title": json(0), "locations": json(2), "rawInput": json(1), "rawOutput": json(1), "cost": json(1),
      ])
      entries += updates.entries(for: update) { _ in "printed" }
    }
    var open: Set<String> = []
    for entry in entries + updates.end() {
      #expect(entry.bytes().count < 4 << 20)
      switch entry["type"].text {
      case "tool_start": #expect(open.insert(entry["tool_id"].text).inserted)
      case "tool_update", "tool_output": #expect(open.contains(entry["tool_id"].text))
      case "tool_complete": #expect(open.remove(entry["tool_id"].text) != nil)
      default: break
      }
    }
    #expect(open.isEmpty)
  }
}
