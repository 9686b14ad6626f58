import Automata
import JSON

/// Runs the recorded automaton and a changed one with what a trace says was done from outside, and compares what they do.
public struct BehaviourComparison {
  /// A change of state, a change of an output, a script error or a stop.
  public struct Event: Equatable, Sendable {
    public var time: Int64
    public var text: String
  }

  public struct Difference: Equatable, Sendable {
    public var time: Int64
    /// What only one of them does at that time.
    public var recorded: [String]
    public var changed: [String]
    /// The last thing that came from outside.
    public var cause: Event?
  }

  public private(set) var recorded: [Event] = []
  public private(set) var changed: [Event] = []
  public private(set) var difference: Difference?
  /// Outputs that only one version has, and recorded inputs that the changed one lacks.
  public private(set) var leftOut: [String] = []

  public init(_ trace: TraceFile, against changed: RunSubject) throws(Replay.Failure) {
    guard trace.isSystem == changed.isSystem else {
      throw Replay.Failure(
        description: "the trace is of \(trace.isSystem ? "a system" : "one automaton"), but the file is not")
    }
    let runs = (old: try Replay.makeRun(trace), new: try Self.makeRun(changed, like: trace))
    let (old, new) = (Self.outputs(runs.old), Self.outputs(runs.new.run))
    leftOut = old.symmetricDifference(new).sorted()
    let common = old.intersection(new)
    recorded = try events(of: runs.old, trace, common, [])
    self.changed = try events(of: runs.new.run, trace, common, runs.new.first)
    difference = firstDifference(trace)
  }

  /// From a snapshot, the changed automaton continues as after an edit on a node.
  private static func makeRun(
    _ changed: RunSubject, like trace: TraceFile
  ) throws(Replay.Failure) -> (run: AnyRun, first: [Stimulus]) {
    var subject = changed
    subject.options = trace.options
    // Semantics that the recorded model does not have by itself were chosen for the run.
    let isOwn = trace.parts.allSatisfy { $0.semantics == $0.model.semantics ?? .strict }
    subject.options.semantics = isOwn ? nil : trace.parts.first?.semantics
    let run: AnyRun
    do { run = try subject.makeRun() } catch {
      throw Replay.Failure(description: "the automaton cannot be run: \(error)")
    }
    guard trace.origin != nil, case .automaton(let fresh) = run, case .automaton(let old) = try Replay.makeRun(trace)
    else {
      return (run, subject.inputs)
    }
    guard let migrated = AutomatonRun.migrating(old, to: fresh.engine.automaton, options: subject.options) else {
      throw Replay.Failure(
        description:
          "the trace begins in the middle of a run, where the changed automaton cannot continue; use run --inputs")
    }
    return (.automaton(migrated.run), migrated.commands.map { Stimulus(part: 0, command: $0) })
  }

  private static func title(_ automaton: String, _ name: String) -> String {
    automaton.isEmpty ? name : "\(automaton).\(name)"
  }

  private static func outputs(_ run: AnyRun) -> Set<String> {
    Set(
      run.engines.flatMap { name, engine in
        engine.model.variables.filter { $0.direction == .output }.map {
          title(name, String(decoding: $0.name, as: UTF8.self))
        }
      })
  }

  // MARK: Running

