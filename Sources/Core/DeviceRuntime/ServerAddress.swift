import DataItems

/// The setting `server`: `udp://HOST:PORT`, `ws://HOST:PORT/PATH`, `wss://…`, `mqtt://HOST:PORT` or `serial`.
public struct ServerAddress: Sendable, Equatable {
  public enum Scheme: Sendable { case udp, websocket, secureWebsocket, mqtt, serial }

  public static var accepted: StaticString {
    "udp://HOST:PORT, ws://HOST:PORT/PATH, wss://…, mqtt://HOST:PORT or serial"
  }

  public var scheme: Scheme
  /// Without the brackets of an IPv6 address.
  public var host: [UInt8] = []
  public var port: UInt16 = 0
  /// Empty, or beginning with a slash.
  public var path: [UInt8] = []

  public init?(_ text: [UInt8]) {
    if text.spells("serial") {
      scheme = .serial
      return
    }
    let schemes: [(prefix: StaticString, scheme: Scheme, port: UInt16)] = [
      ("udp://", .udp, 0), ("ws://", .websocket, 80), ("wss://", .secureWebsocket, 443), ("mqtt://", .mqtt, 1883),
    ]
    guard let known = schemes.first(where: { text.starts(with: [UInt8]($0.prefix)) }) else { return nil }
    guard text.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "@") }) else { return nil }
    (scheme, port) = (known.scheme, known.port)
    let rest = text[known.prefix.utf8CodeUnitCount...]
    var authority = rest.prefix { $0 != UInt8(ascii: "/") }
    path = Array(rest[authority.endIndex...])
    if let colon = authority.lastIndex(of: UInt8(ascii: ":")), authority.last != UInt8(ascii: "]") {
      guard let number = Array(authority[(colon + 1)...]).decimal, number <= 0xFFFF else { return nil }
      (port, authority) = (UInt16(number), authority[..<colon])
    }
    let isBracketed = authority.first == UInt8(ascii: "[") && authority.last == UInt8(ascii: "]")
    host = Array(isBracketed ? authority.dropFirst().dropLast() : authority)
    guard !host.isEmpty, port != 0, isBracketed || !host.contains(UInt8(ascii: ":")) else { return nil }
  }
}
