import JSON
import YAML

/// The document of an automaton while a reader builds it from the statechart of another tool. It also collects notes on
/// what the translation loses.
///
/// A parameter named `place` says where in the statechart a note applies, such as "A transition of idle".
final class Chart {
  /// The fields of a state, transition or variable in the document, in order. A field without a value is left out, and
  /// a later field replaces an earlier one with the same name.
  typealias Fields = [(name: String, value: JSON?)]

  struct State {
    var name: String
    var fields: Fields
    var children: [State]
  }

  enum ValueType: String { case bool, double, int, string }

  struct Variable {
    var name: String
    var type: ValueType
  }

  /// The deepest nesting of states that stays within the nesting limit of an automaton's file.
  static let depthMax = 28
  static var tooDeepError: ImportError { ImportError("States are nested more than \(depthMax) levels deep.") }

  /// The functions and libraries that scripts see, which a variable must not hide.
  private static let scriptGlobals =
    "value check changed emit log print now rand clamp math string table type silent".fields

  let name: String
  /// The name of the initial state, or `nil` to begin in the first one.
  var initial: String?
  var states: [State] = []
  private(set) var notes: [String] = []
  /// The declared variables, by their ids in the statechart.
  private(set) var variables: [String: Variable] = [:]
  /// The name of the statechart's format, for the first line of the document.
  private let format: String
  private var seenNotes: Set<String> = []
  private var transitions = JSONObject()
  private var declarations = JSONObject()
  private var transitionNames = UniqueNames()
  private var variableNames = UniqueNames(reserved: Chart.scriptGlobals)

  init(name: String, format: String) {
    self.name = name
    self.format = format
  }

  /// Adds a note for the user, unless the same note is already there.
  func note(_ text: String) {
    let line = text.oneLine
    if seenNotes.insert(line).inserted { notes.append(line) }
  }

  // MARK: Variables

  /// Keeps variables from getting the name of an event, because a trigger with the name of a variable waits for its
  /// change instead. Call it before any variable is declared.
  func reserve(event: String) {
    assert(variables.isEmpty, "events are reserved before variables are declared")
    variableNames.reserve(event)
  }

  /// Declares a variable, or returns the one that was already declared with this id.
  ///
  /// - Parameter name: the preferred name in the document, if that is not the id.
  @discardableResult
  func declare(_ id: String, named name: String? = nil, _ type: ValueType, _ fields: Fields) -> Variable {
    if let existing = variables[id] { return existing }
    let variable = Variable(name: variableNames.take(UniqueNames.identifier(name ?? id)), type: type)
    variables[id] = variable
    declarations.appendUnique(variable.name, Self.object([("type", .string(type.rawValue))] + fields))
    return variable
  }

  /// Declares a variable with a default value. Returns `false` if no type of variable can hold that value.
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

  /// Declares an input in place of a guard that cannot be translated, so that the automaton can still be tried.
  ///
  /// - Returns: the name of the input.
  func declareInput(named name: String, forGuard original: String, in place: String) -> String {
    let fields: Fields = [("direction", "input"), ("description", .string("Stands for the guard \(original)"))]
    // The question mark keeps the id apart from those of the statechart's own variables.
    let input = declare("?" + name, named: name, .bool, fields)
    note("\(place): the guard \(original) became the input \(input.name).")
    return input.name
  }

  // MARK: Scripts and transitions

  /// Notes that an action is left out, and returns a Lua comment that marks its position in a script.
  func placeholder(for action: String, in place: String) -> String {
    note("\(place): \(action) is left out; a comment marks its place.")
    return "-- not imported: \(action.oneLine)"
  }

  /// Returns the value of a field that holds a script, or `nil` if there are no lines.
  static func script(_ lines: [String]) -> JSON? { lines.isEmpty ? nil : .string(lines.joined(separator: "\n") + "\n") }

  /// Returns the value of a field that holds optional text.
  static func text(_ text: String?) -> JSON? { text.map { .string($0) } }

  /// Returns the fields of a transition that waits for one of the events or, without events, only for its condition.
  static func trigger(events: [String], condition: String?) -> Fields {
    guard let firstEvent = events.first else {
      guard let condition else { return [("type", "immediate")] }
      return [("condition", .string(condition))]
    }
    if events.count == 1, condition == nil { return [("type", "event"), ("event", .string(firstEvent))] }
    let event = object([("triggers", .array(events.map { .string($0) })), ("condition", text(condition))])
    return [("type", "event"), ("event", event)]
  }

