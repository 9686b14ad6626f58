/// Finds the unbounded places of a net (Karp and Miller, Parallel Program Schemata, 1969): if a marking covers one of
/// its predecessors, the transitions in between can be repeated forever, and the places that gained tokens are
/// unbounded.
public struct Coverability: Sendable {
  /// A witness for an unbounded place: after `prefix`, every repetition of `loop` adds tokens to it.
  public struct Growth: Sendable, Equatable {
    public var place: Int
    public var prefix: [Int]
    public var loop: [Int]
    /// Whether `loop` needs tokens from places whose own loops must be repeated first.
    public var needsEarlierGrowth: Bool
  }

  public private(set) var growths: [Growth] = []
  /// Whether all markings were explored; if so, places without growth are bounded.
  public private(set) var isComplete = true
  public private(set) var count = 0

  private struct Node {
    var marking: PetriNet.Marking
    var parent: Int
    var transition: Int
  }

  /// - Parameter limit: maximum number of explored markings.
  public init(_ net: PetriNet, limit: Int) {
    var nodes = [Node(marking: net.initialMarking, parent: -1, transition: -1)]
    var seen = MarkingSet()
    _ = seen.insert(net.initialMarking)
    let enabling = EnablingIndex(net)
    var next = 0
    while next < nodes.count {
      let marking = nodes[next].marking
      for transition in enabling.enabled(in: marking) {
        guard var successor = net.fire(transition, marking) else {
          isComplete = false
          continue
        }
        accelerate(&successor, next, transition, nodes, net)
        if seen.insert(successor).isNew {
          nodes.append(Node(marking: successor, parent: next, transition: transition))
        }
      }
      next += 1
      if nodes.count >= limit, next < nodes.count {
        isComplete = false
        break
      }
    }
    count = nodes.count
    growths.sort { $0.place < $1.place }
  }

  private mutating func accelerate(
    _ marking: inout PetriNet.Marking, _ from: Int, _ transition: Int, _ nodes: [Node], _ net: PetriNet
  ) {
    let plain = marking
    var isChanged = true
    while isChanged {
      isChanged = false
      var ancestor = from
      var backwards = [transition]
      while ancestor >= 0 {
        let earlier = nodes[ancestor].marking
        if marking.covers(earlier) {
          for place in marking.marked.map({ $0.place })
          where earlier[place] < marking[place] && marking[place] != PetriNet.unlimited
            && net.places[place].saturation == nil
          {
            marking[place] = PetriNet.unlimited
            isChanged = true
            // Whether the loop can be repeated on its own, or needs tokens from other loops.
            let isFree = !plain.marked.contains { $0.count == PetriNet.unlimited } && plain.covers(earlier)
            guard !growths.contains(where: { $0.place == place }) else { continue }
            growths.append(
              Growth(
                place: place, prefix: path(to: ancestor, nodes), loop: backwards.reversed(),
                needsEarlierGrowth: !isFree))
          }
        }
        backwards.append(nodes[ancestor].transition)
        ancestor = nodes[ancestor].parent
      }
    }
  }

  private func path(to node: Int, _ nodes: [Node]) -> [Int] {
    var path: [Int] = []
    var current = node
    while nodes[current].parent >= 0 {
      path.append(nodes[current].transition)
      current = nodes[current].parent
    }
    return path.reversed()
  }
}
