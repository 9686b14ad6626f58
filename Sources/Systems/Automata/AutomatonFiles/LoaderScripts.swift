import Automata
import Script
import YAML

/// A name as a dictionary key.
struct NameKey: Hashable {
  var name: Name

  init(_ name: Name) { self.name = name }
  init(_ text: String) { name = Array(text.utf8) }

  /// Hashes all bytes at once; an array would hash them one by one.
  func hash(into hasher: inout Hasher) { name.withUnsafeBytes { hasher.combine(bytes: $0) } }
}

/// Scripts that compile, so that repeated ones are compiled once.
struct CheckedScripts {
  private var blocks: Set<NameKey> = []
  private var expressions: Set<NameKey> = []

  /// Compiles a script unless an equal one has compiled before.
  mutating func check(_ text: Name, isExpression: Bool) throws(SyntaxError) {
    let key = NameKey(text)
    guard isExpression ? expressions.insert(key).inserted : blocks.insert(key).inserted else { return }
    do { try ScriptCompiler.check(text, form: isExpression ? .expression : .block) } catch {
      if isExpression { expressions.remove(key) } else { blocks.remove(key) }
      throw error
    }
  }
}

extension AutomatonLoader {
  /// The script of a key. Records its position, compiles it and reports errors.
  func script(_ key: StaticString, _ part: SourceMap.Script, in fields: Fields, isExpression: Bool = false) -> Name {
    guard let script = fields.script(key) else { return [] }
    sources.set(part, .scalar(script.node, context.source, file: problems.file))
    if script.text.isEmpty { return [] }
    compile(script.text, part, isExpression: isExpression) { line, column in
      SourcePlace(
        file: self.problems.file, position: self.context.source.place(in: script.node, line: line, column: column))
    }
    return script.text
  }

  /// Compiles all scripts of a model that was not read from text.
  func compileScripts() {
    func compile(_ text: Name, _ part: SourceMap.Script, _ owner: Name, isExpression: Bool = false) {
      guard !text.isEmpty else { return }
      self.compile(text, part, isExpression: isExpression, of: owner) { line, column in
        place(YAMLPosition(line: line, column: column))
      }
    }
    for (index, state) in automaton.states.enumerated() {
      compile(state.onEnter, .onEnter(index), state.name)
      compile(state.body, .body(index), state.name)
      compile(state.onExit, .onExit(index), state.name)
      compile(state.file, .file(index), state.name)
    }
    for (index, transition) in automaton.transitions.enumerated() {
      compile(transition.body, .transitionBody(index), transition.name)
      compile(transition.triggered, .triggered(index), transition.name)
      compile(transition.file, .transitionFile(index), transition.name)
      switch transition.trigger {
      case .classic(let classic): compile(classic.condition, .condition(index), transition.name, isExpression: true)
      case .timed(let timed): compile(timed.condition, .condition(index), transition.name, isExpression: true)
      case .event(let event): compile(event.condition, .condition(index), transition.name, isExpression: true)
      case .probabilistic(let chance):
        compile(chance.weightExpression, .weightExpression(index), transition.name, isExpression: true)
      case .immediate: break
      }
    }
  }

  /// Compiles a script and reports errors at their position in the file.
  ///
  /// - Parameter owner: the state or transition, if the position does not show it.
  func compile(
    _ text: Name, _ part: SourceMap.Script, isExpression: Bool, of owner: Name? = nil,
    place: (_ line: Int, _ column: Int) -> SourcePlace
  ) {
    do { try checked.check(text, isExpression: isExpression) } catch {
      let place = place(Int(error.line), Int(error.column))
      if isExpression, automaton.semantics == .compat, AutomatonLoader.isBlock(text) {
        problems.add(
          FileProblem(
            .warning, .script, file: place.file, position: place.position,
            "the condition is not an expression; compat semantics runs it as statements and treats it as true",
            fix: "write an expression"))
        return
      }
      let title = AutomatonLoader.title(part) + (owner.map { " of \"\(String(decoding: $0, as: UTF8.self))\"" } ?? "")
      var fix = ""
      if isExpression, AutomatonLoader.isBlock(text) {
        fix = "write an expression, or (function() ... end)() around statements"
      }
      if fix.isEmpty, let word = AutomatonLoader.foreignWord(text, Int(error.line), Int(error.column)) {
        fix = "write \"\(word.here)\" instead of \"\(word.there)\""
      }
      problems.add(
        FileProblem(
          .error, .script, file: place.file, position: place.position,
          title + ": " + String(decoding: error.message, as: UTF8.self), fix: fix))
    }
  }

  /// An operator of another language at the position of an error, with its Lua equivalent.
  private static func foreignWord(_ text: Name, _ line: Int, _ column: Int) -> (there: String, here: String)? {
    let lines = text.split(separator: 10, omittingEmptySubsequences: false)
    guard lines.indices.contains(line - 1), column > 0 else { return nil }
    let script = lines[line - 1]
    for (there, here) in [("&&", "and"), ("||", "or"), ("!", "not")] {
      // The parser may report the second character of an operator such as `&&`.
      for place in [column - 1, column - 2] where place >= 0 && script.dropFirst(place).starts(with: there.utf8) {
        return (there, here)
      }
    }
    return nil
  }

  private static func isBlock(_ text: Name) -> Bool { (try? ScriptCompiler.check(text)) != nil }

  private static func title(_ part: SourceMap.Script) -> String {
    switch part {
    case .onEnter: "on_enter"
    case .body: "code"
    case .onExit: "on_exit"
    case .condition: "condition"
    case .weightExpression: "weight_expression"
    case .transitionBody: "body"
    case .triggered: "triggered"
    case .file, .transitionFile: "file"
    }
  }
}
