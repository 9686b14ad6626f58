import Automata
import AutomatonFiles
import AutomatonRuns
import Testing

/// Calendar timers, silence and safe values, beyond the examples of their reference pages.
@Suite struct UnattendedTests {
  private static let minute: Int64 = 60_000
  /// 2027-10-30 00:00 in Berlin, a Saturday; summer time ends in the following night.
  private static let autumn: Int64 = 1_824_847_200_000

  private func compile(
    _ automata: String, variables: String = "", config: String = "time_zone: Europe/Berlin"
  ) throws -> CompiledAutomaton {
    let text = "config: {\(config)}\nautomata: {\(automata)}\nvariables: {\(variables)}"
    return try CompiledAutomaton(try AutomatonFile.load(Array(text.utf8)).automaton)
  }

  /// The times of transitions in minutes, with ticks only when the engine asks for them.
  private func minutes(_ automaton: CompiledAutomaton, days: Int64, epoch: Int64 = autumn) throws -> [Int64] {
    let engine = Engine(automaton, options: EngineOptions(epoch: epoch))
    try engine.start(at: 0)
    var found: [Int64] = []
    for _ in 0..<200 {
      let time = max(engine.now + 1, engine.restsUntil)
      guard time < days * 1440 * Self.minute else { return found }
      if engine.tick(at: time) { found.append(time / Self.minute) }
    }
    Issue.record("the engine does not rest")
    return found
  }

  private func timer(_ timed: String, config: String = "time_zone: Europe/Berlin") throws -> CompiledAutomaton {
    try compile("states: {A: {}}, transitions: {t: {from: A, to: A, type: timed, timed: {\(timed)}}}", config: config)
  }

  @Test(arguments: ["strict", "compat"]) func aRepeatedTimeIsDueOnce(_ semantics: String) throws {
    let automaton = try timer("at: '02:30'", config: "time_zone: Europe/Berlin, semantics: \(semantics)")
    #expect(try minutes(automaton, days: 3) == [150, 1590, 3090])
  }

  @Test func daysAreFiltered() throws {
    func days(_ timed: String, _ count: Int64) throws -> [Int64] {
      try minutes(try timer("at: '12:00', " + timed), days: count).map { $0 / 1440 }
    }
    #expect(try days("weekdays: [Sun-tuesday]", 9) == [1, 2, 3, 8])
    #expect(try days("days: 31", 100) == [1, 62, 93])
    #expect(try days("days: 29, months: feb", 2000) == [122, 1583])
    #expect(try days("condition: localtime().weekday == 3", 12) == [4, 11])
  }

  @Test func thePolarNightHasNoSunrise() throws {
    let automaton = try timer(
      "at: sunrise", config: "time_zone: Europe/Oslo, place: {latitude: 69.65, longitude: 18.96}")
    let days = try minutes(automaton, days: 80).map { $0 / 1440 }
    // In Tromsø the sun is away from the end of November to the middle of January.
    #expect(days.contains(26) && days.contains(79) && !days.contains { (30...75).contains($0) })
  }

  @Test func aTimeIsNotLostBetweenTwoStates() throws {
    let automaton = try compile(
      """
      states: {A: {}, B: {}}, transitions: {go: {from: A, to: B, type: timed, after: 1h},
        ring: {from: [A, B], internal: true, type: timed, at: '01:00'}}
      """)
    #expect(try minutes(automaton, days: 2) == [60, 60, 1500])
  }

  @Test func aSnapshotFollowsTheWallClock() throws {
    let automaton = try timer("at: '06:00'")
    let first = Engine(automaton, options: EngineOptions(epoch: Self.autumn))
    try first.start(at: 0)
    first.tick(at: 10)
    let second = Engine(automaton, options: EngineOptions(epoch: Self.autumn - 60 * Self.minute))
    try second.restore(try first.snapshot())
    second.tick(at: 20)
    #expect(second.restsUntil == 420 * Self.minute)
  }

  @Test(arguments: [
    ("'06:00', 'sunrise'", 6, false), ("'06:00', 'sunrise'", 12, false), ("'04:00', 'sunrise'", 4, true),
    ("'22:00', 'sunrise'", 3, true), ("'22:00', '06:00'", 6, false), ("'sunset', '20:00'", 23, false),
    ("'sunset', 'sunrise'", 23, true), ("'sunrise+1h', 'sunset-1h45m'", 20, false),
  ])
  func betweenAtMidsummer(_ arguments: String, _ hour: Int, _ expected: Bool) throws {
    let automaton = try compile(
      "states: {A: {on_enter: \"x = between(\(arguments))\"}}", variables: "x: {type: bool}",
      config: "time_zone: Europe/Berlin, place: {latitude: 52.52, longitude: 13.4}")
    let engine = Engine(automaton, options: EngineOptions(epoch: 1_813_528_800_000 + Int64(hour) * 60 * Self.minute))
    try engine.start(at: 0)
    #expect(engine.value(0) == .bool(expected) && engine.errorCount == 0)
  }

