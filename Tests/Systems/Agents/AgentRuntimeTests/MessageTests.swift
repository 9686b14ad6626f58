import JSON
import Testing

@testable import AgentRuntime

@Suite struct MessageTests {
  private let summary: JSON = [
    "usage": ["turns": 1, "tool_calls": 2, "input_tokens": 3, "output_tokens": 4], "keys": [["key": "k", "turn": 1]],
    "entries": [["seq": 1, "type": "prompt", "key": "k"]],
    "compaction": ["summary": "notes", "first_turn": 1, "first_seq": 0],
    "profile": ["model": ["openai"], "quirks": ["needsResponses"]], "places": [["digest": "d", "turn": 1, "kept": 2]],
    "seq": 1, "hash": "h", "offset": 120,
  ]

  @Test func aSummaryIsWrittenAsItWasRead() throws {
    let decoded = try #require(RecordSummary(json: summary))
    let again = RecordSummary(head: decoded.head, conversation: Conversation(decoded.conversation).snapshot)
    #expect(again.json.bytes() == summary.bytes())
  }

  @Test func aSummaryOfAnEarlierVersionIsAccepted() throws {
    let decoded = try #require(RecordSummary(json: summary.with(["compaction": .none, "profile": .none])))
    #expect(decoded.conversation.compaction == Compaction())
    #expect(decoded.conversation.profile == ModelProfile())
  }

  @Test(arguments: ["usage", "keys", "entries", "places", "seq", "hash", "offset"])
  func anIncompleteSummaryIsRefused(field: String) {
    #expect(RecordSummary(json: summary.with([field: .none])) == nil)
  }

  @Test(arguments: ["usage", "compaction", "profile"])
  func aSummaryWithAnIncompletePartIsRefused(field: String) {
    #expect(RecordSummary(json: summary.with([field: .object([:])])) == nil)
  }

  @Test func aConfigurationIsDecoded() throws {
    let configuration = try Configuration(json: [
      "agentId": "a", "seqFloor": 7, "speaks": "acp", "command": ["run"], "permissions": "ask",
      "permissionTimeout": 1000, "environment": ["A": "b"], "forwards": [["destination": "db:5432", "port": 5432]],
      "e2bProcess": ["user": "root", "start": "serve"], "fieldOfALaterVersion": true,
    ])
    #expect(configuration.agentID == "a" && configuration.seqFloor == 7)
    #expect(configuration.dialect == .acp && configuration.command == ["run"])
    #expect(configuration.asksForPermissions && configuration.permissionTime == .seconds(1))
    #expect(configuration.environment["A"] == "b")
    #expect(configuration.forwards == [Forward(destination: "db:5432", port: 5432, name: nil)])
    #expect(configuration.e2bProcess.user == "root")
    #expect(configuration.e2bProcess.commands == Startup.Commands(start: "serve"))
    #expect(try Configuration(json: [:]).dialect == nil)
  }

  @Test func requestsWithMissingOrMistypedFieldsAreRefused() throws {
    #expect(throws: Failure.self) { try Configuration(json: ["seqFloor": "7"]) }
    #expect(throws: Failure.self) { try Configuration(json: ["forwards": [["destination": "db:5432"]]]) }
    #expect(throws: Failure.self) { try ForwardRequest(json: ["proxy": "127.0.0.1:3128"]) }
    #expect(throws: Failure.self) { try StepRequest(json: ["id": "1"]) }
    #expect(try ForwardRequest(json: ["proxy": "127.0.0.1:3128", "forwards": []]).forwards.isEmpty)
    #expect(try StepRequest(json: ["id": "1", "command": "true"]).command == "true")
  }
}
