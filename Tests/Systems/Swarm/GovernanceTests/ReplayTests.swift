import Bytes
import Crypto
import JSON
import Model
import Testing

@testable import Governance

/// Members of different releases must compute the same state, so a fixed history must always give the same snapshots.
@Suite struct ReplayTests {
  /// A generator whose numbers depend on neither the platform nor the version of Swift.
  private struct Dice {
    var state: UInt64

    mutating func roll(_ sides: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % sides
    }

    mutating func pick<Value>(_ values: [Value]) -> Value { values[roll(values.count)] }
    mutating func someMembers() -> [String] { Bench.members.filter { _ in roll(4) > 0 } }
  }

  private static let groups: [JSON] = [
    ["name": "w", "roles": ["executor"], "scale": ["min": 1, "max": 3, "tasksPerAgent": 2, "idle": "10s"]],
    ["name": "s", "roles": ["executor", "voter"], "stake": 1],
    ["name": "w", "roles": ["executor"], "scale": ["max": 1, "idle": "1s"]],
    ["name": "w", "roles": ["executor"], "member": "m3", "scale": ["max": 2]],
    ["name": "w", "roles": ["executor"]],
    ["name": "s", "roles": ["executor", "voter"], "stake": 2, "member": "m4"],
    ["name": "s"],
  ]

  /// Takes one random step. The state may refuse it, which is a part of the history too.
  private func step(_ bench: inout Bench, _ dice: inout Dice) throws {
    switch dice.roll(13) {
    case 0:
      let tasks = (0...dice.roll(5)).map { ["name": .string("t\($0)"), "prompt": "work", "timeout": "20s"] as JSON }
      try bench.approve(["tasks": .array(tasks)])
    case 1:
      let cell: JSON = ["kind": "Cell", "metadata": ["name": .string("c\(dice.roll(9))")]]
      try bench.approve(["tasks": [["name": "t", "apply": [cell], "needs": ["memory": "2Gi"], "timeout": "20s"]]])
    case 2: try bench.approve(["agents": [dice.pick(Self.groups)]])
    case 3: try bench.attend(dice.someMembers())
    case 4, 5, 6:
      for member in dice.someMembers() {
        try bench.perform(.load, ["memory": .count(dice.roll(9) << 30), "cpu": .count(dice.roll(4000))], by: member)
      }
    case 7: try bench.finishTasks(on: dice.someMembers())
    case 8:
      guard !bench.state.agents.isEmpty else { return }
      try bench.send(from: dice.pick(bench.state.agents).name, to: "all")
    case 9:
      // Only one member reports, for longer than a task's timeout.
      let member = dice.pick(Bench.members)
      for _ in 0..<10 {
        try bench.perform(.load, ["memory": .count(8 << 30), "cpu": 1000], by: member)
        bench.pass(3000)
      }
    default: bench.pass(dice.pick([500, 1000, 3000, 3000, 11_000, 61_000, 600_000]))
    }
  }

  @Test func agentsAndTasksArePlacedAsInEarlierReleases() throws {
    var digest: [UInt8] = []
    var events = ""
    for seed in 1...UInt64(6) {
      var dice = Dice(state: seed)
      var bench = try Bench(["agents": .array(Array(Self.groups.prefix(2)))], version: 2)
      for _ in 0..<150 {
        try? step(&bench, &dice)
        digest = Digest.sha256(digest + bench.state.json.bytes() + Array("\(bench.state.idleTime)".utf8))
      }
      events += bench.state.events.map(\.text).joined(separator: "\n")
    }
    for part in ["is spawned", "wakes on", "is silent", "has not created it", "is removed", "no agent of", "to all"] {
      let isCovered = events.contains(part)
      #expect(isCovered, "the history has an event with \"\(part)\"")
    }
    #expect(Hex.encode(digest) == "86f3f10c08e4b52335a277a52ff9bf1214723ea70b92c36fccfd95bf5fd2f6b5")
  }
}
