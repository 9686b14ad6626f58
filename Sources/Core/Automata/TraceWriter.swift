import Bytes
import Script

/// Writes a trace with one JSON object per line. The output is deterministic, byte for byte.
///
/// The first line is the header; the last one contains the SHA-256 of all previous lines. Members have a fixed order
/// and no spaces; text that is not valid UTF-8 is escaped byte by byte as U+0080...U+00FF.
public struct TraceWriter: Sendable {
  /// Bytes that have been written but not taken yet.
  public private(set) var output: [UInt8] = []
  /// Number of lines in the run including the header, which is the number of the next line.
  public internal(set) var lineCount: UInt64 = 0
  /// Whether lines are dropped, which saves most of the time of a run that nobody reads.
  var isMuted = false
  private var hash = SHA256()
  private var line: [UInt8] = []
  private var isFirst = true
  /// Initial capacity, sufficient for most lines.
  private static var lineLength: Int { 120 }

  public init() {}

  /// Returns and clears the bytes written since the last call, so that a trace of any length needs constant memory.
  public mutating func takeOutput() -> [UInt8] {
    defer { output = [] }
    return output
  }

  /// SHA-256 of all previous lines.
  public var digest: [UInt8] { hash.finish() }

  // MARK: Continuing from a snapshot

  /// The intermediate state of the hash.
  var hashCheckpoint: [UInt8] { hash.checkpoint }

  /// Continues a trace after the given number of lines, with the intermediate state of their hash.
  init?(lineCount: UInt64, hashCheckpoint: [UInt8]) {
    guard let hash = SHA256(checkpoint: hashCheckpoint) else { return nil }
    self.hash = hash
    self.lineCount = lineCount
  }

  // MARK: Lines

  /// Releases the line buffer.
  mutating func releaseLine() { line = [] }

  mutating func begin() {
    line.removeAll(keepingCapacity: true)
    if line.capacity == 0 { line.reserveCapacity(TraceWriter.lineLength) }
    line.append(UInt8(ascii: "{"))
    isFirst = true
  }

  mutating func end() {
    guard !isMuted else { return }
    line.append(UInt8(ascii: "}"))
    line.append(10)
    hash.update(line)
    output += line
    lineCount &+= 1
  }

  /// Begins the line of an event.
  mutating func begin(_ kind: StaticString, tick: UInt64, time: Int64) {
    begin()
    member("seq", Int64(truncatingIfNeeded: lineCount))
    member("tick", Int64(truncatingIfNeeded: tick))
    member("t", time)
    member("kind", kind)
  }

  mutating func name(_ name: StaticString) {
    if !isFirst { line.append(UInt8(ascii: ",")) }
    isFirst = false
    line.append(UInt8(ascii: "\""))
    literal(name)
    line.append(UInt8(ascii: "\""))
    line.append(UInt8(ascii: ":"))
  }

  private mutating func literal(_ text: StaticString) {
    line.append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  mutating func member(_ name: StaticString, _ value: Int64) {
    self.name(name)
    NumberText.append(value, to: &line)
  }

  mutating func member(_ name: StaticString, _ value: StaticString) {
    self.name(name)
    line.append(UInt8(ascii: "\""))
    literal(value)
    line.append(UInt8(ascii: "\""))
  }

  mutating func member(_ name: StaticString, _ text: [UInt8]) {
    self.name(name)
    string(text)
  }

  mutating func member(_ name: StaticString, _ value: AutomatonValue) {
    self.name(name)
    switch value {
    case .void: line += Name("null")
    case .bool(let value): line += value ? Name("true") : Name("false")
    case .int32(let value): NumberText.append(Int64(value), to: &line)
    case .int64(let value): NumberText.append(value, to: &line)
    case .float32(let value): number(value.isFinite, Double(value)) { NumberText.append(value, to: &$0) }
    case .float64(let value): number(value.isFinite, value) { NumberText.append(value, to: &$0) }
    case .string(let text): string(text)
    case .binary(let bytes):
      line.append(UInt8(ascii: "\""))
      hexadecimal(bytes)
      line.append(UInt8(ascii: "\""))
    }
  }

  mutating func member(_ name: StaticString, hexadecimal bytes: [UInt8]) {
    self.name(name)
    line.append(UInt8(ascii: "\""))
    hexadecimal(bytes)
    line.append(UInt8(ascii: "\""))
  }

  mutating func member(_ name: StaticString, names: [[UInt8]]) {
    self.name(name)
    line.append(UInt8(ascii: "["))
    for (index, text) in names.enumerated() {
      if index > 0 { line.append(UInt8(ascii: ",")) }
      string(text)
    }
    line.append(UInt8(ascii: "]"))
  }

  /// JSON has no literals for numbers that are not finite, so these are written as strings.
  private mutating func number(_ isFinite: Bool, _ value: Double, _ append: (inout [UInt8]) -> Void) {
    if isFinite { return append(&line) }
    line += value.isNaN ? Name("\"nan\"") : value > 0 ? Name("\"inf\"") : Name("\"-inf\"")
  }

  private mutating func hexadecimal(_ bytes: [UInt8]) {
    for byte in bytes {
      line.append(TraceWriter.digit(byte >> 4))
      line.append(TraceWriter.digit(byte & 15))
    }
  }

  private static func digit(_ value: UInt8) -> UInt8 { value < 10 ? 48 + value : 87 + value }

  private mutating func string(_ text: [UInt8]) {
    line.append(UInt8(ascii: "\""))
    defer { line.append(UInt8(ascii: "\"")) }
    if text.allSatisfy({ $0 &- 32 < 95 && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") }) {
      line.append(contentsOf: text)
      return
    }
    let isText = UTF8Check.isValid(text)
    for byte in text {
      switch byte {
      case UInt8(ascii: "\""), UInt8(ascii: "\\"):
        line.append(UInt8(ascii: "\\"))
        line.append(byte)
      case 10: line += Name("\\n")
      case 13: line += Name("\\r")
      case 9: line += Name("\\t")
      default:
        if byte < 32 || byte == 127 || (byte > 127 && !isText) {
          line += Name("\\u00")
          line.append(TraceWriter.digit(byte >> 4))
          line.append(TraceWriter.digit(byte & 15))
        } else {
          line.append(byte)
        }
      }
    }
  }
}

/// Validates UTF-8 (RFC 3629).
enum UTF8Check {
  static func isValid(_ bytes: [UInt8]) -> Bool {
    var index = 0
    while index < bytes.count {
      let first = bytes[index]
      index += 1
      if first < 0x80 { continue }
      let count: Int
      var low: UInt8 = 0x80
      var high: UInt8 = 0xBF
      switch first {
      case 0xC2...0xDF: count = 1
      case 0xE0:
        count = 2
        low = 0xA0
      case 0xE1...0xEC, 0xEE...0xEF: count = 2
      case 0xED:
        count = 2
        high = 0x9F
      case 0xF0:
        count = 3
        low = 0x90
      case 0xF1...0xF3: count = 3
      case 0xF4:
        count = 3
        high = 0x8F
      default: return false
      }
      guard index + count <= bytes.count else { return false }
      for place in 0..<count {
        let byte = bytes[index + place]
        guard byte >= low && byte <= high else { return false }
        low = 0x80
        high = 0xBF
      }
      index += count
    }
    return true
  }
}
