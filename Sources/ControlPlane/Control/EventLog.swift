import Model

/// The recent events of resources.
struct EventLog {
  static let eventsPerResourceMax = 50
  /// When more resources have events, the half that has been quiet for longest is forgotten.
  static let resourcesMax = 10_000

  private var entries: [ResourceKey: (records: [EventRecord], lastNumber: Int)] = [:]
  private var count = 0

  /// Oldest first.
  subscript(key: ResourceKey) -> [EventRecord] { entries[key]?.records ?? [] }

  func all(of owner: String) -> [EventRecord] {
    entries.filter { $0.key.owner.isExactly(owner) }.flatMap(\.value.records)
  }

  mutating func add(_ record: EventRecord) {
    guard let key = record.key else { return }
    if entries.count >= Self.resourcesMax, entries[key] == nil {
      let median = entries.values.map(\.lastNumber).sorted()[entries.count / 2]
      entries = entries.filter { $0.value.lastNumber >= median }
    }
    count += 1
    entries[key] = (self[key].suffix(Self.eventsPerResourceMax - 1) + [record], count)
  }

  mutating func forget(_ key: ResourceKey) { entries[key] = nil }
}
