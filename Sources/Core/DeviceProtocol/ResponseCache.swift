import DataItems

/// The last 32 commands of a device, with their outcomes as far as those fit 4 KiB.
struct ResponseCache: Sendable {
  enum State {
    case new, running
    case finished(Outcome)
  }

  private var entries: [(command: UInt64, outcome: Outcome?, size: Int)] = []

  mutating func begin(_ command: UInt64) -> State {
    if let entry = entries.first(where: { $0.command == command }) {
      return entry.outcome.map { .finished($0) } ?? .running
    }
    if entries.count == 32 { entries.removeFirst() }
    entries.append((command, nil, 0))
    return .new
  }

  mutating func finish(_ command: UInt64, _ outcome: Outcome) {
    guard let index = entries.firstIndex(where: { $0.command == command }) else { return }
    switch outcome {
    case .done(let result): entries[index] = (command, outcome, CBOR.encode(result).count)
    case .failed(_, let reason): entries[index] = (command, outcome, reason.count)
    case .busy: entries.remove(at: index)
    }
    var room = 4096
    for index in entries.indices.reversed() {
      if entries[index].size <= room {
        room -= entries[index].size
      } else {
        entries[index].outcome = .failed(.noSpace, reason: ascii("the command was carried out, but its result is gone"))
        entries[index].size = 0
      }
    }
  }
}
