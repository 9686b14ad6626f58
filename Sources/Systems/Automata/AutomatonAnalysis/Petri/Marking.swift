extension PetriNet {
  /// The number of tokens in each place. Empty places are not stored, since few of an automaton's states are active at
  /// once.
  public struct Marking: Sendable, Hashable {
    /// The places that have tokens, in ascending order, each with its number of tokens.
    fileprivate(set) var marked: [Arc] = []

    /// The number of tokens in a place.
    public subscript(place: Int) -> UInt32 {
      get {
        let index = position(of: place)
        return isStored(place, at: index) ? marked[index].count : 0
      }
      set {
        let index = position(of: place)
        if !isStored(place, at: index) {
          if newValue > 0 { marked.insert(Arc(place, newValue), at: index) }
        } else if newValue > 0 {
          marked[index].count = newValue
        } else {
          marked.remove(at: index)
        }
      }
    }

    /// Returns whether every place has at least as many tokens as in `other`.
    func covers(_ other: Marking) -> Bool {
      other.marked.count <= marked.count && other.marked.allSatisfy { self[$0.place] >= $0.count }
    }

    private func isStored(_ place: Int, at index: Int) -> Bool { index < marked.count && marked[index].place == place }

    /// Returns the index in `marked` at which a place is stored or would be inserted, by binary search.
    private func position(of place: Int) -> Int {
      var low = 0
      var high = marked.count
      while low < high {
        let middle = (low + high) / 2
        if marked[middle].place < place {
          low = middle + 1
        } else {
          high = middle
        }
      }
      return low
    }
  }
}

/// A set of markings, numbered in order of insertion.
struct MarkingSet {
  private static let initialSlotCount = 1 << 10
  private static let freeSlot: Int32 = 0

  /// The marked places of all markings, one marking after the other. Each word has the index of a place in its upper
  /// half, and the number of tokens in its lower half.
  private var words: [UInt64] = []
  /// The index in `words` at which each marking begins, followed by the index at which the last one ends.
  private var starts = [0]
  /// A hash table with linear probing, which is at most half full. A slot holds the number of a marking plus one.
  private var slots = [Int32](repeating: MarkingSet.freeSlot, count: MarkingSet.initialSlotCount)

  var count: Int { starts.count - 1 }

  /// The marking with a number.
  subscript(index: Int) -> PetriNet.Marking {
    PetriNet.Marking(marked: stored(index).map { PetriNet.Arc(Int($0 >> 32), UInt32(truncatingIfNeeded: $0)) })
  }

  func contains(_ marking: PetriNet.Marking) -> Bool { slots[slot(for: Self.packed(marking))] != Self.freeSlot }

  /// Adds a marking unless it is in the set. Returns its number, and whether it is new.
  mutating func insert(_ marking: PetriNet.Marking) -> (index: Int, isNew: Bool) {
    if (count + 1) * 2 > slots.count { grow() }
    let packed = Self.packed(marking)
    let slot = slot(for: packed)
    guard slots[slot] == Self.freeSlot else { return (Int(slots[slot]) - 1, false) }
    words += packed
    starts.append(words.count)
    slots[slot] = Int32(count)
    return (count - 1, true)
  }

  /// Returns the words of the marking with a number.
  private func stored(_ index: Int) -> ArraySlice<UInt64> { words[starts[index]..<starts[index + 1]] }

  /// Returns a marking in the form that it has in `words`.
  private static func packed(_ marking: PetriNet.Marking) -> ArraySlice<UInt64> {
    marking.marked.map { UInt64($0.place) << 32 | UInt64($0.count) }[...]
  }

  /// Returns the slot that holds a marking, or else the free slot into which it belongs.
  private func slot(for marking: ArraySlice<UInt64>) -> Int {
    assert(slots.count.nonzeroBitCount == 1, "the mask needs a power of two")
    assert(count < slots.count, "probing ends only at a free slot")
    let mask = slots.count - 1
    var slot = Self.hash(marking) & mask
    while slots[slot] != Self.freeSlot, stored(Int(slots[slot]) - 1) != marking { slot = (slot + 1) & mask }
    return slot
  }

  /// Doubles the size of the hash table.
  private mutating func grow() {
    slots = Array(repeating: Self.freeSlot, count: slots.count * 2)
    for index in 0..<count { slots[slot(for: stored(index))] = Int32(index + 1) }
  }

  /// Hashes the words of a marking. The seed is the offset basis of FNV-1a, and the multiplier is from SplitMix64.
  private static func hash(_ marking: ArraySlice<UInt64>) -> Int {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for word in marking {
      hash = (hash ^ word) &* 0xBF58_476D_1CE4_E5B9
      hash ^= hash >> 29
    }
    return Int(truncatingIfNeeded: hash ^ (hash >> 32))
  }
}
