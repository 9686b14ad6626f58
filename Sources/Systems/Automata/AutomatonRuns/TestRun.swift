import Automata
import JSON
import YAML

/// Runs one test with the virtual clock.
public final class TestRun {
  /// An expectation that was not met.
  public struct Failure: Error, Sendable {
    /// `nil` for a script error.
    public var position: YAMLPosition?
    /// Milliseconds since the start.
    public var time: Int64
    public var message: String
    /// The last transitions and errors, oldest first.
    public var history: [String]
  }

  private enum Action {
    case wait(UInt64)
    case until(UInt64, YAMLPosition)
    case send([Stimulus])
    case expect([TestCondition], TestFile.Span)
  }

  private static let historyMax = 5

  private let subject: RunSubject
  private let simulation: Simulation
  private let engines: [Engine]
  private let end: UInt64
  private var actions: [Action] = []
  private var always: [[TestCondition]] = []
  private var never: [[TestCondition]] = []
  /// Automata whose script errors the test counts itself.
  private var tolerated: Set<Int> = []
  /// The latest lines of the trace, some kilobytes.
  private var lines: [UInt8] = []

  /// - Parameter readings: what comes from files, and the tick up to which the test runs at least.
  /// - Throws: for names and values that the automata do not have.
  public init(
    _ test: TestFile.Test, _ subject: RunSubject, readings: (stimuli: [Stimulus], end: UInt64)
  ) throws(TestFile.Problem) {
    self.subject = subject
    do { simulation = Simulation(try subject.makeRun(), readings.stimuli) } catch {
      throw TestFile.Problem(YAMLPosition(line: 1, column: 1), "the automaton cannot be run: \(error)")
    }
    engines = simulation.run.engines.map { $0.engine }
    end = readings.end
    always = try test.settings.always.map(conditions)
    never = try test.settings.never.map(conditions)
    actions = try test.steps.map(action)
  }

  /// Milliseconds since the start.
  public var time: Int64 { Int64(simulation.run.tickCount) * subject.options.tickLength }

  private func conditions(_ pairs: [TestFile.Pair]) throws(TestFile.Problem) -> [TestCondition] {
    let conditions = try pairs.map { pair throws(TestFile.Problem) in try TestCondition(pair, subject) }
    tolerated.formUnion(conditions.filter { $0.quantity == .errors }.map { $0.part })
    return conditions
  }

  private func action(_ step: TestFile.Step) throws(TestFile.Problem) -> Action {
    switch step {
    case .wait(let duration): return .wait(subject.tick(at: duration))
    case .at(let time):
      if let duration = TimeText.duration(time.text) { return .until(subject.tick(at: duration), time.position) }
      guard case .instant(let instant, _) = TimeText.instant(Array(time.text.utf8)[...], zone: subject.zone),
        subject.options.epoch > 0, instant >= subject.options.epoch
      else { throw time.refusal("\(TimeText.acceptedDurations); after \"start\", \(TimeText.acceptedInstants)") }
      return .until(subject.tick(at: instant - subject.options.epoch), time.position)
    case .set(let pairs): return .send(try pairs.map(stimuli).flatMap { $0 })
    case .raise(let event):
      let (parts, name) = subject.parts(event.text)
      return .send(parts.map { Stimulus(part: $0, command: .raise(name)) })
    case .expect(let pairs, let span): return .expect(try conditions(pairs), span)
    }
  }

  private func stimuli(_ pair: TestFile.Pair) throws(TestFile.Problem) -> [Stimulus] {
    var ports = subject.inputs(named: pair.name)
    if ports.isEmpty { ports = subject.ports.filter { subject.title($0.part, subject.variable($0).name) == pair.name } }
    guard !ports.isEmpty else {
      throw TestFile.Problem(
        pair.value.position, "\"\(pair.name)\" is unknown; accepted: \(subject.titles(subject.ports))")
    }
    return try ports.map { port throws(TestFile.Problem) in
      let type = subject.variable(port).type
      guard let value = AutomatonValue.string(Array(pair.value.text.utf8)).parsed(as: type) else {
        throw pair.value.refusal("a value of type \(type.word)")
      }
      return Stimulus(part: port.part, command: .set(variable: port.variable, value))
    }
  }

