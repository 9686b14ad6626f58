/// A port of this machine that a socket listens on.
public struct HostPort: Sendable, Hashable {
  public enum Transport: String, Codable, Sendable, Hashable { case tcp, udp }

  /// Literal IPv4 or IPv6 address.
  public var address: String
  public var port: UInt16
  public var transport: Transport

  public init(address: String, port: UInt16, transport: Transport = .tcp) {
    self.address = address
    self.port = port
    self.transport = transport
  }

  /// Whether the two conflict: `0.0.0.0` and `::` occupy the port on every address.
  public func overlaps(_ other: HostPort) -> Bool {
    guard transport == other.transport, port == other.port, port != 0 else { return false }
    guard let mine = Place(address), let theirs = Place(other.address) else { return false }
    switch (mine, theirs) {
    case (.everywhere, _), (_, .everywhere), (.everyIPv4, .ipv4), (.ipv4, .everyIPv4), (.everyIPv4, .everyIPv4):
      return true
    default: return mine == theirs
    }
  }

  private enum Place: Equatable {
    case everywhere, everyIPv4
    case ipv4(UInt32)
    case ipv6(SocketAddress)

    init?(_ text: String) {
      switch SocketAddress(literal: text, port: 0) {
      case .ipv4(0, _): self = .everyIPv4
      case .ipv4(let address, _): self = .ipv4(address)
      case .ipv6(0, 0, _, _): self = .everywhere
      case .ipv6(0, let low, _, _) where low >> 32 == 0xffff:
        let address = UInt32(truncatingIfNeeded: low)
        self = address == 0 ? .everyIPv4 : .ipv4(address)
      case .ipv6(let high, let low, _, _): self = .ipv6(.ipv6(high: high, low: low, port: 0, scope: 0))
      case .unix, nil: return nil
      }
    }
  }
}