  @Test func aNightThatBeginsAfterMidnightBeginsWithItsTimer() throws {
    let automaton = try compile(
      """
      states: {A: {}}, transitions: {t: {from: A, to: A, type: timed,
        timed: {at: sunset+3h, condition: "between('sunset+3h', '05:00')"}}}
      """, config: "time_zone: Europe/Berlin, place: {latitude: 52.52, longitude: 13.4}")
    // From the first of June, when each sunset is later than the one before.
    #expect(try minutes(automaton, days: 20, epoch: 1_811_800_800_000).count == 20)
  }

  @Test func olderAutomataKeepTheirGlobals() throws {
    let automaton = try compile(
      "states: {A: {on_enter: 'x = daylight == nil and silent == nil'}}", variables: "x: {type: bool}", config: "")
    let engine = Engine(automaton)
    try engine.start(at: 0)
    #expect(engine.value(0) == .bool(true))
  }

  private func heater(policy: String) throws -> CompiledAutomaton {
    try compile(
      """
      \(policy), states: {Heat: {on_enter: heater = true}, Fault: {}},
      transitions: {mend: {from: Fault, to: Heat, type: event, event: mend},
        share: {from: Heat, internal: true, type: event, event: n, body: 'local x = 1 // n'},
        daily: {from: Heat, to: Heat, type: timed, at: '00:20'},
        lost: {from: Heat, internal: true, type: event, event: {triggers: [{signal: n, trigger: on_silence}]}}}
      """,
      variables:
        "heater: {type: bool, direction: output, safe: false}, n: {type: int, direction: input, default: 1, silent_after: 5m}"
    )
  }

  @Test(arguments: ["error_policy: stop", "fault_state: Fault"]) func anErrorHoldsUntilItIsMended(_ policy: String)
    throws
  {
    let engine = Engine(try heater(policy: policy))
    try engine.start(at: 0)
    try engine.setInput(1, .int32(0), at: 0)
    for time in Int64(1)...5 { engine.tick(at: time) }
    #expect(engine.safeReason == .error && engine.value(0) == .bool(false))
    if engine.execution == .error { try engine.start(at: 5) } else { engine.raise(Array("mend".utf8), at: 5) }
    engine.tick(at: 6)
    #expect(engine.safeReason == nil && engine.value(0) == .bool(true))
  }

  @Test func outputsReturnAfterTheHostDoes() throws {
    let automaton = try heater(policy: "error_policy: continue")
    let before = Engine(automaton, options: EngineOptions(epoch: Self.autumn))
    try before.start(at: 0)
    before.tick(at: 10)
    #expect(before.restsUntil == 5 * Self.minute)
    _ = before.takeEvents()
    before.makeSafe(at: 20)
    #expect(before.takeEvents() == [.safe(.asked), .output(variable: 0, .bool(false))])
    for (time, reason) in [(30, nil), (6 * Self.minute, SafeReason.silence)] {
      let after = Engine(automaton, options: EngineOptions(epoch: Self.autumn))
      try after.restore(try before.snapshot())
      #expect(after.restsUntil == .min && after.value(0) == .bool(false))
      after.tick(at: time)
      #expect(after.safeReason == reason && after.value(0) == .bool(reason == nil))
    }
  }

