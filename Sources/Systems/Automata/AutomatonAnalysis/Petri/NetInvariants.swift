/// Invariants that follow from the structure of a net.
///
/// A place invariant is a weighting of places such that no transition changes the weighted sum of tokens. A transition
/// invariant says how often each transition fires in a sequence that leads back to its initial marking. Both are
/// integer solutions of a homogeneous system of linear equations; those found here are nonnegative and have minimal
/// support (Farkas; Martínez and Silva 1982).
public struct NetInvariants: Sendable, Equatable {
  /// Nonzero coefficients, sorted by index.
  public struct Solution: Sendable, Equatable {
    public var terms: [(index: Int, factor: Int64)]

    public static func == (left: Solution, right: Solution) -> Bool {
      left.terms.elementsEqual(right.terms) { $0 == $1 }
    }
  }

  /// Place invariants; saturating places are excluded.
  public var places: [Solution] = []
  /// Transition invariants.
  public var transitions: [Solution] = []
  /// `false` if there were too many; then the solutions are a basis, possibly with negative coefficients, or empty.
  public var arePlacesMinimal = true
  public var areTransitionsMinimal = true

  static let rowsMax = 2_000

  public init(_ net: PetriNet) {
    // Numbers the places that do not saturate.
    var numbers: [Int: Int] = [:]
    let plain = net.places.indices.filter { net.places[$0].saturation == nil }
    for (number, place) in plain.enumerated() { numbers[place] = number }
    let effects = net.transitions.map { transition in
      var changes: [Int: Int64] = [:]
      for arc in transition.puts {
        if let number = numbers[arc.place] { changes[number, default: 0] += Int64(arc.count) }
      }
      for arc in transition.takes {
        if let number = numbers[arc.place] { changes[number, default: 0] -= Int64(arc.count) }
      }
      return SparseVector(changes)
    }
    var byPlace = [[Int: Int64]](repeating: [:], count: plain.count)
    for (column, effect) in Set(effects).sorted(by: <).enumerated() {
      for term in effect.terms { byPlace[term.index][column] = term.value }
    }
    (places, arePlacesMinimal) = Self.solutions(byPlace.map(SparseVector.init), names: plain)

    // Among transitions with the same effect, only the first one is used.
    var seen: Set<SparseVector> = []
    let distinct = effects.indices.filter { seen.insert(effects[$0]).inserted }
    (transitions, areTransitionsMinimal) = Self.solutions(distinct.map { effects[$0] }, names: distinct)
  }

  /// Linear combinations of the rows that are zero in every column.
  private static func solutions(_ rows: [SparseVector], names: [Int]) -> ([Solution], Bool) {
    func named(_ combinations: [SparseVector]) -> [Solution] {
      combinations.map { Solution(terms: $0.terms.map { (names[$0.index], $0.value) }) }
    }
    if let minimal = semiflows(rows) { return (named(minimal), true) }
    return (named(basis(rows) ?? []), false)
  }

  /// A row of the system with its combination of original rows.
  private struct Row {
    var rest: SparseVector
    var combination: SparseVector

    init(_ number: Int, _ rest: SparseVector) {
      self.rest = rest
      combination = SparseVector([number: 1])
    }

    /// `nil` on overflow.
    init?(_ left: Row, _ a: Int64, _ right: Row, _ b: Int64) {
      guard let rest = SparseVector(left.rest, a, right.rest, b),
        let combination = SparseVector(left.combination, a, right.combination, b)
      else { return nil }
      let divisor = max(1, rest.divisor(combination.divisor(0)))
      self.rest = rest.divided(by: divisor)
      self.combination = combination.divided(by: divisor)
    }
  }

  /// Columns are eliminated in order, so a row that is nonzero in a column begins there.
  private static func columns(of rows: [SparseVector]) -> [Int] {
    Set(rows.lazy.flatMap { $0.terms.lazy.map { $0.index } }).sorted()
  }

  /// Nonnegative solutions with minimal support; `nil` if there are too many intermediate rows.
  private static func semiflows(_ matrix: [SparseVector]) -> [SparseVector]? {
    var rows = matrix.enumerated().map { Row($0.offset, $0.element) }
    for column in columns(of: matrix) {
      let concerned = rows.filter { $0.rest.terms.first?.index == column }
      if concerned.isEmpty { continue }
      rows.removeAll { $0.rest.terms.first?.index == column }
      let positive = concerned.filter { $0.rest.terms[0].value > 0 }
      let negative = concerned.filter { $0.rest.terms[0].value < 0 }
      guard rows.count + positive.count * negative.count <= rowsMax else { return nil }
      let old = rows.count
      for up in positive {
        for down in negative {
          guard let row = Row(up, -down.rest.terms[0].value, down, up.rest.terms[0].value) else { return nil }
          rows.append(row)
        }
      }
      keepMinimal(&rows, new: old)
    }
    return rows.map { $0.combination }
  }

  /// Removes rows whose support contains that of another row. The rows before the new ones are already minimal.
  private static func keepMinimal(_ rows: inout [Row], new: Int) {
    let combinations = rows.map { $0.combination }
    let isLeftOut = combinations.indices.map { index in
      (index < new ? new..<combinations.count : 0..<combinations.count).contains { other in
        let (mine, theirs) = (combinations[index].terms.count, combinations[other].terms.count)
        return other != index && (theirs < mine || theirs == mine && other < index)
          && combinations[other].isWithin(combinations[index])
      }
    }
    rows = rows.indices.filter { !isLeftOut[$0] }.map { rows[$0] }
  }

  /// A basis of all solutions, by fraction-free Gaussian elimination; `nil` on overflow.
  static func basis(_ matrix: [SparseVector]) -> [SparseVector]? {
    var rows = matrix.enumerated().map { Row($0.offset, $0.element) }
    for column in columns(of: matrix) {
      guard let pivotIndex = rows.firstIndex(where: { $0.rest.terms.first?.index == column }) else { continue }
      let pivot = rows.remove(at: pivotIndex)
      for index in rows.indices where rows[index].rest.terms.first?.index == column {
        guard let row = Row(rows[index], pivot.rest.terms[0].value, pivot, -rows[index].rest.terms[0].value) else {
          return nil
        }
        rows[index] = row
      }
    }
    return rows.map { $0.combination.terms.first?.value ?? 0 < 0 ? $0.combination.negated : $0.combination }
  }
}
