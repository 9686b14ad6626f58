#if !hasFeature(Embedded)
  import Script

  extension Engine {
    /// Returns the time before which ticks have no effect. Unlike ``restsUntil``, it also covers states whose
    /// conditions only compute from variables, because such conditions stay false until a command arrives.
    ///
    /// The result is valid only directly after a tick that took no transition and had no error. It is not part of the
    /// engine's state, so snapshots and traces are the same whether or not a host uses it.
    public func restAfterUneventfulTick() -> Int64 {
      guard quietUntil == .min, execution == .running, !variables.hasChanges, raised.isEmpty, waitingEvents.isEmpty
      else { return restsUntil }
      var earliest = Int64.max
      for leaf in activeLeaves.indices {
        var state = Int(activeLeaves[leaf])
        while state >= 0 {
          guard dependsOnVariablesOnly(automaton.states[state]) else { return .min }
          earliest = min(earliest, nextDeadline(of: state))
          state = Int(automaton.states[state].parent)
        }
      }
      for index in automaton.programs.indices where automaton.programs[index].script?.program.mayUseMetatables == true {
        return .min
      }
      guard let watchdog, let extensions = automaton.extensions else { return earliest }
      return watchdog.inputs.indices.reduce(earliest) { min($0, silenceDeadline($1, watchdog, extensions)) }
    }

    /// Whether the state has no body, and each transition that is evaluated in every tick reads nothing but variables.
    private func dependsOnVariablesOnly(_ state: CompiledState) -> Bool {
      state.body < 0
        && state.outgoing.range.allSatisfy { position in
          let transition = automaton.transitions[Int(automaton.lists[position])]
          guard transition.isLively else { return true }
          guard transition.kind == .classic, transition.condition >= 0, !transition.isWeighted else { return false }
          let condition = automaton.programs[Int(transition.condition)]
          guard condition.file < 0, let program = condition.script?.program else { return false }
          return program.onlyComputes { automaton.variable(named: $0) != nil }
        }
    }
  }
#endif
