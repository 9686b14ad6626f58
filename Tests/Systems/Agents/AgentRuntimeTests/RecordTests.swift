import Glibc
import JSON
import PythonPeer
import Synchronization
import System
import Testing

@testable import AgentRuntime

@Suite final class RecordTests {
  private let folder = "/tmp/aether-record-\(UInt64.random(in: 0 ... .max))"
  private var path: String { folder + "/db/record.jsonl" }

  deinit { try? Files.removeTree(folder) }

  /// Starts an agent, and lets it finish its turns.
  @discardableResult private func run(_ prompts: String...) throws -> Conversation {
    let agent = try Agent(directory: folder)
    try agent.configure(Configuration())
    for text in prompts {
      _ = try agent.submit(["type": "prompt", "request_id": "r", "prompt": .string(text), "key": .string(text)])
    }
    let worker = try Worker.start(agent)
    for _ in 0..<60_000 where agent.state.withLock({ !$0.conversation.open.isEmpty }) { usleep(1000) }
    agent.state.withLock { $0.isClosed = true }
    agent.work.raise()
    worker.join()
    return agent.state.withLock { $0.conversation }
  }

  @Test func aTurnGoesOnFromEveryEntry() throws {
    try run("say one two\nls\nsay three four")
    let whole = try Files.read(path)
    for end in whole.indices where whole[end] == 10 {
      // With a torn line after it.
      try Files.replace(path, with: Array(whole.prefix(end + 20)))
      try run()
      let entries = try Files.read(path).split(separator: 10).map { try JSON.parse(Array($0)) }
      let lines = entries.filter { $0["type"] == "text_delta" }.map { $0["text"].text }.joined().split(separator: "\n")
      #expect(lines.count == 3 && lines[0] == "one two" && lines[2] == "three four")
      #expect(entries.count { $0["type"] == "tool_start" } == 1 && entries.last?["type"] == "turn_complete")
      #expect(try Record.verify(path).hasPrefix("intact"))
    }
  }

  @Test func everyChangedByteBreaksTheChain() throws {
    try run("say a")
    var bytes = try Files.read(path)
    for index in bytes.indices {
      bytes[index] ^= 1
      try Files.replace(path, with: bytes)
      #expect(throws: Failure.self) { try Record.verify(path) }
      bytes[index] ^= 1
    }
  }

  @Test func theSummaryStandsForTheRecord() throws {
    let usage = try run("count 2000", "say waiting").usage
    #expect(Files.exists(folder + "/db/summary.json"))
    let again = try run("count 2000")
    #expect(again.usage == usage && again.past.count == 2)
    let record = try Agent(directory: folder).record
    for seq: Int64 in [0, 1, 777, record.head.seq - 1] {
      #expect(
        try Record.entry(record.lines(from: record.offset(after: seq), to: record.head.offset)[0])["seq"].whole == seq
          + 1)
    }
    try Files.replace(path, with: [])
    #expect(try run().past.isEmpty)
  }
}
