/// The setting `ip`: the IPv4 address that a board uses instead of asking DHCP. Addresses are numbers whose highest byte is
/// the first of the dotted form.
public struct FixedAddress: Equatable {
  static var accepted: StaticString {
    "a host's ADDRESS/PREFIX, then optionally a gateway in its network and a DNS server, such as 192.168.1.50/24,192.168.1.1"
  }

  public var address: UInt32
  public var mask: UInt32
  /// It is 0 if there is none.
  public var gateway: UInt32 = 0
  /// The default is the gateway.
  public var nameServer: UInt32 = 0

  public init(address: UInt32, mask: UInt32, gateway: UInt32, nameServer: UInt32) {
    self.address = address
    self.mask = mask
    self.gateway = gateway
    self.nameServer = nameServer
  }

  /// Parses `ADDRESS/PREFIX[,GATEWAY[,DNS]]`. Returns `nil` if it is not valid.
  public init?(_ text: [UInt8]) {
    let items = text.pieces { $0 == UInt8(ascii: ",") }
    let parts = items[0].pieces { $0 == UInt8(ascii: "/") }
    guard items.count <= 3, parts.count == 2, let address = Self.unicastAddress(parts[0]),
      let prefix = parts[1].decimal, prefix >= 1, prefix <= 30
    else { return nil }
    self.address = address
    mask = UInt32.max << UInt32(32 - prefix)
    guard isHostOfNetwork(address) else { return nil }
    guard items.count > 1 else { return }
    guard let gateway = Self.unicastAddress(items[1]), isHostOfNetwork(gateway), gateway != address,
      let nameServer = items.count > 2 ? Self.unicastAddress(items[2]) : gateway
    else { return nil }
    self.gateway = gateway
    self.nameServer = nameServer
  }

  /// Whether an address is in the board's network, and is neither that of the network nor its broadcast address.
  private func isHostOfNetwork(_ other: UInt32) -> Bool {
    other & mask == address & mask && other & ~mask != 0 && other | mask != .max
  }

  /// Parses an address in dotted form. It refuses unspecified, loopback and multicast addresses.
  private static func unicastAddress(_ text: [UInt8]) -> UInt32? {
    let octets = text.pieces { $0 == UInt8(ascii: ".") }
    var address: UInt32 = 0
    for octet in octets {
      guard let number = octet.decimal, number <= 255 else { return nil }
      address = address << 8 | UInt32(number)
    }
    let first = address >> 24
    return octets.count == 4 && first != 0 && first != 127 && first < 224 ? address : nil
  }
}
