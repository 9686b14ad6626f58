/// The reachability graph of a net, explored breadth first, so that the path to each marking is a shortest one.
public struct Exploration: Sendable {
  /// A step from one marking to another.
  struct Step {
    var from: Int32
    var to: Int32
    var transition: Int32
  }

  public let net: PetriNet
  public let limit: Int
  /// Whether all reachable markings were explored.
  public private(set) var isExhaustive = true
  private(set) var markings = MarkingSet()
  /// The step by which each marking was first reached; unused for the initial one.
  private(set) var origins: [Step] = []
  /// All steps, grouped by the marking that they lead to.
  private var steps: [Step] = []
  /// By marking: where its group begins in `steps`; then where the last one ends.
  private var starts: [Int32] = []
  /// Number of markings whose outgoing steps are all known.
  private(set) var expanded = 0

  /// - Parameter limit: maximum number of explored markings.
  public init(_ net: PetriNet, limit: Int) {
    self.net = net
    self.limit = max(1, min(limit, Int(Int32.max) - 1))
    explore()
    groupSteps()
  }

  public var count: Int { markings.count }

  private mutating func explore() {
    _ = markings.insert(net.initialMarking)
    origins.append(Step(from: -1, to: 0, transition: -1))
    let enabling = EnablingIndex(net)
    while expanded < markings.count {
      let marking = markings[expanded]
      for transition in enabling.enabled(in: marking) {
        guard let next = net.fire(transition, marking) else {
          isExhaustive = false
          continue
        }
        if markings.count == limit, !markings.contains(next) {
          isExhaustive = false
          return
        }
        let (index, isNew) = markings.insert(next)
        let step = Step(from: Int32(expanded), to: Int32(index), transition: Int32(transition))
        if isNew { origins.append(step) }
        steps.append(step)
      }
      expanded += 1
    }
  }

  private mutating func groupSteps() {
    starts = Array(repeating: 0, count: markings.count + 1)
    for step in steps { starts[Int(step.to) + 1] += 1 }
    for index in 1..<starts.count { starts[index] += starts[index - 1] }
    var next = starts
    var grouped = steps
    for step in steps {
      grouped[Int(next[Int(step.to)])] = step
      next[Int(step.to)] += 1
    }
    steps = grouped
  }

  public func marking(_ index: Int) -> PetriNet.Marking { markings[index] }

  /// The transitions on a shortest path from the initial marking to the given one.
  public func path(to index: Int) -> [Int] {
    var path: [Int] = []
    var current = index
    while origins[current].from >= 0 {
      path.append(Int(origins[current].transition))
      current = Int(origins[current].from)
    }
    return path.reversed()
  }

  /// The first marking that satisfies a predicate; none is closer to the initial marking.
  public func first(where holds: (PetriNet.Marking) -> Bool) -> Int? {
    (0..<markings.count).first { holds(markings[$0]) }
  }

  /// Maximum number of tokens in each place.
  public var mostTokens: [UInt32] { peaks.map { $0.tokens } }

  /// By place: its maximum number of tokens, and the first marking that has them.
  var peaks: [(tokens: UInt32, marking: Int)] {
    var peaks = [(tokens: UInt32, marking: Int)](repeating: (0, 0), count: net.places.count)
    for index in 0..<markings.count {
      for arc in markings[index].marked where arc.count > peaks[arc.place].tokens {
        peaks[arc.place] = (arc.count, index)
      }
    }
    return peaks
  }

  /// Whether each transition has fired.
  public var hasFired: [Bool] {
    var fired = [Bool](repeating: false, count: net.transitions.count)
    for step in steps { fired[Int(step.transition)] = true }
    return fired
  }

  /// For every marking, whether a chosen transition can still fire, after any number of allowed ones. Markings that
  /// were not expanded count as yes.
  func canReach(_ isChosen: (Int) -> Bool, over isAllowed: (Int) -> Bool) -> [Bool] {
    let chosen = net.transitions.indices.map(isChosen)
    var goals = [Bool](repeating: false, count: markings.count)
    for index in expanded..<max(expanded, markings.count) { goals[index] = true }
    for step in steps where chosen[Int(step.transition)] { goals[Int(step.from)] = true }
    return leads(to: goals, over: net.transitions.indices.map(isAllowed))
  }

  /// For every marking, whether allowed transitions lead from it to one of the goals.
  private func leads(to goals: [Bool], over allowed: [Bool]) -> [Bool] {
    var reaches = goals
    var pending = goals.indices.filter { goals[$0] }
    while let index = pending.popLast() {
      for place in starts[index]..<starts[index + 1] {
        let step = steps[Int(place)]
        guard allowed[Int(step.transition)], !reaches[Int(step.from)] else { continue }
        reaches[Int(step.from)] = true
        pending.append(Int(step.from))
      }
    }
    return reaches
  }

  /// The first marking in which only background transitions are enabled.
  public var firstDeadlock: Int? {
    let moves = canReach({ !net.transitions[$0].isBackground }, over: { net.transitions[$0].isBackground })
    return moves.firstIndex(of: false)
  }

  /// Whether the initial marking can be reached from every other one.
  public var isReversible: Bool {
    guard isExhaustive else { return false }
    let initial = (0..<markings.count).map { $0 == 0 }
    return leads(to: initial, over: net.transitions.map { _ in true }).allSatisfy { $0 }
  }
}
