import Script

extension Engine {
  /// Takes over the state of an engine that runs another version; see `AutomatonRun.migrating`.
  func migrate(from old: Engine) -> [RunCommand]? {
    let isOn = old.execution == .running || old.execution == .paused
    guard isOn || (old.execution == .stopped && old.activeLeaves.isEmpty) else { return nil }
    let migration = Migration(from: old.model, to: model)
    advance(to: old.now)
    scripts?.loadFiles(self)
    guard copyGlobals(of: old) else { return nil }
    var before: [AutomatonValue] = []
    for index in automaton.variables.indices {
      let kept = migration.variables[index].flatMap { old.value($0).converted(to: automaton.variables[index].type) }
      before.append(kept ?? automaton.variables[index].initial)
    }
    let active = isOn ? configuration(after: old, migration) : []
    old.exitStates(except: active.compactMap { migration.states[$0] })
    // The scripts of these exits may have changed globals.
    _ = copyGlobals(of: old)
    copyCounters(of: old)
    copyVariables(of: old, migration)
    copyHistory(of: old, migration)
    carryWatchdog(from: old)
    var entered: [Int] = []
    for state in active {
      activity[state].isActive = true
      if let earlier = migration.states[state], old.activity[earlier].isActive {
        activity[state].enteredAt = old.activity[earlier].enteredAt
        activity[state].enteredInTick = old.activity[earlier].enteredInTick
        continueTransitions(of: state, old, migration)
      } else {
        activity[state].enteredAt = now
        activity[state].enteredInTick = tickCount
        armTimers(of: state, at: now)
        entered.append(state)
      }
    }
    collectLeaves()
    forgetFailures()
    for state in entered { run(automaton.states[state].onEnter) }
    // An error here must show in a trace, as it does when the automaton starts again.
    if hasUnhandledError { return nil }
    _ = takeEvents()
    return takeOutputChanges(since: before)
  }

  // MARK: States

  /// The states that are active after the edit, parents first: those that were active, and what they need around and
  /// inside them.
  private func configuration(after old: Engine, _ migration: Migration) -> [Int] {
    // 2: it is or contains a former leaf; 1: another state that was active.
    var claims = [Int](repeating: 0, count: automaton.states.count)
    for state in claims.indices.reversed() {
      if let earlier = migration.states[state], old.activity[earlier].isActive {
        claims[state] = max(claims[state], old.activeLeaves.contains(Int32(earlier)) ? 2 : 1)
      }
      let parent = Int(automaton.states[state].parent)
      if parent >= 0 { claims[parent] = max(claims[parent], claims[state]) }
    }
    func child(of parent: Int32, default initial: Int) -> Int {
      var best = initial
      for state in claims.indices where automaton.states[state].parent == parent && claims[state] > claims[best] {
        best = state
      }
      return best
    }
    var isActive = [Bool](repeating: false, count: claims.count)
    isActive[child(of: -1, default: automaton.initialState.index)] = true
    for state in claims.indices where isActive[state] && !automaton.states[state].children.isEmpty {
      let compiled = automaton.states[state]
      if compiled.isParallel {
        for place in compiled.children.range { isActive[Int(automaton.lists[place])] = true }
      } else {
        isActive[child(of: Int32(state), default: Int(compiled.initialChild))] = true
      }
    }
    return claims.indices.filter { isActive[$0] }
  }

  /// Runs the exit scripts of the other active states, innermost first.
  private func exitStates(except kept: [Int]) {
    advance(to: now)
    for state in activity.indices.reversed() where activity[state].isActive && !kept.contains(state) {
      run(automaton.states[state].onExit)
    }
    _ = takeEvents()
  }

  private func copyHistory(of old: Engine, _ migration: Migration) {
    for state in activity.indices {
      let parent = Int(automaton.states[state].parent)
      guard parent >= 0, let earlier = migration.states[state], let earlierParent = migration.states[parent] else {
        continue
      }
      if old.activity[earlierParent].lastChild == Int32(earlier) { activity[parent].lastChild = Int32(state) }
    }
  }

  // MARK: Timers, edges and debounces

