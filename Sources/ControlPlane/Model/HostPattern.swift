/// A host name of DNS in lower case, whose first label may be `*`.
public enum HostPattern {
  public static let accepted = "a name in lower-case ASCII without a port, such as shop.example.com or *.example.com"

  public static func isValid(_ text: String) -> Bool {
    let name = text.utf8.dropFirst(text.hasPrefix("*.") ? 2 : 0)
    let labels = name.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
    // A name whose last label is a number is an address.
    return text.utf8.count <= 253 && labels.last?.allSatisfy(isDigit) == false
      && labels.allSatisfy { label in
        (1...63).contains(label.count) && label.first != 0x2D && label.last != 0x2D
          && label.allSatisfy { isDigit($0) || (0x61...0x7A).contains($0) || $0 == 0x2D }
      }
  }

  /// The pattern that stands for a name besides the name itself: `*.example.com` for `shop.example.com`.
  public static func wildcard(of name: String) -> String? {
    guard let dot = name.utf8.firstIndex(of: UInt8(ascii: ".")), dot != name.startIndex else { return nil }
    return "*" + name[dot...]
  }
}
