/// Finds the enabled transitions of a marking without testing those that belong to its empty places.
struct EnablingIndex {
  private let net: PetriNet
  /// By place: the transitions whose first input it is.
  private var takers: [[Int]]
  /// Transitions without inputs.
  private var sources: [Int] = []

  init(_ net: PetriNet) {
    self.net = net
    takers = Array(repeating: [], count: net.places.count)
    for (index, transition) in net.transitions.enumerated() {
      if let arc = transition.takes.first(where: { $0.count > 0 }) {
        takers[arc.place].append(index)
      } else {
        sources.append(index)
      }
    }
  }

  /// In the order of the net.
  func enabled(in marking: PetriNet.Marking) -> [Int] {
    var enabled = sources
    for arc in marking.marked {
      for transition in takers[arc.place] where net.isEnabled(transition, marking) { enabled.append(transition) }
    }
    enabled.sort()
    return enabled
  }
}
