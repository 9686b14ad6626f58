import Automata

extension HostedSpec {
  /// Returns the options of a run of this specification on a node.
  ///
  /// - Parameter epoch: the wall-clock time at which the run's clock is 0, in milliseconds since 1970.
  func runOptions(epoch: Int64) -> RunOptions {
    var options = options
    options.clock = .real
    options.epoch = epoch
    return options
  }

  /// Returns the commands that set the declared inputs. It leaves out an input that `previous` declared with the same
  /// value, because that declaration has already taken effect.
  func commandsSettingInputs(after previous: HostedSpec?) -> [RunCommand] {
    var previousValues: [Name: AutomatonValue] = [:]
    if let previous {
      for input in previous.inputs { previousValues[previous.automaton.variables[input.variable].name] = input.value }
    }
    return inputs.compactMap { input in
      let name = automaton.variables[input.variable].name
      if let value = previousValues[name], value.isSame(input.value) { return nil }
      return .set(variable: input.variable, input.value)
    }
  }

  /// Returns the commands that give a new run the values of an earlier one, as far as `onChange` allows.
  ///
  /// - Parameter wasStopped: whether the specification of the earlier run had `isStopped`.
  func commandsCarryingValues(from earlier: Engine, wasStopped: Bool) -> [RunCommand] {
    let model = automaton.model
    let migration = Migration(from: earlier.model, to: model)
    var commands: [RunCommand] = []
    for (index, variable) in model.variables.enumerated() {
      guard let earlierIndex = migration.variables[index] else { continue }
      if onChange == .reset, variable.direction == .internal { continue }
      // Safe values only cover the outputs while the automaton is stopped, and must not outlast that.
      let isCovered = variable.safe != nil && (isStopped || wasStopped)
      let earlierValue = isCovered ? earlier.ownValue(earlierIndex) : earlier.value(earlierIndex)
      guard let value = earlierValue.converted(to: variable.type), !value.isSame(variable.initial) else { continue }
      // `keep` does not count as a change, so a button does not seem to be pressed again.
      commands.append(.keep(variable: index, value))
      // Listeners must hear of an output that goes back to its default.
      if onChange == .reset, variable.direction == .output { commands.append(.set(variable: index, variable.initial)) }
    }
    return commands
  }
}
