import Arguments
import Automata
import AutomatonTools
import AutomatonRuns
import Client
import Model

/// Executes a run: time, inputs, trace, events, summary.
struct RunSession {
  /// After this many executed ticks, a run that has ten times as many to go says how to shorten it.
  private static let patience: UInt64 = 10_000_000

  private let plan: RunPlan
  private let arguments: ParsedArguments

  init(_ arguments: ParsedArguments, _ subject: RunSubject) throws {
    self.arguments = arguments
    let given = RunPlan.optionNames.filter(arguments.isGiven).map { ($0, arguments.all($0)) }
    do {
      plan = try DiskFiles.reading { read throws(RefusedInput) in
        try RunPlan(subject, Dictionary(uniqueKeysWithValues: given), now: Timestamp.now().milliseconds, read: read)
      }
    } catch let refused as RefusedInput where refused.kind == .usage {
      throw UsageError(refused.text, path: arguments.path)
    }
    for note in plan.notes { Output.error(Readable.line(note)) }
  }

  func run() throws -> Int32 {
    let simulation = Simulation(try plan.subject.makeRun(), plan.stimuli)
    let run = simulation.run
    let trace = try TraceOutput(arguments.value("trace"), showsEvents: arguments.flag("events"))
    var snapshots = try arguments.value("snapshots").map { try SnapshotOutput($0, every: plan.snapshotInterval) }
    if !["trace", "events", "snapshots"].contains(where: arguments.isGiven) { run.muteTrace() }
    try simulation.start(inputs: plan.subject.inputs)
    try snapshots?.write(run)
    var pace = Pace(plan.subject.options)
    let (isReal, goesOn, interval) = (
      plan.subject.options.clock == .real, arguments.flag("to-the-end"), plan.snapshotInterval
    )
    while true {
      simulation.deliver()
      let now = run.tickCount
      guard now < plan.ticks, goesOn || !simulation.hasStopped, pace.wait() else { break }
      simulation.tick(
        until: isReal ? now + 1 : snapshots == nil ? plan.ticks : min(plan.ticks, (now / interval + 1) * interval))
      try snapshots?.write(run)
      if simulation.busyTicks % 256 == 0 || isReal { try trace.write(run.takeTrace()) }
      if simulation.busyTicks == RunSession.patience, plan.ticks / 10 > run.tickCount, !arguments.isGiven("ticks") {
        Output.error(
          "\(plan.ticks - run.tickCount) ticks to go: conditions and code run in every tick; a longer --tick is faster")
      }
    }
    run.finish()
    try trace.write(run.takeTrace())
    try trace.end()
    try snapshots?.end()
    if arguments.value("trace") != "-" {
      try Output.write(RunSummary(run.engines, ticks: run.tickCount, last: trace.lastTransition).text(arguments))
    }
    return run.engines.contains { $0.engine.execution == .error } ? 1 : 0
  }
}
