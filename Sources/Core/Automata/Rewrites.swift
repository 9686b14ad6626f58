// An output that is written again with its value changes nothing and has no line in the trace, but is news for an input
// that watches for writes or silence.

extension CompiledAutomaton {
  /// Whether a write to an input has an effect even if it does not change the value.
  public func hearsWrites(to input: Int) -> Bool {
    variables[input].silentAfter > 0 || extensions.map { $0.writeSignals[input] >= 0 } == true
  }
}

extension Engine {
  func noteRewrite(_ index: Int) {
    if automaton.variables[index].direction == .output, !rewrites.contains(Int32(index)) {
      rewrites.append(Int32(index))
    }
  }

  /// The outputs that were written without a change since the last call, unless safe values cover them.
  public func takeRewrites() -> [Int] {
    defer { rewrites.removeAll() }
    return rewrites.indices.map { Int(rewrites[$0]) }.filter { cover($0) == nil }
  }
}
