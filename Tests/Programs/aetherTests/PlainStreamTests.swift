import PythonPeer
import Testing

@testable import AppCommands
@testable import AutomatonCommands
@testable import CellCommands
@testable import NodeClient
@testable import Client
@testable import AetherCommands

/// Untrusted text on its way to a terminal.
@Suite struct PlainStreamTests {
  private func plain(_ text: String, colours: Bool = false, pieces: Int = .max) -> String {
    var stream = PlainStream(keepsColours: colours)
    var result: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      result += stream.plain(Array(rest.prefix(pieces)))
      rest = rest.dropFirst(pieces)
    }
    return String(decoding: result + stream.end(), as: UTF8.self)
  }

  static let cases: [(text: String, plain: String, coloured: String)] = [
    ("plain\ttext\n", "plain\ttext\n", "plain\ttext\n"),
    ("\u{1B}]0;title\u{7}x", "]0;titlex", "]0;titlex"),
    ("\u{1B}[2J\u{1B}[Hx", "[2J[Hx", "[2J[Hx"),
    ("\u{1B}[31mred", "[31mred", "\u{1B}[31mred\u{1B}[0m"),
    ("\u{1B}[1;8mhidden", "[1;8mhidden", "hidden"),
    ("a\rb\u{8}c\u{7F}", "abc", "abc"),
    ("\u{9B}2Jé日本🙂", "2Jé日本🙂", "2Jé日本🙂"),
    ("abc\u{202E}fed", "abcfed", "abcfed"),
    ("\u{1B}", "", ""),
  ]

  @Test(arguments: cases.indices) func nothingButText(_ index: Int) {
    let (text, expected, coloured) = Self.cases[index]
    for pieces in [1, 2, 3, 5, .max] {
      #expect(plain(text, pieces: pieces) == expected)
      #expect(plain(text, colours: true, pieces: pieces) == coloured)
    }
  }

  /// Any bytes, split anywhere.
  @Test func anyBytesGiveText() {
    var numbers = SeededNumbers.forTest("anyBytesGiveText")
    var state = numbers.next() | 1
    func next(_ count: Int) -> Int {
      state ^= state << 13
      state ^= state >> 7
      state ^= state << 17
      return Int(state >> 33) % count
    }
    let parts: [[UInt8]] = [
      [0x1B], Array("[31m".utf8), Array("é🙂".utf8), [0x9B], [0xF0, 0x9F], [0xC2], [0x0D], [0x41],
    ]
    for _ in 0..<2000 {
      let bytes = (0..<next(20)).flatMap { _ in parts[next(parts.count)] }
      var (whole, cut) = (PlainStream(), PlainStream())
      let expected = whole.plain(bytes) + whole.end()
      let place = next(bytes.count + 1)
      let found = cut.plain(Array(bytes[..<place])) + cut.plain(Array(bytes[place...])) + cut.end()
      #expect(found == expected, "\(bytes) at \(place)")
      #expect(String(validating: expected, as: UTF8.self) != nil)
      #expect(!expected.contains { $0 < 0x20 || $0 == 0x7F })
    }
  }
}
