import Bytes
import PythonPeer
import Testing

@testable import CRIStreams

@Suite struct CodecTests {
  /// Two SYN_STREAM frames whose headers Python's zlib has compressed with the dictionary.
  private static let opening = try! Hex.decode(
    "80030001000000300000000100000000000078bbe3c6a7c202e50e703a2b294a4dcc851625aca9a0808614cb45a024cc6461"
      + "00000000ffff800300010000001800000003000000000000c2aa1054e624a2aa03000000ffff")
  private static let session =
    opening + SPDYEncoder.data(stream: 3, [1, 2, 3]) + SPDYEncoder.emptySettings + SPDYEncoder.ping(7)
    + SPDYEncoder.data(stream: 3, [], isLast: true) + SPDYEncoder.reset(stream: 1, .cancel)

  /// With the pieces of data frames joined.
  private func frames(_ bytes: [UInt8], piece: () -> Int = { .max }) throws(SPDYError) -> [SPDYFrame] {
    var (decoder, rest, all) = (SPDYDecoder(), bytes[...], [SPDYFrame]())
    while !rest.isEmpty {
      let next = rest.prefix(piece())
      rest = rest.dropFirst(next.count)
      decoder.append(Array(next))
      while let frame = try decoder.next() {
        if case .data(let stream, let more, let isLast) = frame, case .data(stream, let before, false) = all.last {
          all[all.count - 1] = .data(stream: stream, before + more, isLast: isLast)
        } else {
          all.append(frame)
        }
      }
    }
    return all
  }

  @Test(arguments: [1, 7, 1000]) func decodesInPiecesOfAnySize(size: Int) throws {
    #expect(
      try frames(Self.session) { size } == [
        .open(stream: 1, headers: ["streamtype": "error", "port": "80"], isLast: false),
        .open(stream: 3, headers: ["streamtype": "data", "port": "80"], isLast: false),
        .data(stream: 3, [1, 2, 3], isLast: false), .ping(7), .data(stream: 3, [], isLast: true), .reset(stream: 1),
      ])
  }

  @Test func repliesAreOneZlibStream() throws {
    var encoder = SPDYEncoder()
    let inflater = HeaderInflater()
    for stream: UInt32 in [1, 3] {
      #expect(try inflater.inflate(encoder.reply(stream: stream)[12...]) == [0, 0, 0, 0])
    }
  }

  @Test func refusesWhatIsTooLarge() throws {
    #expect(throws: SPDYError.tooLarge) { try frames([0x80, 3, 0, 1, 0, 0xFF, 0xFF, 0xFF]) }
    #expect(throws: SPDYError.version) { try frames([0x80, 2, 0, 1, 0, 0, 0, 0]) }
    // 20,000 zeros.
    let bomb = try Hex.decode("78daecc13101000000c2a0f54f6d0d0fa0000000000000000000000000000000000000007830000000ffff")
    #expect(throws: SPDYError.tooLarge) { try HeaderInflater().inflate(bomb[...]) }
  }

  @Test func mutatedBytesDecodeTheSameInAnyPieces() {
    var random = SeededNumbers.forTest("SPDY mutatedBytesDecodeTheSameInAnyPieces")
    for _ in 0..<2000 {
      var bytes = Self.session
      for _ in 0..<Int.random(in: 1...4, using: &random) {
        let position = Int.random(in: 0..<bytes.count, using: &random)
        switch Int.random(in: 0..<3, using: &random) {
        case 0: bytes[position] = UInt8.random(in: 0...255, using: &random)
        case 1: bytes.remove(at: position)
        default: bytes.insert(contentsOf: bytes[position...].prefix(9), at: position)
        }
      }
      #expect((try? frames(bytes)) == (try? frames(bytes) { Int.random(in: 1...30, using: &random) }))
      var sizes = TerminalSizes()
      _ = sizes.take(bytes)
    }
  }

  @Test func findsTerminalSizes() {
    var sizes = TerminalSizes()
    #expect(sizes.take(Array(#"{"Width":70000,"Height":1}{"Width":1"#.utf8)) == nil)
    #expect(sizes.take(Array("00,\"Height\":30}\n".utf8)) ?? (0, 0) == (100, 30))
    #expect(sizes.take(Array(#"{"Width":1,"Height":2} {"width":3,"height":4}"#.utf8)) ?? (0, 0) == (3, 4))
  }

  @Test func tokensWorkOnceExpireAndAreBounded() {
    var tokens = StreamTokens<Int>()
    let now = ContinuousClock.now
    for number in 0...StreamTokens<Int>.countMax { tokens.insert(number, as: "t\(number)", now: now) }
    #expect(tokens.take("t0", now: now) == nil)
    #expect(tokens.take("t1", now: now + .seconds(59)) == 1)
    #expect(tokens.take("t1", now: now + .seconds(59)) == nil)
    #expect(tokens.take("t2", now: now + .seconds(60)) == nil)
  }
}
