/// A set of Unicode scalars in a regular expression, which `regcomp` has to match as the bytes of UTF-8.
struct CharacterClass {
  private static let all: ClosedRange<UInt32> = 1...0x10_ffff
  /// No scalar above this one has another case that people search for.
  private static let casedMax: UInt32 = 0x1fff

  static let any = CharacterClass([all])
  static let digit = CharacterClass([0x30...0x39])
  static let space = CharacterClass([0x09...0x0d, 0x20...0x20, 0xa0...0xa0, 0x2000...0x200a, 0x3000...0x3000])
  /// Beyond ASCII, these are the blocks that consist mostly of letters.
  static let word = CharacterClass([
    0x30...0x39, 0x41...0x5a, 0x5f...0x5f, 0x61...0x7a, 0xc0...0xd6, 0xd8...0xf6, 0xf8...0x1fff, 0x3040...0xd7ff,
  ])

  /// The ranges are sorted, and none touches the next.
  private var ranges: [ClosedRange<UInt32>] = []

  init(_ given: [ClosedRange<UInt32>]) {
    for range in given.sorted(by: { $0.lowerBound < $1.lowerBound }) where range.overlaps(Self.all) {
      if let last = ranges.last, range.lowerBound <= last.upperBound + 1 {
        ranges[ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        ranges.append(range.clamped(to: Self.all))
      }
    }
  }

  init(_ scalar: Unicode.Scalar) {
    self.init([scalar.value...scalar.value])
  }

  /// Returns the class of ASCII that has a name such as `alpha` in `[[:alpha:]]`.
  init?(named name: String) {
    let tests: [String: (Character) -> Bool] = [
      "alpha": \.isLetter, "digit": \.isNumber, "xdigit": \.isHexDigit, "upper": \.isUppercase, "lower": \.isLowercase,
      "space": \.isWhitespace, "alnum": { $0.isLetter || $0.isNumber }, "blank": { $0 == " " || $0 == "\t" },
      "punct": { $0.isPunctuation || $0.isSymbol }, "print": { (" "..."~").contains($0) },
      "graph": { ("!"..."~").contains($0) }, "cntrl": { !(" "..."~").contains($0) },
    ]
    guard let isMember = tests[name] else { return nil }
    let members = (UInt8(1)...0x7f).filter { isMember(Character(Unicode.Scalar($0))) }
    self.init(members.map { UInt32($0)...UInt32($0) })
  }

  func union(_ other: CharacterClass) -> CharacterClass { CharacterClass(ranges + other.ranges) }

  var inverted: CharacterClass {
    var gaps: [ClosedRange<UInt32>] = []
    var next = Self.all.lowerBound
    for range in ranges {
      if next < range.lowerBound { gaps.append(next...range.lowerBound - 1) }
      next = range.upperBound + 1
    }
    if next <= Self.all.upperBound { gaps.append(next...Self.all.upperBound) }
    return CharacterClass(gaps)
  }

  /// The same with the upper and the lower case of each letter.
  var inBothCases: CharacterClass {
    var variants = ranges
    for range in ranges where range.lowerBound <= Self.casedMax {
      for scalar in range.clamped(to: 0...Self.casedMax).compactMap(Unicode.Scalar.init) {
        for mapping in [scalar.properties.lowercaseMapping, scalar.properties.uppercaseMapping] {
          if mapping.unicodeScalars.count == 1 { variants += mapping.unicodeScalars.map { $0.value...$0.value } }
        }
      }
    }
    return CharacterClass(variants)
  }

  /// An expression for `regcomp` that matches one member. A quantifier can follow it.
  var expression: [UInt8] {
    let sequences = ranges.flatMap(Self.byteRanges)
    let singleBytes = sequences.filter { $0.count == 1 }.flatMap(\.self)
    var alternatives = sequences.filter { $0.count > 1 }.map { $0.flatMap { Self.brackets([$0]) } }
    // The byte 0xff does not occur in UTF-8, so an empty class matches nothing.
    guard !alternatives.isEmpty else { return Self.brackets(singleBytes.isEmpty ? [0xff...0xff] : singleBytes) }
    if !singleBytes.isEmpty { alternatives.append(Self.brackets(singleBytes)) }
    return "(".utf8 + Array(alternatives.joined(separator: "|".utf8)) + ")".utf8
  }

  private static func brackets(_ ranges: [ClosedRange<UInt8>]) -> [UInt8] {
    // As a collating symbol, a character has no special meaning.
    func symbol(_ byte: UInt8) -> [UInt8] { "[]^-.:=".utf8.contains(byte) ? "[.".utf8 + [byte] + ".]".utf8 : [byte] }
    let members = ranges.flatMap { range -> [UInt8] in
      range.count == 1 ? symbol(range.lowerBound) : symbol(range.lowerBound) + "-".utf8 + symbol(range.upperBound)
    }
    return "[".utf8 + members + "]".utf8
  }

  /// Returns the encodings of a range of scalars, as sequences that have a range for each byte.
  private static func byteRanges(_ range: ClosedRange<UInt32>) -> [[ClosedRange<UInt8>]] {
    let first = range.lowerBound
    let last = range.upperBound
    func split(after end: UInt32) -> [[ClosedRange<UInt8>]] { byteRanges(first...end) + byteRanges(end + 1...last) }
    // The length of the encoding changes after these, or the surrogates begin or end.
    let ends: [UInt32] = [0x7f, 0x7ff, 0xd7ff, 0xdfff, 0xffff]
    if let end = ends.first(where: { first <= $0 && $0 < last }) { return split(after: end) }
    guard let lowest = Unicode.Scalar(first), let highest = Unicode.Scalar(last) else { return [] }
    // Where a byte differs between both ends, the bytes after it must run through all of their values.
    for trailingCount in 1..<lowest.utf8.count {
      let mask: UInt32 = 1 << (6 * trailingCount) - 1
      guard first & ~mask != last & ~mask else { break }
      if first & mask != 0 { return split(after: first | mask) }
      if last & mask != mask { return split(after: (last & ~mask) - 1) }
    }
    return [zip(lowest.utf8, highest.utf8).map { $0...$1 }]
  }
}
