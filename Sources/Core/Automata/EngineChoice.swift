import Script

/// The state that an engine keeps for a transition between ticks.
struct TransitionMemory: Equatable {
  /// For rising edges: the last value of the condition; `nil` before the first evaluation.
  var level: Bool?
  /// For one-shot thresholds: a bit for each signal that was beyond its threshold at the last evaluation.
  var beyond: UInt64 = 0
  /// For debounces: when the signals last triggered, while the debounce time is running.
  var triggeredAt: Int64?
}

extension CompiledAutomaton {
  /// The first signal that waits for an event without a variable; -1 for none.
  func firstSignal(waitingFor name: Name) -> Int32 {
    for index in signals.indices where signals[index].variable < 0 && names[Int(signals[index].name)] == name {
      return Int32(index)
    }
    return -1
  }

  /// The name of the event that a signal waits for.
  func event(_ signal: Int32) -> Name { names[Int(signals[Int(signal)].name)] }

  var hasTimers: Bool {
    for index in transitions.indices where transitions[index].isTimed { return true }
    return false
  }

  /// Whether any transition debounces several signals.
  var debouncesSeveral: Bool {
    guard semantics == .strict else { return false }
    for index in transitions.indices where transitions[index].debouncesSeveral { return true }
    return false
  }

  var needsMemories: Bool {
    for index in transitions.indices where transitions[index].isRisingEdge || transitions[index].debounce > 0 {
      return true
    }
    for index in signals.indices where signals[index].isOneShot { return true }
    return false
  }
}

extension Engine {
  /// The transition to take from a state, -1 for none.
  ///
  /// Transitions are evaluated in groups of equal priority, lowest number first, and within a group in order of
  /// declaration.
  func choose(in state: Int) -> Int32 {
    let outgoing = automaton.states[state].outgoing.range
    var start = outgoing.lowerBound
    while start < outgoing.upperBound {
      let priority = priority(at: start)
      var end = start + 1
      while end < outgoing.upperBound, self.priority(at: end) == priority { end += 1 }
      let transition = chooseInGroup(start, end)
      if transition >= 0 { return transition }
      if isBlocked(start, end) { return -1 }
      start = end
    }
    return -1
  }

  private func priority(at place: Int) -> UInt8 { automaton.transitions[Int(automaton.lists[place])].priority }

  /// `start` and `end` are indexes into `CompiledAutomaton.lists`.
  private func chooseInGroup(_ start: Int, _ end: Int) -> Int32 {
    let first = automaton.lists[start]
    if end == start + 1 { return isEnabled(first) ? first : -1 }
    candidates.removeAll()
    var hasWeights = false
    var hasTimeouts = false
    for place in start..<end {
      let transition = automaton.transitions[Int(automaton.lists[place])]
      if transition.isWeighted { hasWeights = true }
      if transition.isTimeout { hasTimeouts = true }
    }
    // Without weights and timeouts, the first transition that may be taken wins.
    let firstDecides = isStrict && !hasWeights && !hasTimeouts
    for place in start..<end {
      let transition = automaton.lists[place]
      guard isEnabled(transition) else { continue }
      if firstDecides { return transition }
      candidates.append(transition)
    }
    if hasTimeouts { dropTimeouts() }
    guard !candidates.isEmpty else { return -1 }
    if candidates.count > 1, hasWeights, hasWeightedCandidate { return chooseByWeight() }
    return candidates[0]
  }

  /// Removes timeouts if another transition of the same priority may be taken.
  private func dropTimeouts() {
    let automaton = automaton
    for place in candidates.indices where !automaton.transitions[Int(candidates[place])].isTimeout {
      candidates.removeAll { automaton.transitions[Int($0)].isTimeout }
      return
    }
  }

  private var hasWeightedCandidate: Bool {
    for place in candidates.indices where automaton.transitions[Int(candidates[place])].isWeighted { return true }
    return false
  }

  /// Whether a running timer of a group blocks transitions of lower priority: any timer in compat, timers marked as
  /// blocking in strict.
  private func isBlocked(_ start: Int, _ end: Int) -> Bool {
    for place in start..<end {
      let transition = automaton.transitions[Int(automaton.lists[place])]
      guard transition.isTimed else { continue }
      if !isStrict { return true }
      if transition.timer.isBlocking && isWaiting(Int(automaton.lists[place]), transition) { return true }
    }
    return false
  }

  /// Roulette-wheel selection: weights are added up in order; the first sum above a random fraction of the total wins.
  private func chooseByWeight() -> Int32 {
    var weights = PositionList()
    var total: UInt64 = 0
    for place in candidates.indices {
      let weight = weight(of: candidates[place])
      weights.append(Int32(bitPattern: weight))
      total &+= UInt64(weight)
    }
    guard total > 0 else { return candidates[0] }
    let share = choiceStream.nextFraction() * Double(total)
    var sum: UInt64 = 0
    for place in weights.indices {
      sum &+= UInt64(UInt32(bitPattern: weights[place]))
      if Double(sum) > share { return candidates[place] }
    }
    return candidates[candidates.count - 1]
  }

