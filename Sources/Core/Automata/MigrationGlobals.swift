import Script

extension Engine {
  /// Copies the globals that the old scripts have set and the new ones mention.
  ///
  /// - Returns: `false` if one of them cannot be copied.
  func copyGlobals(of old: Engine) -> Bool {
    guard let target = scripts?.machine, let source = old.scripts?.machine else { return true }
    // What a new engine has is library, not data.
    let blank = Engine(old.automaton, options: old.options)
    guard let library = blank.scripts?.machine else { return true }
    defer { withExtendedLifetime(blank) {} }
    do throws(ScriptFault) {
      for name in model.scriptWords where automaton.variable(named: name) == nil {
        let value = try source.global(named: name)
        guard !value.isNone, old.automaton.variable(named: name) == nil, try library.global(named: name).isNone else {
          continue
        }
        guard let copy = target.copy(value) else { return false }
        var slot = try target.globalSlot(name)
        try target.setGlobal(&slot, target.value(copy))
        target.release(slot)
        target.release(copy)
      }
    } catch {
      return false
    }
    return true
  }
}

extension Machine {
  fileprivate func global(named name: Name) throws(ScriptFault) -> ScriptValue {
    var slot = try globalSlot(name)
    defer { release(slot) }
    return global(&slot)
  }
}

extension Automaton {
  /// The words of all scripts, each once; this includes words in comments and strings.
  public var scriptWords: [Name] {
    var scripts: [Name] = []
    for state in states { scripts += [state.onEnter, state.body, state.onExit, state.file] }
    for transition in transitions {
      scripts += [transition.body, transition.triggered, transition.file]
      switch transition.trigger {
      case .classic(let classic): scripts.append(classic.condition)
      case .timed(let timed): scripts.append(timed.condition)
      case .event(let event): scripts.append(event.condition)
      case .probabilistic(let probabilistic): scripts.append(probabilistic.weightExpression)
      case .immediate: break
      }
    }
    var words: [Name] = []
    for script in scripts {
      for word in script.split(whereSeparator: { !(($0 | 0x20) &- 97 < 26 || $0 == 95 || $0 &- 48 < 10) }) {
        if !words.contains(where: { $0.elementsEqual(word) }) { words.append(Name(word)) }
      }
    }
    return words
  }
}
