import JSON
import YAML

/// A statechart of another tool on its way to being an automaton.
final class Chart {
  /// The keys of a state or a transition, in order. Of two with the same name the later counts.
  typealias Keys = [(name: String, value: JSON?)]

  struct State {
    var name: String
    var keys: Keys
    var states: [State]
  }

  enum ValueType: String { case bool, double, int, string }

  struct Variable {
    var name: String
    var type: ValueType
  }

  /// Deeper states would exceed the nesting of a file.
  static let depthMax = 28
  static var tooDeep: Refusal { Refusal("States are nested more than \(depthMax) levels deep.") }

  let name: String
  var initial: String?
  var states: [State] = []
  private(set) var notes: [String] = []
  /// By the name that the other tool has for them.
  private(set) var variables: [String: Variable] = [:]
  private let format: String
  private var noted: Set<String> = []
  private var transitions = JSONObject()
  private var declarations = JSONObject()
  private var transitionNames = Names()
  private var variableNames = Names(
    reserved: "value check changed emit log print now rand clamp math string table type silent".words)

  init(name: String, format: String) { (self.name, self.format) = (name, format) }

  func note(_ text: String) { if noted.insert(text.oneLine).inserted { notes.append(text.oneLine) } }

  // MARK: Variables

  /// Call it before variables are declared: a trigger with the name of a variable would wait for its change instead.
  func reserve(event: String) { variableNames.reserve(event) }

  @discardableResult func declare(_ id: String, named name: String? = nil, _ type: ValueType, _ keys: Keys) -> Variable
  {
    if let known = variables[id] { return known }
    let variable = Variable(name: variableNames.take(Names.identifier(name ?? id)), type: type)
    variables[id] = variable
    declarations.appendUnique(variable.name, Self.object([("type", .string(type.rawValue))] + keys))
    return variable
  }

  /// - Returns: `false` if no type holds the value.
  func declare(_ id: String, value: JSON) -> Bool {
    let type: ValueType
    switch value {
    case .bool: type = .bool
    case .integer, .number: type = .double
    case .string: type = .string
    default: return false
    }
    let name = declare(id, type, [("default", value)]).name
    if name != id { note("The variable \(id) is named \(name).") }
    return true
  }

  /// A guard that has no translation becomes an input, so that the automaton can still be tried.
  func input(named name: String, forGuard original: String, in place: String) -> String {
    let keys: Keys = [("direction", "input"), ("description", .string("Stands for the guard \(original)"))]
    let input = declare("?" + name, named: name, .bool, keys)
    note("\(place): the guard \(original) became the input \(input.name).")
    return input.name
  }

  // MARK: Scripts and transitions

  /// A line of a script that marks the place of what was left out.
  func leftOut(_ what: String, in place: String) -> String {
    note("\(place): \(what) is left out; a comment marks its place.")
    return "-- not imported: \(what.oneLine)"
  }

  static func script(_ lines: [String]) -> JSON? { lines.isEmpty ? nil : .string(lines.joined(separator: "\n") + "\n") }

  /// The keys of a transition that waits for one of some events, or else for its condition alone.
  static func trigger(_ events: [String], _ condition: String?) -> Keys {
    guard let first = events.first else {
      return condition.map { [("condition", .string($0))] } ?? [("type", "immediate")]
    }
    let event = object([("triggers", .array(events.map { .string($0) })), ("condition", text(condition))])
    return [("type", "event"), ("event", events.count == 1 && condition == nil ? .string(first) : event)]
  }

  func timer(_ duration: String, _ condition: String?, in place: String) -> Keys {
    if condition != nil { note("\(place): a timer waits until its guard holds, instead of checking it once.") }
    return [("type", "timed"), ("after", .string(duration)), ("condition", Self.text(condition))]
  }

