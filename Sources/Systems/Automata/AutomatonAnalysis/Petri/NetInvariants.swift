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
    (places, arePlacesMinimal) = Self.solutions(byPlace.map(SparseVector.init), names: plain, pivot: .first)

    // Among transitions with the same effect, only the first one is used.
    var seen: Set<SparseVector> = []
    let distinct = effects.indices.filter { seen.insert(effects[$0]).inserted }
    (transitions, areTransitionsMinimal) = Self.solutions(
      distinct.map { effects[$0] }, names: distinct, pivot: .farthest)
  }

  /// Linear combinations of the rows that are zero in every column.
  private static func solutions(_ rows: [SparseVector], names: [Int], pivot: Pivot) -> ([Solution], Bool) {
    func named(_ combinations: [SparseVector]) -> [Solution] {
      combinations.map { Solution(terms: $0.terms.map { (names[$0.index], $0.value) }) }
    }
    if let minimal = semiflows(rows) { return (named(minimal), true) }
    return (named(basis(rows, pivot: pivot) ?? []), false)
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

  /// Numbered rows. Columns are eliminated in order, so a row that is nonzero in a column begins there.
  private struct Rows {
    /// `nil` for those that were taken.
    private(set) var all: [Row?] = []
    private(set) var count = 0
    private var byColumn: [Int: [Int]] = [:]

    init(_ matrix: [SparseVector]) {
      for (number, rest) in matrix.enumerated() { put(Row(number, rest), at: number) }
    }

    /// - Parameter number: that of a row that was taken, or the next one.
    mutating func put(_ row: Row, at number: Int) {
      if number == all.count { all.append(row) } else { all[number] = row }
      count += 1
      if let first = row.rest.terms.first { byColumn[first.index, default: []].append(number) }
    }

    /// Removes the rows that begin in a column, and returns them in order.
    mutating func take(_ column: Int) -> [(number: Int, row: Row)] {
      let numbers = (byColumn.removeValue(forKey: column) ?? []).sorted()
      let taken = numbers.compactMap { number in all[number].map { (number: number, row: $0) } }
      for number in numbers { all[number] = nil }
      count -= numbers.count
      return taken
    }

    var combinations: [SparseVector] { all.compactMap { $0?.combination } }
  }

  private static func columns(of rows: [SparseVector]) -> [Int] {
    Set(rows.lazy.flatMap { $0.terms.lazy.map { $0.index } }).sorted()
  }

  /// Nonnegative solutions with minimal support; `nil` if there are too many intermediate rows.
  private static func semiflows(_ matrix: [SparseVector]) -> [SparseVector]? {
    var rows = Rows(matrix)
    // The rows by the first index of their support.
    var byFirst = matrix.indices.map { [$0] }
    for column in columns(of: matrix) {
      let taken = rows.take(column)
      if taken.isEmpty { continue }
      for (number, row) in taken { byFirst[row.combination.terms[0].index].removeAll { $0 == number } }
      let positive = taken.map { $0.row }.filter { $0.rest.terms[0].value > 0 }
      let negative = taken.map { $0.row }.filter { $0.rest.terms[0].value < 0 }
      guard rows.count + positive.count * negative.count <= rowsMax else { return nil }
      var sums: [Row] = []
      for up in positive {
        for down in negative {
          guard let row = Row(up, -down.rest.terms[0].value, down, up.rest.terms[0].value) else { return nil }
          sums.append(row)
        }
      }
      // The other rows stay minimal: whatever contains a sum contains the rows that were added, too.
      let minimal = withMinimalSupport(sums).filter { sum in
        !sum.combination.terms.contains { term in
          byFirst[term.index].contains { rows.all[$0]?.combination.isWithin(sum.combination) == true }
        }
      }
      for row in minimal {
        byFirst[row.combination.terms[0].index].append(rows.all.count)
        rows.put(row, at: rows.all.count)
      }
    }
    return rows.combinations
  }

  /// The rows whose support does not contain that of another one; of several with the same support, the first.
  private static func withMinimalSupport(_ rows: [Row]) -> [Row] {
    rows.indices.filter { index in
      let mine = rows[index].combination
      return !rows.indices.contains { other in
        let theirs = rows[other].combination
        return (theirs.terms.count, other) < (mine.terms.count, index) && theirs.isWithin(mine)
      }
    }.map { rows[$0] }
  }

  /// Which of the rows that begin in a column is subtracted from the others.
  enum Pivot {
    case first
    /// The one that ends in the highest column. Otherwise all transitions of a state with many of them would move on
    /// to the next column together, again and again.
    case farthest
  }

  /// A basis of all solutions, by fraction-free Gaussian elimination; `nil` on overflow.
  static func basis(_ matrix: [SparseVector], pivot choice: Pivot = .first) -> [SparseVector]? {
    var rows = Rows(matrix)
    for column in columns(of: matrix) {
      var taken = rows.take(column)
      guard !taken.isEmpty else { continue }
      let ends = taken.map { $0.row.rest.terms.last?.index ?? column }
      let farthest = ends.indices.max { ends[$0] < ends[$1] } ?? 0
      let pivot = taken.remove(at: choice == .first ? 0 : farthest).row
      for (number, row) in taken {
        guard let sum = Row(row, pivot.rest.terms[0].value, pivot, -row.rest.terms[0].value) else { return nil }
        rows.put(sum, at: number)
      }
    }
    return rows.combinations.map { $0.terms.first?.value ?? 0 < 0 ? $0.negated : $0 }
  }
}
