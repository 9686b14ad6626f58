extension String {
  /// Decodes UTF-8, and replaces invalid bytes.
  init(bytes: some Collection<UInt8>) { self.init(decoding: bytes, as: UTF8.self) }

  /// The parts of the string between spaces and ASCII control characters.
  var fields: [String] {
    let delete: UInt8 = 0x7F
    return utf8.split { $0.isSpaceOrControl || $0 == delete }.map { String(bytes: $0) }
  }

  /// The string on one line, with a single space in place of each run of spaces, line breaks and control characters.
  var oneLine: String {
    // These are next line, line separator, paragraph separator and the byte order mark.
    let unicodeBreaks: [UInt32] = [0x85, 0x2028, 0x2029, 0xFEFF]
    let scalars = unicodeScalars.map { unicodeBreaks.contains($0.value) ? " " : String($0) }
    return scalars.joined().fields.joined(separator: " ")
  }

  /// Whether the string is a decimal number without a sign or an exponent, such as `12` or `1.5`.
  var isDecimal: Bool {
    let parts = utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    return parts.count <= 2 && parts.allSatisfy { part in !part.isEmpty && part.allSatisfy { $0.isDigit } }
  }

  /// Returns whether the bytes of the string begin with those of `prefix`.
  func begins(with prefix: String) -> Bool { utf8.starts(with: prefix.utf8) }

  /// Returns the rest of a string that begins with `prefix`.
  func droppingPrefix(_ prefix: String) -> String {
    assert(begins(with: prefix))
    return String(bytes: utf8.dropFirst(prefix.utf8.count))
  }
}

extension UInt8 {
  /// Whether the byte is a space or one of the control characters below it, such as a tab or a line break.
  var isSpaceOrControl: Bool { self <= UInt8(ascii: " ") }

  var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }

  var isQuote: Bool { self == UInt8(ascii: "\"") || self == UInt8(ascii: "'") }

  /// Whether the byte is an ASCII letter, a digit or an underscore.
  var isInIdentifier: Bool {
    let isLowercase = (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self)
    let isUppercase = (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(self)
    return isLowercase || isUppercase || isDigit || self == UInt8(ascii: "_")
  }
}
