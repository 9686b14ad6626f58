/// Removes control sequences from untrusted text on its way to a terminal, in chunks, so that it cannot move the
/// cursor, change the terminal, or disguise itself as other text. The characters after an escape stay visible.
public struct PlainStream: Sendable {
  /// Passes colours and text styles through (`ESC [ … m`, SGR), as programs write them into their logs.
  public var keepsColours = false
  /// The beginning of an incomplete character or colour sequence.
  private var rest: [UInt8] = []
  private var isColoured = false

  private static let escape: UInt8 = 0x1B
  private static let colourLengthMax = 24
  private static let replacement: [UInt8] = [0xEF, 0xBF, 0xBD]

  public init(keepsColours: Bool = false) { self.keepsColours = keepsColours }

  public mutating func plain(_ piece: [UInt8]) -> [UInt8] {
    if rest.isEmpty, piece.allSatisfy({ $0 &- 0x20 < 0x5F || $0 == 0x0A || $0 == 0x09 }) { return piece }
    let bytes = rest + piece
    rest = []
    var result: [UInt8] = []
    result.reserveCapacity(bytes.count)
    var index = 0
    while index < bytes.count {
      let length: Int?
      switch bytes[index] {
      case 0x0A, 0x09, 0x20..<0x7F:
        result.append(bytes[index])
        length = 1
      case PlainStream.escape where keepsColours: length = colour(bytes[index...], &result)
      case 0..<0x20, 0x7F: length = 1
      default: length = PlainStream.character(bytes[index...], &result)
      }
      guard let length else {
        rest = Array(bytes[index...])
        break
      }
      index += length
    }
    return result
  }

  /// The remaining output at the end of the stream.
  public mutating func end() -> [UInt8] {
    defer { (rest, isColoured) = ([], false) }
    let cut = rest.first.map { $0 >= 0x80 } == true ? PlainStream.replacement : []
    return isColoured ? cut + [PlainStream.escape] + "[0m".utf8 : cut
  }

  /// - Returns: the number of consumed bytes; `nil` if the sequence is incomplete.
  private mutating func colour(_ bytes: ArraySlice<UInt8>, _ result: inout [UInt8]) -> Int? {
    var index = bytes.startIndex + 1
    if index < bytes.endIndex {
      guard bytes[index] == UInt8(ascii: "[") else { return 1 }
      index += 1
    }
    while index < bytes.endIndex, index - bytes.startIndex < PlainStream.colourLengthMax,
      bytes[index] &- 0x30 < 10 || bytes[index] == UInt8(ascii: ";")
    {
      index += 1
    }
    if index == bytes.endIndex { return bytes.count < PlainStream.colourLengthMax ? nil : 1 }
    guard bytes[index] == UInt8(ascii: "m") else { return 1 }
    let sequence = bytes[bytes.startIndex...index]
    // SGR 8 conceals the text after it.
    let hides = sequence.dropFirst(2).dropLast().split(separator: UInt8(ascii: ";")).contains {
      Int(String(decoding: $0, as: UTF8.self)) == 8
    }
    if hides { return sequence.count }
    result += sequence
    isColoured = true
    return sequence.count
  }

  /// Handles one UTF-8 character, or an invalid byte.
  private static func character(_ bytes: ArraySlice<UInt8>, _ result: inout [UInt8]) -> Int? {
    let first = bytes[bytes.startIndex]
    let length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2
    let character = bytes.prefix(length)
    if character.count < length, first >= 0xC2, first < 0xF5, character.dropFirst().allSatisfy({ $0 & 0xC0 == 0x80 }) {
      return nil
    }
    guard let text = String(validating: character, as: UTF8.self), let scalar = text.unicodeScalars.first else {
      result += replacement
      return 1
    }
    if !Readable.isHidden(scalar) { result += character }
    return length
  }
}
