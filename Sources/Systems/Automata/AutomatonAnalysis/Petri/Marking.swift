extension PetriNet {
  /// Number of tokens in each place. Empty places take no room, since few of an automaton's states are active at once.
  public struct Marking: Sendable, Hashable {
    /// The places that have tokens, in order.
    fileprivate(set) var marked: [Arc] = []

    public subscript(place: Int) -> UInt32 {
      get {
        let index = position(of: place)
        return index < marked.count && marked[index].place == place ? marked[index].count : 0
      }
      set {
        let index = position(of: place)
        if index == marked.count || marked[index].place != place {
          if newValue > 0 { marked.insert(Arc(place, newValue), at: index) }
        } else if newValue > 0 {
          marked[index].count = newValue
        } else {
          marked.remove(at: index)
        }
      }
    }

    /// Whether every place has at least as many tokens as in `other`.
    func covers(_ other: Marking) -> Bool {
      other.marked.count <= marked.count && other.marked.allSatisfy { self[$0.place] >= $0.count }
    }

    private func position(of place: Int) -> Int {
      var low = 0
      var high = marked.count
      while low < high {
        let middle = (low + high) / 2
        if marked[middle].place < place { low = middle + 1 } else { high = middle }
      }
      return low
    }
  }
}

/// A set of markings, numbered in order of insertion.
struct MarkingSet {
  /// The marked places of all markings in a row, each in the upper half of a word whose lower half counts its tokens.
  private var words: [UInt64] = []
  /// Where each marking begins in `words`, and where the last one ends.
  private var starts = [0]
  /// Open-addressing hash table with the number of each marking plus one; 0 means free.
  private var slots = [Int32](repeating: 0, count: 1 << 10)

  var count: Int { starts.count - 1 }

  subscript(index: Int) -> PetriNet.Marking {
    PetriNet.Marking(marked: stored(index).map { PetriNet.Arc(Int($0 >> 32), UInt32(truncatingIfNeeded: $0)) })
  }

  func contains(_ marking: PetriNet.Marking) -> Bool { slots[slot(for: Self.packed(marking))] != 0 }

  /// - Returns: the number of the marking, and whether it is new.
  mutating func insert(_ marking: PetriNet.Marking) -> (index: Int, isNew: Bool) {
    if (count + 1) * 2 > slots.count { grow() }
    let packed = Self.packed(marking)
    let slot = slot(for: packed)
    guard slots[slot] == 0 else { return (Int(slots[slot]) - 1, false) }
    words += packed
    starts.append(words.count)
    slots[slot] = Int32(count)
    return (count - 1, true)
  }

  private func stored(_ index: Int) -> ArraySlice<UInt64> { words[starts[index]..<starts[index + 1]] }

  private static func packed(_ marking: PetriNet.Marking) -> ArraySlice<UInt64> {
    marking.marked.map { UInt64($0.place) << 32 | UInt64($0.count) }[...]
  }

  /// The slot of a marking, or the free one for it.
  private func slot(for marking: ArraySlice<UInt64>) -> Int {
    var slot = Self.hash(marking) & (slots.count - 1)
    while slots[slot] != 0, stored(Int(slots[slot]) - 1) != marking { slot = (slot + 1) & (slots.count - 1) }
    return slot
  }

  private mutating func grow() {
    slots = Array(repeating: 0, count: slots.count * 2)
    for index in 0..<count { slots[slot(for: stored(index))] = Int32(index + 1) }
  }

  private static func hash(_ marking: ArraySlice<UInt64>) -> Int {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for word in marking {
      hash = (hash ^ word) &* 0xBF58_476D_1CE4_E5B9
      hash ^= hash >> 29
    }
    return Int(truncatingIfNeeded: hash ^ (hash >> 32))
  }
}
