import Automata

/// A connection from an output of one automaton to an input of another, with its names resolved.
struct ResolvedLink: Sendable {
  /// The index of the output among the source's variables.
  var output: Int
  /// The id of the automaton that has the input.
  var target: String
  /// The index of the input among the target's variables.
  var input: Int
  var transform: LinkTransform
  /// Whether values arrive after the next tick of the target instead of before it.
  var isDelayed: Bool
  /// Whether the input also gets writes that do not change the value.
  var hearsRewrites = false
  /// The name of the input. Unless it is empty, it overrides `input`, which an edit of the target may change.
  var inputName: Name = []
  var inputType = ValueType.void

  /// Returns whether both connections carry the same values to the same input.
  func hasSameRoute(as other: ResolvedLink) -> Bool {
    let hasSameSource = output == other.output && transform == other.transform
    let hasSameInput = inputName == other.inputName && (input == other.input || !inputName.isEmpty)
    return hasSameSource && target == other.target && hasSameInput && inputType == other.inputType
  }
}

/// A value on its way over a connection.
struct Delivery: Sendable {
  /// The id of the automaton that has the input.
  var target: String
  var input: HostedSpec.Input
  /// Whether the value arrives after the next tick of the target instead of before it.
  var isDelayed: Bool
}
