import DataItems
import DeviceProtocol
import Testing

struct LoadTests {
  let whole = LoadChunk(run: 4, data: (0..<250).map { UInt8($0) })

  @Test(arguments: [64, 125, 250]) func loadsAlthoughEveryFirstAcknowledgementIsLost(chunkSize: Int) throws {
    var (sender, assembler) = (LoadSender(whole, chunkSize: chunkSize), LoadAssembler())
    var effects = sender.start(now: 0)
    for id in 1...20 as ClosedRange<UInt32> {
      guard case .send(let chunk) = effects.last else { break }
      sender.sent(as: id)
      let now = try #require(sender.deadline)
      switch assembler.add(chunk) {
      case .incomplete:
        effects = id % 2 == 1 ? sender.advance(now: now) : sender.receive(.ack(related: id, info: []), now: now)
      case .complete(let result):
        #expect(result == whole)
        effects = sender.receive(.loadAck(run: 4, isLoaded: true, error: [], warnings: [[1]]), now: now)
      case .failed: effects = []
      }
    }
    #expect(effects == [.progress(sent: 250), .loaded(warnings: [[1]])] && sender.deadline == nil)
  }

  @Test func givesUpAfterThreeRetries() {
    var sender = LoadSender(whole, chunkSize: 64)
    let first = sender.start(now: 0)
    #expect(sender.advance(now: 1999).isEmpty && sender.receive(.ack(related: 9, info: []), now: 1999).isEmpty)
    for now: UInt64 in [2000, 4000, 6000] { #expect(sender.advance(now: now) == first) }
    #expect(sender.advance(now: 8000) == [.failed(.timeout, reason: Array("chunk_ack_timeout at chunk 0".utf8))])
  }

  @Test func refusesChunksThatDoNotFit() {
    var chunk = whole
    (chunk.isChunked, chunk.total) = (true, 9)
    for (index, run, limit) in [(2, 4, 1000), (1, 5, 1000), (1, 4, 499)] as [(UInt16, UInt32, Int)] {
      var (assembler, next) = (LoadAssembler(sizeLimit: limit), chunk)
      #expect(assembler.add(chunk) == .incomplete)
      (next.index, next.run) = (index, run)
      if case .failed = assembler.add(next) {} else { Issue.record("chunk \(index) of run \(run) was taken") }
    }
  }

  /// Whatever a device answers, it cannot keep a transfer alive without taking bytes.
  @Test(arguments: [Outcome.busy(retryAfter: 0), .done(["offset": .integer(0)]), .done(["offset": .integer(251)])])
  func aTransferWithoutProgressEnds(answer: Outcome) {
    var sender = TransferSender(whole.data, [:], firstCommand: 1, patience: 5000)
    var effects = sender.start(now: 0)
    var steps = 0
    while let deadline = sender.deadline, steps < 2000 {
      steps += 1
      if case .send(.request(let command, _, _)) = effects.last {
        effects = sender.receive(.response(command: command, answer), now: UInt64(steps) * 10)
      } else {
        effects = sender.advance(now: deadline)
      }
    }
    if case .failed = effects.last {} else { Issue.record("\(effects)") }
  }
}