  private func continueTransitions(of state: Int, _ old: Engine, _ migration: Migration) {
    let entry = activity[state].enteredAt
    // Resuming shifts timers by the whole pause.
    let moment = execution == .paused ? max(pausedAt, entry) : now
    armTimers(of: state, at: moment)
    for place in automaton.states[state].outgoing.range {
      let index = Int(automaton.lists[place])
      let earlier = migration.transitions[index]
      if let earlier, old.automaton.semantics == automaton.semantics,
        schedule(of: index) == nil || old.model.site == model.site,
        old.model.transitions[earlier].trigger.unconditional == model.transitions[index].trigger.unconditional
      {
        copyTransition(earlier, of: old, to: index)
        continue
      }
      let transition = automaton.transitions[index]
      guard transition.isTimed, timers[index].deadline != .max else { continue }
      var begin = moment
      let mode = transition.timer.mode
      if mode == .after || mode == .timeout || mode == .window { begin = entry }
      if mode == .every, let earlier, old.automaton.transitions[earlier].isTimed,
        old.automaton.transitions[earlier].timer.mode == .every, old.timers[earlier].base != .max
      {
        begin = old.timers[earlier].base &- old.automaton.transitions[earlier].timer.delay
        timers[index].firedCount = old.timers[earlier].firedCount
      }
      timers[index].base &-= moment &- begin
      timers[index].deadline &-= moment &- begin
    }
  }

  private func copyTransition(_ earlier: Int, of old: Engine, to index: Int) {
    if !timers.isEmpty, !old.timers.isEmpty { timers[index] = old.timers[earlier] }
    if !memories.isEmpty, !old.memories.isEmpty { memories[index] = old.memories[earlier] }
    guard !signalTimes.isEmpty, !old.signalTimes.isEmpty else { return }
    for (place, other) in zip(
      automaton.transitions[index].signals.range, old.automaton.transitions[earlier].signals.range)
    {
      signalTimes[place] = old.signalTimes[other]
    }
  }

  // MARK: Values

  private func copyCounters(of old: Engine) {
    execution = old.execution
    (tickCount, transitionCount, errorCount) = (old.tickCount, old.transitionCount, old.errorCount)
    (pausedAt, tickedAt) = (old.pausedAt, old.tickedAt)
    if options.seed == old.options.seed {
      (choiceStream, jitterStream, scriptStream) = (old.choiceStream, old.jitterStream, old.scriptStream)
    }
    for place in old.raised.indices {
      let signal = automaton.firstSignal(waitingFor: old.automaton.event(old.raised[place]))
      if signal >= 0 { raised.append(signal) }
    }
    for place in old.waitingEvents.indices {
      let signal = automaton.firstSignal(waitingFor: old.automaton.event(old.waitingEvents[place]))
      if signal >= 0 { waitingEvents.append(signal) }
    }
  }

  /// Changes that no tick has seen yet stay pending; nothing else counts as changed.
  private func copyVariables(of old: Engine, _ migration: Migration) {
    for (index, variable) in automaton.variables.enumerated() {
      guard let earlier = migration.variables[index] else {
        variables.entries[index].changedAt = now
        continue
      }
      var entry = old.variables.entries[earlier]
      if variable.direction == .internal, entry.value.isSame(old.automaton.variables[earlier].initial) {
        entry.value = variable.initial
      }
      entry.value = entry.value.converted(to: variable.type) ?? variable.initial
      entry.previous = entry.previous.converted(to: variable.type) ?? variable.initial
      variables.entries[index] = entry
      if entry.flags != 0 { variables.hasChanges = true }
    }
    scripts?.markAllStale()
  }

  /// Sets outputs back to their values before the edit.
  ///
  /// - Returns: the commands that change them again.
  private func takeOutputChanges(since before: [AutomatonValue]) -> [RunCommand] {
    var commands: [RunCommand] = []
    for (index, variable) in automaton.variables.enumerated()
    where variable.direction == .output && cover(index) == nil && !value(index).isSame(before[index]) {
      commands.append(.set(variable: index, value(index)))
      variables.entries[index].value = before[index]
      scripts?.markStale(index)
    }
    return commands
  }
}
