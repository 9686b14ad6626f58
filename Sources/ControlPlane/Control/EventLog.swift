import Model

/// The recent events of resources.
struct EventLog {
  static let eventsPerResourceMax = 50
  /// The number of resources with events at which the half with the oldest events is dropped.
  static let resourcesMax = 10_000

  /// The events of each resource, with the sequence number of its latest event.
  private var entries: [ResourceKey: (records: [EventRecord], lastNumber: Int)] = [:]
  private var lastNumber = 0

  /// Returns the events of a resource, oldest first.
  subscript(key: ResourceKey) -> [EventRecord] { entries[key]?.records ?? [] }

  func all(of owner: String) -> [EventRecord] {
    entries.filter { $0.key.owner.isExactly(owner) }.flatMap(\.value.records)
  }

  /// Appends an event to those of its resource, and drops old events that exceed the limits. An event without a
  /// resource is ignored.
  mutating func add(_ record: EventRecord) {
    guard let key = record.key else { return }
    if entries.count >= Self.resourcesMax, entries[key] == nil {
      let median = entries.values.map(\.lastNumber).sorted()[entries.count / 2]
      entries = entries.filter { $0.value.lastNumber >= median }
    }
    lastNumber += 1
    entries[key] = (self[key].suffix(Self.eventsPerResourceMax - 1) + [record], lastNumber)
  }

  mutating func forget(_ key: ResourceKey) { entries[key] = nil }
}
