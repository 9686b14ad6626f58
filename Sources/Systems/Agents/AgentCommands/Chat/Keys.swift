/// What is typed in a terminal.
enum Key: Equatable {
  case text(String)
  /// With a letter, such as `c`.
  case control(Character)
  case enter, escape, backspace, delete, tab, backTab, left, right, up, down, home, end, pageUp, pageDown
}

/// Reads keys from pieces of input, with xterm's sequences and bracketed paste.
struct KeyReader {
  private static let sequences: [String: Key] = [
    "A": .up, "B": .down, "C": .right, "D": .left, "H": .home, "F": .end, "Z": .backTab, "1~": .home, "3~": .delete,
    "4~": .end, "5~": .pageUp, "6~": .pageDown,
  ]
  private static let singles: [UInt8: Key] = [
    1: .home, 5: .end, 8: .backspace, 9: .tab, 10: .text("\n"), 13: .enter, 27: .escape, 127: .backspace,
  ]

  private var rest: ArraySlice<UInt8> = []

  mutating func add(_ bytes: [UInt8]) -> [Key] {
    rest += bytes
    var keys: [Key] = []
    while let (key, end) = next() {
      keys += key.map { [$0] } ?? []
      rest = rest[end...]
    }
    return keys
  }

  /// - Returns: `nil` if more is needed.
  private func next() -> (Key?, end: Int)? {
    guard let first = rest.first else { return nil }
    let start = rest.startIndex
    func text(_ range: Range<Int>) -> String { String(decoding: rest[range], as: UTF8.self) }
    if first == 27, let second = rest.dropFirst().first, second != 27 {
      guard second == UInt8(ascii: "[") || second == UInt8(ascii: "O") else {
        return (second == 13 ? .text("\n") : nil, start + 2)
      }
      guard let last = rest.dropFirst(2).firstIndex(where: { $0 >= 64 }) else { return nil }
      guard text(start + 2..<last + 1) == "200~" else { return (Self.sequences[text(start + 2..<last + 1)], last + 1) }
      guard let end = rest.firstRange(of: "\u{1B}[201~".utf8) else { return nil }
      return (.text(String(text(last + 1..<end.lowerBound).map { $0.isNewline ? "\n" : $0 })), end.upperBound)
    }
    if first < 32 || first == 127 {
      return (Self.singles[first] ?? .control(Character(Unicode.Scalar(first + 96))), start + 1)
    }
    let end = start + min(4, max(1, (~first).leadingZeroBitCount))
    return end <= rest.endIndex ? (.text(text(start..<end)), end) : nil
  }
}

/// The message that is being written.
struct Draft {
  private(set) var before = ""
  private(set) var after = ""
  /// How many prompts back it is, and what was being written before.
  private var recalled = (depth: 0, own: "")

  var text: String { before + after }

  mutating func take(_ key: Key, history: [String]) {
    switch key {
    case .text(let typed): before += typed
    case .backspace: _ = before.popLast()
    case .delete, .control("d"): after = String(after.dropFirst())
    case .left: (before, after) = (String(before.dropLast()), before.suffix(1) + after)
    case .right: (before, after) = (before + after.prefix(1), String(after.dropFirst()))
    case .home: (before, after) = ("", text)
    case .end: (before, after) = (text, "")
    case .control("u"): before = ""
    case .control("k"): after = ""
    case .control("w"):
      before = String(before.reversed().drop(while: \.isWhitespace).drop { !$0.isWhitespace }.reversed())
    case .up, .down:
      recalled = (
        min(history.count, max(0, recalled.depth + (key == .up ? 1 : -1))), recalled.depth == 0 ? text : recalled.own
      )
      (before, after) = (history.suffix(recalled.depth).first ?? recalled.own, "")
    default: break
    }
  }
}