  /// The keys of a transition that is taken once, as soon as one of the final states is reached.
  func completion(_ finals: [String], _ condition: String?, stays: Bool, in place: String) -> Keys {
    if condition != nil {
      note("\(place) waits in the final state until its guard holds, instead of checking it once.")
    }
    // Without a timer, one that stays would be taken in every tick.
    let once: Keys = [("type", "timed"), ("after", "0ms"), ("condition", Self.text(condition))]
    return [("from", finals.count == 1 ? .string(finals[0]) : .array(finals.map { .string($0) }))]
      + (stays ? once : Self.trigger([], condition))
  }

  static func text(_ text: String?) -> JSON? { text.map { .string($0) } }

  /// - Parameter to: `nil`: it stays in its state.
  func addTransition(_ name: String, from: String, to: String?, _ keys: Keys) {
    let ends: Keys = [("from", .string(from)), to.map { ("to", .string($0)) } ?? ("internal", true)]
    transitions.appendUnique(transitionNames.take(Names.identifier(name)), Self.object(ends + keys))
  }

  func hasTransition(at state: String) -> Bool {
    transitions.members.contains { $0.value["from"] == .string(state) || $0.value["to"] == .string(state) }
  }

  /// For a state that has inner states, and a transition without an event.
  func noteEventless(of state: String) {
    note("\(state): its transitions without an event come after those of its inner states that wait for one.")
  }

  func noteHistories(_ count: Int, of state: String) {
    if count > 0 { note("\(state) restores its history at every entry, and else begins in its initial state.") }
    if count > 1 { note("\(state): only the first of its histories counts.") }
  }

  // MARK: The document

  var document: String {
    let automata: Keys = [
      ("initial_state", Self.text(initial)), ("states", Self.object(states)),
      ("transitions", transitions.isEmpty ? nil : .object(transitions)),
    ]
    var sections: [JSON] = [
      ["version": "0.0.1"], ["config": ["name": .string(name)]], ["automata": Self.object(automata)],
    ]
    if !declarations.isEmpty { sections.append(["variables": .object(declarations)]) }
    return "# Imported from \(format).\n" + notes.map { "# - \(Self.printable($0))\n" }.joined()
      + sections.map { YAML.text($0) }.joined(separator: "\n")
  }

  /// YAML allows not even a comment to hold these.
  private static func printable(_ text: String) -> String {
    text.unicodeScalars.map { (0x80...0x9F).contains($0.value) || $0.value | 1 == 0xFFFF ? "?" : String($0) }.joined()
  }

  private static func object(_ keys: Keys) -> JSON {
    var object = JSONObject()
    for (name, value) in keys { if let value { object[name] = value } }
    return .object(object)
  }

  private static func object(_ states: [State]) -> JSON? {
    let members = states.map { JSONObject.Member($0.name, object($0.keys + [("states", object($0.states))])) }
    return states.isEmpty ? nil : .object(JSONObject(uniqueMembers: members))
  }
}

/// Hands out each name once.
struct Names {
  private static let keywords =
    "and break do else elseif end false for function goto if in local nil not or repeat return then true until while"
    .words

  private var taken: Set<String>
  private var lastNumbers: [String: Int] = [:]

  init(reserved: [String] = []) { taken = Set(reserved) }

  /// A name that scripts can use.
  static func identifier(_ name: String) -> String {
    let pieces = name.utf8.split(omittingEmptySubsequences: false) { !$0.isInWord }
    let kept = pieces.enumerated().filter { !$1.isEmpty || $0 == 0 || $0 == pieces.count - 1 }
    let plain = String(kept.map { String(bytes: $0.element) }.joined(separator: "_").prefix(80))
    return plain.utf8.first?.isDigit != false || keywords.contains(plain) ? "_" + plain : plain
  }

  mutating func reserve(_ name: String) { taken.insert(name) }

  mutating func take(_ wanted: String) -> String {
    var name = wanted
    while !taken.insert(name).inserted {
      let number = (lastNumbers[wanted] ?? 1) + 1
      lastNumbers[wanted] = number
      name = "\(wanted)_\(number)"
    }
    return name
  }
}
