import JSON
import Testing

@testable import AppService

@Suite struct RecordTests {
  @Test func aRecordNeedsTheFieldsThatEveryReleaseWrote() {
    let record = NodeApps.Record(workload: "u1", owner: "ada", name: "lamp", fingerprint: "f", source: "s")
    #expect(NodeApps.Record(json: record.json, owner: "ada") == record)
    let oldest = record.json.with(["ceiling": .none, "halted": .none, "setAside": .none])
    #expect(NodeApps.Record(json: oldest, owner: "ada") == record)
    for member in oldest.objectValue?.members ?? [] {
      #expect(NodeApps.Record(json: oldest.with([member.name: .none]), owner: "ada") == nil, "without \(member.name)")
    }
  }
}
