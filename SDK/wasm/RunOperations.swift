// Runs that end within one request.
import Automata
import AutomatonRuns
import AutomatonTools
import Bytes
import JSON

/// Bytes of a trace that an answer holds.
private let traceSizeMax = 256 << 20

func runToEnd(_ request: Request) throws(Refusal) -> JSON {
  let plan = try request.plan()
  let (keepsTrace, goesOn) = (try request.flag("trace") ?? false, try request.flag("toTheEnd") ?? false)
  let run: AnyRun
  do { run = try plan.subject.makeRun() } catch { throw Refusal(error) }
  let simulation = Simulation(run, plan.stimuli)
  do { try simulation.start(inputs: plan.subject.inputs) } catch { throw Refusal(error) }
  var (hash, trace) = (SHA256(), [UInt8]())
  func collect() throws(Refusal) {
    let lines = run.takeTrace()
    hash.update(lines)
    if keepsTrace { trace += lines }
    guard trace.count <= traceSizeMax else {
      throw Refusal("the trace is longer than \(traceSizeMax) bytes; run fewer ticks, or without \"trace\"")
    }
  }
  while true {
    simulation.deliver()
    guard run.tickCount < plan.ticks, goesOn || !simulation.hasStopped else { break }
    simulation.tick(until: plan.ticks)
    if simulation.busyTicks % 256 == 0 { try collect() }
  }
  run.finish()
  try collect()
  return RunSummary(run.engines, ticks: run.tickCount).json.with([
    "traceHash": .string(Hex.encode(hash.finish())), "notes": .array(plan.notes.map { .string($0) }),
    "trace": keepsTrace ? .string(String(decoding: trace, as: UTF8.self)) : JSON?.none,
  ])
}

func replay(_ request: Request) throws(Refusal) -> JSON {
  let bytes = try request.bytes("trace")
  let model = request["automaton"] == nil ? nil : try request.source("automaton").automaton()
  func trace(_ part: ArraySlice<UInt8>) throws(Refusal) -> TraceFile {
    do { return try TraceFile(Array(part), model: model) } catch { throw Refusal(error) }
  }
  if request["against"] != nil {
    let subject = try request.source("against").subject()
    for part in TraceFile.split(bytes) {
      let recorded = try trace(part)
      let comparison: BehaviourComparison
      do { comparison = try BehaviourComparison(recorded, against: subject) } catch { throw Refusal(error) }
      if let difference = comparison.difference { return Replays.json(difference) }
    }
    return Replays.json(nil)
  }
  if let tick = try request.integer("toTick", 0...Int64.max) {
    let last = try trace(TraceFile.split(bytes).last ?? [])
    let again: Replay.Result
    do { again = try Replay.run(last, until: UInt64(tick)) } catch { throw Refusal(error) }
    return RunSummary(again.engines, ticks: again.tickCount).json
  }
  let difference = try Replays.firstDifference(in: bytes, model: model)
  return Replays.json(difference, ("recorded", "now"), lines: bytes.count { $0 == 10 })
}

func test(_ request: Request) throws(Refusal) -> JSON {
  let (subject, bytes, read) = (try request.subject(), try request.bytes("tests"), try request.reader())
  let tested = try request.path()
  let path =
    try request.string("testsFile") ?? TestOutcome.beside(tested, ResourceNames.baseName(tested) + ".test.yaml")
  let only = try request.string("only") ?? ""
  let file: TestFile
  do { file = try TestFile(bytes) } catch { throw Refusal(error, in: path) }
  var outcomes: [JSON] = []
  for test in file.tests where only.isEmpty || test.name.indices.contains(where: { test.name[$0...].hasPrefix(only) }) {
    outcomes.append(try TestOutcome(test, subject, path, read: read).json)
  }
  guard !outcomes.isEmpty else { throw Refusal("no test has \"\(only)\" in its name") }
  return ["tests": .array(outcomes)]
}
