/// The name of an app on a node: 1 to 31 bytes that are safe in paths and topics.
///
/// Not allowed are slashes, backslashes, control characters, topic wildcards (`*`, `+`, `#`), spaces at the ends, and a
/// leading dot, which marks the registry's own files.
public struct AppName: Sendable, Hashable, Comparable, CustomStringConvertible {
  public static let bytesMax = 31

  public let text: String

  /// `nil` if the text is not a valid name.
  public init?(_ text: String) {
    let bytes = text.utf8
    guard (1...Self.bytesMax).contains(bytes.count), let first = bytes.first, let last = bytes.last,
      first != UInt8(ascii: "."), first != 0x20, last != 0x20, bytes.allSatisfy(Self.isAllowed)
    else { return nil }
    self.text = text
  }

  private static func isAllowed(_ byte: UInt8) -> Bool {
    switch byte {
    case 0..<0x20, 0x7F, UInt8(ascii: "/"), UInt8(ascii: "\\"), UInt8(ascii: "*"), UInt8(ascii: "+"), UInt8(ascii: "#"):
      false
    default: true
    }
  }

  public static func < (left: AppName, right: AppName) -> Bool {
    left.text.utf8.lexicographicallyPrecedes(right.text.utf8)
  }

  public var description: String { text }
}
