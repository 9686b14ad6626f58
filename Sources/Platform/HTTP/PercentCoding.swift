/// Percent-encoding of URLs (RFC 3986 section 2.1).
public enum PercentCoding {
  /// - Returns: nil for an incomplete or non-hexadecimal escape, or when the result is not UTF-8.
  public static func decode(_ text: some StringProtocol, plusIsSpace: Bool = false) -> String? {
    if !text.utf8.contains(where: { $0 == UInt8(ascii: "%") || (plusIsSpace && $0 == UInt8(ascii: "+")) }) {
      return String(text)
    }
    return bytes(of: text.utf8, plusIsSpace: plusIsSpace).flatMap { String(validating: $0, as: UTF8.self) }
  }

  /// - Returns: nil for an incomplete or non-hexadecimal escape.
  public static func bytes(of text: some Collection<UInt8>, plusIsSpace: Bool = false) -> [UInt8]? {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count)
    var rest = text.makeIterator()
    while let byte = rest.next() {
      if byte == UInt8(ascii: "%") {
        guard let high = rest.next().flatMap(nibble), let low = rest.next().flatMap(nibble) else { return nil }
        bytes.append(high << 4 | low)
      } else {
        bytes.append(plusIsSpace && byte == UInt8(ascii: "+") ? 32 : byte)
      }
    }
    return bytes
  }

  private static func nibble(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }

  /// Decodes the valid escapes and leaves the others unchanged. Bytes that are not UTF-8 become U+FFFD.
  public static func decodeLeniently(_ text: String) -> String {
    var decoded: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%"), let high = rest.first.flatMap(nibble),
        let low = rest.dropFirst().first.flatMap(nibble)
      {
        decoded.append(high << 4 | low)
        rest.removeFirst(2)
      } else {
        decoded.append(byte)
      }
    }
    return String(decoding: decoded, as: UTF8.self)
  }

  /// Encodes everything except unreserved characters, so that the result is a single path segment or query value.
  public static func encode(_ text: String) -> String { encode(text, keepingAlphanumericsAnd: "-._~") }

  /// Encodes everything except ASCII letters, digits and the ASCII characters in `punctuation`.
  public static func encode(_ text: String, keepingAlphanumericsAnd punctuation: String) -> String {
    encode(text) { isAlphanumeric($0) || punctuation.utf8.contains($0) }
  }

  /// Encodes spaces, control characters and all that is not ASCII. The delimiters and escapes of a URL are unchanged.
  public static func encodeAllButVisibleASCII(_ text: String) -> String {
    encode(text) { (UInt8(ascii: "!")...UInt8(ascii: "~")).contains($0) }
  }

  /// Encodes each byte for which `isKept` is false, with upper-case digits. Only ASCII may be kept.
  public static func encode(_ text: String, keeping isKept: (UInt8) -> Bool) -> String {
    var result = ""
    for byte in text.utf8 {
      if isKept(byte) {
        result.unicodeScalars.append(Unicode.Scalar(byte))
      } else {
        result += (byte < 0x10 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
      }
    }
    return result
  }

  static func isAlphanumeric(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): true
    case UInt8(ascii: "0")...UInt8(ascii: "9"): true
    default: false
    }
  }
}

extension HTTPRequestHead {
  /// Values of `name=value` pairs in the query, percent-decoded, with `+` as a space.
  public func query(_ name: String) -> [String] {
    guard let query = self.query else { return [] }
    return query.split(separator: "&").compactMap { pair in
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard PercentCoding.decode(parts[0], plusIsSpace: true) == name else { return nil }
      return parts.count == 2 ? PercentCoding.decode(parts[1], plusIsSpace: true) : ""
    }
  }
}
