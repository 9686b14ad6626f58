import Async

/// Identifies a timer of one loop; remains valid to use after the timer has fired or was cancelled.
public struct TimerToken: Hashable, Sendable {
  var slot: UInt32
  var generation: UInt32
}

/// Pending timers, earliest first; equal deadlines fire in the order in which they were added.
struct TimerHeap {
  private struct Turn: Comparable {
    var deadline: MonotonicInstant
    var sequence: UInt64

    static func < (left: Turn, right: Turn) -> Bool {
      (left.deadline, left.sequence) < (right.deadline, right.sequence)
    }
  }

  private var slots: [(generation: UInt32, body: (() -> Void)?)] = []
  private var freeSlots: [Int] = []
  private var heap = Heap<Turn>()
  private var nextSequence: UInt64 = 0

  var count: Int { heap.count }
  var nextDeadline: MonotonicInstant? { heap.first?.deadline }

  mutating func insert(deadline: MonotonicInstant, _ body: @escaping () -> Void) -> TimerToken {
    let slot = freeSlots.popLast() ?? slots.count
    if slot == slots.count { slots.append((0, nil)) }
    slots[slot].body = body
    heap.set(slot, Turn(deadline: deadline, sequence: nextSequence))
    nextSequence += 1
    return TimerToken(slot: UInt32(slot), generation: slots[slot].generation)
  }

  /// Removes the timer; false if it has already fired or was cancelled.
  mutating func cancel(_ token: TimerToken) -> Bool {
    let slot = Int(token.slot)
    guard slot < slots.count, slots[slot].generation == token.generation, slots[slot].body != nil else { return false }
    _ = remove(slot)
    return true
  }

  /// Removes the earliest timer if its deadline is not after `now`.
  mutating func popDue(_ now: MonotonicInstant) -> (() -> Void)? {
    guard let (turn, slot) = heap.firstEntry, turn.deadline <= now else { return nil }
    return remove(slot)
  }

  mutating func removeAll() {
    while let first = heap.firstEntry { _ = remove(first.slot) }
  }

  private mutating func remove(_ slot: Int) -> (() -> Void)? {
    heap.set(slot, nil)
    slots[slot].generation &+= 1
    freeSlots.append(slot)
    return slots[slot].body.take()
  }
}
