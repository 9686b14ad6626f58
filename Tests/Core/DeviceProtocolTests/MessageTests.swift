import Bytes
import Checkout
import DataItems
import DeviceProtocol
import Foundation
import PythonPeer
import Testing

struct MessageTests {
  static let input = Envelope(
    id: 0x0102_0304, source: 7, target: 9, .input(run: 3, variable: 1, NamedValue([0x69, 0x6E], .bool(true))))

  @Test func writesAetheriumsExample() throws {
    #expect(
      Hex.encode(try Version1.encode(Self.input)) == "ae01018000180102030400000007000000090000000300010002696e0101")
  }

  /// Writes random messages of every type with `aetherium_v1.py`, and compares each field of what it gets in CBOR.
  static let oracle = #"""
    import cbor2, random, sys
    sys.dont_write_bytecode = True
    sys.path.insert(0, sys.argv[1])
    from aetherium_v1 import *
    random.seed(sys.argv[2])
    def make(kind):
        if kind == "?": return random.random() < 0.5
        if kind in "fd": return random.randint(-9999, 9999) / 8
        if len(kind) == 1: return struct.unpack(kind, random.randbytes(struct.calcsize(kind)))[0] >> (kind == "Q")
        if kind == "str": return "".join(random.choices("abé", k=random.randrange(6)))
        if kind in ("bytes", "raw"): return random.randbytes(random.randrange(6))
        if kind == "value": return (number := random.randrange(8), make(VALUES[number]))
        if kind == "strs": return [make("str") for _ in range(random.randrange(3))]
        if kind in LISTS: return [tuple(map(make, LISTS[kind])) for _ in range(random.randrange(3))]
        if kind == "void" or random.random() < 0.5: return None
        return fields(METADATA) if kind == "ext" else make(kind[3])
    def fields(text): return {name: make(kind) for name, kind in layout(text)}
    def value(pair): return {"valueType": pair[0]} | ({"value": pair[1]} if pair[0] else {})
    for name, (code, text) in list(MESSAGES.items()) * 6:
        message = fields(IDS + text) | ({"level": random.randrange(5)} if name == "debug" else {})
        frame = encode(message | {"type": name})
        assert decode(frame) == message | {"type": name}
        print(frame.hex())
        named = {key: each for key, each in message.items() if each is not None} | {"type": code}
        if "value" in named: named |= value(named.pop("value"))
        if "warnings" in named: named["warnings"] = [{"text": each} for each in named["warnings"]]
        for key, first in (("variables", "name"), ("readings", "variable")):
            if key in named: named[key] = [{first: row[0]} | value(row[1]) for row in named[key]]
        print(cbor2.loads(bytes.fromhex(input())) == named or named)
    print("end")
    """#

  @Test func agreesWithTheSecondImplementationAndSurvivesDamage() throws {
    var random = SeededNumbers.forTest("agreesWithTheSecondImplementationAndSurvivesDamage")
    let programs = checkout.path + "/Tests/Compatibility/Aetherium/Scenarios"
    let peer = try PythonPeer(Self.oracle, [programs, "\(random.next())"])
    var codes: Set<UInt8> = []
    while case let line = try peer.readLine(), line != "end" {
      let frame = try Hex.decode(line)
      let envelope = try Version1.decode(frame)
      codes.insert(envelope.message.code)
      #expect(try Version1.encode(envelope) == frame)
      try peer.write(Hex.encode(try MessageForm.cbor.encode(envelope)) + "\n")
      #expect(try peer.readLine() == "True")
      for form in MessageForm.allCases {
        let bytes = try form.encode(envelope)
        #expect(try form.decode(bytes) == envelope)
        for _ in 0..<max(1, seedCount / 4) { _ = try? form.decode(random.damage(bytes)) }
      }
      for _ in 0..<seedCount { _ = try? Version1.decode(random.damage(frame)) }
    }
    #expect(codes.count == 27)
  }

  @Test(arguments: MessageForm.allCases) func carriesTheMessagesOfVersion2(form: MessageForm) throws {
    let messages: [Message] = [
      .request(command: .max, .shell, ["line": "ls", "data": .bytes([0, 255])]), .response(command: 1, .done(.null)),
      .response(command: 2, .failed(.noSpace, reason: [0x61])), .response(command: 3, .busy(retryAfter: 50)),
      .report(.metrics, ["load": .number(0.25)], time: 5),
    ]
    for message in messages {
      #expect(try form.decode(form.encode(Envelope(id: 1, message))).message == message)
      #expect(throws: MessageError.needsVersion2) { try Version1.encode(Envelope(id: 1, message)) }
    }
    let large = Envelope(id: 1, .vendor([UInt8](repeating: 0, count: 65536)))
    #expect(throws: MessageError.tooLarge) { try form.encode(large) }
    #expect(throws: MessageError.tooLarge) { try Version1.encode(large) }
  }

  @Test func namesTheMessageThatItCannotRead() throws {
    var frame = try Version1.encode(Self.input)
    frame[frame.count - 2] = 8
    #expect(throws: MessageError.malformed(id: 0x0102_0304)) { try Version1.decode(frame) }
    frame[3] = 0x20
    #expect(throws: MessageError.unknownType(0x20, id: 0x0102_0304)) { try Version1.decode(frame) }
  }

  @Test func readsTheLinesOfTheBridge() {
    #expect(BridgeLine.encode([0xAE, 1, 1]) == Array("{\"frame_b64\":\"rgEB\"}\n".utf8))
    for line in ["rgEB\r\n", #"{"data": "rgEB"}"#, #" {"x": 1, "payload_b64": "rgEB"}"#, #"{"frame_b64":"rgEB"}"#] {
      #expect(BridgeLine.decode(Array(line.utf8)) == [0xAE, 1, 1])
    }
    for line in ["", "{}", "{", "?"] { #expect(BridgeLine.decode(Array(line.utf8)) == nil) }
  }
}

struct FrameSplitterTests {
  private func split(_ stream: [UInt8], _ random: inout SeededNumbers) -> (frames: [[UInt8]], text: [UInt8]) {
    var splitter = FrameSplitter(frameLimit: 1200)
    var pieces: [FrameSplitter.Piece] = []
    var rest = stream[...]
    while !rest.isEmpty {
      let count = min(rest.count, .random(in: 1...90, using: &random))
      pieces += splitter.receive(Array(rest.prefix(count)))
      rest.removeFirst(count)
    }
    pieces += splitter.flush()
    #expect(!splitter.isInFrame)
    return (
      pieces.compactMap { if case .frame(let frame) = $0 { frame } else { nil } },
      pieces.reduce(into: []) { if case .text(let text) = $1 { $0 += text } }
    )
  }

  @Test func separatesFramesFromText() throws {
    var random = SeededNumbers.forTest("separatesFramesFromText")
    let frames = [try Version1.encode(MessageTests.input), Discovery.search(nonce: 0xAE01_01AE_0200_0000)]
    let text = Array("® settings list\r\n\u{6}\u{9}AAsAAAAB\n".utf8)
    for _ in 0..<seedCount {
      let result = split(text + frames[0] + text + frames[1] + frames[0] + text, &random)
      #expect(result.frames == frames + [frames[0]] && result.text == text + text + text)
    }
  }

  @Test func dropsDamagedFramesAndFindsTheNext() {
    var random = SeededNumbers.forTest("dropsDamagedFramesAndFindsTheNext")
    let (first, second) = (Discovery.search(nonce: 1), Discovery.search(nonce: 2))
    var flipped = first
    flipped[100] ^= 1
    for damaged in [flipped, Array(first[..<200])] {
      let result = split(damaged + second + [0x61], &random)
      #expect(result.frames == [second] && result.text == [0x61])
    }
    for _ in 0..<4 * seedCount { #expect(split(random.damage(first) + second, &random).frames.last == second) }
  }
}
