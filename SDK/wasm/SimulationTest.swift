import Automata
import AutomatonRuns
import AutomatonTools
import JSON

/// A run as the steps of a test (docs/reference/automata-testing.md).
///
/// A test has only the virtual clock and the default budgets, so the run is repeated under those, and the test expects
/// what happens then.
struct RecordedTest {
  private static let workMax = 10_000_000
  private static let expectationsMax = 200
  /// More inputs than these go into a file of readings.
  private static let stepsMax = 200

  /// Each a map in YAML's flow style.
  private(set) var steps: [String] = []
  /// JSON Lines, for inputs that steps cannot express.
  private(set) var readings: String?
  private let subject: RunSubject

  init(upTo shown: Player) throws(Refusal) {
    let end = max(1, UInt64(shown.time / shown.course.subject.options.tickLength))
    var course = try RecordedTest.course(of: shown, end: end)
    subject = course.subject
    var sent = RecordedTest.steps(course.cues, subject)
    if sent == nil {
      course.cues.removeAll { RecordedTest.reading($0, shown.course.subject) == nil }
      readings = course.cues.compactMap { RecordedTest.reading($0, shown.course.subject) }.joined()
      sent = []
    }
    var pending = (sent ?? [])[...]
    let player = try Player(course)
    player.run.muteTrace()
    var (taken, expectations) = (UInt64.max, 0)
    for _ in 0..<RecordedTest.workMax {
      let count = player.engines.reduce(0) { $0 &+ $1.transitionCount }
      let isEnd = player.tickCount >= end
      if isEnd || (count != taken && expectations < RecordedTest.expectationsMax) {
        add("expect: \(expectation(player.engines, isEnd: isEnd))", at: player.tickCount)
        expectations += 1
      }
      if isEnd { return }
      taken = count
      if let step = pending.first, step.tick == player.tickCount { add(pending.removeFirst().text, at: step.tick) }
      player.deliver()
      player.tick(until: end)
    }
    throw Refusal("a test is made of up to \(RecordedTest.workMax) ticks that do something; go to an earlier tick")
  }

  private mutating func add(_ step: String, at tick: UInt64) {
    steps.append("{at: \(TimeText.text(duration: Int64(tick) * subject.options.tickLength)), \(step)}")
  }

  private static func course(of shown: Player, end: UInt64) throws(Refusal) -> Course {
    let old = shown.course
    guard old.origin == nil else {
      throw Refusal("a test begins at the start, but this trace begins in the middle of a run")
    }
    var course = Course(subject: old.subject)
    let options = old.subject.options
    course.subject.options = RunOptions()
    (course.subject.options.seed, course.subject.options.tickLength) = (options.seed, options.tickLength)
    (course.subject.options.epoch, course.subject.options.faults) = (options.epoch, options.faults)
    // Only the file of a system can set inputs before the start.
    if !old.subject.isSystem {
      course.cues = old.subject.inputs.map { Cue(tick: 0, part: $0.part, command: $0.command) }
      course.subject.inputs = []
    }
    for var cue in old.cues[..<shown.cue] {
      if !old.moments.isEmpty { cue.tick = UInt64(cue.time / options.tickLength) }
      if cue.tick < end { course.cues.append(cue) }
    }
    for cue in course.cues {
      switch cue.command {
      case .set, .raise: continue
      default:
        throw Refusal(
          "a test can only set variables and raise events, but this run was paused, reset or otherwise controlled at "
            + "\(TimeText.text(duration: cue.time)); go to an earlier tick")
      }
    }
    return course
  }

