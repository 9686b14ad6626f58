import Automata
import AutomatonFiles
import DataItems
import DeviceProtocol
import DeviceRuntime
import Testing

private let pump = """
  config: {name: pump}
  automata:
    states:
      idle: {on_enter: "running = false gpio.write(2, false)"}
      pumping: {on_enter: "running = true gpio.write(2, true) starts = starts + 1 heat = component('board_temp'):read_c()"}
    transitions:
      low: {from: idle, to: pumping, type: event, event: {triggers: [{signal: level, trigger: on_change}]}}
      done: {from: pumping, to: idle, type: timed, after: 5s}
  variables:
    level: {type: int, direction: input}
    running: {type: bool, direction: output, safe: false}
    starts: {type: int}
    heat: {type: double}
  """

private func level(_ value: Int32, run: UInt32 = 1) -> Message {
  .input(run: run, variable: 0, NamedValue(bytes("level"), .int32(value)))
}

struct AutomataTests {
  @Test func anInputDrivesAPinAndIsReportedBeforeItIsAcknowledged() throws {
    let rig = try Rig()
    try rig.place(pump)
    try rig.run(for: 100)
    let time = Rig.epoch + rig.clock
    let messages = try rig.exchange(level(1))
    #expect(messages.contains(.stateChange(run: 1, from: 1, to: 2, transition: 1, time: time)))
    #expect(messages.contains(.transitionFired(run: 1, transition: 1, time: time)))
    #expect(messages.contains(.output(run: 1, variable: 2, NamedValue(bytes("running"), .bool(true)), time: time)))
    #expect(messages.contains(.variable(run: 1, variable: 4, NamedValue(bytes("heat"), .float64(21.5)), time: time)))
    #expect(messages.last == .ack(related: 7, info: bytes("input_set")))
    #expect(rig.pins.levels[2])
    try rig.run(for: 6000)
    #expect(rig.received.contains(.stateChange(run: 1, from: 2, to: 1, transition: 2, time: time + 5000)))
    #expect(!rig.pins.levels[2])
  }

  @Test func anIdleAutomatonDoesNotTick() throws {
    let rig = try Rig()
    try rig.place(pump)
    try rig.run(for: 600_000)
    #expect(try rig.status(1).ticks < 5)
    #expect(rig.turns < 600)
    #expect(rig.received.count { if case .telemetry(let t) = $0 { t.variables.count == 4 } else { false } } >= 59)
  }

