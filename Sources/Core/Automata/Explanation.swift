import Script

/// Why a transition was taken in a tick, or was not.
public struct Verdict: Sendable {
  public enum Reason: Sendable, Equatable {
    case taken
    case disabled
    case notRunning
    case sourceInactive
    /// None of its signals has triggered or, with `require_all`, not all have.
    case notTriggered
    /// Its signals must stay as they are for so many milliseconds more.
    case debouncing(left: Int64)
    /// Its timer is due in so many milliseconds.
    case waiting(left: Int64)
    /// Its timer does not become due again while its state stays active.
    case expired
    case conditionFalse
    /// Its condition holds, but was not false before.
    case noEdge
    case failed(message: [UInt8])
    /// It could have been taken, but another transition of its state has a higher priority.
    case outranked(by: Int)
    /// Another transition of the same priority is declared earlier, or this one is a timeout.
    case preceded(by: Int)
    /// Another transition of the same priority was drawn.
    case notDrawn(by: Int)
    /// A transition of a nested state or of another region was taken instead.
    case displaced(by: Int)
    /// A timer of higher priority blocks it.
    case blocked(by: Int)
    /// The transition that kept it from being evaluated has itself lost to one of another region.
    case passedOver
  }

  public var reason: Reason
  /// The signals of its trigger, and the variables and globals that its condition names, as the tick saw them.
  public var reads: [(name: Name, value: AutomatonValue)] = []
}

extension AutomatonRun {
  /// The verdict of the next tick on each transition. The run cannot be continued afterwards, so use a copy.
  public func explainNextTick(at moment: Int64?) throws(EngineError) -> [Verdict] {
    let next = max(time, moment ?? time &+ options.tickLength)
    let clock = injector.clock(next)
    while let message = messages.next(until: next) { try engine.setInput(message.input, message.value, at: clock) }
    return try engine.explainTick(at: clock)
  }
}

extension NetworkRun {
  /// Like `AutomatonRun.explainNextTick`, for each automaton.
  public func explainNextTick() throws(EngineError) -> [[Verdict]] {
    let next = time &+ options.tickLength
    let clock = injector.clock(next)
    while let message = messages.next(until: next &- 1) {
      try engines[message.target].setInput(message.input, message.value, at: clock)
    }
    var verdicts: [[Verdict]] = []
    for engine in engines { verdicts.append(try engine.explainTick(at: clock)) }
    return verdicts
  }

  /// The hash in the last line of the trace if the run ended now.
  public var hash: [UInt8] {
    var ended = trace
    for index in engines.indices {
      ended.begin("standing", network.instances[index].name, tickCount, time)
      ended.standing(engines[index])
      ended.end()
    }
    return ended.digest
  }
}

extension Engine {
  /// Takes the tick to see which transitions win, goes back, and evaluates those of all active states.
  fileprivate func explainTick(at time: Int64) throws(EngineError) -> [Verdict] {
    var verdicts: [Verdict] = []
    for index in automaton.transitions.indices {
      let isEnabled = automaton.transitions[index].isEnabled
      verdicts.append(Verdict(reason: !isEnabled ? .disabled : execution == .running ? .sourceInactive : .notRunning))
    }
    guard execution == .running else { return verdicts }
    let before = try snapshot()
    forgetEvents()
    tick(at: time)
    var taken: [Int] = []
    for case .transition(let index, _, _) in events { taken.append(index) }
    try restore(before)
    advance(to: time)
    tickCount &+= 1
    watchInputs()
    for state in automaton.states.indices where activity[state].isActive && automaton.states[state].parent < 0 {
      explain(state, taken, &verdicts)
    }
    return verdicts
  }

  /// In the order of a tick, so that conditions with side effects or random numbers give the same results.
  private func explain(_ state: Int, _ taken: [Int], _ verdicts: inout [Verdict]) {
    for place in automaton.states[state].children.range where activity[Int(automaton.lists[place])].isActive {
      explain(Int(automaton.lists[place]), taken, &verdicts)
    }
    for place in automaton.states[state].outgoing.range {
      let index = Int(automaton.lists[place])
      let reads = reads(of: index)
      let obstacle = obstacle(of: index)
      verdicts[index] = Verdict(
        reason: taken.contains(index) ? .taken : obstacle ?? rival(of: index, taken), reads: reads)
    }
  }

  /// - Returns: `nil` if the transition can be taken.
  private func obstacle(of index: Int) -> Verdict.Reason? {
    let transition = automaton.transitions[index]
    if transition.isTimed, !isDue(index, transition) {
      let deadline = timers[index].deadline
      return isWaiting(index, transition) && deadline != .max ? .waiting(left: max(0, deadline &- now)) : .expired
    }
    if transition.kind == .event, !hasTriggered(index, transition) {
      guard transition.debounce > 0, let since = memories[index].triggeredAt else { return .notTriggered }
      return .debouncing(left: since &+ transition.debounce &- now)
    }
    forgetEvents()
    guard condition(transition) else {
      for case .error(let error) in events { return .failed(message: error.fault.message) }
      return .conditionFalse
    }
    return transition.isRisingEdge && isStrict && memories[index].level != false ? .noEdge : nil
  }

  /// What kept a transition from being taken although it could have been.
  private func rival(of index: Int, _ taken: [Int]) -> Verdict.Reason {
    let own = automaton.transitions[index]
    for other in taken where automaton.transitions[other].from == own.from {
      let winner = automaton.transitions[other]
      if winner.priority < own.priority { return .outranked(by: other) }
      let isDrawn = (own.isWeighted || winner.isWeighted || other > index) && own.isTimeout == winner.isTimeout
      return isDrawn ? .notDrawn(by: other) : .preceded(by: other)
    }
    for place in automaton.states[Int(own.from)].timers.range {
      let other = Int(automaton.lists[place])
      let timer = automaton.transitions[other]
      guard timer.priority < own.priority else { continue }
      if !isStrict || (timer.timer.isBlocking && isWaiting(other, timer)) { return .blocked(by: other) }
    }
    let inner = taken.first { isInside(Int(automaton.transitions[$0].from), own.from) }
    let leaving = taken.first { !isInternal(Int32($0)) && isInside(Int(own.from), automaton.transitions[$0].domain) }
    return (inner ?? leaving ?? taken.first).map { .displaced(by: $0) } ?? .passedOver
  }

  private func reads(of index: Int) -> [(name: Name, value: AutomatonValue)] {
    let transition = model.transitions[index]
    var names: [Name] = []
    var condition: Name = []
    switch transition.trigger {
    case .classic(let classic): condition = classic.condition
    case .timed(let timed): condition = timed.condition
    case .event(let event):
      names = event.signals.map { $0.signal }
      condition = event.condition
    case .probabilistic(let probabilistic): condition = probabilistic.weightExpression
    case .immediate: break
    }
    for word in (condition.isEmpty ? transition.file : condition).split(whereSeparator: {
      ($0 | 0x20) &- 97 >= 26 && $0 != 95 && $0 &- 48 >= 10
    }) {
      names.append(Name(word))
    }
    var reads: [(name: Name, value: AutomatonValue)] = []
    for name in names where !reads.contains(where: { $0.name == name }) {
      guard let value = automaton.variable(named: name).map({ ownValue($0) }) ?? scripts?.global(name) else { continue }
      reads.append((name, value))
    }
    return reads
  }
}
