import DeviceModel
import JSON
import Model
import PythonPeer
import Testing

@testable import PlacementService

@Suite struct CutTests {
  /// Three devices that send each other values over ordered links, with clocks that are off, drift and jump.
  private static func network(_ random: inout SeededNumbers) -> [RunLog] {
    var logs = (0..<3).map { RunLog(device: "d\($0)", automaton: "a", records: []) }
    var offsets = logs.map { _ in Int64.random(in: -30...30, using: &random) }
    var links: [[Int]: [Int64]] = [:]
    for cursor in Int64(1)...18 {
      let (own, other) = (Int.random(in: 0..<3, using: &random), Int.random(in: 0..<3, using: &random))
      offsets[own] += Int64.random(in: -4...4, using: &random)
      var fields: JSONObject = ["type": "output", "name": "out", "value": .integer(cursor)]
      if let sent = links[[other, own]]?.first {
        links[[other, own]]?.removeFirst()
        fields = [
          "type": "input", "name": "in", "value": .integer(sent),
          "cause": ["device": .string("d\(other)"), "automaton": "a", "cursor": .integer(sent)],
        ]
      } else {
        for target in 0..<3 where target != own { links[[own, target], default: []].append(cursor) }
      }
      var record = DeviceRecord(.events, at: Timestamp(milliseconds: 3 * cursor + offsets[own]), source: "a", fields)
      record.cursor = cursor
      logs[own].records.append(record)
    }
    return logs
  }

  /// The oracle tries every combination of prefixes.
  @Test func theCutIsTheLatestConsistentOne() {
    var random = SeededNumbers.forTest("cut")
    var shortened = 0
    for _ in 0..<150 {
      let logs = Self.network(&random)
      let time = Timestamp(milliseconds: .random(in: 0...70, using: &random))
      let limits = logs.map { $0.records.prefix { $0.at <= time }.count }
      var best = [0, 0, 0]
      for first in 0...limits[0] {
        for second in 0...limits[1] {
          for third in 0...limits[2] {
            let inside = zip(logs, [first, second, third]).flatMap { $0.records.prefix($1) }
            let cursors = Set(inside.map(\.cursor))
            guard inside.allSatisfy({ $0.cause.map { cursors.contains($0.cursor) } ?? true }) else { continue }
            best = zip(best, [first, second, third]).map { max($0, $1) }
          }
        }
      }
      let cut = Cut.latest(logs, at: time)
      #expect(cut.map(\.records.count) == best)
      if best != limits { shortened += 1 }
      for source in cut {
        for target in cut where target.device != source.device {
          let sent = source.records.filter { $0.cause == nil }.map(\.cursor)
          let received = target.records.filter { $0.cause?.device == source.device }.compactMap { $0.cause?.cursor }
          let flying = Cut.inFlight(from: source, output: "out", to: target, input: "in").map(\.cursor)
          #expect(received + flying == (received.isEmpty ? Array(sent.suffix(1)) : sent))
        }
      }
    }
    #expect(shortened > 0, "the clocks never mattered")
  }

  @Test func replayBeginsAtTheLastSnapshot() throws {
    func record(_ series: DeviceRecord.Series, _ fields: JSONObject) -> DeviceRecord {
      DeviceRecord(series, at: Timestamp(milliseconds: 1), fields)
    }
    var log = RunLog(device: "d", automaton: "a", records: [record(.events, ["type": "transition", "to": "early"])])
    #expect(log.replayed() == nil)
    log.records += [
      record(.snapshots, ["state": "idle", "variables": ["a": 1, "b": 2]]),
      record(.events, ["type": "transition", "to": "busy"]),
      record(.events, ["type": "variable", "name": "b", "value": 3]),
    ]
    let past = try #require(log.replayed())
    #expect(past.state == "busy" && past.variables == ["a": 1, "b": 3] && past.events == 2)
  }
}
