/// What two versions of an automaton have in common. It depends on the models alone, so it can be shown before an edit.
public struct Migration: Sendable {
  /// For each state, transition and variable of the new version, its index in the old one; `nil` if it is new.
  public let states: [Int?]
  public let transitions: [Int?]
  public let variables: [Int?]

  public init(from old: Automaton, to new: Automaton) {
    let states = new.states.map { old.state(named: $0.name)?.index }
    self.states = states
    variables = new.variables.map { variable in
      old.variables.firstIndex {
        $0.name == variable.name && $0.direction == variable.direction && Migration.widens($0.type, to: variable.type)
      }
    }
    transitions = new.transitions.map { transition in
      let siblings = old.transitions.indices.filter {
        old.transitions[$0].isEnabled && old.transitions[$0].from.index == states[transition.from.index]
      }
      // A renamed transition is recognized by its trigger.
      return siblings.first { old.transitions[$0].name == transition.name }
        ?? siblings.first { old.transitions[$0].trigger == transition.trigger }
    }
  }

  /// Whether every value of one type is a value of the other.
  public static func widens(_ old: ValueType, to new: ValueType) -> Bool {
    old == new || (old == .int32 && new == .int64) || ((old == .int32 || old == .float32) && new == .float64)
  }
}

extension Trigger {
  /// The trigger without its additional condition, which has no part in timers, edges and debounces.
  public var unconditional: Trigger {
    switch self {
    case .timed(var timed):
      timed.condition = []
      return .timed(timed)
    case .event(var event):
      event.condition = []
      return .event(event)
    default: return self
    }
  }
}

extension AutomatonRun {
  /// Continues another run with a changed automaton, by the rules in docs/reference/automata-node.md, "Edits".
  ///
  /// The trace does not show the edit: it is meant to begin anew with a snapshot. Outputs therefore still have their old
  /// values, and the caller applies `commands` to the new trace.
  ///
  /// - Parameter other: is used up, since its states that no longer exist are exited.
  /// - Returns: `nil` if the run cannot continue: it has ended by itself or by an error, or its scripts have stored
  ///   something that cannot be copied, or fail during the edit.
  public static func migrating(
    _ other: AutomatonRun, to automaton: CompiledAutomaton, options: RunOptions
  ) -> (run: AutomatonRun, commands: [RunCommand])? {
    let run = AutomatonRun(automaton, options: options)
    guard let commands = run.engine.migrate(from: other.engine) else { return nil }
    run.tickCount = other.tickCount
    run.time = other.time
    run.trace = other.trace
    return (run, commands)
  }
}

extension Engine {
  /// The commands that put outputs without a safe value back to their defaults. Hosts apply them when an error has
  /// stopped the automaton, so that no device stays switched on.
  public var switchingOff: [RunCommand] {
    automaton.variables.enumerated().compactMap { index, variable in
      variable.direction == .output && variable.safe == nil && !variable.initial.isSame(value(index))
        ? .set(variable: index, variable.initial) : nil
    }
  }
}
