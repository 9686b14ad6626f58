extension AutomatonPicture {
  /// Adds a wire between an automaton of a network and something outside it, such as an MQTT topic.
  ///
  /// - Parameter member: index of the automaton in the network.
  public mutating func addWire(_ label: [String], peer: String, member: Int, isInput: Bool) {
    let boxes = nodes.indices.filter { nodes[$0].parent == nil && nodes[$0].kind == .state }
    guard boxes.indices.contains(member) else { return }
    let known = nodes.firstIndex { $0.kind == .resource && $0.title == peer }
    if known == nil { nodes.append(Node(kind: .resource, title: peer)) }
    let (box, other) = (boxes[member], known ?? nodes.count - 1)
    edges.append(Edge(from: isInput ? other : box, to: isInput ? box : other, kind: .wire, lines: label))
  }
}
