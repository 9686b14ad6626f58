import Automata

extension Lints {
  mutating func checkVariables() {
    var reads: Set<Name> = []
    var writes: Set<Name> = []
    for script in scripts.all {
      // A script that computes names at run time, or that does not compile, may use any variable.
      if script.isDynamic || script.error != nil { return }
      reads.formUnion(script.reads)
      writes.formUnion(script.writes)
    }
    for transition in automaton.transitions {
      if case .event(let event) = transition.trigger { reads.formUnion(event.signals.map({ $0.signal })) }
    }
    for (index, variable) in automaton.variables.enumerated() {
      let isRead = reads.contains(variable.name)
      let isWritten = writes.contains(variable.name)
      switch variable.direction {
      case .input:
        if !isRead, variable.silentAfter == 0 {
          add(
            .unusedVariable, .warning, .variable(index), "the input is never read",
            fix: "use it in a condition, event or script, or remove it")
        }
      case .output:
        if !isWritten, variable.safe?.isSame(variable.initial) != false {
          add(
            .unwrittenOutput, .warning, .variable(index),
            "the output is never written: its value is always \(ModelText.value(variable.initial))",
            fix: "write it in a script, or remove it")
        }
      case .internal:
        if !isRead, !isWritten {
          add(
            .unusedVariable, .warning, .variable(index), "the variable is never used",
            fix: "remove it")
        } else if !isRead {
          add(
            .unreadVariable, .note, .variable(index), "the variable is written but never read",
            fix: "remove it, or declare it as output if others should see it")
        } else if !isWritten {
          add(
            .unwrittenVariable, .note, .variable(index),
            "the variable is never written: its value is always \(ModelText.value(variable.initial)) unless set from "
              + "outside",
            fix: "declare it as input if it is set from outside, or write it")
        }
      }
    }
  }
}
