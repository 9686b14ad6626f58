import Consensus

/// A log that forgets or tears what was not synced. It becomes a file only at a crash, when somebody will read it.
final class Disk {
  private let chance: Chance
  /// The records of the current file.
  private(set) var durable: [Record] = [.start(nonce: .zero)]
  var unsynced: [Record] = []
  /// Whether synced bytes of the current file have been changed.
  private(set) var isDamaged = false
  /// How many records the last synced header covers. The one written since covers all that are durable.
  private var coveredCount = 1
  private var file: [UInt8]?

  init(_ chance: Chance) { self.chance = chance }

  func sync(_ count: Int) {
    let records = unsynced.prefix(count)
    if let start = records.lastIndex(where: \.isStart) {
      durable = Array(records[start...])
      coveredCount = durable.count
      file = nil
      isDamaged = false
    } else {
      coveredCount = durable.count
      durable += records
    }
    unsynced.removeFirst(count)
  }

  /// A power cut: a part of what was being written arrives, torn, and the last header may not.
  ///
  /// - Parameter damages: synced bytes change, too.
  func crash(damages: Bool) {
    var bytes = file ?? image()
    if damages {
      // Anywhere, or near the end, where it looks most like a torn tail.
      let intact = chance.percent(50) ? 0 : max(0, bytes.count - chance.within(1...1000))
      bytes = chance.percent(15) ? [] : bytes[..<intact] + chance.damage(Array(bytes[intact...]))
      isDamaged = true
    }
    file = bytes
    unsynced = []
  }

  private func image() -> [UInt8] {
    var format = LogFormat(salt: chance.hash().first, in: QuickCrypto.cluster)
    var (header, body, tail) = (format.header, WireEncoder(), WireEncoder())
    let covered = chance.percent(50) ? coveredCount : durable.count
    for (index, record) in durable.enumerated() {
      format.append(record, to: &body)
      if index < covered { header = format.header }
    }
    for record in unsynced.prefix(chance.below(unsynced.count + 1)) {
      // A new log takes the place of the old one only when it is complete.
      if record.isStart { break }
      format.append(record, to: &tail)
    }
    return header + body.bytes + (chance.percent(80) ? chance.damage(tail.bytes) : tail.bytes)
  }

  func read() -> [Record]? {
    guard let file else { return durable }
    return LogFormat.read(file, in: QuickCrypto.cluster)
  }
}