  /// Both versions get every tick, since a node takes only those that the recorded one needed.
  ///
  /// - Parameter first: what precedes the recorded commands.
  private mutating func events(
    of run: AnyRun, _ trace: TraceFile, _ outputs: Set<String>, _ first: [Stimulus]
  ) throws(Replay.Failure) -> [Event] {
    let (firstTick, begin, length) = (run.tickCount, trace.origin?.time ?? 0, trace.options.tickLength)
    func tick(_ time: Int64) -> UInt64 { firstTick + UInt64(max(0, time - begin) / length) }
    let engines = run.engines
    var (before, stimuli): ([Stimulus], [Stimulus]) = ([], [])
    for step in trace.steps {
      guard var stimulus = translated(step, trace, engines) else { continue }
      stimulus.tick = trace.options.clock == .virtual ? step.tick : tick(step.time)
      if step.line < trace.startLine ?? 0 { before.append(stimulus) } else { stimuli.append(stimulus) }
    }
    let simulation = Simulation(run, trace.origin == nil ? stimuli : first + stimuli)
    if trace.origin == nil {
      // What the changed file declares replaces what the recorded one did.
      do { try simulation.start(inputs: before + first) } catch {
        throw Replay.Failure(description: "it cannot start: \(error)")
      }
    }
    let end = trace.options.clock == .virtual ? trace.tickCount : tick(trace.time)
    var events: [Event] = []
    while true {
      simulation.deliver()
      for line in run.takeTrace().split(separator: 10) {
        if let event = Self.event(line, outputs) { events.append(event) }
      }
      guard run.tickCount < end else { return events }
      simulation.tick(until: end)
    }
  }

  /// The command for automata that may have other indexes; `nil` if they lack what it names.
  private mutating func translated(
    _ step: TraceFile.Step, _ trace: TraceFile, _ engines: [(name: String, engine: Engine)]
  ) -> Stimulus? {
    let old = trace.parts[step.part]
    guard let part = engines.firstIndex(where: { $0.name == old.name }) else { return nil }
    let model = engines[part].engine.model
    switch step.command {
    case .set(let index, let value), .keep(let index, let value):
      let name = old.model.variables[index].name
      guard let variable = model.variable(named: name), let value = value.converted(to: model.variables[variable].type)
      else {
        let title = Self.title(old.name, String(decoding: name, as: UTF8.self))
        if !leftOut.contains(title) { leftOut.append(title) }
        return nil
      }
      if case .keep = step.command { return Stimulus(part: part, command: .keep(variable: variable, value)) }
      return Stimulus(part: part, command: .set(variable: variable, value))
    case .force(let state):
      return model.state(named: old.model.states[state.index].name).map { Stimulus(part: part, command: .force($0)) }
    default: return Stimulus(part: part, command: step.command)
    }
  }

  private static func event(_ line: ArraySlice<UInt8>, _ outputs: Set<String>) -> Event? {
    guard let json = try? JSON.parse(Array(line)), let time = json["t"]?.integerValue else { return nil }
    let automaton = json["automaton"].text
    let text: String
    switch json["kind"].text {
    case "start", "fault_state": text = "state \(json["state"].text)"
    case "transition" where json["from"] != json["to"]: text = "state \(json["from"].text) -> \(json["to"].text)"
    case "output" where outputs.contains(title(automaton, json["name"].text)):
      let value = json["value"] ?? .null
      text = "\(json["name"].text) = \((value.integerValue.map { JSON.integer($0) } ?? value).text())"
    case "safe": text = "outputs safe (\(json["reason"].text))"
    case "error": text = "error in \(json["in"].text)"
    case "stop": text = "stop (\(json["reason"].text))"
    default: return nil
    }
    return Event(time: time, text: automaton.isEmpty ? text : "\(automaton): \(text)")
  }

  // MARK: Comparing

  /// The order of events at the same time does not count.
  private func firstDifference(_ trace: TraceFile) -> Difference? {
    var (left, right) = (recorded[...], changed[...])
    while let time = [left.first?.time, right.first?.time].compactMap({ $0 }).min() {
      let (old, new) = (
        left.prefix { $0.time == time }.map { $0.text }, right.prefix { $0.time == time }.map { $0.text }
      )
      (left, right) = (left.dropFirst(old.count), right.dropFirst(new.count))
      if old.sorted() == new.sorted() { continue }
      var cause: Event?
      if let step = trace.steps.last(where: { $0.time < time }), case .set(let index, let value) = step.command {
        let part = trace.parts[step.part]
        let name = Self.title(part.name, String(decoding: part.model.variables[index].name, as: UTF8.self))
        cause = Event(time: step.time, text: "\(name) = \(value.json.text())")
      }
      return Difference(
        time: time, recorded: old.filter { !new.contains($0) }, changed: new.filter { !old.contains($0) }, cause: cause)
    }
    return nil
  }
}
