import Dialer

/// One link of a cell: a virtual Ethernet pair whose end on the node is routed, or a port of a network's bridge.
struct Attachment: Equatable {
  /// The name of the end on the node.
  var link: String
  var index: UInt32
  /// The other end is `ethN`; 0 belongs to `network.name`.
  var interface = 0
  /// The number of its declared network; `nil`: it is routed.
  var bridge: UInt32?
  /// IPv4, then IPv6.
  var addresses: [IPNetwork]
  var network: NetworkKey?
  /// The limits in effect; `nil`: those that an earlier daemon set.
  var bandwidth: Bandwidth?

  /// On a bridge it follows from the address, so that no member's ARP cache is ever out of date.
  static func hardware(_ address: IPNetwork) -> [UInt8] { [0x02, 0xae] + address.address }

  var hardware: [UInt8] { addresses.first.map(Attachment.hardware) ?? [] }

  /// The address that the kernel gives it (RFC 4291, appendix A).
  var linkLocal: IPNetwork {
    IPNetwork([0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0] + hardware[1..<3] + [0xff, 0xfe] + hardware[3...])
  }

  /// The text that is stored with a port, from which the next daemon takes it over.
  func alias(cell: String) -> String {
    ([cell, "\(bridge ?? 0)", "\(interface)"] + addresses.map(\.description)).joined(separator: " ")
  }

  static func port(_ link: String, index: UInt32, alias: String) -> (cell: String, attachment: Attachment)? {
    let words = alias.split(separator: " ").map(String.init)
    guard words.count > 3, let bridge = UInt32(words[1]), let interface = Int(words[2]) else { return nil }
    let addresses = words[3...].compactMap { IPNetwork(address: $0) }
    guard addresses.first?.isIPv6 == false else { return nil }
    return (words[0], Attachment(link: link, index: index, interface: interface, bridge: bridge, addresses: addresses))
  }
}
