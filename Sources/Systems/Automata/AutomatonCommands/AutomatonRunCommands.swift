import Client
import Arguments
import Automata
import AutomatonTools
import AutomatonFiles
import AutomatonRuns
import Glibc
import JSON

/// Commands that run automata locally, without a daemon.
enum AutomatonRunCommands {
  static let all = [run, AutomatonTestCommand.test, replay, diff]

  static let run = Command(
    "run", "Run an automaton, or a system of automata",
    discussion: """
      The run is deterministic: the same file, seed, inputs and faults give the same trace, byte for byte, on every
      platform. Ctrl-C ends the run after the current tick and completes the trace. The exit status is 1 if a script
      error stopped an automaton.

      examples:
        aether automaton run thermostat.yaml --ticks 2000 --tick-ms 10 --input 100:temp=31.5 --trace t.jsonl
        aether automaton run house.yaml --seed 7 --input 2s:room.temp=17 --faults faults.yaml --trace -
        aether automaton run greenhouse.yaml --inputs weather.csv --map sensor.air=temp --tick 1s --for 365d
        aether automaton run blink.yaml --clock real --ticks 100 --tick-ms 100 --events
        aether automaton run long.yaml --ticks 1000000 --trace t.jsonl --snapshots s.bin --snapshot-every 10000
      """,
    options: [
      .value("seed", nil, "NUMBER", "Random seed [default: the system file's, or 0]"),
      .value(
        "clock", nil, "CLOCK", "Run as fast as possible (virtual) or in real time (real)", default: "virtual",
        choices: ["virtual", "real"]),
      .value("ticks", nil, "COUNT", "Number of ticks to run", default: "1000"),
      .value("for", nil, "TIME", "How long to run, such as 48h or 365d, instead of --ticks"),
      .value("tick", nil, "TIME", "Length of a tick, such as 1s [default: the system file's, or 10ms]"),
      .value("tick-ms", nil, "MS", "Length of a tick in milliseconds"),
      .value(
        "inputs", nil, "FILE",
        "Read inputs from CSV, JSON Lines, a trace or a Home Assistant history, and run until the last reading",
        isRepeatable: true, completion: .files),
      .value("map", nil, "NAME=INPUT", "Map a name in the readings to an input", isRepeatable: true),
      .value("start", nil, "TIME", "Date and time at the start, or now [default: the time of the first reading]"),
      .value(
        "input", "i", "TICK:NAME=VALUE",
        "Set an input after this many ticks, or after a time such as 2s; the next tick sees it. TICK:NAME! "
          + "raises the event NAME instead",
        isRepeatable: true),
      .value("faults", nil, "FILE", "Fault schedule in YAML or JSON", completion: .files),
      .value(
        "semantics", nil, "NAME", "Override the file's execution semantics", choices: ["strict", "compat"]),
      .value("epoch", nil, "MS", "Wall-clock time at the start, in milliseconds since 1970", default: "0"),
      .value("instructions", nil, "COUNT", "Instruction limit for each run of a script", default: "100000"),
      .value("trace", nil, "FILE", "Write the trace to this file, or - for standard output", completion: .files),
      .value(
        "snapshots", nil, "FILE", "Write snapshots to this file, so that replay can start from them", completion: .files
      ),
      .value("snapshot-every", nil, "TICKS", "Ticks between snapshots", default: "1000"),
      .flag("events", nil, "Print events to standard error as they happen"),
      .flag("to-the-end", nil, "Run all ticks even if the automaton stops earlier"),
      .json,
    ],
    operands: [Operand("FILE", "automaton or system, or - for standard input", completion: .files)]
  ) { arguments in
    try RefusedInput.reporting {
      try RunSession(arguments, try AutomatonDocuments(arguments.operand("FILE") ?? "-").subjectNamingChangedValues())
        .run()
    }
  }

