import Bytes
import Testing

@testable import Automata

/// Debouncing of several signals.
@Suite struct DebounceTests {
  private func model(_ kind: SignalTrigger.Kind, _ type: ValueType, requiresAll: Bool = false) -> Automaton {
    var b = Builder()
    let fine = b.state("Fine")
    let warned = b.state("Warned")
    for name in ["kitchen", "hall"] { b.variable(name, type, .input) }
    var event = Event()
    event.signals = ["kitchen", "hall"].map { name in
      var signal = SignalTrigger(signal: Array(name.utf8), kind: kind)
      signal.threshold = .float64(30)
      return signal
    }
    event.debounce = 2000
    event.requiresAll = requiresAll
    b.transition(fine, warned, .event(event))
    return b.automaton
  }

  private func run(_ automaton: Automaton, apart: Bool = true) throws -> AutomatonRun {
    var options = RunOptions()
    options.tickLength = 100
    options.debouncesEachSignal = apart
    let run = AutomatonRun(try CompiledAutomaton(automaton), options: options)
    try run.start()
    return run
  }

  /// Sets inputs at the given times, and returns the time of the warning if there is one within 10 s.
  private func warning(
    _ run: AutomatonRun, _ values: [(time: Int64, input: Int, value: AutomatonValue)]
  ) throws -> Int64? {
    while run.time < 10_000 {
      for value in values where value.time == run.time { try run.apply(.set(variable: value.input, value.value)) }
      if run.tick() { return run.time }
    }
    return nil
  }

  @Test func otherSignalsDoNotCancelADebounce() throws {
    let values: [(Int64, Int, AutomatonValue)] = [
      (1000, 0, .float64(35)), (2000, 1, .float64(21)), (2500, 1, .float64(21.5)),
    ]
    #expect(try warning(run(model(.onThreshold, .float64)), values) == 3100)
    // The first release lost the event, and its traces must be reproduced.
    #expect(try warning(run(model(.onThreshold, .float64), apart: false), values) == nil)
    // A signal that has returned to normal no longer triggers; another one that came later still does.
    let later: [(Int64, Int, AutomatonValue)] = [
      (1000, 0, .float64(35)), (2000, 1, .float64(40)), (2500, 0, .float64(20)),
    ]
    #expect(try warning(run(model(.onThreshold, .float64)), later) == 4100)
    #expect(try warning(run(model(.onThreshold, .float64)), later + [(3000, 1, .float64(1))]) == nil)
  }

  @Test func requireAllDebouncesAreNotCancelled() throws {
    let values: [(Int64, Int, AutomatonValue)] = [
      (1000, 0, .float64(35)), (1000, 1, .float64(36)), (2000, 0, .float64(35.5)),
    ]
    let both = model(.onThreshold, .float64, requiresAll: true)
    #expect(try warning(run(both), values) == 4100)
    #expect(try warning(run(both), values + [(3000, 1, .float64(20))]) == nil)
    #expect(try warning(run(both, apart: false), values) == nil)
  }

  @Test func edgesAreDebouncedSeparatelyAndChangesTogether() throws {
    let edges: [(Int64, Int, AutomatonValue)] = [
      (0, 1, .bool(true)), (1000, 0, .bool(true)), (1500, 1, .bool(false)),
    ]
    #expect(try warning(run(model(.onRise, .bool)), edges) == 3100)
    let changes: [(Int64, Int, AutomatonValue)] = [(1000, 0, .int32(1)), (2500, 1, .int32(1)), (4000, 0, .int32(2))]
    for apart in [true, false] { #expect(try warning(run(model(.onChange, .int32), apart: apart), changes) == 6100) }
  }

  @Test func pausesAndSnapshotsKeepDebounceTimes() throws {
    let automaton = model(.onThreshold, .float64)
    let first = try run(automaton)
    try first.apply(.set(variable: 0, .float64(35)))
    for _ in 0..<10 { first.tick() }
    try first.apply(.set(variable: 1, .float64(20)))
    first.tick()
    try first.apply(.pause)
    for _ in 0..<50 { first.tick() }
    try first.apply(.resume)
    let second = try run(automaton)
    try second.restore(try first.snapshot())
    #expect(try warning(first, []) == 7100)
    #expect(try warning(second, []) == 7100)
    // Snapshots of the first release have a single debounce time for all signals.
    let old = try run(automaton, apart: false)
    try old.apply(.set(variable: 0, .float64(35)))
    old.tick()
    let next = try run(automaton)
    try next.restore(try old.snapshot())
    #expect(try warning(next, []) == 2100)
  }
}
