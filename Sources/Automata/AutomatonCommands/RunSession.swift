import Arguments
import Automata
import AutomatonRuns
import Client
import Model

/// The parsed command line of `run`.
struct RunPlan {
  static let tickRange: ClosedRange<Int64> = 1...3_600_000

  var subject: RunSubject
  var ticks: UInt64 = 0
  var stimuli: [Stimulus] = []
  var snapshotInterval: UInt64 = 0
  let arguments: ParsedArguments

  init(_ arguments: ParsedArguments, _ subject: RunSubject) throws {
    self.arguments = arguments
    self.subject = subject
    for (one, other) in [("tick", "tick-ms"), ("for", "ticks"), ("start", "epoch")]
    where arguments.isGiven(one) && arguments.isGiven(other) {
      throw UsageError("either --\(one) or --\(other)", path: arguments.path)
    }
    self.subject.options = try options()
    snapshotInterval = try number("snapshot-every", 1...1_000_000_000_000)
    let readings = try ReadingFiles(arguments.all("inputs"), map: try map(), for: self.subject)
    for note in readings.notes { Output.error(note) }
    let epoch = try start() ?? readings.start ?? 0
    self.subject.options.epoch = epoch
    (stimuli, ticks) = readings.stimuli(epoch: epoch)
    stimuli += try arguments.all("input").map(stimulus)
    if arguments.isGiven("for") {
      ticks = self.subject.tick(at: try duration("for"))
    } else if arguments.isGiven("ticks") || !arguments.isGiven("inputs") {
      ticks = try number("ticks", 0...1_000_000_000_000)
    }
  }

  static func faults(_ path: String) throws -> FaultSchedule {
    do { return try FaultFile.parse(try File.read(path) ?? []) } catch let problem as FaultFile.Problem {
      throw RefusedInput(text: "\(path):\(problem.description)")
    }
  }

  private func options() throws -> RunOptions {
    var options = subject.options
    if arguments.isGiven("seed") { options.seed = try number("seed", UInt64.min...UInt64.max) }
    options.clock = arguments.value("clock") == "real" ? .real : .virtual
    if arguments.isGiven("tick-ms") { options.tickLength = try number("tick-ms", RunPlan.tickRange) }
    if arguments.isGiven("tick") { options.tickLength = try duration("tick") }
    guard RunPlan.tickRange.contains(options.tickLength) else { throw refusal("tick", "1ms to 1h") }
    options.instructions = try number("instructions", 1...1_000_000_000_000)
    options.semantics = arguments.value("semantics").flatMap { Semantics.named($0) }
    if let path = arguments.value("faults") { options.faults = try RunPlan.faults(path) }
    return options
  }

  private func start() throws -> Int64? {
    if arguments.isGiven("epoch") { return try number("epoch", 0...TimeText.millisecondsMax) }
    guard let text = arguments.value("start") else { return nil }
    if text == "now" { return Timestamp.now().milliseconds }
    guard case .instant(let start, _) = TimeText.instant(Array(text.utf8)[...], zone: subject.zone) else {
      throw refusal("start", "now, or \(TimeText.acceptedInstants)")
    }
    return start
  }

  private func map() throws -> [String: String] {
    var map: [String: String] = [:]
    for pair in arguments.all("map") {
      guard let equals = pair.lastIndex(of: "="), arguments.isGiven("inputs") else {
        throw UsageError("--map is \"\(pair)\"; accepted: NAME=INPUT, together with --inputs", path: arguments.path)
      }
      map[String(pair[..<equals])] = String(pair[equals...].dropFirst())
    }
    return map
  }

  private func stimulus(_ text: String) throws -> Stimulus {
    let input = try RunInput(text, tickLength: subject.options.tickLength)
    let names = subject.network.instances.map { String(decoding: $0.name, as: UTF8.self) }
    guard let part = names.firstIndex(of: input.automaton) else {
      throw RunInput.Invalid(
        text: "\(input.tick):\(input.automaton).\(input.name)",
        problem: subject.isSystem
          ? "does not name an automaton (accepted: \(names.joined(separator: ", ")))"
          : "has an automaton name, but there is only one automaton")
    }
    return Stimulus(
      tick: input.tick, part: part, command: try input.command(for: subject.network.instances[part].automaton.model))
  }

  private func number<Number: FixedWidthInteger>(_ name: String, _ range: ClosedRange<Number>) throws -> Number {
    guard let number = Number(arguments.value(name) ?? ""), range.contains(number) else {
      throw refusal(name, "\(range.lowerBound) to \(range.upperBound)")
    }
    return number
  }

  private func duration(_ name: String) throws -> Int64 {
    guard let duration = TimeText.duration(arguments.value(name) ?? "") else {
      throw refusal(name, TimeText.acceptedDurations)
    }
    return duration
  }

  private func refusal(_ name: String, _ accepted: String) -> UsageError {
    UsageError("--\(name) is \"\(arguments.value(name) ?? "")\"; accepted: \(accepted)", path: arguments.path)
  }
}

/// Executes a run: time, inputs, trace, events, summary.
struct RunSession {
  /// After this many executed ticks, a run that has ten times as many to go says how to shorten it.
  private static let patience: UInt64 = 10_000_000

  private let plan: RunPlan

  init(_ plan: RunPlan) { self.plan = plan }

  func run() throws -> Int32 {
    let arguments = plan.arguments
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
