import Model

/// A queue of the workloads that wait for the scheduler's review. Each is in it at most once.
struct Backlog: Sendable {
  /// The keys in their order. Those that are not in `waiting` are skipped.
  private var queue: ArraySlice<ResourceKey> = []
  private var waiting: Set<ResourceKey> = []

  var isEmpty: Bool { waiting.isEmpty }

  /// Appends the keys that are not waiting yet, in ascending order.
  mutating func add(_ keys: [ResourceKey]) {
    let new = keys.filter { waiting.insert($0).inserted }
    queue += new.sorted()
  }

  mutating func remove(_ keys: Set<ResourceKey>) {
    guard !isEmpty else { return }
    waiting.subtract(keys)
    // This frees the memory of a long queue.
    if isEmpty { self = Backlog() }
  }

  /// Returns the first keys. They count as waiting until they are removed.
  mutating func next(atMost count: Int) -> Set<ResourceKey> {
    var keys: Set<ResourceKey> = []
    while keys.count < count, let key = queue.popFirst() {
      if waiting.contains(key) { keys.insert(key) }
    }
    return keys
  }
}
