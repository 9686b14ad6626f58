import Automata

extension AutomatonRun {
  /// Returns the index that a variable has now, which differs from `input.variable` after some edits.
  private func index(of input: HostedSpec.Input) throws(EngineError) -> Int {
    if input.name.isEmpty { return input.variable }
    guard let index = engine.automaton.variable(named: input.name) else { throw .unknownVariable }
    return index
  }

  /// Throws if an edit has removed one of the variables, or changed its type, since the inputs were parsed.
  func checkStillFit(_ inputs: [HostedSpec.Input]) throws(HostError) {
    for input in inputs where !input.name.isEmpty {
      guard let index = engine.automaton.variable(named: input.name),
        input.value.converted(to: engine.automaton.variables[index].type) != nil
      else { throw .refused("an edit has just changed \(String(decoding: input.name, as: UTF8.self))") }
    }
  }

  func set(_ input: HostedSpec.Input) throws(EngineError) {
    try apply(.set(variable: index(of: input), input.value))
  }

  /// Sets an input from a message, after the automaton has seen the previous value of that input.
  ///
  /// - Parameter isNews: `false` for a value that may be old, such as a retained message.
  /// - Parameter mayTick: whether extra ticks may be executed, so that the automaton sees the previous value.
  func receive(_ input: HostedSpec.Input, isNews: Bool, mayTick: Bool) throws(EngineError) {
    let variable = try index(of: input)
    let current = engine.value(variable)
    if !isNews, input.value.converted(to: current.type)?.isSame(current) == true { return }
    // The extra ticks have the time of the last regular one.
    for _ in 0..<Engine.ticksPerEventMax where mayTick && engine.isUnread(variable) { tick(at: time) }
    // A level that has changed in the meantime must be followed, but an old press of a button must not be repeated.
    let isEvent = isNews || !engine.automaton.hearsWrites(to: variable)
    try apply(isEvent ? .set(variable: variable, input.value) : .keep(variable: variable, input.value))
  }
}
