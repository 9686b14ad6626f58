import Bytes
import DataItems
import PythonPeer
import Testing

enum ItemFormat: String, CaseIterable {
  case cbor, msgpack, json

  func encode(_ item: DataItem) -> [UInt8] {
    switch self {
    case .cbor: CBOR.encode(item)
    case .msgpack: MessagePack.encode(item)
    case .json: JSONText.encode(item)
    }
  }

  func decode(_ bytes: [UInt8], limits: ItemLimits = ItemLimits()) throws(ItemError) -> DataItem {
    switch self {
    case .cbor: try CBOR.decode(bytes, limits: limits)
    case .msgpack: try MessagePack.decode(bytes, limits: limits)
    case .json: try JSONText.decode(bytes, limits: limits)
    }
  }
}

struct ItemTests {
  /// Writes random values in the three formats, then checks the lines that it gets against them.
  static let oracle = #"""
    import base64, cbor2, json, msgpack, random, sys
    random.seed(sys.argv[1])
    def text(): return "".join(random.choices('ab"\\/\n\x01é€😀', k=random.choice([0, 1, 5, 23, 24, 31, 32, 260])))
    def value(depth):
        kind = random.randrange(8 if depth else 6)
        if kind == 0: return random.choice([None, True, False])
        if kind == 1: return random.choice([1, -1]) * 2 ** random.randrange(63) + random.randint(-1, 1)
        if kind == 2: return random.choice([-2**63, 2**63 - 1, 23, 24, -24, -25, -32, -33])
        if kind == 3: return random.choice([0.5, -1.0, 65504.0, 2.0**-24, 1e300, 5e-324, 100000.0, random.random()])
        if kind == 4: return text()
        if kind == 5: return random.randbytes(random.choice([0, 3, 255, 256]))
        count = random.choice([0, 1, 3, 15, 16, 24] if depth == 1 else [1, 2])
        return [value(depth - 1) for _ in range(count)] if kind == 6 else {str(n): value(depth - 1) for n in range(count)}
    values = [value(3) for _ in range(150)]
    for each in values:
        as_json = json.dumps(each, default=lambda data: {"$bytes": base64.b64encode(data).decode()},
                             indent=random.choice([None, 1]), ensure_ascii=random.random() < 0.5)
        as_cbor = cbor2.dumps(each, indefinite_containers=random.random() < 0.5)
        if isinstance(each, float): as_cbor = cbor2.dumps(each, canonical=True)
        print(as_cbor.hex(), msgpack.packb(each).hex(), as_json.encode().hex())
        ours = [bytes.fromhex(part) for part in input().split()]
        untag = lambda members: base64.b64decode(members["$bytes"]) if "$bytes" in members else members
        read = [cbor2.loads(ours[0]), msgpack.unpackb(ours[1]), json.loads(ours[2], object_hook=untag)]
        print(all(repr(one) == repr(each) for one in read) and ours[1] == msgpack.packb(each) or repr(each))
    """#

  @Test func agreesWithPythonsLibraries() throws {
    var random = SeededNumbers.forTest("agreesWithPythonsLibraries")
    let peer = try PythonPeer(Self.oracle, ["\(random.next())"])
    for _ in 0..<150 {
      let items = try zip(ItemFormat.allCases, peer.readLine().split(separator: " ")).map {
        try $0.decode(Hex.decode(String($1)))
      }
      #expect(items[0] == items[1] && items[1] == items[2])
      try peer.write(ItemFormat.allCases.map { Hex.encode($0.encode(items[0])) }.joined(separator: " ") + "\n")
      #expect(try peer.readLine() == "True")
    }
  }

  /// From appendix A of RFC 8949.
  @Test(arguments: [
    ("5f42010243030405ff", DataItem.bytes([1, 2, 3, 4, 5])), ("7f657374726561646d696e67ff", "streaming"),
    ("c11a514b67b0", .integer(1_363_896_240)), ("f97c00", .number(.infinity)), ("f9c400", .number(-4)), ("f7", .null),
    ("1bffffffffffffffff", .number(0x1p64)), ("3bffffffffffffffff", .number(-0x1p64)),
  ])
  func readsWhatItDoesNotWrite(hex: String, item: DataItem) throws {
    #expect(try CBOR.decode(Hex.decode(hex)) == item)
  }

  @Test func jsonKeepsWhatItLacks() throws {
    let item = DataItem.list([.text([0xFF]), .number(-.infinity), ["$bytes": "AA=="], ["$$": .null]])
    let text = JSONText.encode(item)
    #expect(
      String(decoding: text, as: UTF8.self) == #"[{"$text":"/w=="},{"$number":"-inf"},{"$$bytes":"AA=="},{"$$$":null}]"#
    )
    #expect(try JSONText.decode(text) == item)
  }

  @Test(arguments: ["", "[1,]", "[,1]", "{1:2}", "01", "1.", "-", "+1", "0x1", "nul", #""\ud800""#, "\"\n\"", "[1 2]"])
  func rejectsInvalidJSON(text: String) {
    #expect(throws: ItemError.self) { try JSONText.decode(Array(text.utf8)) }
  }

  @Test(arguments: ItemFormat.allCases) func keepsToItsLimits(format: ItemFormat) throws {
    let deep = (0..<17).reduce(DataItem.null) { inner, _ in .list([inner]) }
    #expect(throws: ItemError.tooDeep) { try format.decode(format.encode(deep)) }
    #expect(try format.decode(format.encode(deep), limits: ItemLimits(depth: 17, items: 18)) == deep)
    #expect(throws: ItemError.tooManyItems) {
      try format.decode(format.encode(deep), limits: ItemLimits(depth: 17, items: 17))
    }
  }

  @Test(arguments: ItemFormat.allCases) func survivesDamage(format: ItemFormat) throws {
    var random = SeededNumbers.forTest("ItemTests.survivesDamage(\(format))")
    let sound = format.encode([
      "a": .list([.integer(-70000), .number(0.1), .null, .bool(true)]), "b": ["c": .bytes([1, 2, 3]), "d": "é\n"],
    ])
    for _ in 0..<250 * seedCount {
      guard let item = try? format.decode(random.damage(sound)) else { continue }
      let again = try format.decode(format.encode(item))
      #expect(CBOR.encode(again) == CBOR.encode(item))
    }
  }
}
