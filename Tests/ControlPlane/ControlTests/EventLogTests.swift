import Model
import Testing

@testable import Control

@Suite struct EventLogTests {
  private func record(_ name: String, _ message: String = "") -> EventRecord {
    EventRecord(
      at: Timestamp(milliseconds: 0), key: ResourceKey(owner: "o", kind: "Cell", name: name), workload: name,
      isWarning: false, reason: "Running", message: message)
  }

  @Test func aFullLogForgetsTheQuietResources() throws {
    var log = EventLog()
    let total = 3 * EventLog.resourcesMax
    for number in 0..<total {
      log.add(record("c\(number)"))
      if number % 100 == 0 { log.add(record("busy", "\(number)")) }
    }
    #expect(log.all(of: "o").count <= EventLog.resourcesMax + EventLog.eventsPerResourceMax)
    #expect(log[try #require(record("c0").key)].isEmpty)
    #expect(log[try #require(record("c\(total - 1)").key)].count == 1)
    let busy = log[try #require(record("busy").key)].map(\.message)
    #expect(busy == stride(from: 0, to: total, by: 100).suffix(EventLog.eventsPerResourceMax).map { "\($0)" })
  }
}
