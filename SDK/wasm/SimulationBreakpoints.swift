import Automata
import AutomatonRuns
import AutomatonTools
import JSON
import Script

/// Where a run pauses: when a state is entered, a transition is taken, or a condition becomes true.
final class Breakpoints {
  struct Hit {
    var index: Int
    /// The error of a condition that failed.
    var problem: String?
  }

  private enum Target {
    case state(part: Int, StateIndex)
    case transition(part: Int, name: String)
    case condition(Machine.Chunk)
  }

  private static let countMax = 256

  /// Whether a condition can become true in a tick in which nothing happens.
  private(set) var readsClock = false
  private let subject: RunSubject
  private var targets: [Target] = []
  private var held: [Bool] = []
  private var conditions: Conditions?

  var isEmpty: Bool { targets.isEmpty }

  init(_ list: [JSON], _ player: Player) throws(Refusal) {
    subject = player.course.subject
    guard list.count <= Breakpoints.countMax else {
      throw Refusal("there are \(list.count) breakpoints; accepted: up to \(Breakpoints.countMax)")
    }
    for item in list { targets.append(try target(item, player)) }
    held = targets.map { _ in false }
  }

  private func target(_ item: JSON, _ player: Player) throws(Refusal) -> Target {
    if let text = item["condition"]?.stringValue {
      let conditions = if let conditions { conditions } else { try Conditions(subject) }
      self.conditions = conditions
      let source = Array(text.utf8)
      if source.indices.contains(where: { source[$0...].starts(with: "now".utf8) }) { readsClock = true }
      return .condition(try conditions.load(source, player))
    }
    let part = try subject.part(named: item["automaton"].text)
    let model = subject.network.instances[part].automaton.model
    if let name = item["state"]?.stringValue {
      guard let state = model.state(named: Array(name.utf8)) else {
        throw Refusal(unknown: "state", name, model.states.map { $0.name })
      }
      return .state(part: part, state)
    }
    guard let name = item["transition"]?.stringValue else {
      throw Refusal("a breakpoint needs state, transition or condition")
    }
    guard model.transitions.contains(where: { $0.name.elementsEqual(name.utf8) }) else {
      throw Refusal(unknown: "transition", name, model.transitions.map { $0.name })
    }
    return .transition(part: part, name: name)
  }

  /// Looks at the run after a tick. With no lines, only notes what holds now.
  ///
  /// - Parameter lines: of the trace, since the last call.
  func check(_ player: Player, _ lines: [UInt8]) -> Hit? {
    let taken = Breakpoints.transitions(in: lines)
    func isTaken(_ part: Int, _ member: String, _ name: some Sequence<UInt8>) -> Bool {
      taken.contains {
        $0[member].text.utf8.elementsEqual(name)
          && $0["automaton"].text.utf8.elementsEqual(subject.network.instances[part].name)
      }
    }
    var hit: Hit?
    for index in targets.indices {
      var (holds, happened) = (false, false)
      switch targets[index] {
      case .state(let part, let state):
        let model = player.engines[part].model
        holds = player.engines[part].isActive(state)
        // A state that is left and entered in one tick is active before and after it.
        happened =
          holds && isTaken(part, "to", model.states[state.index].name)
          && model.transitions.contains { $0.to == state && !$0.isInternal && isTaken(part, "transition", $0.name) }
      case .transition(let part, let name): happened = isTaken(part, "transition", name.utf8)
      case .condition(let chunk):
        do throws(ScriptFault) { holds = try conditions?.holds(chunk, player) ?? false } catch {
          holds = true
          if !held[index] { hit = hit ?? Hit(index: index, problem: String(bytes: error.message)) }
        }
      }
      if happened || (holds && !held[index]) { hit = hit ?? Hit(index: index) }
      held[index] = holds
    }
    return hit
  }

  private static let transitionMark = Array(#""kind":"transition""#.utf8)

  static func transitions(in lines: [UInt8]) -> [JSON] {
    var found: [JSON] = []
    for line in lines.split(separator: 10) {
      // `kind` is the first member after the three numbers.
      guard let mark = line.indices.first(where: { line[$0] == UInt8(ascii: "d") }), mark - 4 >= line.startIndex,
        line[(mark - 4)...].starts(with: transitionMark)
      else { continue }
      do throws(JSONError) { found.append(try JSON.parse(Array(line))) } catch { continue }
    }
    return found
  }
}

/// Evaluates expressions over a run in an interpreter of their own, so that they cannot change it.
private final class Conditions {
  private final class Host: ScriptHost {
    enum Function: UInt16 { case has = 1, isAutomaton, value, active, now }

    var variables: [Name: (part: Int, index: Int)] = [:]
    var states: [Name: (part: Int, index: Int)] = [:]
    var automata: [Name] = []
    var engines: [Engine] = []

