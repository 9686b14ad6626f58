import Automata

extension Lints {
  mutating func checkTransitions() {
    for (index, transition) in automaton.transitions.enumerated() {
      checkOptions(index, transition)
      checkSignals(index, transition)
      checkLevel(index, transition)
      // A finding about an unreachable state covers its transitions.
      guard flow.isReachable[transition.from.index] else { continue }
      switch flow.obstacles[index] {
      case nil, .disabled: break
      case .never(let reason):
        add(
          .deadTransition, .warning, .transition(index), "it is never taken: \(reason)",
          fix: "correct its trigger, or remove it")
      case .shadowed(let other):
        let isSame = automaton.transitions[other].priority == transition.priority
        add(
          .shadowedTransition, .warning, .transition(index),
          "it is never taken: \"\(name(of: .transition(other)))\" is always ready and "
            + (isSame ? "is declared before it" : "has the higher priority \(automaton.transitions[other].priority)"),
          fix: isSame
            ? "declare it before \"\(name(of: .transition(other)))\", or give it a lower priority number"
            : "give it a priority number below \(automaton.transitions[other].priority), or add a condition to the "
              + "other one"
        )
      case .late(let other):
        add(
          .shadowedTransition, .warning, .transition(index),
          "it is never taken: the timer of \"\(name(of: .transition(other)))\" always fires earlier",
          fix: "shorten its delay, or add a condition to the other one")
      case .blocked(let other):
        add(
          .blockedTransition, .warning, .transition(index),
          "it is never taken: while the timer of \"\(name(of: .transition(other)))\" runs, "
            + "transitions of lower priority are not evaluated",
          fix: semantics == .compat
            ? "give it at least the priority of the timer, or use strict semantics"
            : "give it at least the priority of the timer, or remove blocking from the timer")
      }
    }
  }

  // MARK: Options

  private mutating func checkOptions(_ index: Int, _ transition: Transition) {
    var idle: [(key: String, reason: String)] = []
    let isCompat = semantics == .compat
    switch transition.trigger {
    case .immediate, .probabilistic: break
    case .classic(let classic):
      if classic.isRisingEdge, isCompat { idle.append(("on_rising_edge", "compat semantics is level-triggered")) }
    case .event(let event):
      if event.debounce > 0, isCompat { idle.append(("debounce_ms", "compat semantics does not debounce")) }
      if event.requiresAll, event.signals.count == 1 { idle.append(("require_all", "there is only one signal")) }
      for signal in event.signals {
        if signal.isOneShot, isCompat { idle.append(("one_shot", "compat semantics is level-triggered")) }
        if signal.isOneShot, signal.kind != .onThreshold {
          idle.append(("one_shot", "it applies only to on_threshold"))
        }
        if !signal.pattern.isEmpty, signal.kind != .onMatch { idle.append(("pattern", "it applies only to on_match")) }
      }
    case .timed(let timed):
      if timed.repeatCount > 0, timed.mode != .every {
        add(
          .repeatWithoutEvery, .warning, .transition(index), key: "repeat_count",
          "repeat_count has no effect: it applies only to mode every", fix: "use mode every, or remove repeat_count")
      }
      if timed.repeatCount > 1, timed.mode == .every, isCompat {
        idle.append(("repeat_count", "compat semantics supports only 1 and unlimited"))
      }
      if timed.windowEnd > 0, timed.mode != .window { idle.append(("window_end_ms", "it applies only to mode window")) }
      if timed.absoluteTime != 0, timed.mode != .at { idle.append(("absolute_time_ms", "it applies only to mode at")) }
      if timed.mode == .at, timed.delay > 0 { idle.append(("delay_ms", "mode at uses absolute_time_ms")) }
      if timed.jitter > timed.delay, timed.mode != .at {
        idle.append(("jitter_ms", "it exceeds the delay, and negative times count as 0"))
      }
    }
    for (key, reason) in idle {
      add(
        .optionWithoutEffect, key == "jitter_ms" ? .note : .warning, .transition(index), key: key,
        "\(key) has \(key == "jitter_ms" ? "only a partial" : "no") effect: \(reason)",
        fix: key == "jitter_ms" ? "make jitter_ms at most delay_ms" : "remove \(key), or change the mode or trigger")
    }
  }

  // MARK: Levels

