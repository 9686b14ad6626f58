/// Finds the transitions that a marking enables, without testing those whose first input place is empty.
struct EnablingIndex {
  private let net: PetriNet
  /// The transitions that have a place as their first input, by the index of that place.
  private var consumers: [[Int]]
  /// The transitions without inputs, which are always enabled.
  private var sourceTransitions: [Int] = []

  init(_ net: PetriNet) {
    self.net = net
    consumers = Array(repeating: [], count: net.places.count)
    for (index, transition) in net.transitions.enumerated() {
      if let firstInput = transition.takes.first(where: { $0.count > 0 }) {
        consumers[firstInput.place].append(index)
      } else {
        sourceTransitions.append(index)
      }
    }
  }

  /// Returns the indexes of the enabled transitions in ascending order.
  func enabled(in marking: PetriNet.Marking) -> [Int] {
    var enabled = sourceTransitions
    for arc in marking.marked {
      for transition in consumers[arc.place] where net.isEnabled(transition, marking) { enabled.append(transition) }
    }
    enabled.sort()
    return enabled
  }
}
