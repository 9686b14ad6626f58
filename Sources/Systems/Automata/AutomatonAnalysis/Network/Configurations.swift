import Automata

/// Configurations: sets of states that are active together in an automaton with nested states.
struct Configurations {
  /// Maximum number of combinations that are enumerated.
  static let combinationsMax = 1_024

  struct TooMany: Error {}

  let automaton: Automaton
  private let children: [[StateIndex]]

  init(_ automaton: Automaton) {
    self.automaton = automaton
    var children: [[StateIndex]] = Array(repeating: [], count: automaton.states.count)
    for (index, state) in automaton.states.enumerated() where !state.parent.isNone {
      children[state.parent.index].append(StateIndex(index))
    }
    self.children = children
  }

  func isLeaf(_ state: StateIndex) -> Bool { children[state.index].isEmpty }

  func children(of state: StateIndex) -> [StateIndex] { children[state.index] }

  /// The ancestors of a state from the outermost, followed by the state.
  func line(to state: StateIndex) -> [StateIndex] {
    var line = [state]
    while let first = line.first, !automaton.states[first.index].parent.isNone {
      line.insert(automaton.states[first.index].parent, at: 0)
    }
    return line
  }

  /// Leaf states of which exactly one is active while the state is active.
  func indicators(of state: StateIndex) -> [StateIndex] {
    if isLeaf(state) { return [state] }
    let inner = children[state.index]
    return automaton.states[state.index].isParallel
      ? inner.first.map(indicators) ?? [] : inner.flatMap(indicators)
  }

  // MARK: Active and entered states

  /// The possible configurations inside a state, limited to those that contain all of `line`.
  func active(_ state: StateIndex, through line: [StateIndex] = []) throws(TooMany) -> [[StateIndex]] {
    let inner = children[state.index]
    if inner.isEmpty { return [[state]] }
    var result: [[StateIndex]] = []
    if automaton.states[state.index].isParallel {
      result = [[]]
      for child in inner { result = try product(result, try active(child, through: line)) }
    } else {
      let chosen = inner.filter(line.contains)
      for child in chosen.isEmpty ? inner : chosen { result += try active(child, through: line) }
    }
    return try limited(result.map { [state] + $0 })
  }

  /// The possible configurations after entering a state on the path to the last state of `line`. A history may restore
  /// any child state.
  func entered(_ state: StateIndex, through line: [StateIndex] = []) throws(TooMany) -> [[StateIndex]] {
    let own = automaton.states[state.index]
    let inner = children[state.index]
    if inner.isEmpty { return [[state]] }
    var result: [[StateIndex]] = []
    if own.isParallel {
      // Deep history restores all regions, unless a transition targets a state in one of them.
      let isRestored = own.history == .deep && !inner.contains(where: line.contains)
      result = [[]]
      for child in inner { result = try product(result, isRestored ? active(child) : entered(child, through: line)) }
    } else if let chosen = inner.first(where: line.contains) {
      result = try entered(chosen, through: line)
    } else {
      switch own.history {
      case .none: result = try entered(own.initialChild.isNone ? inner[0] : own.initialChild)
      case .shallow: for child in inner { result += try entered(child) }
      case .deep: for child in inner { result += try active(child) }
      }
    }
    return try limited(result.map { [state] + $0 })
  }

  private func product(_ left: [[StateIndex]], _ right: [[StateIndex]]) throws(TooMany) -> [[StateIndex]] {
    guard left.count * right.count <= Self.combinationsMax else { throw TooMany() }
    return left.flatMap { first in right.map { first + $0 } }
  }

  private func limited(_ sets: [[StateIndex]]) throws(TooMany) -> [[StateIndex]] {
    guard sets.count <= Self.combinationsMax else { throw TooMany() }
    return sets
  }

  // MARK: Transitions

  /// All combinations of states that a transition may exit and enter.
  func changes(_ transition: Transition) throws(TooMany) -> (left: [[StateIndex]], entered: [[StateIndex]]) {
    let from = line(to: transition.from)
    let to = line(to: transition.to)
    // Common ancestors of both ends stay active. All regions of a parallel state are exited and entered together.
    var common = 0
    while common < from.count - 1, common < to.count - 1, from[common] == to[common] { common += 1 }
    while common > 0, automaton.states[from[common - 1].index].isParallel { common -= 1 }
    return (try active(from[common], through: from), try entered(to[common], through: to))
  }
}