  /// A run gives the same trace in its replay, through snapshots, and from the device format.
  @Test(arguments: UInt64(1)...6) func randomRunsRepeat(_ seed: UInt64) throws {
    let automaton = try heater(policy: seed % 2 == 0 ? "error_policy: continue" : "fault_state: Fault")
    var options = RunOptions()
    (options.tickLength, options.epoch, options.holdsModel) = (Self.minute, Self.autumn, false)
    let commands: [RunCommand] = [
      .set(variable: 1, .int32(0)), .set(variable: 1, .int32(1)), .safe, .raise(Array("mend".utf8)), .pause, .resume,
      .resume, .stop, .start, .start, .reset, .force(StateIndex(0)),
    ]
    func trace(_ automaton: CompiledAutomaton, restores: Bool) throws -> [UInt8] {
      var (state, bytes, run) = (seed, [UInt8](), AutomatonRun(automaton, options: options))
      try run.start()
      for tick in 0..<80 {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        if Int(state >> 59) < commands.count { try? run.apply(commands[Int(state >> 59)]) }
        run.tick()
        bytes += run.takeTrace()
        guard restores, tick % 9 == 0 else { continue }
        let snapshot = try run.snapshot()
        run = AutomatonRun(automaton, options: options)
        try run.restore(snapshot)
      }
      run.finish()
      return bytes + run.takeTrace()
    }
    let plain = try trace(automaton, restores: false)
    let device = try CompiledAutomaton(deviceForm: try #require(DeviceForm.encode(automaton)))
    let replayed = try Replay.run(try TraceFile(plain, model: automaton.model)).bytes
    for other in [replayed, try trace(automaton, restores: true), try trace(device, restores: false)] {
      #expect(TraceComparison.firstDifference(plain, other) == nil)
    }
  }

  @Test(arguments: [
    "[]", "[{action: delay, delay: 90s}]",
    "[{action: clock_jump, by: 200s, from: 100s, to: 250s}, {action: clock_skew, ppm: 50000, from: 400s}, "
      + "{action: clock_freeze, from: 900s, to: 1000s}]",
  ])
  func skippingIdleTicksChangesNothing(_ faults: String) throws {
    let automaton = try heater(policy: "error_policy: continue")
    var options = RunOptions()
    (options.tickLength, options.epoch) = (1000, Self.autumn)
    options.faults = try FaultFile.parse(Array("faults: \(faults)".utf8))
    let network = Network(name: [], instances: [Network.Instance(name: [0x61], automaton: automaton)], wires: [])
    for isSystem in [false, true] {
      func result(skips: Bool) throws -> (bytes: [UInt8], executed: Int) {
        let run: AnyRun =
          isSystem
          ? .system(NetworkRun(network, options: options)) : .automaton(AutomatonRun(automaton, options: options))
        try run.start()
        var executed = 0
        for end: UInt64 in [50, 700, 2000] {
          while run.tickCount < end {
            if skips, case .system(let run) = run { run.skipIdleTicks(upTo: end - 1) }
            if skips, case .automaton(let run) = run { run.skipIdleTicks(upTo: end - 1) }
            run.tick()
            executed += 1
          }
          try run.apply(.set(variable: 1, .int32(2)), to: 0)
        }
        return (try run.snapshot().bytes + run.takeTrace(), executed)
      }
      let (all, skipped) = (try result(skips: false), try result(skips: true))
      #expect(all.bytes == skipped.bytes && skipped.executed < 50)
    }
  }

  @Test func damagedExtensionsAreRefusedOrRun() throws {
    let form = try #require(DeviceForm.encode(try heater(policy: "error_policy: continue")))
    var refused = 0
    for place in form.count - 90..<form.count {
      for byte: UInt8 in [0, 1, 0xFF] {
        var damaged = form
        damaged[place] = byte
        guard let automaton = try? CompiledAutomaton(deviceForm: damaged) else {
          refused += 1
          continue
        }
        let engine = Engine(automaton)
        try engine.start(at: 0)
        for time in [1, 30 * Self.minute, .max] { engine.tick(at: time) }
      }
    }
    #expect(refused > 50)
  }

  @Test(arguments: [
    ("", "type: timed, at: '06:00'", "needs a time zone"), ("time_zone: Europe/Berlim", "", "unknown time zone"),
    ("time_zone: UTC", "type: timed, at: sunset", "need a place"),
    ("time_zone: UTC", "type: timed, at: '24:00'", "not a time of day"),
    ("time_zone: UTC", "type: timed, at: sunset+13h", "not a time of day"),
    ("time_zone: UTC", "type: timed, at: '06:00', after: 1s", "cannot be combined"),
    ("time_zone: UTC", "type: timed, timed: {at: '06:00', days: 30, months: feb}", "one of its months"),
    ("time_zone: UTC", "type: timed, timed: {at: '06:00', weekdays: [mo]}", "mon to sun"),
    ("time_zone: UTC, place: {latitude: 91, longitude: 0}", "", "-90 to 90"), ("", "internal: true", "another state"),
    ("", "type: event, event: {triggers: [{signal: x, trigger: on_silence}]}", "no silent_after"),
  ])
  func mistakesAreNamed(_ config: String, _ transition: String, _ words: String) {
    let error = #expect(throws: (any Error).self) {
      try compile(
        "states: {A: {}, B: {}}, transitions: {t: {from: A, to: B, \(transition)}}",
        variables: "x: {type: int, direction: input}", config: config)
    }
    #expect(error.map { "\($0)" }?.contains(words) == true, "\(String(describing: error))")
  }
}
