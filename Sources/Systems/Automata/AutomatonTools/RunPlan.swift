import Automata
import AutomatonRuns

/// The parsed options of `run`.
public struct RunPlan {
  static let tickRange: ClosedRange<Int64> = 1...3_600_000

  public var subject: RunSubject
  public var ticks: UInt64 = 0
  public var stimuli: [Stimulus] = []
  public var snapshotInterval: UInt64 = 0
  /// What the user should know about the readings.
  public private(set) var notes: [String] = []
  private let given: [String: [String]]

  /// The names of the options that make a plan.
  public static let optionNames = [
    "seed", "clock", "ticks", "for", "tick", "tick-ms", "inputs", "map", "start", "input", "faults", "semantics",
    "epoch",
    "instructions", "snapshot-every",
  ]

  /// - Parameter given: the values of the options that were given, by their names on the command line.
  /// - Parameter now: milliseconds since 1970.
  public init(_ subject: RunSubject, _ given: [String: [String]], now: Int64, read: FileReader) throws(RefusedInput) {
    self.given = given
    self.subject = subject
    for (one, other) in [("tick", "tick-ms"), ("for", "ticks"), ("start", "epoch")]
    where isGiven(one) && isGiven(other) {
      throw RefusedInput(.usage, text: "use either --\(one) or --\(other)")
    }
    self.subject.options = try options(read)
    snapshotInterval = try number("snapshot-every", 1...1_000_000_000_000, default: 1000)
    let readings = try ReadingFiles(all("inputs"), map: try map(), for: self.subject, read: read)
    notes = readings.notes
    let epoch = try start(now) ?? readings.start ?? 0
    self.subject.options.epoch = epoch
    (stimuli, ticks) = readings.stimuli(epoch: epoch)
    for text in all("input") {
      do { stimuli.append(try stimulus(text)) } catch { throw RefusedInput(error) }
    }
    if isGiven("for") {
      ticks = self.subject.tick(at: try duration("for"))
    } else if isGiven("ticks") || !isGiven("inputs") {
      ticks = try number("ticks", 0...1_000_000_000_000, default: 1000)
    }
  }

  static func faults(_ path: String, _ read: FileReader) throws(RefusedInput) -> FaultSchedule {
    let bytes = try read(path, nil)
    do { return try FaultFile.parse(bytes) } catch {
      throw RefusedInput(text: "\(path):\(error.description)")
    }
  }

  private func options(_ read: FileReader) throws(RefusedInput) -> RunOptions {
    var options = subject.options
    if isGiven("seed") { options.seed = try number("seed", UInt64.min...UInt64.max) }
    options.clock = value("clock") == "real" ? .real : .virtual
    if isGiven("tick-ms") { options.tickLength = try number("tick-ms", RunPlan.tickRange) }
    if isGiven("tick") { options.tickLength = try duration("tick") }
    guard RunPlan.tickRange.contains(options.tickLength) else { throw refusal("tick", "1ms to 1h") }
    options.instructions = try number("instructions", 1...1_000_000_000_000, default: 100_000)
    options.semantics = value("semantics").flatMap { Semantics.named($0) }
    if let path = value("faults") { options.faults = try RunPlan.faults(path, read) }
    return options
  }

  private func start(_ now: Int64) throws(RefusedInput) -> Int64? {
    if isGiven("epoch") { return try number("epoch", 0...TimeText.millisecondsMax) }
    guard let text = value("start") else { return nil }
    if text == "now" { return now }
    guard case .instant(let start, _) = TimeText.instant(Array(text.utf8)[...], zone: subject.zone) else {
      throw refusal("start", "now, or \(TimeText.acceptedInstants)")
    }
    return start
  }

  private func map() throws(RefusedInput) -> [String: String] {
    var map: [String: String] = [:]
    for pair in all("map") {
      guard let equals = pair.lastIndex(of: "="), isGiven("inputs") else {
        throw RefusedInput(.usage, text: "--map is \"\(pair)\"; accepted: NAME=INPUT, together with --inputs")
      }
      map[String(pair[..<equals])] = String(pair[equals...].dropFirst())
    }
    return map
  }

  private func stimulus(_ text: String) throws(RunInput.Invalid) -> Stimulus {
    let input = try RunInput(text, tickLength: subject.options.tickLength)
    let names = subject.network.instances.map { String(decoding: $0.name, as: UTF8.self) }
    guard let part = names.firstIndex(of: input.automaton) else {
      throw RunInput.Invalid(
        text: "\(input.tick):\(input.automaton).\(input.name)",
        problem: subject.isSystem
          ? "does not name an automaton (accepted: \(names.joined(separator: ", ")))"
          : "has an automaton name, but there is only one automaton; a name with a dot needs another dot before it")
    }
    return Stimulus(
      tick: input.tick, part: part, command: try input.command(for: subject.network.instances[part].automaton.model))
  }

  private func number<Number: FixedWidthInteger>(
    _ name: String, _ range: ClosedRange<Number>, default standard: Number = 0
  ) throws(RefusedInput) -> Number {
    guard let text = value(name) else { return standard }
    guard let number = Number(text), range.contains(number) else {
      throw refusal(name, "\(range.lowerBound) to \(range.upperBound)")
    }
    return number
  }

  private func duration(_ name: String) throws(RefusedInput) -> Int64 {
    guard let duration = TimeText.duration(value(name) ?? "") else {
      throw refusal(name, TimeText.acceptedDurations)
    }
    return duration
  }

  private func all(_ name: String) -> [String] { given[name] ?? [] }
  private func value(_ name: String) -> String? { all(name).last }
  private func isGiven(_ name: String) -> Bool { !all(name).isEmpty }

  private func refusal(_ name: String, _ accepted: String) -> RefusedInput {
    RefusedInput(.usage, text: "--\(name) is \"\(value(name) ?? "")\"; accepted: \(accepted)")
  }
}