  @Test func afterAResetEachDoesWhatItWasTold() throws {
    let rig = try Rig()
    for run in 1...4 { try rig.place(pump, name: "p\(run)", run: Int64(run)) }
    #expect(try rig.place(pump, name: "p5", run: 5).reason == "this device runs at most 4 automata")
    try rig.exchange(.stop(run: 2, savesState: false))
    try rig.exchange(.pause(run: 3))
    try rig.call(.unloadAutomaton, ["run": .integer(4)])
    try rig.boot()
    try rig.run { rig.device.isOnline }
    #expect(
      try (1...4).map { ExecutionState(rawValue: try rig.status($0).execution) } == [
        .running, .loaded, .paused, .unloaded,
      ])
    #expect(try rig.call(.describe).result["automata"].list?.map { $0["name"] } == ["p1", "p2", "p3"])
  }

  @Test func aPowerCutDuringAReplacementLeavesTheOldOrTheNew() throws {
    var runs: Set<Int64?> = []
    for operations in 0..<50 {
      let rig = try Rig()
      try rig.place(pump)
      rig.memory.cutPower(after: operations, .firstHalf)
      try rig.place(pump, run: 2)
      let wasCut = !rig.memory.hasPower
      rig.memory.restorePower()
      try rig.boot()
      rig.device.perform(.describe, [:]) { runs.insert($0.result["automata"].list?.first?["run"].integer) }
      if !wasCut { break }
    }
    #expect(runs == [1, 2])
  }

  @Test func aReplacementKeepsVariablesAndARefusedOneChangesNothing() throws {
    let rig = try Rig()
    try rig.place(pump)
    try rig.exchange(level(1))
    let refused = try rig.transfer(ModelCodec.magic, ["purpose": "automaton", "name": "a", "run": .integer(2)])
    #expect(refused.reason.hasPrefix("the automaton is not valid"))
    #expect(try rig.status(1).state == 2)
    try rig.place(pump, run: 3, keep: true)
    #expect(try rig.status(3)["starts"] == .int32(1))
    try rig.place(pump, run: 4)
    #expect(try rig.status(4)["starts"] == .int32(0))
    #expect(try rig.status(3).execution == 0)
  }

  @Test func aSnapshotBringsBackItsTimerAlsoAfterAReset() throws {
    let rig = try Rig()
    try rig.place(pump)
    try rig.run(for: 50_000)
    try rig.exchange(level(1))
    try rig.run(for: 2900)
    let snapshot = try rig.call(.saveAutomaton, ["run": .integer(1)]).result["snapshot"]
    try rig.boot()
    try rig.run { rig.device.isOnline }
    #expect(try rig.call(.restoreAutomaton, ["run": .integer(1), "snapshot": snapshot]) == .done([:]))
    try rig.run(for: 1800)
    #expect(try rig.status(1).state == 2)
    try rig.run(for: 200)
    #expect(try rig.status(1).state == 1)
  }

  @Test func restoringAStateSetsVariablesAndLeavesItPaused() throws {
    let rig = try Rig()
    try rig.place(pump)
    try rig.exchange(.pause(run: 1))
    let values = [NamedValue(bytes("starts"), .int32(9)), NamedValue(bytes("level"), .int32(4))]
    try rig.exchange(.restoreState(run: 1, state: bytes("pumping"), variables: values))
    let status = try rig.status(1)
    #expect(status.state == 2 && status.execution == 3 && status["starts"] == .int32(9) && status["level"] == .int32(4))
    #expect(rig.pins.levels[2] && rig.outputs("running").last == .bool(true))
  }

  @Test func outputsAreSafeBeforeAReboot() throws {
    let rig = try Rig()
    try rig.place(pump)
    try rig.exchange(level(1))
    try rig.call(.reboot)
    #expect(rig.outputs("running").suffix(2) == [.bool(true), .bool(false)])
  }

  @Test func anEndlessScriptFailsItsAutomatonOnly() throws {
    let rig = try Rig()
    try rig.place(pump)
    let endless = """
      config: {name: endless}
      automata:
        error_policy: stop
        states: {a: {on_enter: lamp = true, code: while true do end}, b: {}}
        transitions: {never: {from: a, to: b, condition: "not lamp"}}
      variables: {lamp: {type: bool, direction: output}}
      """
    try rig.place(endless, name: "endless", run: 2)
    try rig.run(for: 100)
    #expect(rig.reports(.health).last?["problems"] == .list(["automaton endless has failed"]))
    #expect(rig.outputs("lamp") == [.bool(true), .bool(false)])
    #expect(try rig.shell("automaton set a level 3") == "")
    #expect(try rig.shell("automaton list") == "a  run 1  running  pumping\nendless  run 2  error  a\n")
  }

  @Test func schedulesWaitForTheTimeOfDay() throws {
    let rig = try Rig()
    let alarm = """
      config: {name: alarm, time_zone_rule: UTC0}
      automata:
        states: {asleep: {}, awake: {}}
        transitions: {ring: {from: asleep, to: awake, type: timed, timed: {at: "15:10"}}}
      """
    try rig.place(alarm)
    try rig.boot()
    var output: [UInt8] = []
    _ = rig.device.shell(bytes("automaton list"), output: &output)
    #expect(string(output).hasSuffix("running  asleep\n"))
    // The rig begins at 15:06:40.
    try rig.run(for: 210_000)
    #expect(rig.received.contains(.stateChange(run: 1, from: 1, to: 2, transition: 1, time: Rig.epoch + 200_000)))
  }

  @Test func aScriptThatAsksForTheTimeOfDayWaitsForIt() throws {
    let rig = try Rig()
    let porch = """
      config: {name: porch, time_zone_rule: UTC0}
      automata:
        states: {follow: {on_enter: "lamp = between('15:00', '16:00')"}}
        transitions: {late: {from: follow, to: follow, type: timed, at: "16:00"}}
      variables: {lamp: {type: bool, direction: output, safe: false}}
      """
    try rig.place(porch)
    try rig.boot()
    var output: [UInt8] = []
    _ = rig.device.shell(bytes("automaton show a"), output: &output)
    #expect(string(output).contains("waiting for the time of day") && string(output).contains("lamp = false"))
    try rig.run { rig.device.isOnline }
    try rig.run(for: 1000)
    let shown = try rig.shell("automaton show a")
    #expect(shown == "a  run 1  running  follow\n  lamp = true\n")
    #expect(rig.reports(.health).last?["healthy"] == .bool(true))
  }

  @Test func afterThreeCrashesNothingStartsByItself() throws {
    let rig = try Rig()
    try rig.place(pump)
    for crashes in 1...3 {
      try rig.boot(.watchdog)
      try rig.run { rig.device.isOnline }
      #expect(try rig.status(1).execution == (crashes < 3 ? 2 : 1))
    }
    #expect(rig.reports(.health).last?["healthy"] == .bool(false))
    try rig.call(.reboot)
    try rig.run { rig.resetCause == .requested && rig.device.isOnline }
    #expect(try rig.status(1).execution == 2)
  }

  @Test func answersAsAnEngineOfVersion1() throws {
    let rig = try Rig(["protocol": "1", "name": "esp"], connects: false)
    try rig.boot()
    try rig.run(for: 6500)
    #expect(rig.received.count { if case .hello(let hello) = $0 { hello.name == bytes("esp") } else { false } } == 3)
    try rig.exchange(.helloAck(assignedID: 5, serverTime: Rig.epoch, isAccepted: true, reason: []))
    let source =
      "config: {name: s}\nautomata: {states: {a: {}, b: {}}, transitions: {t: {from: a, to: b, condition: level > 1}}}"
    let model = try AutomatonFile.load(bytes(source + "\nvariables: {level: {type: int, direction: input}}")).automaton
    let artifact = Artifact(kind: .bytecode, label: [], payload: try Bytecode.encode(model)).encode()
    var first = LoadChunk(run: 9, data: Array(artifact[..<20]))
    (first.isChunked, first.total) = (true, 2)
    var second = first
    (second.index, second.data) = (1, Array(artifact[20...]))
    let dialogue: [(Message, [String])] = [
      (.start(run: 9, state: nil), ["nak 13", "status 0"]), (.load(second), ["loaded false", "status 0"]),
      (.load(first), ["load_chunk_received", "status 0"]), (.load(second), ["loaded true", "status 1"]),
      (.start(run: 9, state: nil), ["started", "status 2"]),
      (.start(run: 8, state: nil), ["already_running", "status 2"]),
      (.pause(run: 9), ["paused", "status 3"]), (.pause(run: 9), ["already_paused", "status 3"]),
      (.resume(run: 9), ["resumed", "status 2"]), (level(1), ["input_set"]), (.reset(run: 9), ["reset", "status 2"]),
      (.input(run: 9, variable: 2, NamedValue([], .int32(1))), ["nak 5"]), (.vendor([1]), ["vendor_received"]),
      (.goodbye([]), ["goodbye_ack"]), (.stop(run: 9, savesState: false), ["already_stopped", "status 4"]),
    ]
    for (message, expected) in dialogue {
      let answers: [String] = try rig.exchange(message).compactMap {
        switch $0 {
        case .ack(7, let info): string(info)
        case .nak(7, let code, _): "nak \(code.rawValue)"
        case .loadAck(9, let isLoaded, _, _): "loaded \(isLoaded)"
        case .status(let status): "status \(status.execution)"
        default: nil
        }
      }
      #expect(answers == expected, "\(message)")
    }
    rig.tell(frame: [0xAE, 1, 1, 0x70, 0, 12, 0, 0, 0, 3] + [UInt8](repeating: 0, count: 8))
    try rig.run(for: 100)
    #expect(rig.received.contains(.nak(related: 3, .invalidMessage, reason: bytes("unsupported_message"))))
  }

  @Test func garbageInOperationsAndOnTheConsoleDoesNoHarm() throws {
    var random = Seeded()
    let rig = try Rig()
    try rig.place(pump)
    let model = try AutomatonFile.load(bytes(pump)).automaton
    let forms = [ModelCodec.encode(model), DeviceForm.encode(try CompiledAutomaton(model))!]
    let words: [[UInt8]] =
      "automaton set show a level start pins read write mode files list log 1 -1 99999999999 \" \\ é"
      .split(separator: " ").map { bytes(String($0)) }
    let values: [DataItem] =
      [.null, .bool(true), "file", "automaton", .bytes(rig.keys[0]), .bytes([]), .map([]), .number(.nan)]
      + [0, 1, 32, -1, .max, .min, 1 << 31].map { .integer($0) }
    let names = ["run", "snapshot", "size", "sha256", "purpose", "name", "offset", "data", "time", "tick", "line"]
    for _ in 0..<400 {
      let arguments = DataItem.map(names.map { .init(bytes($0), values.randomElement(using: &random)!) })
      var replies = 0
      let operation = [1, 2, 3, 4, 5, 16, 16, 17, 18, 19, 33, 34, 99].randomElement(using: &random)!
      rig.device.perform(DeviceOperation(rawValue: UInt16(operation)), arguments) { _ in replies += 1 }
      #expect(replies == 1)
      var line: [UInt8] = []
      for _ in 0..<Int.random(in: 0...5, using: &random) { line += words.randomElement(using: &random)! + [32] }
      rig.device.receive(console: line + [13])
    }
    for _ in 0..<40 {
      var form = forms.randomElement(using: &random)!
      form[Int.random(in: form.indices, using: &random)] = .random(in: 0...255, using: &random)
      try rig.transfer(form, ["purpose": "automaton", "name": "b", "run": .integer(2), "start": .bool(true)])
    }
    #expect(try rig.status(1).execution == 2)
  }
}
