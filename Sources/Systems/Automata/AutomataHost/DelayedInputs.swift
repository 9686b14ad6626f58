import Automata

/// The values from delayed connections, which an automaton gets after its next tick.
struct DelayedInputs {
  private var inputs: [HostedSpec.Input] = []

  var isEmpty: Bool { inputs.isEmpty }

  mutating func append(_ input: HostedSpec.Input) { inputs.append(input) }

  /// Sets the inputs in the order of their arrival. A value that no longer fits its input is dropped.
  mutating func deliver(to run: AutomatonRun) {
    guard !isEmpty else { return }
    for input in inputs { try? run.set(input) }
    inputs = []
  }
}