  /// A step takes one tick, and either sets variables or raises one event.
  ///
  /// - Returns: `nil` if that cannot express the cues.
  private static func steps(_ cues: [Cue], _ subject: RunSubject) -> [(tick: UInt64, text: String)]? {
    guard cues.count <= stepsMax else { return nil }
    var steps: [(tick: UInt64, text: String)] = []
    var rest = cues[...]
    while let first = rest.first {
      let group = rest.prefix { $0.tick == first.tick }
      rest = rest.dropFirst(group.count)
      if case .raise(let name) = first.command, group.count == 1 {
        steps.append((first.tick, "raise: \(scalar(.string(subject.qualified(name, first.part))))"))
        continue
      }
      var pairs: [(name: String, values: [JSON])] = []
      for cue in group {
        guard case .set(let index, let value) = cue.command else { return nil }
        let name = subject.qualified(subject.network.instances[cue.part].automaton.variables[index].name, cue.part)
        if pairs.last?.name != name {
          guard !pairs.contains(where: { $0.name == name }) else { return nil }
          pairs.append((name, []))
        }
        pairs[pairs.count - 1].values.append(value.json)
      }
      steps.append((first.tick, "set: \(map(pairs))"))
    }
    return steps
  }

  /// - Returns: `nil` for what a file of readings cannot hold, or takes for a missing reading.
  private static func reading(_ cue: Cue, _ subject: RunSubject) -> String? {
    var line: JSONObject = ["time": .string(TimeText.text(duration: Int64(cue.tick) * subject.options.tickLength))]
    switch cue.command {
    case .raise(let name): line["name"] = .string(subject.qualified(name, cue.part) + "!")
    case .set(let index, let value):
      let variable = subject.network.instances[cue.part].automaton.variables[index]
      guard variable.direction == .input, value.asDouble?.isNaN != true,
        !["", "unknown", "unavailable"].contains(value.json.stringValue ?? " ")
      else { return nil }
      line["name"] = .string(subject.qualified(variable.name, cue.part))
      line["value"] = value.json
    default: return nil
    }
    return JSON.object(line).text() + "\n"
  }

  /// States and outputs; at the end also the counts.
  private func expectation(_ engines: [Engine], isEnd: Bool) -> String {
    var pairs: [(name: String, values: [JSON])] = []
    for (part, engine) in engines.enumerated() {
      func add(_ name: Name, _ values: [AutomatonValue]) {
        let conditions = values.compactMap(RecordedTest.condition)
        if !conditions.isEmpty { pairs.append((subject.qualified(name, part), conditions)) }
      }
      // A variable of the same name hides these words.
      func add(word: String, _ values: [AutomatonValue]) {
        if engine.automaton.variable(named: Array(word.utf8)) == nil { add(Array(word.utf8), values) }
      }
      add(word: "state", engine.leaves.map { .string(engine.automaton.name(of: $0)) })
      for (index, variable) in engine.automaton.variables.enumerated() where variable.direction == .output {
        add(variable.name, [engine.value(index)])
      }
      if isEnd || pairs.isEmpty { add(word: "transitions", [.int64(Int64(clamping: engine.transitionCount))]) }
      if isEnd, engine.errorCount > 0 { add(word: "errors", [.int64(Int64(clamping: engine.errorCount))]) }
    }
    return RecordedTest.map(pairs)
  }

  /// - Returns: `nil` for a value that no text equals.
  private static func condition(_ value: AutomatonValue) -> JSON? {
    guard value != .void, value.asDouble?.isNaN != true else { return nil }
    guard case .string(let bytes) = value else { return value.json }
    let text = String(bytes: bytes)
    guard text.utf8.elementsEqual(bytes) else { return nil }
    return .string("<>=!".utf8.contains(bytes.first ?? 0) ? "== " + text : text)
  }

  private static func map(_ pairs: [(name: String, values: [JSON])]) -> String {
    let members = pairs.map { pair in
      let values = pair.values.map(scalar).joined(separator: ", ")
      return "\(scalar(.string(pair.name))): \(pair.values.count == 1 ? values : "[\(values)]")"
    }
    return "{\(members.joined(separator: ", "))}"
  }

  private static func scalar(_ value: JSON) -> String {
    func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- 97 < 26 || byte == UInt8(ascii: "_") }
    guard let text = value.stringValue, isLetter(text.utf8.first ?? 0),
      text.utf8.allSatisfy({ isLetter($0) || $0 &- 48 < 10 || $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: "-") }),
      !["true", "false", "null"].contains(text.lowercased())
    else { return value.text() }
    return text
  }
}
