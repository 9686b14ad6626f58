/// A binary min-heap.
///
/// An element can have a slot: a small number by which it can be replaced or removed in O(log n). Equal elements are
/// ordered by their slots.
public struct Heap<Element: Comparable & Sendable>: Sendable {
  /// An element and its slot, which is -1 if the element has none.
  public typealias Entry = (element: Element, slot: Int)

  @usableFromInline var entries: [Entry] = []
  /// The position in `entries` of each slot's element, or -1 for an empty slot.
  @usableFromInline var positions: [Int32] = []

  @inlinable public init() {}

  @inlinable public var count: Int { entries.count }
  @inlinable public var first: Element? { entries.first?.element }
  @inlinable public var firstEntry: Entry? { entries.first }

  @inlinable public mutating func insert(_ element: Element) { append((element, -1)) }

  @inlinable public mutating func popFirst() -> Element? {
    guard let first else { return nil }
    remove(at: 0)
    return first
  }

  /// Inserts or replaces the element of a slot. Passing `nil` empties the slot.
  @inlinable public mutating func set(_ slot: Int, _ element: Element?) {
    while positions.count <= slot { positions.append(-1) }
    let position = Int(positions[slot])
    if let element {
      if position < 0 { append((element, slot)) } else { sift((element, slot), from: position) }
    } else if position >= 0 {
      remove(at: position)
    }
  }

  /// Adds an entry at the end, and moves it up to its position.
  @inlinable mutating func append(_ entry: Entry) {
    entries.append(entry)
    sift(entry, from: entries.count - 1)
  }

  @inlinable mutating func remove(at position: Int) {
    if entries[position].slot >= 0 { positions[entries[position].slot] = -1 }
    let last = entries.removeLast()
    if position < entries.count { sift(last, from: position) }
  }

  /// Moves the entry up or down from `start` until the heap is in order again.
  @inlinable mutating func sift(_ entry: Entry, from start: Int) {
    var position = start
    while position > 0, entry < entries[(position - 1) / 2] {
      put(entries[(position - 1) / 2], at: position)
      position = (position - 1) / 2
    }
    while position >= start, 2 * position + 1 < entries.count {
      var child = 2 * position + 1
      if child + 1 < entries.count, entries[child + 1] < entries[child] { child += 1 }
      guard entries[child] < entry else { break }
      put(entries[child], at: position)
      position = child
    }
    put(entry, at: position)
  }

  /// Stores an entry at a position, and records that position for its slot.
  @inlinable mutating func put(_ entry: Entry, at position: Int) {
    entries[position] = entry
    if entry.slot >= 0 { positions[entry.slot] = Int32(position) }
  }
}