  static let replay = Command(
    "replay", "Replay a trace and compare the result with it",
    discussion: """
      The exit status is 0 if the run gives the same bytes, and 1 if there is a difference. An incomplete trace is
      compared up to its last line. With the snapshots of the run, replay starts at the last snapshot before the given
      tick: --from-tick compares from there on, --to-tick stops at that tick without running the earlier ones.
      With --against, a changed automaton gets the recorded inputs, and states, outputs and errors are compared.

      examples:
        aether automaton replay t.jsonl
        aether automaton replay t.jsonl --to-tick 150      # the state at that tick
        aether automaton replay t.jsonl --snapshots s.bin --from-tick 900000
        aether automaton replay t.jsonl --against changed.yaml
      """,
    options: [
      .value(
        "against", nil, "FILE", "Show where this automaton or system first behaves differently", completion: .files),
      .value("automaton", nil, "FILE", "Automaton file, for traces that do not include it", completion: .files),
      .value("snapshots", nil, "FILE", "Snapshot file written by the run", completion: .files),
      .value("from-tick", nil, "TICK", "Start from the last snapshot before this tick"),
      .value("to-tick", nil, "TICK", "Stop at this tick and print the state of the automaton"),
      .json,
    ],
    operands: [Operand("TRACE", "trace file, or - for standard input", completion: .files)]
  ) { arguments in
    try RefusedInput.reporting {
      let bytes = try File.read(arguments.operand("TRACE") ?? "-", sizeMax: AutomatonRunCommands.traceSizeMax) ?? []
      let model = try arguments.value("automaton").map { try AutomatonDocuments($0).automaton() }
      if let changed = arguments.value("against") {
        if let other = ["snapshots", "from-tick", "to-tick"].first(where: arguments.isGiven) {
          throw UsageError("--against compares whole traces, without --\(other)", path: arguments.path)
        }
        return try AutomatonTestCommand.compare(
          bytes, model: model, against: changed, asJSON: arguments.wantsJSON)
      }
      let (from, to) = (try tick("from-tick", arguments), try tick("to-tick", arguments))
      let snapshots = try arguments.value("snapshots").map {
        try SnapshotFile(try File.read($0, sizeMax: AutomatonRunCommands.traceSizeMax) ?? [])
      }
      if from != nil && snapshots == nil {
        throw UsageError("--from-tick needs the snapshots of the run: --snapshots FILE", path: arguments.path)
      }
      // A file from a node may hold several traces in sequence; --from-tick and --to-tick refer to the last one.
      let traces = TraceFile.split(bytes)
      if traces.count > 1, from == nil, to == nil {
        return try report(Replays.firstDifference(in: bytes, model: model), ("recorded", "now"), bytes, arguments)
      }
      let last = Array(traces[traces.count - 1])
      let trace = try TraceFile(last, model: model)
      let start = [from, to].compactMap { $0 }.min().flatMap { snapshots?.last(until: $0) }
      let again = try Replay.run(trace, from: start, until: to)
      if to != nil {
        try Output.write(RunSummary(again.engines, ticks: again.tickCount).text(arguments))
        return 0
      }
      if !trace.isComplete {
        Output.error(
          "the trace is incomplete: it was cut off or its run has not ended; its last tick is \(trace.tickCount)")
      }
      let behind = Int(clamping: start?.lineCount ?? 0)
      let recorded = TraceComparison.dropping(behind, of: last)
      var difference = TraceComparison.firstDifference(recorded, again.bytes)
      difference?.line += behind
      return try report(difference, ("recorded", "now"), recorded, arguments)
    }
  }

  private static func tick(_ name: String, _ arguments: ParsedArguments) throws -> UInt64? {
    guard let text = arguments.value(name) else { return nil }
    guard let tick = UInt64(text) else {
      throw UsageError("--\(name) is \"\(text)\"; accepted: a whole number from 0", path: arguments.path)
    }
    return tick
  }

  static let diff = Command(
    "diff", "Show the first difference between two traces",
    options: [.json],
    operands: [
      Operand("LEFT", "trace file", completion: .files), Operand("RIGHT", "another trace file", completion: .files),
    ]
  ) { arguments in
    let left = try File.read(arguments.operand("LEFT") ?? "-", sizeMax: traceSizeMax) ?? []
    let right = try File.read(arguments.operand("RIGHT") ?? "-", sizeMax: traceSizeMax) ?? []
    return try report(TraceComparison.firstDifference(left, right), ("left", "right"), left, arguments)
  }

  static let traceSizeMax = 1 << 30

