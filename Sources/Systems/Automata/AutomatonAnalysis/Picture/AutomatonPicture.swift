import Automata

/// A state diagram of an automaton: states are boxes, nested states are boxes inside boxes, regions of a parallel state
/// are side by side, and transitions are arrows labelled with their trigger. The output is deterministic.
public struct AutomatonPicture: Sendable {
  /// `start` marks the initial state of the automaton or of a composite state.
  enum NodeKind { case start, state, final, resource }

  struct Node {
    var kind: NodeKind
    var title: String
    /// Scripts, truncated.
    var lines: [String] = []
    var parent: Int?
    var hasChildren = false
    var isParallel = false
    var isRegion = false
    /// History marker: `H` or `H*`.
    var history = ""
    var tooltip = ""
  }

  /// The kind of an arrow, which determines its colour.
  enum EdgeKind: String, CaseIterable { case start, classic, timed, event, chance, immediate, wire, resource }

  struct Edge {
    var from: Int
    var to: Int
    var kind: EdgeKind
    var lines: [String] = []
    var isDisabled = false
    var tooltip = ""
  }

  var title: String
  var description: String
  var nodes: [Node] = []
  var edges: [Edge] = []

  /// - Parameter automaton: a model without structural problems; dangling references are omitted.
  public init(_ automaton: Automaton) {
    title = ModelText.text(automaton.name)
    description = "State machine with \(automaton.states.count) states and \(automaton.transitions.count) transitions."
    let count = automaton.states.count
    let parents = Set(automaton.states.map { $0.parent })
    let left = Set(automaton.transitions.filter { $0.isEnabled }.map { $0.from })
    for (index, state) in automaton.states.enumerated() {
      nodes.append(Self.node(state, index, automaton, parents: parents, left: left))
    }
    for transition in automaton.transitions where transition.from.index < count && transition.to.index < count {
      edges.append(Self.edge(transition))
    }
    addStart(automaton.initialState, in: nil, automaton)
    for (index, state) in automaton.states.enumerated() where nodes[index].hasChildren && !state.isParallel {
      addStart(state.initialChild, in: index, automaton)
    }
  }

  private mutating func addStart(_ state: StateIndex, in parent: Int?, _ automaton: Automaton) {
    guard state.index < automaton.states.count else { return }
    nodes.append(Node(kind: .start, title: "", parent: parent))
    edges.append(Edge(from: nodes.count - 1, to: state.index, kind: .start))
  }

  /// - Parameter left: states with an enabled outgoing transition.
  private static func node(
    _ state: State, _ index: Int, _ automaton: Automaton, parents: Set<StateIndex>, left: Set<StateIndex>
  ) -> Node {
    var node = Node(kind: .state, title: ModelText.text(state.name))
    // Parents must come first, so that a broken model cannot cause an endless loop.
    if state.parent.index < index { node.parent = state.parent.index }
    node.hasChildren = parents.contains(StateIndex(index))
    node.isParallel = state.isParallel && node.hasChildren
    node.isRegion = node.parent.map { automaton.states[$0].isParallel } ?? false
    for (word, script) in [("entry", state.onEnter), ("do", state.body), ("exit", state.onExit)] {
      let code = ModelText.code(script)
      if !code.isEmpty { node.lines.append(ModelText.shortened("\(word) / \(code)", 34)) }
    }
    switch state.history {
    case .none: break
    case .shallow: node.history = "H"
    case .deep: node.history = "H*"
    }
    node.tooltip = ModelText.text(state.description)
    var around: StateIndex? = StateIndex(index)
    var isLeft = false
    while let current = around {
      isLeft = isLeft || left.contains(current)
      let parent = automaton.states[current.index].parent
      around = parent < current ? parent : nil
    }
    if !isLeft, !node.hasChildren { node.kind = .final }
    return node
  }

  private static func edge(_ transition: Transition) -> Edge {
    var edge = Edge(from: transition.from.index, to: transition.to.index, kind: .classic)
    switch transition.trigger {
    case .classic: edge.kind = .classic
    case .timed: edge.kind = .timed
    case .event: edge.kind = .event
    case .probabilistic: edge.kind = .chance
    case .immediate: edge.kind = .immediate
    }
    edge.isDisabled = !transition.isEnabled
    let trigger = ModelText.trigger(transition)
    edge.lines = trigger.flatMap { ModelText.wrapped($0, width: 26, lines: 2) }
    let action = ModelText.code(transition.body.isEmpty ? transition.triggered : transition.body)
    if !action.isEmpty { edge.lines.append(ModelText.shortened("/ \(action)", 28)) }
    if transition.priority != 0 { edge.lines.append("priority \(transition.priority)") }
    if transition.isInternal { edge.lines.append("(internal)") }
    if edge.isDisabled { edge.lines.append("(disabled)") }
    edge.tooltip = ([ModelText.text(transition.name)] + trigger + [ModelText.text(transition.description)])
      .filter { !$0.isEmpty }.joined(separator: "\n")
    return edge
  }
}
