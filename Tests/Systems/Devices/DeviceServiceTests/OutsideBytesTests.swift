import CoAP
import DataItems
import DevicesSchema
import Glibc
import Model
import Testing

@testable import DeviceService

/// What devices send besides the frames of the protocol.
@Suite struct OutsideBytesTests {
  private struct Random: RandomNumberGenerator {
    var state = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)

    mutating func next() -> UInt64 {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return state >> 32 | state << 32
    }
  }

  private typealias Option = CoAPMessage.Option

  private func request(_ code: CoAPMessage.Code, id: UInt16, _ options: [Option], _ payload: [UInt8] = [])
    -> CoAPMessage
  {
    CoAPMessage(code, options: [Option(Option.path, bytes: [0x61])] + options, payload: payload, id: id)
  }

  @Test func damagedCoAPMessagesAreSurvived() throws {
    var random = Random()
    print("damagedCoAPMessagesAreSurvived: AETHER_SEED=\(random.state)")
    var server = CoAPServer<Int>(firstID: 65_530)
    let samples = [
      request(.get, id: 1, [Option(Option.observe, 0), Option(Option.block2, 0x12)]),
      request(
        .post, id: 2, [Option(Option.block1, 8), Option(300, bytes: .init(repeating: 1, count: 14))], .init(0..<16)),
    ]
    var answers = 0
    for turn in 0..<UInt64(5000) {
      var bytes = samples[Int(turn % 2)].bytes
      for _ in 0..<3 { bytes[.random(in: bytes.indices, using: &random)] = .random(in: 0...255, using: &random) }
      bytes.removeLast(.random(in: 0...2, using: &random))
      guard let message = CoAPMessage(bytes) else { continue }
      #expect(message.bytes == bytes)
      let content = CoAPMessage(.content, options: [Option(Option.observe, 0)], payload: .init(0..<200))
      let answer = server.receive(message, from: Int(turn % 7), now: turn * 100) { _ in content }
      let later = server.notify(message.path, now: turn * 100) { _ in content } + server.advance(now: turn * 100)
      for bytes in later.map(\.bytes) + [answer].compactMap(\.self) { #expect(CoAPMessage(bytes) != nil) }
      answers += answer == nil ? 0 : 1
    }
    #expect(answers > 200)
  }

  @Test func aRepeatedRequestIsCarriedOutOnce() {
    var (server, count) = (CoAPServer<Int>(firstID: 0), 0)
    let answers = [0, 2000, 300_000].map { now in
      server.receive(request(.post, id: 9, []), from: 1, now: now) { _ in
        count += 1
        return CoAPMessage(.changed, "\(count)")
      }?.last
    }
    #expect(answers == [0x31, 0x31, 0x32])
  }

  @Test func aSilentObserverIsGivenUp() {
    var server = CoAPServer<Int>(firstID: 0)
    let content = CoAPMessage(.content, options: [Option(Option.observe, 0)])
    _ = server.receive(request(.get, id: 1, [Option(Option.observe, 0)]), from: 1, now: 0) { _ in content }
    #expect(server.notify(["a"], now: 0) { _ in content }.count == 1)
    let repeats = stride(from: UInt64(0), to: 100_000, by: 1000).filter { !server.advance(now: $0).isEmpty }
    #expect(repeats == [2000, 6000, 14000, 30000])
    #expect(server.notify(["a"], now: 100_000) { _ in content }.isEmpty)
  }

  @Test func aScreenIsWholeRowsOfOneSize() {
    func part(_ row: Int64, _ runs: [UInt8], width: Int64 = 2) -> DataItem {
      ["width": .integer(width), "height": .integer(2), "row": .integer(row), "pixels": .bytes(runs)]
    }
    var image = ScreenImage()
    let isTaken = image.append(part(0, [2, 0xF8, 0]))
    #expect(isTaken && !image.isComplete)
    for bad in [
      part(0, [2, 0, 0]), part(1, []), part(1, [1, 0, 0]), part(1, [255, 0, 0]), part(1, [3, 0, 0], width: 3),
    ] {
      var copy = image
      let isTaken = copy.append(bad)
      #expect(!isTaken)
    }
    let isLastTaken = image.append(part(1, [1, 0, 0, 1, 0, 31]))
    #expect(isLastTaken && image.isComplete)
  }

  @Test(arguments: [("esp32-A1B2", "esp32-A1B2"), ("  Küche 1/links ", "K-che-1-links"), ("-_-", "_"), ("../..", nil)])
  func namesAreMadeValid(wish: String, name: String?) { #expect(DeviceKind.name(from: wish.utf8) == name) }
}
