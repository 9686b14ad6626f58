/// Reads the authority of a request, such as `Example.com:8080`.
public enum HTTPAuthority {
  /// Returns the host name in lower case and without a final dot, or `nil` if it is not a valid name.
  public static func host(of authority: String) -> (name: String, hasPort: Bool)? {
    var authority = authority
    return authority.withUTF8(host(in:))
  }

  private static func host(in authority: UnsafeBufferPointer<UInt8>) -> (name: String, hasPort: Bool)? {
    let colon = authority.firstIndex(of: UInt8(ascii: ":")) ?? authority.endIndex
    var name = authority[..<colon]
    let port = authority[colon...].dropFirst()
    if name.last == UInt8(ascii: ".") { name = name.dropLast() }
    guard (1...253).contains(name.count), port.count <= 5, port.allSatisfy({ (0x30...0x39).contains($0) }) else {
      return nil
    }
    var isLowercase = true
    for byte in name {
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"): break
      case UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"): break
      case UInt8(ascii: "A")...UInt8(ascii: "Z"): isLowercase = false
      default: return nil
      }
    }
    let text = String(decoding: UnsafeBufferPointer(rebasing: name), as: UTF8.self)
    return (isLowercase ? text : text.lowercased(), !port.isEmpty)
  }
}
