/// A sparse integer vector.
struct SparseVector: Hashable, Comparable {
  struct Term: Hashable {
    var index: Int
    var value: Int64
  }

  /// Nonzero terms, sorted by index.
  private(set) var terms: [Term]

  init(_ values: [Int: Int64]) {
    terms = values.filter { $0.value != 0 }.map { Term(index: $0.key, value: $0.value) }.sorted { $0.index < $1.index }
  }

  /// `left * a + right * b`; `nil` on overflow.
  init?(_ left: SparseVector, _ a: Int64, _ right: SparseVector, _ b: Int64) {
    var sums: [Term] = []
    sums.reserveCapacity(left.terms.count + right.terms.count)
    var i = 0
    var j = 0
    while i < left.terms.count || j < right.terms.count {
      let first = i < left.terms.count ? left.terms[i] : Term(index: .max, value: 0)
      let second = j < right.terms.count ? right.terms[j] : Term(index: .max, value: 0)
      let index = min(first.index, second.index)
      let x = (first.index == index ? first.value : 0).multipliedReportingOverflow(by: a)
      let y = (second.index == index ? second.value : 0).multipliedReportingOverflow(by: b)
      let (sum, overflow) = x.partialValue.addingReportingOverflow(y.partialValue)
      guard !x.overflow, !y.overflow, !overflow, sum != .min else { return nil }
      if first.index == index { i += 1 }
      if second.index == index { j += 1 }
      if sum != 0 { sums.append(Term(index: index, value: sum)) }
    }
    terms = sums
  }

  /// The greatest common divisor of all terms and `other`.
  func divisor(_ other: Int64) -> Int64 {
    var result = abs(other)
    for term in terms {
      if result == 1 { break }
      var rest = abs(term.value)
      while rest != 0 { (result, rest) = (rest, result % rest) }
    }
    return result
  }

  func divided(by divisor: Int64) -> SparseVector {
    guard divisor != 1 else { return self }
    var result = self
    for index in terms.indices { result.terms[index].value /= divisor }
    return result
  }

  var negated: SparseVector { divided(by: -1) }

  /// Whether the support of this vector is a subset of that of `other`.
  func isWithin(_ other: SparseVector) -> Bool {
    guard let last = terms.last else { return true }
    guard last.index <= other.terms.last?.index ?? -1 else { return false }
    var place = other.terms.startIndex
    for term in terms {
      while place < other.terms.endIndex, other.terms[place].index < term.index { place += 1 }
      guard place < other.terms.endIndex, other.terms[place].index == term.index else { return false }
    }
    return true
  }

  /// Lexicographic order of all coefficients.
  static func < (left: SparseVector, right: SparseVector) -> Bool {
    for (mine, theirs) in zip(left.terms, right.terms) where mine != theirs {
      if mine.index == theirs.index { return mine.value < theirs.value }
      return mine.index < theirs.index ? mine.value < 0 : theirs.value > 0
    }
    guard left.terms.count != right.terms.count else { return false }
    return left.terms.count > right.terms.count
      ? left.terms[right.terms.count].value < 0 : right.terms[left.terms.count].value > 0
  }
}
