import Automata
import Testing

@testable import AutomataHost

@Suite struct RestTests {
  private func heater(_ condition: String, enter: String = "") -> String {
    """
    config: {name: heater}
    automata:
      states:
        idle: {on_enter: '\(enter)'}
        heating: {on_enter: 'heater = true', on_exit: 'heater = false'}
      transitions:
        cold: {from: idle, to: heating, condition: '\(condition)'}
        warm: {from: heating, to: idle, condition: 'temp > 21'}
        long: {from: heating, to: idle, type: timed, timed: {mode: after, after: 3s}}
    variables:
      temp: {type: double, direction: input, default: 20, silent_after: 5s}
      mode: {type: string, default: auto}
      heater: {type: bool, direction: output, safe: false}
    """
  }

  /// Executes every tick that is due.
  private func run(_ core: HostCore, until end: Int64) {
    for _ in 0..<10_000 {
      guard let due = core.nextDeadline, due <= end else { return }
      core.advance(to: due)
    }
  }

  @Test(arguments: [
    ("temp < 19 and mode == \"auto\"", "", true),
    ("getInput(\"temp\") < 19", "", false),
    ("temp < limit", "limit = 19", false),
    ("mode < 3", "", false),
    ("temp < 19", "setmetatable({}, {})", false),
  ]) func onlyPlainConditionsRest(_ condition: String, _ enter: String, _ rests: Bool) throws {
    let core = HostCore()
    let spec = try Models.spec(heater(condition, enter: enter))
    try core.apply(spec, at: 0)
    run(core, until: 20_000)
    #expect(core[spec.id]?.status.isResting == rests)
  }

  /// The oracle has the same conditions behind a call, and so is evaluated in every tick.
  @Test(arguments: 1...20 as ClosedRange<UInt64>) func restingChangesNothing(seed: UInt64) throws {
    let plain = heater("temp < 19 and mode == \"auto\"")
    let polled = plain.replacing("condition: 'temp", with: "condition: 'tonumber(temp)")
    let hosts = try [plain, polled].map { (core: HostCore(), spec: try Models.spec($0)) }
    for (core, spec) in hosts { try core.apply(spec, at: 0) }
    var random = seed
    func next(below bound: Int64) -> Int64 {
      random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int64(random >> 33) % bound
    }
    var now: Int64 = 0
    for _ in 0..<60 {
      now += next(below: 2) == 0 ? next(below: 300) : next(below: 7000)
      let isMode = next(below: 4) == 0
      let value: AutomatonValue =
        isMode ? .string(Array((next(below: 2) == 0 ? "auto" : "off").utf8)) : .float64(Double(17 + next(below: 7)))
      for (core, spec) in hosts {
        run(core, until: now)
        try core.perform(spec.setting(isMode ? "mode" : "temp", value), on: spec.id, at: now)
      }
      let statuses = try hosts.map { try #require($0.core[$0.spec.id]?.status) }
      #expect(statuses[0].states == statuses[1].states, "seed \(seed) at \(now)")
      #expect(statuses[0].counters.transitions == statuses[1].counters.transitions, "seed \(seed) at \(now)")
      #expect(statuses[0].value("heater") == statuses[1].value("heater"), "seed \(seed) at \(now)")
    }
    let ticks = hosts.map { $0.core[$0.spec.id]?.status.counters.ticks ?? 0 }
    #expect(3 * ticks[0] < ticks[1])
  }
}