  private static func report(
    _ difference: TraceDifference?, _ names: (String, String), _ bytes: [UInt8], _ arguments: ParsedArguments
  ) throws -> Int32 {
    let lines = bytes.reduce(0) { $0 + ($1 == 10 ? 1 : 0) }
    if arguments.wantsJSON {
      try Output.write(Replays.json(difference, names, lines: lines).text(.pretty) + "\n")
      return difference == nil ? 0 : 1
    }
    guard let difference else {
      try Output.write("identical: \(lines) lines\n")
      return 0
    }
    try Output.write(TraceExplanation(difference, names).text)
    return 1
  }
}

/// Explains how two lines of traces differ.
struct TraceExplanation {
  let text: String

  init(_ difference: TraceDifference, _ names: (String, String)) {
    var text = "first difference in line \(difference.line)\n"
    let width = max(names.0.count, names.1.count)
    for (name, line) in [(names.0, difference.left), (names.1, difference.right)] {
      text += "  \(name):" + String(repeating: " ", count: width - name.count + 1)
      text += (line.map { Readable.line($0) } ?? "(the trace ends here)") + "\n"
    }
    if let reason = TraceExplanation.reason(difference) { text += reason + "\n" }
    self.text = text
  }

  private static func reason(_ difference: TraceDifference) -> String? {
    guard let left = difference.left.flatMap({ try? JSON.parse($0) })?.objectValue,
      let right = difference.right.flatMap({ try? JSON.parse($0) })?.objectValue
    else { return nil }
    var parts: [String] = []
    for name in left.names where left[name] != right[name] {
      parts.append("\(name) is \(left[name]?.text() ?? "missing") and \(right[name]?.text() ?? "missing")")
    }
    for name in right.names where left[name] == nil {
      parts.append("\(name) is missing and \(right[name]?.text() ?? "")")
    }
    let tick = left["tick"]?.integerValue.map { "in tick \($0), " } ?? ""
    return parts.isEmpty ? nil : tick + Readable.line(parts.joined(separator: "; "))
  }
}

/// Writes snapshots of a run to a file.
struct SnapshotOutput {
  private let output: TraceOutput
  private let interval: UInt64
  private var last: RunSnapshot?
  private var refusal: (count: Int, error: EngineError)?

  init(_ path: String, every interval: UInt64) throws {
    output = try TraceOutput(path, showsEvents: false)
    self.interval = interval
  }

  /// Writes a snapshot if one is due.
  mutating func write(_ run: AnyRun) throws {
    guard run.tickCount % interval == 0 else { return }
    do throws(EngineError) { last = try run.snapshot(afterHash: last?.hash) } catch {
      refusal = ((refusal?.count ?? 0) + 1, error)
      return
    }
    try output.write(last?.bytes ?? [])
  }

  func end() throws {
    try output.end()
    guard let refusal else { return }
    try Output.write(Array("\(refusal.count) snapshots could not be taken: \(refusal.error)\n".utf8), to: STDERR_FILENO)
  }
}

/// Waits until the next tick is due, if the clock is real.
struct Pace {
  private let tickLength: Int64
  private let isReal: Bool
  private var next: timespec

  init(_ options: RunOptions) {
    tickLength = options.tickLength
    isReal = options.clock == .real
    next = timespec()
    clock_gettime(CLOCK_MONOTONIC, &next)
    Interruption.watch()
  }

  /// - Returns: `false` when the run was interrupted.
  mutating func wait() -> Bool {
    guard isReal else { return !Interruption.hasCome }
    let nanoseconds = Int64(next.tv_nsec) + tickLength * 1_000_000
    next.tv_sec += Int(nanoseconds / 1_000_000_000)
    next.tv_nsec = Int(nanoseconds % 1_000_000_000)
    while clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &next, nil) == EINTR {
      if Interruption.hasCome { return false }
    }
    return !Interruption.hasCome
  }
}

/// Handles Ctrl-C, so that an interrupted run still completes its trace.
enum Interruption {
  // Only the signal handler writes it, and it is never reset.
  nonisolated(unsafe) private static var flag: sig_atomic_t = 0

  static var hasCome: Bool { flag != 0 }

  static func watch() {
    var action = sigaction()
    action.__sigaction_handler.sa_handler = { _ in Interruption.flag = 1 }
    sigaction(SIGINT, &action, nil)
    sigaction(SIGTERM, &action, nil)
  }
}