  /// A level-triggered self-transition is taken in every tick while its condition holds, so a counter in it counts
  /// ticks.
  private mutating func checkLevel(_ index: Int, _ transition: Transition) {
    guard transition.from == transition.to, flow.isPossible(index) else { return }
    var looksAt: Set<Name> = []
    let fix: String
    switch transition.trigger {
    case .classic(let classic) where !classic.condition.isEmpty && !classic.isRisingEdge:
      fix = "on_rising_edge: true takes it once, when the condition becomes true"
    case .event(let event):
      let levels = event.signals.filter { $0.kind == .onThreshold && !$0.isOneShot }
      guard !levels.isEmpty, !event.requiresAll || levels.count == event.signals.count else { return }
      looksAt.formUnion(levels.map { $0.signal })
      fix = "one_shot: true below threshold takes it once, when the level is crossed"
    default: return
    }
    let own = scripts.scripts(of: .transition(index))
    let around = scripts.scripts(of: .state(transition.from.index)).filter {
      $0.key != "code" && !transition.isInternal
    }
    if case .classic = transition.trigger {
      guard let condition = own.first(where: { $0.key == "condition" }), condition.constant == nil, !condition.isDynamic
      else { return }
      looksAt.formUnion(condition.reads)
    }
    let actions = own.filter { $0.key != "condition" } + around
    let counted = actions.map { $0.writes.intersection($0.reads) }.reduce(into: Set<Name>()) { $0.formUnion($1) }
    // If the scripts change what the condition reads, it is an intended loop.
    guard !counted.isEmpty, actions.allSatisfy({ $0.writes.isDisjoint(with: looksAt) && !$0.isDynamic }) else { return }
    let names = counted.map(ModelText.text).sorted().joined(separator: ", ")
    add(
      .countedLevel, .warning, .transition(index),
      "it is taken in every tick while its condition holds, so \(names) counts ticks", fix: fix)
  }

  // MARK: Signals

  private mutating func checkSignals(_ index: Int, _ transition: Transition) {
    guard case .event(let event) = transition.trigger else { return }
    let names = Set(automaton.variables.map { $0.name })
    for signal in event.signals {
      let text = ModelText.text(signal.signal)
      guard let variable = automaton.variable(named: signal.signal).map({ automaton.variables[$0] }) else {
        let guess = Self.closest(text, names).map { "did you mean \"\($0)\"? Otherwise " } ?? ""
        add(
          .unknownSignal, .warning, .transition(index), key: "event",
          "\"\(text)\" is not a variable: it triggers only when an event of this name is raised",
          fix: guess + "declare \"\(text)\" as input")
        continue
      }
      let expected: String?
      switch (signal.kind, variable.type) {
      case (.onRise, .bool), (.onFall, .bool), (.onChange, _), (.onWrite, _), (.onSilence, _), (.onMatch, .string),
        (.onMatch, .binary):
        expected = nil
      case (.onThreshold, .int32), (.onThreshold, .int64), (.onThreshold, .float32), (.onThreshold, .float64):
        expected = nil
      case (.onRise, _), (.onFall, _): expected = "bool"
      case (.onMatch, _): expected = "string"
      case (.onThreshold, _): expected = "a number"
      }
      if let expected {
        add(
          .signalType, .warning, .transition(index), key: "event",
          "\"\(text)\" is of type \(variable.type.word), but this trigger requires \(expected)",
          fix: "change the type of \"\(text)\", or use on_change and a condition")
      }
    }
  }

  // MARK: Conflicts

  mutating func checkChoices() {
    for state in automaton.states.indices where flow.isReachable[state] {
      for group in flow.outgoing(StateIndex(state)) {
        let possible = group.filter(flow.isPossible)
        if possible.contains(where: flow.isWeighted) { checkWeights(possible) } else { checkTie(state, possible) }
      }
    }
  }

  private mutating func checkWeights(_ group: [Int]) {
    func isComputed(_ index: Int) -> Bool {
      if case .probabilistic(let own) = automaton.transitions[index].trigger { return !own.weightExpression.isEmpty }
      return false
    }
    for index in group where automaton.transitions[index].weight == 0 && !isComputed(index) {
      let others = group.contains { $0 != index && (isComputed($0) || automaton.transitions[$0].weight > 0) }
      add(
        .zeroWeight, .warning, .transition(index), key: "weight",
        others ? "its weight is 0, so any other transition that is ready takes precedence" : "its weight is 0",
        fix: "give it a weight, or remove it")
    }
    if group.count == 1, let index = group.first, automaton.transitions[index].weight != Transition.weightDefault {
      add(
        .weightWithoutEffect, .note, .transition(index), key: "weight",
        "its weight has no effect: no other transition from \"\(stateName(automaton.transitions[index].from))\" "
          + "has its priority",
        fix: "remove the weight, or give the alternatives the same priority")
    }
  }

  private mutating func checkTie(_ state: Int, _ group: [Int]) {
    var tied: [Int] = []
    for (place, index) in group.enumerated() {
      // An unconditional transition declared last is the usual default branch.
      let others = group.enumerated().filter { $0.offset != place }.map { $0.element }
      if others.contains(where: { Overlap.mayCoincide(automaton, index, $0, flow) }) { tied.append(index) }
    }
    guard let first = tied.first else { return }
    let names = tied.map { "\"\(name(of: .transition($0)))\"" }.joined(separator: ", ")
    add(
      .ambiguousTie, semantics == .compat ? .warning : .note, .transition(first),
      "\(names) from \"\(name(of: .state(state)))\" have the same priority and may be ready in the same tick: "
        + "the one declared first is taken",
      fix: "give them different priorities, or weights")
  }
}