  private func weight(of transition: Int32) -> UInt32 {
    let compiled = automaton.transitions[Int(transition)]
    guard compiled.weightExpression >= 0 else { return compiled.weight }
    guard let number = scripts?.number(compiled.weightExpression, self) else { return compiled.weight }
    let scaled = number * 100
    let dynamic =
      scaled >= Double(Transition.dynamicWeightMax) ? Transition.dynamicWeightMax : scaled > 0 ? UInt32(scaled) : 0
    return isStrict ? max(dynamic, compiled.weightMin) : dynamic
  }

  // MARK: Enabled

  func isEnabled(_ index: Int32) -> Bool {
    let transition = automaton.transitions[Int(index)]
    switch transition.kind {
    case .immediate, .probabilistic: return true
    case .classic:
      let holds = condition(transition)
      guard transition.isRisingEdge, isStrict else { return holds }
      let before = memories[Int(index)]
      memories[Int(index)].level = holds
      guard holds && before.level == false else { return false }
      offer(index, before)
      return true
    case .timed:
      guard isDue(Int(index), transition) else { return false }
      if condition(transition) { return true }
      // A calendar timer does not wait for its condition, but for its next time.
      if schedule(of: Int(index)) != nil { armCalendar(Int(index), after: now) }
      return false
    case .event:
      guard !memories.isEmpty else { return hasTriggered(Int(index), transition) && condition(transition) }
      let before = memories[Int(index)]
      guard hasTriggered(Int(index), transition) && condition(transition) else { return false }
      if before != memories[Int(index)] { offer(index, before) }
      return true
    }
  }

  private func offer(_ transition: Int32, _ before: TransitionMemory) {
    offered.append(transition)
    offeredMemories[Int(transition)] = before
  }

  /// Restores the memory of transitions that could have been taken but were not, so that their edges, thresholds and
  /// debounces are not consumed.
  ///
  /// - Parameter taken: the transition that is taken; default is all chosen ones.
  func keepMemories(except taken: Int32? = nil) {
    for place in offered.indices {
      let transition = offered[place]
      guard taken.map({ $0 != transition }) ?? !chosen.contains(transition) else { continue }
      memories[Int(transition)] = offeredMemories[Int(transition)]
    }
    offered.removeAll()
  }

  func condition(_ transition: CompiledTransition) -> Bool {
    guard transition.condition >= 0, let scripts else { return true }
    return scripts.condition(transition.condition, self)
  }

  // MARK: Events

  func hasTriggered(_ index: Int, _ transition: CompiledTransition) -> Bool {
    guard transition.debounce > 0, isStrict else { return isTriggered(index, transition) }
    // A change restarts the debounce time; when it has elapsed, the signals must still satisfy the trigger.
    if transition.debouncesSeveral && !transition.requiresAll && !signalTimes.isEmpty {
      noteEachSignal(index, transition)
    } else if hasChangedSignal(index, transition) {
      let isPending = memories[index].triggeredAt != nil
      memories[index].triggeredAt = isTriggered(index, transition, isPending: isPending) ? now : nil
    } else if memories[index].triggeredAt == nil, isTriggered(index, transition) {
      memories[index].triggeredAt = now
    }
    guard let since = memories[index].triggeredAt, now &- since >= transition.debounce else { return false }
    memories[index].triggeredAt = nil
    return true
  }

  /// Debounces each signal separately, so that a change of one signal does not cancel another that has triggered.
  /// Signals that trigger on every change share one debounce time and must all be stable.
  private func noteEachSignal(_ index: Int, _ transition: CompiledTransition) {
    let isWaiting = memories[index].triggeredAt != nil
    var isRestless = false
    for place in transition.signals.range {
      let noted = isWaiting && signalTimes[place] != .max ? signalTimes[place] : nil
      if !isWaiting { signalTimes[place] = .max }
      guard hasChanged(place, since: noted) || noted == nil else { continue }
      let hasTriggered = isTriggered(place, index, transition, noted != nil)
      signalTimes[place] = hasTriggered ? now : .max
      if hasTriggered, automaton.signals[place].isAnyChange { isRestless = true }
    }
    var earliest = Int64.max
    for place in transition.signals.range {
      if isRestless, signalTimes[place] != .max, automaton.signals[place].isAnyChange { signalTimes[place] = now }
      earliest = min(earliest, signalTimes[place])
    }
    memories[index].triggeredAt = earliest == .max ? nil : earliest
  }

  /// Whether a debounced signal has changed since the last evaluation.
  private func hasChangedSignal(_ index: Int, _ transition: CompiledTransition) -> Bool {
    for place in transition.signals.range where hasChanged(place, since: memories[index].triggeredAt) { return true }
    return false
  }

  /// A pending change that was already noted, but kept because ticks took other transitions, does not count again.
  private func hasChanged(_ place: Int, since noted: Int64?) -> Bool {
    let signal = automaton.signals[place]
    let variable = Int(signal.variable)
    if variable < 0 {
      let event = automaton.names[Int(signal.name)]
      return holds(raised, event) || (noted == nil && holds(waitingEvents, event))
    }
    if variables.isChanged(variable) { return true }
    return variables.isPending(variable) && noted.map({ variables.entries[variable].changedAt >= $0 }) ?? true
  }

