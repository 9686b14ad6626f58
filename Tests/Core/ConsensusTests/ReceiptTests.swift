import Testing

@testable import Consensus

extension Receipt {
  /// For the second operation, signed in the second epoch.
  static let sample: Receipt = {
    let swarm = Swarm()
    swarm.call(Counter.reweigh)
    return swarm.call(wantsReceipt: true)!.receipt!
  }()
}

@Suite struct ReceiptTests {
  @Test func valid() throws {
    let receipt = try #require(Receipt(bytes: Receipt.sample.bytes, in: cluster))
    let finding = try receipt.verify(in: cluster)
    #expect(receipt.result == [2] && finding.fingerprint == cluster.logHash(startingWith: Swarm.genesis))
    #expect(finding.configuration == configuration([4, 3, 3, 3], epoch: 1) && finding.signers.count == 3)
  }

  private func expect(
    _ flaw: Receipt.Flaw, at place: SourceLocation = #_sourceLocation, _ change: (inout Receipt) -> Void
  ) {
    var receipt = Receipt.sample
    change(&receipt)
    #expect(throws: flaw, sourceLocation: place) { try receipt.verify(in: cluster) }
  }

  @Test func wrong() {
    expect(.malformed) { $0.cluster = .zero }
    expect(.malformed) { $0.genesis = configuration([1]) }
    expect(.brokenHandover) { $0.genesis = configuration([1, 1, 1, 1, 9]) }
    expect(.brokenHandover) { $0.handovers += $0.handovers }
    expect(.brokenHandover) { $0.handovers[0].next = configuration([9, 3, 3, 3], epoch: 1) }
    expect(.brokenHandover) { $0.handovers[0].next = nil }
    expect(.brokenHandover) { $0.handovers[0].logHash = .zero }
    expect(.brokenHandover) { $0.handovers[0].certificate.votes.removeLast() }
    expect(.noQuorum) { $0.handovers = [] }
    expect(.noQuorum) { $0.replies = [] }
    expect(.noQuorum) { $0.replies.removeLast() }
    expect(.noQuorum) { $0.replies[1] = $0.replies[0] }
    expect(.noQuorum) { $0.replies[1].signature = $0.replies[0].signature }
    expect(.noQuorum) { for index in 0..<3 { $0.replies[index].statement.seq += 1 } }
    expect(.otherResult) { $0.result = [3] }
  }

  /// Each signature is good, but one is about something else.
  @Test func mixed() {
    let changes: [(inout Statement) -> Void] = [
      { $0.seq += 1 }, { $0.aux += 1 }, { $0.digest = .zero }, { $0.digest2 = .zero },
    ]
    for change in changes {
      expect(.otherResult) {
        change(&$0.replies[1].statement)
        $0.replies[1] = $0.replies[1].statement.signed(by: Int($0.replies[1].sender))
      }
    }
  }

  @Test func noChangedByteGoesUnnoticed() throws {
    let (bytes, fingerprint) = (Receipt.sample.bytes, try Receipt.sample.verify(in: cluster).fingerprint)
    for place in bytes.indices {
      var changed = bytes
      changed[place] ^= 1
      #expect((try? Receipt(bytes: changed, in: cluster)?.verify(in: cluster))?.fingerprint != fingerprint)
    }
  }
}
