import Automata
import AutomatonFiles
import AutomatonRuns
import Testing

@testable import AutomataHost

@Suite struct EditTests {
  let core = HostCore()
  var status: AutomatonStatus? { core["id-a"]?.status }

  /// The lamp, lit at 100 ms for 300 ms.
  func light(_ text: String = Models.lamp) throws {
    let spec = try Models.spec(text)
    try core.apply(spec, at: 0)
    try core.perform(spec.setting("button", .bool(true)), on: spec.id, at: 10)
    core.advance(to: 100)
  }

  func edited(_ text: String, _ rule: ChangeRule = .keep) throws -> HostedSpec {
    var spec = try Models.spec(text, revision: "2")
    spec.onChange = rule
    return spec
  }

  @Test(
    arguments: [("timeout:", "renamed:", 400), ("300ms", "700ms", 800), ("300ms", "50ms", 300)]
      as [(String, String, Int64)])
  func timersGoOn(_ old: String, _ new: String, _ end: Int64) async throws {
    try light()
    try core.apply(edited(Models.lamp.replacing(old, with: new)), at: 250)
    core.advance(to: end - 1)
    #expect(status?.states == ["on"] && status?.value("uses") == .int32(1))
    core.advance(to: end)
    core.advance(to: 2000)
    #expect(status?.states == ["off"] && status?.counters.transitions == 2)
    #expect(core.lines("id-a").contains { $0.contains(#""t":\#(end),"kind":"transition""#) })
    var trace: [UInt8] = []
    for await lines in try #require(core["id-a"]?.feed(TraceFilter(), tail: nil, follows: false)) { trace += lines }
    #expect(try Replay.run(TraceFile(trace)).bytes == trace)
  }

  @Test func aPauseDoesNotCount() throws {
    try light()
    try core.perform(.pause, on: "id-a", at: 200)
    try core.apply(edited(Models.lamp.replacing("300ms", with: "500ms")), at: 5000)
    try core.perform(.resume, on: "id-a", at: 9000)
    core.advance(to: 9300)
    #expect(status?.states == ["on"])
    core.advance(to: 9400)
    #expect(status?.states == ["off"])
  }

  @Test func aRemovedStateIsExitedAndListenersHearOfIt() throws {
    try light(Models.lamp.replacing("on: {on_enter", with: "on: {on_exit: uses = 7, on_enter"))
    let text = Models.lamp.replacing(" on: {", with: " lit: {").replacing(": on,", with: ": lit,")
    try core.apply(edited(text), at: 150)
    core.advance(to: 1000)
    #expect(status?.states == ["off"] && status?.value("uses") == .int32(7))
    #expect(core.lines("id-a").contains { $0.contains(#""kind":"output","name":"light","value":false"#) })
  }

  @Test func aStateMovesIntoANewParent() throws {
    try light()
    let text = Models.lamp.replacing(
      "    on: {on_enter", with: "    outer: {on_enter: uses = uses + 10, states: {other: {}, on: {on_enter"
    )
    .replacing("uses + 1'}", with: "uses + 1'}}}")
    try core.apply(edited(text), at: 150)
    #expect(status?.states == ["on"] && status?.value("uses") == .int32(11))
    core.advance(to: 400)
    #expect(status?.states == ["off"])
  }

  @Test(arguments: [("{n = {41, 'x'}}", 42), ("{n = {41}, f = function() end}", 1)] as [(String, Int32)])
  func globalsAreKeptOrItStartsAgain(_ value: String, _ uses: Int32) throws {
    let text = Models.lamp.replacing(
      "'setOutput(\"light\", true); uses = uses + 1'", with: "\"memo = \(value) uses = 1\"")
    try light(text)
    try core.apply(edited(text.replacing("300ms}", with: "300ms}, body: 'uses = memo.n[1] + 1'")), at: 150)
    core.advance(to: 400)
    #expect(status?.value("uses") == .int32(uses) && status?.counters.errors == 0)
  }

  @Test(
    arguments: [(ChangeRule.keep, "on", 1), (.restart, "off", 1), (.reset, "off", 0)] as [(ChangeRule, String, Int32)])
  func theRuleHoldsAcrossARestart(_ rule: ChangeRule, _ state: String, _ uses: Int32) throws {
    try light()
    let record = SnapshotRecord(core.takeRecords(max: 1, age: 0, at: 100)[0].bytes)
    let later = HostCore()
    try later.apply(edited(Models.lamp.replacing("300ms", with: "1h"), rule), record: record, at: 5000)
    later.advance(to: 6000)
    let status = try #require(later["id-a"]?.status)
    #expect(status.states == [state] && status.value("uses") == .int32(uses) && status.value("button") == .bool(true))
  }

  @Test func calendarTimersFollowAClockThatIsSet() throws {
    let text = Models.lamp.replacing("{name: lamp}", with: "{name: lamp, time_zone: UTC}")
      .replacing("timed: {mode: after, after: 300ms}", with: "at: '06:00'")
    try light(text)
    core.setWallOffset(6 * 3_600_000 - 1000, at: 200)
    core.advance(to: 900)
    #expect(status?.states == ["on"])
    core.advance(to: 1000)
    #expect(status?.states == ["off"])
  }

  /// A cycle with a pulse within one tick and a value that is written again, applied at different times.
  @Test func lockstepEqualsASimulation() throws {
    let texts = [
      Models.stage.replacing("run: {}", with: "run: {on_enter: 'setOutput(\"y\", y < 5 and y + 0.5 or 9)'}")
        .replacing("'y = x + 1'", with: "'setOutput(\"y\", -1) setOutput(\"y\", x)'"),
      Models.stage.replacing("on_change", with: "on_write").replacing("'y = x + 1'", with: "'setOutput(\"y\", x)'"),
    ]
    let specs = try texts.enumerated().map { index, text in
      var spec = try Models.spec(text, "\(index)")
      spec.lockstepSince = 1000
      try core.apply(spec, at: 1010 + 130 * Int64(index))
      return spec
    }
    for index in 0...1 {
      let connection = ResolvedLink(
        output: 1, target: "id-\(1 - index)", input: 0, transform: .convert(.none), isDelayed: index == 1,
        hearsRewrites: specs[1 - index].automaton.hearsWrites(to: 0))
      core.connect("id-\(index)", [connection], at: 1200)
    }
    let network = Network(
      name: [], instances: specs.map { Network.Instance(name: Array($0.name.utf8), automaton: $0.automaton) },
      wires: [.init(source: 0, output: 1, target: 1, input: 0), .init(source: 1, output: 1, target: 0, input: 0)])
    let run = NetworkRun(network, options: specs[0].options)
    try run.start()
    for tick in 1...Int64(30) {
      run.tick()
      core.advance(to: 1500 + 100 * tick)
      for (index, engine) in run.engines.enumerated() {
        let hosted = try #require(core["id-\(index)"]?.engine)
        #expect(hosted.value(1) == engine.value(1) && hosted.transitionCount == engine.transitionCount, "tick \(tick)")
      }
    }
    #expect(run.engines[0].transitionCount > 4)
  }
}