  /// - Parameter isPending: whether the debounce time is already running; then a one-shot threshold checks the level,
  ///   not the crossing.
  private func isTriggered(_ index: Int, _ transition: CompiledTransition, isPending: Bool = false) -> Bool {
    if transition.requiresAll {
      // Evaluates all signals, so that the levels of one-shot thresholds are recorded.
      var areAll = true
      for place in transition.signals.range where !isTriggered(place, index, transition, isPending) { areAll = false }
      return areAll
    }
    var isAny = false
    for place in transition.signals.range where isTriggered(place, index, transition, isPending) { isAny = true }
    return isAny
  }

  private func isTriggered(
    _ place: Int, _ index: Int, _ transition: CompiledTransition, _ isPending: Bool
  ) -> Bool {
    let signal = automaton.signals[place]
    guard signal.variable >= 0 else { return isRaised(signal) }
    let variable = Int(signal.variable)
    let isChanged = variables.isPending(variable)
    switch signal.kind {
    case .onChange, .onWrite, .onSilence: return isChanged
    case .onRise:
      return isChanged && variables.entries[variable].previous == .bool(false)
        && variables.entries[variable].value == .bool(true)
    case .onFall:
      return isChanged && variables.entries[variable].previous == .bool(true)
        && variables.entries[variable].value == .bool(false)
    case .onThreshold: return isBeyond(place, index, transition, isChanged, isPending)
    case .onMatch:
      guard isChanged, case .string(let text) = variables.entries[variable].value else { return false }
      let pattern = automaton.names[Int(signal.pattern)]
      return isStrict ? Wildcard.matches(text, pattern) : text == pattern
    }
  }

  private func isRaised(_ signal: CompiledSignal) -> Bool {
    if raised.isEmpty && waitingEvents.isEmpty { return false }
    let event = automaton.names[Int(signal.name)]
    return holds(raised, event) || holds(waitingEvents, event)
  }

  @inline(never) private func holds(_ events: borrowing PositionList, _ event: Name) -> Bool {
    for place in events.indices where automaton.event(events[place]) == event { return true }
    return false
  }

  /// Consumes the changes and events that a taken transition waited for.
  func useUp(_ signals: Slice) {
    for place in signals.range {
      let signal = automaton.signals[place]
      if signal.variable >= 0 {
        variables.useUp(Int(signal.variable))
      } else if isRaised(signal) {
        let automaton = automaton
        let event = automaton.names[Int(signal.name)]
        raised.removeAll { automaton.event($0) == event }
        waitingEvents.removeAll { automaton.event($0) == event }
      }
    }
  }

  /// At the end of a tick, keeps events for the next one if transitions were taken but none of them waited for the
  /// events.
  func endEvents(_ hasFired: Bool) {
    if hasFired && isStrict {
      for place in raised.indices where !waitingEvents.contains(raised[place]) { waitingEvents.append(raised[place]) }
    } else {
      waitingEvents.removeAll()
    }
    raised.removeAll()
  }

  private func isBeyond(
    _ place: Int, _ index: Int, _ transition: CompiledTransition, _ isChanged: Bool, _ isPending: Bool
  ) -> Bool {
    let signal = automaton.signals[place]
    guard let value = variables.entries[Int(signal.variable)].value.asDouble else { return false }
    let holds: Bool
    switch signal.comparison {
    case .equal: holds = value == signal.threshold
    case .notEqual: holds = value != signal.threshold
    case .less: holds = value < signal.threshold
    case .lessOrEqual: holds = value <= signal.threshold
    case .greater: holds = value > signal.threshold
    case .greaterOrEqual: holds = value >= signal.threshold
    }
    if signal.isOneShot && isStrict {
      let bit: UInt64 = 1 << UInt64((place - transition.signals.range.lowerBound) & 63)
      defer { memories[index].beyond = holds ? memories[index].beyond | bit : memories[index].beyond & ~bit }
      return holds && (isPending || memories[index].beyond & bit == 0)
    }
    guard holds else { return false }
    // While several signals are debounced, a report of one does not cancel the others.
    return isPending && transition.requiresAll && !signalTimes.isEmpty || isChanged
      || tickCount == activity[Int(transition.from)].enteredInTick &+ 1
  }
}

/// Wildcard patterns that match whole texts: `*` matches any bytes, `?` exactly one.
enum Wildcard {
  static func matches(_ text: [UInt8], _ pattern: [UInt8]) -> Bool {
    var position = 0
    var place = 0
    var star = -1
    var restart = 0
    while position < text.count {
      if place < pattern.count, pattern[place] == UInt8(ascii: "*") {
        star = place
        restart = position
        place += 1
      } else if place < pattern.count, pattern[place] == UInt8(ascii: "?") || pattern[place] == text[position] {
        place += 1
        position += 1
      } else if star >= 0 {
        restart += 1
        position = restart
        place = star + 1
      } else {
        return false
      }
    }
    while place < pattern.count, pattern[place] == UInt8(ascii: "*") { place += 1 }
    return place == pattern.count
  }
}
