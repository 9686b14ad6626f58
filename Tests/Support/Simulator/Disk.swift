import Consensus

/// A log that forgets or tears what was not synced. It becomes a file only at a crash, when somebody will read it.
final class Disk {
  private let chance: Chance
  /// The records of the current file.
  private(set) var durable: [Record] = [.start(nonce: .zero)]
  var unsynced: [Record] = []
  /// How many records the header before the last sync covered.
  private var staleCount = 1
  private var isHeaderStale = false
  private var file: [UInt8]?

  init(_ chance: Chance) { self.chance = chance }

  func sync(_ count: Int) {
    (staleCount, file) = (durable.count, nil)
    for record in unsynced.prefix(count) {
      if case .start = record { (durable, staleCount) = ([], .max) }
      durable.append(record)
    }
    unsynced.removeFirst(count)
  }

  /// A power cut: a part of what was being written arrives, torn, and the last header may not.
  func crash(isDamaged: Bool) {
    // Damage to the records that a lost header should have covered cannot be told from a torn tail.
    if isDamaged, isHeaderStale { file = nil }
    var bytes = file ?? image(isTorn: !isDamaged)
    if isDamaged { bytes = chance.percent(30) ? [] : chance.damage(bytes) }
    (file, unsynced) = (bytes, [])
  }

  private func image(isTorn: Bool) -> [UInt8] {
    var format = LogFormat(salt: chance.hash().first, in: QuickCrypto.cluster)
    var (header, body, tail) = (format.header, WireEncoder(), WireEncoder())
    let covered = isTorn && chance.percent(50) ? staleCount : .max
    isHeaderStale = covered < durable.count
    for (index, record) in durable.enumerated() {
      format.append(record, to: &body)
      if index < covered { header = format.header }
    }
    for record in unsynced.prefix(isTorn ? chance.below(unsynced.count + 1) : 0) {
      // A new log takes the place of the old one only when it is complete.
      if case .start = record { break }
      format.append(record, to: &tail)
    }
    return header + body.bytes + (chance.percent(80) ? chance.damage(tail.bytes) : tail.bytes)
  }

  func read() -> [Record]? {
    guard let file else { return durable }
    return LogFormat.read(file, in: QuickCrypto.cluster)
  }
}
