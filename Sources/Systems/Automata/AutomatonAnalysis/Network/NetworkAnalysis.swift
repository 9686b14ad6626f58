import Automata

/// Analyses the state space of automata that run in parallel.
///
/// Conditions, times and probabilities are not evaluated: a transition may be taken whenever its state is active, the
/// changes it waits for have arrived and its resources are free. This overapproximates the behaviour: what is shown to
/// be impossible is impossible, but a condition may prevent what is shown to be possible.
public struct NetworkAnalysis: Sendable {
  public struct Options: Sendable {
    /// Maximum number of explored markings.
    public var markingsMax: Int
    /// Statements that must hold in every marking (`InvariantExpression`).
    public var invariants: [String]
    /// Statements that must hold in some marking.
    public var goals: [String]

    public init(markingsMax: Int = 100_000, invariants: [String] = [], goals: [String] = []) {
      self.markingsMax = markingsMax
      self.invariants = invariants
      self.goals = goals
    }
  }

  public enum Verdict: String, Sendable {
    case holds, fails
    /// Undecided, because not all markings were explored.
    case unknown
  }

  public struct Property: Sendable {
    /// `deadlock-free`, `bounded`, `progress`, `invariant`, `goal`.
    public var id: String
    public var statement: String
    public var verdict: Verdict
    public var explanation: String
    /// Steps from the initial marking to a counterexample or, for a goal that holds, to an example.
    public var steps: [String] = []
    /// Active states after these steps.
    public var marking: [String] = []
    /// The steps as transitions of the net.
    public var path: [Int] = []
  }

  /// Automata wait for a resource that others hold.
  public struct Contention: Sendable {
    public var resource: String
    /// Number of markings in which it occurs.
    public var markings: Int
    public var waiting: String
    public var holders: [String]
    public var steps: [String]
    /// The steps as transitions of the net.
    public var path: [Int]
  }

  public enum Failure: Error, Sendable, Equatable, CustomStringConvertible {
    /// No Petri net can be built, for this reason.
    case network(String)
    case statement(String, InvariantExpression.Failure)

    public var description: String {
      switch self {
      case .network(let reason): reason
      case .statement(let text, let failure): "\"\(text)\", \(failure)"
      }
    }
  }

  public private(set) var name = ""
  public private(set) var places = 0
  public private(set) var transitions = 0
  public private(set) var explored = 0
  public private(set) var markingsMax = 0
  public private(set) var isExhaustive = false
  /// Whether the initial marking can be reached from every marking.
  public private(set) var isReversible = false
  public internal(set) var properties: [Property] = []
  public internal(set) var contentions: [Contention] = []
  /// States, as `Automaton.State`, that were not active in any marking.
  public internal(set) var unreached: [String] = []
  /// Transitions, as `Automaton: transition`, that were not taken.
  public internal(set) var neverTaken: [String] = []
  /// Maximum number of tokens in each resource and channel.
  public internal(set) var bounds: [(place: String, tokens: UInt32?)] = []
  /// Place invariants: weighted sums of tokens that never change.
  public internal(set) var placeInvariants: [String] = []
  /// Transition invariants: sequences that lead back to the marking in which they start.
  public internal(set) var transitionInvariants: [String] = []

  /// For each of `bounds`, the transitions of the net that lead to the most tokens that were seen.
  public private(set) var boundPaths: [[Int]] = []
  let lift: NetworkLift

  public var fails: Bool { properties.contains { $0.verdict == .fails } }

  public init(_ network: AnalyzedNetwork, _ options: Options = Options()) throws(Failure) {
    let lift: NetworkLift
    do throws(NetworkLift.Failure) { lift = try NetworkLift(network) } catch {
      throw .network(Self.reason(error, network))
    }
    self.lift = lift
    var invariants: [InvariantExpression] = []
    var goals: [InvariantExpression] = []
    for text in options.invariants { invariants.append(try Self.parse(text, lift)) }
    for text in options.goals { goals.append(try Self.parse(text, lift)) }

    let exploration = Exploration(lift.net, limit: options.markingsMax)
    name = network.members.map { $0.name }.joined(separator: ", ")
    places = lift.net.places.count
    transitions = lift.net.transitions.count
    explored = exploration.count
    markingsMax = exploration.limit
    isExhaustive = exploration.isExhaustive
    isReversible = exploration.isReversible
    let examiner = NetworkExaminer(lift: lift, exploration: exploration)
    let solutions = NetInvariants(lift.net)
    properties.append(examiner.deadlock())
    properties += examiner.progress()
    let (bounded, growing) = examiner.boundedness(limit: options.markingsMax)
    properties.append(bounded)
    for invariant in invariants { properties.append(examiner.always(invariant, solutions)) }
    for goal in goals { properties.append(examiner.sometimes(goal)) }
    contentions = examiner.contentions()
    let peaks = exploration.peaks
    for (place, meaning) in lift.places.enumerated() {
      if case .state = meaning {
        if peaks[place].tokens == 0 { unreached.append(lift.net.places[place].name) }
      } else {
        bounds.append((lift.net.places[place].name, growing.contains(place) ? nil : peaks[place].tokens))
        boundPaths.append(exploration.path(to: peaks[place].marking))
      }
    }
    neverTaken = examiner.neverTaken()
    placeInvariants = examiner.texts(ofPlaces: solutions)
    transitionInvariants = examiner.texts(ofTransitions: solutions)
  }

  private static func parse(_ text: String, _ lift: NetworkLift) throws(Failure) -> InvariantExpression {
    do throws(InvariantExpression.Failure) { return try InvariantExpression(text, places: lift.resolve) } catch {
      throw .statement(text, error)
    }
  }

  private static func reason(_ failure: NetworkLift.Failure, _ network: AnalyzedNetwork) -> String {
    switch failure {
    case .invalid(let member): return "\(member) has structural problems; see `aether automaton validate`"
    case .tooManyCombinations(let member):
      return "\(member) has a transition that exits or enters more than \(Configurations.combinationsMax) "
        + "combinations of parallel states"
    case .duplicateMember(let name): return "two automata are named \"\(name)\""
    case .unknownOutput(let channel):
      let wire = network.wires[channel]
      return "\(network.members[wire.from].name) has no variable \"\(wire.output)\""
    case .unknownInput(let channel):
      let wire = network.wires[channel]
      return "\(network.members[wire.to].name) has no variable \"\(wire.input)\""
    case .startsBeyondCapacity(let resource, let holders, let capacity):
      return "\(holders) automata hold \"\(resource)\" in their initial states, but its capacity is \(capacity)"
    }
  }
}