  // MARK: Running

  /// - Parameter keepsHistory: whether a failure has its history, which takes most of the time of a long test.
  public func run(keepsHistory: Bool = true) throws(Failure) {
    if !keepsHistory { simulation.run.muteTrace() }
    do { try simulation.start(inputs: subject.inputs) } catch { throw failure(nil, "it cannot start: \(error)") }
    try checkErrors()
    for action in actions {
      let now = simulation.run.tickCount
      switch action {
      case .wait(let ticks): try advance(to: now + ticks)
      case .until(let tick, let position):
        guard tick >= now else { throw failure(position, "this time has already passed; set and raise take one tick") }
        try advance(to: tick)
      case .send(let stimuli):
        simulation.deliver()
        for stimulus in stimuli {
          do { try simulation.run.apply(stimulus.command, to: stimulus.part) } catch {
            throw failure(nil, "a set or raise was refused: \(error)")
          }
        }
        try advance(to: now + 1)
      case .expect(let conditions, let span): try expect(conditions, span)
      }
    }
    try advance(to: max(end, 1))
  }

  private func expect(_ conditions: [TestCondition], _ span: TestFile.Span) throws(Failure) {
    let now = simulation.run.tickCount
    var words = ""
    switch span {
    case .now: break
    case .within(let duration):
      words = " within \(TimeText.text(duration: duration))"
      try advance(to: now + subject.tick(at: duration)) { holds(conditions) }
    case .throughout(let duration):
      words = " for \(TimeText.text(duration: duration))"
      try advance(to: now + subject.tick(at: duration)) { !holds(conditions) }
    }
    try require(conditions, words)
  }

  private func holds(_ conditions: [TestCondition]) -> Bool { conditions.allSatisfy { $0.holds(in: engines) } }

  private func require(_ conditions: [TestCondition], _ words: String) throws(Failure) {
    guard let failed = conditions.first(where: { !$0.holds(in: engines) }) else { return }
    throw failure(failed.position, "expected \(failed.text)\(words), but \(failed.finding(in: engines))")
  }

  private func advance(to tick: UInt64, orUntil isDone: () -> Bool = { false }) throws(Failure) {
    while simulation.run.tickCount < tick, !isDone() {
      simulation.deliver()
      simulation.tick(until: tick)
      try checkErrors()
      for conditions in always { try require(conditions, " always") }
      for conditions in never where holds(conditions) {
        throw failure(
          conditions[0].position,
          "expected never \(conditions.map { $0.text }.joined(separator: " and ")), but "
            + conditions.map { $0.finding(in: engines) }.joined(separator: " and "))
      }
      if simulation.busyTicks % 256 == 0 { keepLines() }
    }
  }

  private func checkErrors() throws(Failure) {
    for part in engines.indices where engines[part].errorCount > 0 && !tolerated.contains(part) {
      throw failure(nil, "a script failed, and the test does not expect \(subject.title(part, Array("errors".utf8)))")
    }
  }

  private func keepLines() {
    lines += simulation.run.takeTrace()
    if lines.count > 1 << 17 { lines.removeFirst(lines.count - 1 << 16) }
  }

  private func failure(_ position: YAMLPosition?, _ message: String) -> Failure {
    keepLines()
    let history = lines.split(separator: 10).compactMap { line -> String? in
      guard let json = try? JSON.parse(Array(line)) else { return nil }
      let head = TimeText.text(duration: json["t"].whole) + (json["automaton"]?.stringValue.map { " \($0)" } ?? "")
      switch json["kind"].text {
      case "start": return "\(head): starts in \(json["state"].text)"
      case "transition": return "\(head): \(json["from"].text) -> \(json["to"].text) (\(json["transition"].text))"
      case "error": return "\(head): error: \(json["message"].text)"
      case "stop": return "\(head): stops (\(json["reason"].text))"
      default: return nil
      }
    }
    return Failure(position: position, time: time, message: message, history: history.suffix(TestRun.historyMax))
  }
}
