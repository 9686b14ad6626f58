/// The settings `wifi.ssid` and `secret.wifi`: the Wi-Fi network that a board joins.
public struct WiFiNetwork: Equatable {
  static var acceptedSSID: StaticString { "1 to 32 bytes without control characters" }
  static var acceptedPassword: StaticString { "at most 64 printable characters of ASCII" }

  public let ssid: [UInt8]
  /// It is empty for an open network.
  public let password: [UInt8]

  /// Returns `nil` if the name or the password is not valid.
  public init?(ssid: [UInt8], password: [UInt8]) {
    guard Self.isValid(ssid: ssid), Self.isValid(password: password) else { return nil }
    self.ssid = ssid
    self.password = password
  }

  static func isValid(ssid: [UInt8]) -> Bool {
    !ssid.isEmpty && ssid.count <= 32 && ssid.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
  }

  static func isValid(password: [UInt8]) -> Bool {
    password.count <= 64 && password.allSatisfy { $0 >= 0x20 && $0 < 0x7F }
  }
}
