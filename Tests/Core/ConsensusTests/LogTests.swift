import Testing

@testable import Consensus

@Suite struct LogTests {
  private static let vote = Statement(.prePrepare, cluster: cluster.id, epoch: 0, seq: 1).signed(by: 0)
  private let records: [Record] = [
    .start(nonce: ID(1, 2)), .body(Batch(epoch: 0, seq: 1, in: cluster)), .accepted(vote), .accepted(vote),
    .halted(.signGuard),
  ]

  /// The file after three records have been synced and two more written, and where each record ends.
  private func file(salt: ID = ID(3, 4)) -> (bytes: [UInt8], ends: [Int]) {
    var (format, body, header) = (LogFormat(salt: salt, in: cluster), WireEncoder(), [UInt8]())
    let ends = records.enumerated().map { index, record in
      format.append(record, to: &body)
      if index == 2 { header = format.header }
      return format.length
    }
    return (header + body.bytes, ends)
  }

  /// Damage to what was durable is reported; after it, the whole records before the damage remain.
  private func check(_ bytes: [UInt8], brokenAt place: Int, ends: [Int]) {
    let expected = place < ends[2] ? nil : records.prefix(ends.count { $0 <= place }).map(\.bytes)
    #expect(LogFormat.read(bytes, in: cluster)?.map(\.bytes) == expected, "at \(place)")
  }

  @Test func cutAtEveryPlace() {
    let (bytes, ends) = file()
    for place in 0...bytes.count { check(Array(bytes[..<place]), brokenAt: place, ends: ends) }
  }

  @Test(arguments: [0x01, 0x80, 0xFF] as [UInt8]) func damagedAtEveryPlace(bits: UInt8) {
    let (bytes, ends) = file()
    for place in bytes.indices {
      var damaged = bytes
      damaged[place] ^= bits
      check(damaged, brokenAt: place, ends: ends)
    }
  }

  @Test func positionCountsWhenTheNextSyncHasCoveredIt() {
    var progress = LogProgress()
    #expect(progress.didSync([records[0], records[1]], upTo: 2) == 2 && !progress.needsSync)
    #expect(progress.didSync([records[2]], upTo: 3) == nil && progress.needsSync)
    #expect(progress.didSync([records[3]], upTo: 4) == 3 && progress.needsSync)
    #expect(progress.didSync([], upTo: nil) == 4 && !progress.needsSync)
    #expect(progress.didSync([], upTo: 5) == 5 && !progress.needsSync)
    #expect(progress.didSync([records[4]], upTo: 6) == nil)
    #expect(progress.didSync(records, upTo: 11) == 11 && !progress.needsSync)
  }

  @Test func remainsOfAnotherLog() {
    let ((bytes, ends), old) = (file(), file(salt: ID(5, 6)).bytes)
    for end in ends { check(Array(bytes[..<end] + old[end...]), brokenAt: end, ends: ends) }
    check(bytes + [UInt8](repeating: 0, count: 100), brokenAt: bytes.count, ends: ends)
    check(Array(bytes[..<ends[0]] + bytes[ends[1]...]), brokenAt: ends[0], ends: ends)
  }
}