  /// Returns the fields of a transition that is taken after a delay, such as `500ms`.
  func timer(after delay: String, condition: String?, in place: String) -> Fields {
    if condition != nil { note("\(place): a timer waits until its guard holds, instead of checking it once.") }
    return [("type", "timed"), ("after", .string(delay)), ("condition", Self.text(condition))]
  }

  /// Returns the fields of a transition that is taken once, as soon as one of the final states is reached.
  ///
  /// - Parameter isTargetless: whether the transition stays in its state.
  func completion(of finalStates: [String], condition: String?, isTargetless: Bool, in place: String) -> Fields {
    if condition != nil {
      note("\(place) waits in the final state until its guard holds, instead of checking it once.")
    }
    let sources: JSON = finalStates.count == 1 ? .string(finalStates[0]) : .array(finalStates.map { .string($0) })
    guard isTargetless else { return [("from", sources)] + Self.trigger(events: [], condition: condition) }
    // Without a timer, a transition that stays in its state would be taken in every tick.
    return [("from", sources), ("type", "timed"), ("after", "0ms"), ("condition", Self.text(condition))]
  }

  /// Adds a transition under a unique name that is derived from `name`.
  ///
  /// - Parameter target: the state that it leads to, or `nil` if it stays in its state.
  func addTransition(_ name: String, from source: String, to target: String?, _ fields: Fields) {
    var ends: Fields = [("from", .string(source))]
    if let target {
      ends.append(("to", .string(target)))
    } else {
      ends.append(("internal", true))
    }
    transitions.appendUnique(transitionNames.take(UniqueNames.identifier(name)), Self.object(ends + fields))
  }

  /// Returns whether a transition has this state as its only source or as its target.
  func hasTransition(at state: String) -> Bool {
    transitions.members.contains { $0.value["from"] == .string(state) || $0.value["to"] == .string(state) }
  }

  /// Notes the changed priority for a state that has both inner states and a transition without an event.
  func noteEventless(of state: String) {
    note("\(state): its transitions without an event come after those of its inner states that wait for one.")
  }

  /// Notes how a state with `count` history states behaves differently.
  func noteHistories(_ count: Int, of state: String) {
    if count > 0 { note("\(state) restores its history at every entry, and else begins in its initial state.") }
    if count > 1 { note("\(state): only the first of its histories counts.") }
  }

  // MARK: The document

  /// The finished document in YAML, with the notes as comments at its top.
  var document: String {
    let automata: Fields = [
      ("initial_state", Self.text(initial)), ("states", Self.object(states)),
      ("transitions", transitions.isEmpty ? nil : .object(transitions)),
    ]
    var sections: [JSON] = [
      ["version": "0.0.1"], ["config": ["name": .string(name)]], ["automata": Self.object(automata)],
    ]
    if !declarations.isEmpty { sections.append(["variables": .object(declarations)]) }
    let comments = notes.map { "# - \(Self.printable($0))\n" }.joined()
    let body = sections.map { YAML.text($0) }.joined(separator: "\n")
    return "# Imported from \(format).\n" + comments + body
  }

  /// Replaces the characters that YAML does not allow, even in a comment, with question marks.
  private static func printable(_ text: String) -> String {
    let characters = text.unicodeScalars.map { scalar -> String in
      let isControl = (0x80...0x9F).contains(scalar.value)
      let isNoncharacter = scalar.value == 0xFFFE || scalar.value == 0xFFFF
      return isControl || isNoncharacter ? "?" : String(scalar)
    }
    return characters.joined()
  }

  private static func object(_ fields: Fields) -> JSON {
    var object = JSONObject()
    for (name, value) in fields {
      if let value { object[name] = value }
    }
    return .object(object)
  }

  /// Returns the value of a `states` field, or `nil` if there are no states.
  private static func object(_ states: [State]) -> JSON? {
    guard !states.isEmpty else { return nil }
    let members = states.map { state in
      JSONObject.Member(state.name, object(state.fields + [("states", object(state.children))]))
    }
    return .object(JSONObject(uniqueMembers: members))
  }
}