/// The destination of a trace: a file, standard output, readable lines on standard error, or none.
final class TraceOutput {
  private let descriptor: Int32
  private let showsEvents: Bool
  private var rest: [UInt8] = []
  /// Only set when events are shown.
  private(set) var lastTransition: String?

  init(_ path: String?, showsEvents: Bool) throws {
    self.showsEvents = showsEvents
    switch path {
    case nil: descriptor = -1
    case "-": descriptor = STDOUT_FILENO
    case .some(let path):
      descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
      guard descriptor >= 0 else { throw RefusedInput(text: "\(path): \(String(cString: strerror(errno)))") }
    }
  }

  func write(_ bytes: [UInt8]) throws {
    guard !bytes.isEmpty else { return }
    if descriptor >= 0 { try Output.write(bytes, to: descriptor) }
    if showsEvents { try show(bytes) }
  }

  /// Prints complete lines of the trace in readable form.
  private func show(_ bytes: [UInt8]) throws {
    rest += bytes
    guard let end = rest.lastIndex(of: 10) else { return }
    var text = ""
    for line in rest[...end].split(separator: 10) {
      guard let event = try? JSON.parse(Array(line)).objectValue, let kind = event["kind"]?.stringValue else {
        continue
      }
      let time = event["t"]?.integerValue ?? 0
      let details = event.members.filter { !["seq", "tick", "t", "kind"].contains($0.name) }
        .map { "\($0.name)=\($0.value.stringValue ?? $0.value.text())" }.joined(separator: " ")
      if kind == "transition" { lastTransition = details }
      let shown = String(time)
      text += String(repeating: " ", count: max(0, 10 - shown.count)) + "\(shown) ms  "
      text += kind + String(repeating: " ", count: max(1, 12 - kind.count)) + Readable.line(details) + "\n"
    }
    rest.removeSubrange(...end)
    try Output.write(text, to: STDERR_FILENO)
  }

  func end() throws {
    guard descriptor > STDERR_FILENO else { return }
    guard fsync(descriptor) == 0 || errno == EINVAL || errno == EROFS else { throw OutputFailure.system(errno) }
    close(descriptor)
  }
}

extension RunSummary {
  func text(_ arguments: ParsedArguments) -> String {
    if arguments.wantsJSON { return json.text(.pretty) + "\n" }
    var text = ""
    for (name, engine) in engines {
      func line(_ title: String, _ value: String) {
        text += title + ":" + String(repeating: " ", count: max(1, 14 - title.count)) + Readable.line(value) + "\n"
      }
      if !name.isEmpty { line("automaton", name) }
      line("execution", "\(engine.execution.name)")
      line("state", states(engine).joined(separator: ", "))
      line("ticks", "\(ticks)")
      line("transitions", "\(engine.transitionCount)")
      if engines.count == 1, let last { line("last", last) }
      line("errors", "\(engine.errorCount)")
      for (index, variable) in engine.model.variables.enumerated() where variable.direction != .internal {
        let direction = variable.direction == .input ? "input" : "output"
        line(
          direction,
          "\(String(decoding: variable.name, as: UTF8.self)) = "
            + "\(String(decoding: engine.value(index).text, as: UTF8.self))"
        )
      }
    }
    return text
  }
}

extension RefusedInput {
  /// Runs a command; prints refused input and returns its exit status.
  static func reporting(_ body: () throws -> Int32) throws -> Int32 {
    let text: String
    do { return try body() } catch let refused as RefusedFile {
      text = refused.description
    } catch let refused as RefusedInput {
      text = refused.kind == .quotation ? Readable.line(refused.text) : refused.text
    } catch let problem as TraceProblem {
      text = RefusedInput(problem).text
    } catch let problem as SnapshotFile.Problem {
      text = "the snapshots cannot be used: \(problem)"
    } catch let failure as Replay.Failure {
      text = failure.description
    } catch let failure as CompiledAutomaton.Failure {
      text = RefusedInput(failure).text
    } catch let error as EngineError {
      text = RefusedInput(error).text
    }
    try Output.write(text + "\n", to: STDERR_FILENO)
    return 3
  }
}
