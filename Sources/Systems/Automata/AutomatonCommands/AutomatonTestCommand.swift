import Arguments
import Automata
import AutomatonTools
import AutomatonFiles
import AutomatonRuns
import Client
import Glibc
import JSON
import YAML

/// Commands that try an automaton before it runs on a node.
enum AutomatonTestCommand {
  static let test = Command(
    "test", "Run the tests of automata and systems",
    discussion: """
      The tests of NAME.yaml are in NAME.test.yaml beside it. The exit status is 1 if a test fails, and 3 if a file is
      invalid.

      examples:
        aether automaton test thermostat.yaml
        aether automaton test greenhouse/ --only frost
      """,
    options: [
      .value("only", nil, "TEXT", "Run only the tests whose names contain this text"),
      .json,
    ],
    operands: [
      Operand("FILE", "automaton, system, test file, or directory of such files", .atLeastOne, completion: .files)
    ]
  ) { arguments in
    try RefusedInput.reporting {
      var outcomes: [TestOutcome] = []
      let isJSON = arguments.wantsJSON
      var seen: Set<String> = []
      for (path, automaton) in try arguments.allOperands("FILE").flatMap(files) where seen.insert(path).inserted {
        do {
          let file = try TestFile(try File.read(path) ?? [])
          let subject = try AutomatonDocuments(
            automaton ?? file.automaton.map { TestOutcome.beside(path, $0) } ?? tested(by: path)
          )
          .subjectNamingChangedValues()
          for test in file.tests where arguments.value("only").map({ test.name.contains($0) }) ?? true {
            let outcome = try DiskFiles.reading { read throws(RefusedInput) in
              try TestOutcome(test, subject, path, read: read)
            }
            for note in outcome.notes { Output.error(Readable.line(note)) }
            outcomes.append(outcome)
            if !isJSON { try Output.write(Readable.plain(outcome.text)) }
          }
        } catch let problem as TestFile.Problem {
          throw RefusedInput(text: Readable.line("\(path):\(problem)"))
        }
      }
      guard !outcomes.isEmpty else {
        throw RefusedInput(text: "no test has \"\(arguments.value("only") ?? "")\" in its name")
      }
      let failed = outcomes.count { $0.failure != nil }
      let json: JSON = ["tests": .array(outcomes.map(\.json))]
      try Output.write(isJSON ? json.text(.pretty) + "\n" : "\(outcomes.count - failed) passed, \(failed) failed\n")
      return failed == 0 ? 0 : 1
    }
  }

  // MARK: Files

  private static let suffixes = [".test.yaml", ".test.yml"]

  /// The files of tests that an operand means, each with the automaton if the operand is one.
  private static func files(_ path: String) throws -> [(tests: String, automaton: String?)] {
    if let folder = opendir(path) {
      defer { closedir(folder) }
      var names: [String] = []
      while let entry = readdir(folder) {
        let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        if !name.hasPrefix("."), suffixes.contains(where: name.hasSuffix) { names.append(name) }
      }
      guard !names.isEmpty else { throw RefusedInput(text: "\(path) has no file NAME.test.yaml") }
      return names.sorted().map { (path.hasSuffix("/") ? path + $0 : "\(path)/\($0)", nil) }
    }
    let bytes = try File.read(path) ?? []
    if suffixes.contains(where: path.hasSuffix)
      || (try? YAML.parse(bytes).first).map({ TestFile.isTests($0.value) }) == true
    {
      return [(path, nil)]
    }
    let stem = path.lastIndex(of: ".").flatMap { path[$0...].contains("/") ? nil : String(path[..<$0]) } ?? path
    guard let tests = suffixes.map({ stem + $0 }).first(where: { access($0, F_OK) == 0 }) else {
      throw RefusedInput(text: "\(path) has no tests: there is no file \(stem)\(suffixes[0])")
    }
    return [(tests, path)]
  }

  private static func tested(by path: String) throws -> String {
    let stem = suffixes.first(where: path.hasSuffix).map { String(path.dropLast($0.count)) } ?? ""
    guard let found = [".yaml", ".yml", ".json", ".aeth"].map({ stem + $0 }).first(where: { access($0, F_OK) == 0 })
    else {
      throw RefusedInput(text: "\(path): there is no automaton of the same name; write automaton: FILE")
    }
    return found
  }

  // MARK: Against a trace

  /// Compares each run of a trace with a changed automaton, up to the first difference.
  static func compare(_ bytes: [UInt8], model: Automaton?, against path: String, asJSON: Bool) throws -> Int32 {
    let subject = try AutomatonDocuments(path).subjectNamingChangedValues()
    var count = 0
    var leftOut: Set<String> = []
    defer {
      if !leftOut.isEmpty {
        Output.error(Readable.line("not in both, so left out: \(leftOut.sorted().joined(separator: ", "))"))
      }
    }
    for part in TraceFile.split(bytes) {
      let trace = try TraceFile(Array(part), model: model)
      let comparison = try BehaviourComparison(trace, against: subject)
      leftOut.formUnion(comparison.leftOut)
      count += comparison.recorded.count
      guard let difference = comparison.difference else { continue }
      func time(_ time: Int64) -> String { TimeText.text(time, epoch: trace.options.epoch, zone: subject.zone) }
      func line(_ events: [String]) -> String { events.isEmpty ? "-" : Readable.line(events.joined(separator: "; ")) }
      var text = "first difference at \(time(difference.time))\n  recorded: \(line(difference.recorded))\n"
      text += "  changed:  \(line(difference.changed))\n"
      if let cause = difference.cause { text += "last input before: \(line([cause.text])) at \(time(cause.time))\n" }
      text +=
        "changes of states and outputs in all: \(comparison.recorded.count) recorded, \(comparison.changed.count) now\n"
      try Output.write(asJSON ? Replays.json(difference).text(.pretty) + "\n" : text)
      return 1
    }
    let json = Replays.json(nil)
    try Output.write(asJSON ? json.text(.pretty) + "\n" : "same behaviour: \(count) changes of states and outputs\n")
    return 0
  }
}
