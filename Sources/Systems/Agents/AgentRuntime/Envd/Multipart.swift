/// Reads `multipart/form-data` (RFC 7578) as it arrives.
final class Multipart {
  private static let headBytesMax = 32 << 10

  private let delimiter: [UInt8]
  private let source: () throws -> [UInt8]?
  /// With this start, the first delimiter looks like the others.
  private var rest: [UInt8] = [13, 10]
  private var isInContent = true

  init(type: String, _ source: @escaping () throws -> [UInt8]?) throws {
    guard let boundary = Self.parameters(Array(type.utf8)[...])["boundary"], !boundary.isEmpty else {
      throw Failure("Content-Type has no boundary")
    }
    (delimiter, self.source) = (Array("\r\n--\(boundary)".utf8), source)
  }

  /// Skips what is left of a part.
  ///
  /// - Returns: the parameters of the next one's `Content-Disposition`.
  func nextPart() throws -> [String: String]? {
    while try nextPiece() != nil {}
    while !rest.starts(with: "--".utf8) {
      if let end = rest.position(of: [13, 10, 13, 10]) {
        let field = rest[..<end].split { $0 == 13 || $0 == 10 }.first {
          $0.text.lowercased().hasPrefix("content-disposition:")
        }
        rest.removeFirst(end + 4)
        isInContent = true
        return Self.parameters(field ?? [])
      }
      guard rest.count < Self.headBytesMax else { throw Failure("the head of a part is larger than 32 KiB") }
      try read()
    }
    // A checksum may follow.
    while try source() != nil {}
    return nil
  }

  /// Of the current part.
  func nextPiece() throws -> [UInt8]? {
    while isInContent {
      let end = rest.position(of: delimiter)
      let count = end ?? rest.count - delimiter.count
      guard end != nil || count >= 16_384 else {
        try read()
        continue
      }
      let piece = Array(rest[..<count])
      rest.removeFirst(end == nil ? count : count + delimiter.count)
      isInContent = end == nil
      return piece
    }
    return nil
  }

  private func read() throws {
    guard let piece = try source() else { throw Failure("the form ends before its last boundary") }
    rest += piece
  }

  /// Browsers and Node write `"`, CR and LF as `%22`, `%0D` and `%0A`; others put a backslash before `"` and `\`.
  private static func parameters(_ field: ArraySlice<UInt8>) -> [String: String] {
    var (all, rest) = ([String: String](), field.drop { $0 != 59 })
    while let sign = rest.firstIndex(of: 61) {
      let name = rest[..<sign].drop { $0 == 59 || $0 == 32 }.text.lowercased()
      rest = rest[(sign + 1)...]
      var value = Array(rest.prefix { $0 != 59 && $0 != 32 })
      if rest.first == 34 {
        (value, rest) = ([], rest.dropFirst())
        while var byte = rest.popFirst(), byte != 34 {
          if byte == 92, let next = rest.first, next == 34 || next == 92 {
            byte = rest.removeFirst()
          } else if byte == 37, let plain = ["22": UInt8(34), "0D": 13, "0A": 10][rest.prefix(2).text] {
            (byte, rest) = (plain, rest.dropFirst(2))
          }
          value.append(byte)
        }
      }
      all[name] = value.text
      rest = rest.drop { $0 != 59 }
    }
    return all
  }
}
