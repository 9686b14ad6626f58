/// A binary min-heap. An element can have a slot, a small number by which it is replaced or removed in O(log n). Ties are broken
/// by slot.
public struct Heap<Element: Comparable & Sendable>: Sendable {
  /// The slot is -1 if there is none.
  public typealias Entry = (element: Element, slot: Int)

  @usableFromInline var entries: [Entry] = []
  /// The position of each slot in `entries`; -1 if it is empty.
  @usableFromInline var places: [Int32] = []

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

  /// - Parameter element: `nil` empties the slot.
  @inlinable public mutating func set(_ slot: Int, _ element: Element?) {
    while places.count <= slot { places.append(-1) }
    let place = Int(places[slot])
    if let element {
      if place < 0 { append((element, slot)) } else { settle((element, slot), from: place) }
    } else if place >= 0 {
      remove(at: place)
    }
  }

  @inlinable mutating func append(_ entry: Entry) {
    entries.append(entry)
    settle(entry, from: entries.count - 1)
  }

  @inlinable mutating func remove(at place: Int) {
    if entries[place].slot >= 0 { places[entries[place].slot] = -1 }
    let last = entries.removeLast()
    if place < entries.count { settle(last, from: place) }
  }

  /// Moves the entry up or down to where it belongs.
  @inlinable mutating func settle(_ entry: Entry, from start: Int) {
    var place = start
    while place > 0, entry < entries[(place - 1) / 2] {
      put(entries[(place - 1) / 2], at: place)
      place = (place - 1) / 2
    }
    while place >= start, 2 * place + 1 < entries.count {
      var child = 2 * place + 1
      if child + 1 < entries.count, entries[child + 1] < entries[child] { child += 1 }
      guard entries[child] < entry else { break }
      put(entries[child], at: place)
      place = child
    }
    put(entry, at: place)
  }

  @inlinable mutating func put(_ entry: Entry, at place: Int) {
    entries[place] = entry
    if entry.slot >= 0 { places[entry.slot] = Int32(place) }
  }
}
