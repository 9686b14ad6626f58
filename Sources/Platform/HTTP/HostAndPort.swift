/// The parts of `HOST` or `HOST:PORT`, where an IPv6 address is in brackets (RFC 3986 section 3.2).
///
/// Any text can be split. Each caller decides which hosts it accepts.
public struct HostAndPort: Sendable, Equatable {
  /// The host as it was written, without brackets.
  public let host: String
  public let isBracketed: Bool
  /// The text after the host. In a valid authority it is empty or `:PORT`.
  public let portSuffix: String

  public init(_ authority: some StringProtocol) {
    let bytes = Array(authority.utf8)
    if bytes.first == UInt8(ascii: "["), let bracket = bytes.firstIndex(of: UInt8(ascii: "]")) {
      isBracketed = true
      host = String(decoding: bytes[1..<bracket], as: UTF8.self)
      portSuffix = String(decoding: bytes[(bracket + 1)...], as: UTF8.self)
    } else {
      let colon = bytes.firstIndex(of: UInt8(ascii: ":")) ?? bytes.endIndex
      isBracketed = false
      host = String(decoding: bytes[..<colon], as: UTF8.self)
      portSuffix = String(decoding: bytes[colon...], as: UTF8.self)
    }
  }

  /// The number after the colon, or `nil` if there is none. Unlike ``port(default:)``, it may be 0 or have a sign.
  public var writtenPort: UInt16? { portSuffix.hasPrefix(":") ? UInt16(portSuffix.dropFirst()) : nil }

  /// Returns the port, or `defaultPort` if nothing follows the host.
  ///
  /// - Returns: `nil` if the host is followed by anything but a colon and the digits of a number from 1 to 65535.
  public func port(default defaultPort: UInt16) -> UInt16? {
    if portSuffix.isEmpty { return defaultPort }
    guard let port = writtenPort, port > 0, portSuffix.dropFirst().allSatisfy(\.isNumber) else { return nil }
    return port
  }
}