    override func call(_ function: UInt16, _ call: borrowing HostCall) throws(HostError) {
      switch Function(rawValue: function) {
      case .has: call.give(.boolean(variables[call.text(0)] != nil))
      case .isAutomaton: call.give(.boolean(automata.contains(call.text(0))))
      case .now, nil: call.give(.integer(engines.map { $0.now }.max() ?? 0))
      case .active:
        let state = try find("state", call.text(0), in: states)
        call.give(.boolean(engines[state.part].isActive(StateIndex(state.index))))
      case .value:
        let variable = try find("variable", call.text(0), in: variables)
        switch engines[variable.part].value(variable.index) {
        case .void: call.give(.null)
        case .bool(let flag): call.give(.boolean(flag))
        case .int32(let number): call.give(.integer(Int64(number)))
        case .int64(let number): call.give(.integer(number))
        case .float32(let number): call.give(.float(Double(number)))
        case .float64(let number): call.give(.float(number))
        case .string(let bytes), .binary(let bytes): call.give(bytes)
        }
      }
    }

    private func find(
      _ kind: String, _ name: Name, in known: [Name: (part: Int, index: Int)]
    ) throws(HostError) -> (part: Int, index: Int) {
      if let found = known[name] { return found }
      let names = known.keys.sorted { $0.lexicographicallyPrecedes($1) }
      throw HostError(message: Array(unknownText(kind, String(bytes: name), names).utf8), hasPosition: false)
    }
  }

  /// Makes the table in which conditions look up names: variables first, then automata, then functions.
  private static let scope = """
    local has, is_automaton, value, globals = has, is_automaton, value, _G
    return setmetatable({}, {__index = function(_, name)
      if has(name) then return value(name) end
      if is_automaton(name) then
        return setmetatable({}, {__index = function(_, inner) return value(name .. "." .. inner) end})
      end
      return globals[name] or value(name)
    end})
    """

  private let host = Host()
  private let machine: Machine
  private var environment: Machine.Reference?

  init(_ subject: RunSubject) throws(Refusal) {
    machine = Machine(host: host, budget: Budget(instructions: 100_000, memory: 1 << 20))
    for (part, instance) in subject.network.instances.enumerated() {
      let prefix = instance.name.isEmpty ? [] : instance.name + [UInt8(ascii: ".")]
      let model = instance.automaton.model
      host.automata.append(instance.name)
      for (index, variable) in model.variables.enumerated() { host.variables[prefix + variable.name] = (part, index) }
      for (index, state) in model.states.enumerated() { host.states[prefix + state.name] = (part, index) }
    }
    let program = try Conditions.compile(Array(Conditions.scope.utf8), .block)
    let functions: [(String, Host.Function)] = [
      ("has", .has), ("is_automaton", .isAutomaton), ("value", .value), ("active", .active), ("now", .now),
    ]
    do throws(ScriptFault) {
      for (name, function) in functions { try machine.register(Array(name.utf8), function.rawValue) }
      try machine.run(try machine.load(program))
      environment = machine.keep(machine.result(0))
    } catch {
      throw Refusal(String(bytes: error.message))
    }
  }

  /// Evaluates it once, so that a wrong name is refused at once.
  func load(_ source: [UInt8], _ player: Player) throws(Refusal) -> Machine.Chunk {
    let program = try Conditions.compile(source, .expression)
    do throws(ScriptFault) {
      let chunk = try machine.load(program, environment: environment)
      _ = try holds(chunk, player)
      return chunk
    } catch {
      throw Refusal(String(bytes: error.message))
    }
  }

  func holds(_ chunk: Machine.Chunk, _ player: Player) throws(ScriptFault) -> Bool {
    host.engines = player.engines
    try machine.run(chunk)
    return machine.result(0).isTrue
  }

  private static func compile(_ source: [UInt8], _ form: ScriptCompiler.Form) throws(Refusal) -> Program {
    do throws(SyntaxError) {
      return try ScriptCompiler.compile(source, name: Array("condition".utf8), form: form)
    } catch {
      throw Refusal("condition, column \(error.column): \(String(bytes: error.message))")
    }
  }
}

private func unknownText(_ kind: String, _ name: String, _ known: [Name]) -> String {
  let names = known.prefix(40).map { String(bytes: $0) }.joined(separator: ", ")
  return "there is no \(kind) \"\(String(name.prefix(80)))\"; accepted: \(known.isEmpty ? "none" : names)"
}

extension Refusal {
  init(unknown kind: String, _ name: String, _ known: [Name]) { self.init(unknownText(kind, name, known)) }
}

extension String {
  init(bytes: [UInt8]) { self.init(decoding: bytes, as: UTF8.self) }
}

extension RunSubject {
  /// A single automaton has no name here, so any is accepted.
  func part(named name: String) throws(Refusal) -> Int {
    guard isSystem else { return 0 }
    guard let part = network.instances.firstIndex(where: { $0.name.elementsEqual(name.utf8) }) else {
      throw Refusal(unknown: "automaton", name, network.instances.map { $0.name })
    }
    return part
  }

  /// `NAME`, or `ID.NAME` in a system.
  func qualified(_ name: Name, _ part: Int) -> String {
    String(bytes: isSystem ? network.instances[part].name + [UInt8(ascii: ".")] + name : name)
  }
}
