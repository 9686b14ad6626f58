/// A Petri net: places hold tokens, transitions consume and produce them (Murata, Petri Nets: Properties, Analysis and
/// Applications, 1989).
public struct PetriNet: Sendable, Equatable {
  public struct Place: Sendable, Equatable {
    public var name: String
    public var initial: UInt32
    /// Maximum number of tokens; further ones are lost, like a change that arrives while an earlier one is pending.
    /// `nil` for an ordinary place.
    public var saturation: UInt32?

    public init(_ name: String, initial: UInt32 = 0, saturation: UInt32? = nil) {
      self.name = name
      self.initial = initial
      self.saturation = saturation
    }
  }

  /// An arc: a place and a number of tokens.
  public struct Arc: Sendable, Hashable {
    public var place: Int
    public var count: UInt32

    public init(_ place: Int, _ count: UInt32 = 1) {
      self.place = place
      self.count = count
    }
  }

  public struct Transition: Sendable, Equatable {
    public var name: String
    /// Each place occurs at most once.
    public var takes: [Arc]
    /// Each place occurs at most once. A place in both lists is only tested.
    public var puts: [Arc]
    /// Whether it fires by itself without making progress. A marking in which only such transitions are enabled is a
    /// deadlock.
    public var isBackground: Bool

    public init(_ name: String, takes: [Arc], puts: [Arc], isBackground: Bool = false) {
      self.name = name
      self.takes = takes
      self.puts = puts
      self.isBackground = isBackground
    }
  }

  public var places: [Place] = []
  public var transitions: [Transition] = []

  public init() {}

  @discardableResult
  public mutating func addPlace(_ name: String, initial: UInt32 = 0, saturation: UInt32? = nil) -> Int {
    places.append(Place(name, initial: initial, saturation: saturation))
    return places.count - 1
  }

  public mutating func addTransition(
    _ name: String, takes: [Int: UInt32], puts: [Int: UInt32], isBackground: Bool = false
  ) {
    func arcs(_ counts: [Int: UInt32]) -> [Arc] {
      counts.filter { $0.value > 0 }.map { Arc($0.key, $0.value) }.sorted { $0.place < $1.place }
    }
    transitions.append(Transition(name, takes: arcs(takes), puts: arcs(puts), isBackground: isBackground))
  }

  /// Stands for any number of tokens (ω) in markings of `Coverability`.
  public static let unlimited = UInt32.max

  public var initialMarking: Marking {
    var marking = Marking()
    for (index, place) in places.enumerated() { marking[index] = min(place.initial, place.saturation ?? .max) }
    return marking
  }

  public func isEnabled(_ transition: Int, _ marking: Marking) -> Bool {
    transitions[transition].takes.allSatisfy { marking[$0.place] >= $0.count }
  }

  /// The marking after firing an enabled transition; `nil` if the token count of a place overflows.
  public func fire(_ transition: Int, _ marking: Marking) -> Marking? {
    var result = marking
    for arc in transitions[transition].takes where result[arc.place] != Self.unlimited {
      result[arc.place] -= arc.count
    }
    for arc in transitions[transition].puts where result[arc.place] != Self.unlimited {
      let (sum, overflow) = result[arc.place].addingReportingOverflow(arc.count)
      guard !overflow, sum != Self.unlimited else { return nil }
      result[arc.place] = min(sum, places[arc.place].saturation ?? .max)
    }
    return result
  }

  /// Net number of tokens that a transition adds to a place, ignoring saturation.
  func effect(_ transition: Int, _ place: Int) -> Int64 {
    let put = transitions[transition].puts.first { $0.place == place }?.count ?? 0
    let taken = transitions[transition].takes.first { $0.place == place }?.count ?? 0
    return Int64(put) - Int64(taken)
  }
}
