import JSON
import YAML

/// Tests of an automaton or a system (docs/reference/automata-testing.md). Names are resolved when a test runs.
public struct TestFile: Sendable {
  /// An error in the file.
  public struct Problem: Error, Sendable, Equatable, CustomStringConvertible {
    public var position: YAMLPosition
    public var problem: String
    public var description: String { "\(position): \(problem)" }

    public init(_ position: YAMLPosition, _ problem: String) {
      self.position = position
      self.problem = problem
    }
  }

  /// A scalar with its place in the file.
  public struct Text: Sendable {
    public var text: String
    public var position: YAMLPosition
  }

  /// `NAME: VALUE`.
  public struct Pair: Sendable {
    public var name: String
    public var value: Text
  }

  /// What the file says for all tests, and a test for itself.
  public struct Settings: Sendable {
    public var tick: Text?
    public var seed: Text?
    public var start: Text?
    public var faults: Text?
    public var inputs: [Text] = []
    public var map: [String: String] = [:]
    /// Each element holds if all of its conditions do.
    var always: [[Pair]] = []
    var never: [[Pair]] = []
  }

  enum Step: Sendable {
    case wait(Int64)
    case at(Text)
    case set([Pair])
    case raise(Text)
    case expect([Pair], Span)
  }

  enum Span: Sendable {
    case now
    case within(Int64)
    case throughout(Int64)
  }

  public struct Test: Sendable {
    public var name: String
    public var settings: Settings
    var steps: [Step]
  }

  /// Path of the automaton or system, relative to this file.
  public var automaton: String?
  public var tests: [Test] = []

  private static let settingKeys = ["tick", "seed", "start", "inputs", "map", "faults", "always", "never"]

  /// Whether a document is a file of tests.
  public static func isTests(_ document: JSON) -> Bool {
    document["tests"] != nil && document["kind"] == nil && document["automata"] == nil && document["system"] == nil
  }

  public init(_ bytes: [UInt8]) throws(Problem) {
    let documents: [YAMLDocument]
    do { documents = try YAML.parse(bytes) } catch { throw Problem(error.position, error.message) }
    guard documents.count == 1 else {
      throw Problem(YAMLPosition(line: 1, column: 1), "must be one document with \"tests\"")
    }
    let root = try documents[0].root.fields(["automaton", "tests"] + TestFile.settingKeys)
    automaton = try root["automaton"]?.scalar().text
    let common = try TestFile.settings(root, Settings())
    for (index, node) in (root["tests"]?.items ?? []).enumerated() {
      let fields = try node.fields(["name", "steps"] + TestFile.settingKeys)
      var test = Test(
        name: try fields["name"]?.scalar().text ?? "test \(index + 1)", settings: try TestFile.settings(fields, common),
        steps: [])
      for step in fields["steps"]?.items ?? [] { test.steps += try TestFile.steps(step) }
      let expects = test.steps.contains { if case .expect = $0 { true } else { false } }
      guard expects || !test.settings.always.isEmpty || !test.settings.never.isEmpty else {
        throw Problem(node.position, "the test expects nothing; accepted: a step with expect, or always, or never")
      }
      tests.append(test)
    }
    guard !tests.isEmpty else {
      throw Problem(documents[0].root.position, "has no tests; accepted: a list in \"tests\"")
    }
  }

  private static func settings(_ fields: [String: YAMLNode], _ common: Settings) throws(Problem) -> Settings {
    var settings = common
    settings.tick = try fields["tick"]?.scalar() ?? common.tick
    settings.seed = try fields["seed"]?.scalar() ?? common.seed
    settings.start = try fields["start"]?.scalar() ?? common.start
    settings.faults = try fields["faults"]?.scalar() ?? common.faults
    if let inputs = fields["inputs"] {
      settings.inputs = try inputs.items.map { node throws(Problem) in try node.scalar() }
    }
    for pair in try fields["map"]?.pairs() ?? [] { settings.map[pair.name] = pair.value.text }
    for node in fields["always"]?.items ?? [] { settings.always.append(try node.pairs()) }
    for node in fields["never"]?.items ?? [] { settings.never.append(try node.pairs()) }
    return settings
  }

  /// The keys of one item, in the order in which they take effect.
  private static func steps(_ node: YAMLNode) throws(Problem) -> [Step] {
    let fields = try node.fields(["at", "wait", "set", "raise", "expect", "within", "for"])
    var steps: [Step] = []
    if let at = fields["at"] { steps.append(.at(try at.scalar())) }
    if let wait = fields["wait"] { steps.append(.wait(try wait.scalar().duration())) }
    if let values = fields["set"] { steps.append(.set(try values.pairs())) }
    if let event = fields["raise"] { steps.append(.raise(try event.scalar())) }
    switch (fields["expect"], fields["within"], fields["for"]) {
    case (nil, nil, nil): break
    case (let expected?, nil, nil): steps.append(.expect(try expected.pairs(), .now))
    case (let expected?, let span?, nil):
      steps.append(.expect(try expected.pairs(), .within(try span.scalar().duration())))
    case (let expected?, nil, let span?):
      steps.append(.expect(try expected.pairs(), .throughout(try span.scalar().duration())))
    default:
      throw Problem(
        node.position, "\"within\" or \"for\", only one of them, belongs beside \"expect\" in the same step")
    }
    return steps
  }
}

extension TestFile.Text {
  public func duration() throws(TestFile.Problem) -> Int64 {
    guard let duration = TimeText.duration(text) else { throw refusal(TimeText.acceptedDurations) }
    return duration
  }

  public func refusal(_ accepted: String) -> TestFile.Problem {
    TestFile.Problem(position, "is \"\(text.prefix(80))\"; accepted: \(accepted)")
  }
}

extension YAMLNode {
  /// A single value counts as a list of one.
  fileprivate var items: [YAMLNode] { if case .sequence(let items) = content { items } else { [self] } }

  fileprivate func scalar() throws(TestFile.Problem) -> TestFile.Text {
    guard case .scalar(let value) = content, !value.isNull else {
      throw TestFile.Problem(position, "must be a single value")
    }
    return TestFile.Text(text: value.stringValue ?? value.text(), position: position)
  }

  /// A list as a value gives a pair for each item.
  fileprivate func pairs() throws(TestFile.Problem) -> [TestFile.Pair] {
    guard case .mapping(let members) = content, !members.isEmpty else {
      throw TestFile.Problem(position, "must be a map of names and values")
    }
    var pairs: [TestFile.Pair] = []
    for member in members {
      for item in member.value.items { pairs.append(TestFile.Pair(name: member.name, value: try item.scalar())) }
    }
    return pairs
  }

  fileprivate func fields(_ keys: [String]) throws(TestFile.Problem) -> [String: YAMLNode] {
    let accepted = keys.joined(separator: ", ")
    guard case .mapping(let members) = content else {
      throw TestFile.Problem(position, "must be a map with \(accepted)")
    }
    if let unknown = members.first(where: { !keys.contains($0.name) }) {
      throw TestFile.Problem(unknown.position, "unknown key \"\(unknown.name.prefix(80))\"; accepted: \(accepted)")
    }
    return members.reduce(into: [:]) { $0[$1.name] = $1.value }
  }
}
