import Glibc

/// The kind of an address as seen from this host, ordered from the least sensitive to the most sensitive.
public enum Reach: Sendable, Comparable {
  case internet
  case privateNetwork
  /// An address of this host.
  case node
  /// A link-local or multicast address, or that of a cloud metadata service.
  case forbidden
}

extension IPNetwork {
  private static func list(_ texts: String...) -> [IPNetwork] { texts.compactMap { IPNetwork($0) } }

  private static let loopback = list("127.0.0.0/8", "::1")
  /// The multicast and broadcast networks.
  private static let multicast = list("224.0.0.0/4", "240.0.0.0/4", "ff00::/8")
  /// The prefixes that route to the IPv4 address that follows them: RFC 4291, NAT64 (RFC 6052) and 6to4 (RFC 3056).
  private static let translated = list("::/96", "64:ff9b::/96", "2002::/16")

  /// The networks that never count as outside: this host, link-local and multicast networks, and the addresses of cloud
  /// metadata services, which return credentials.
  public static let guarded =
    list(
      "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "100.100.100.200", "168.63.129.16", "192.0.0.0/24", "::/127",
      "fe80::/10", "fec0::/10", "fd00:ec2::/32", "fd20:ce::254", "64:ff9b::a9fe:0/112") + multicast
  /// The private networks (RFC 1918, 6598 and 4193). An egress rule for `all` does not include them.
  public static let `private` = list("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7")

  /// The address at which a connection to this one arrives: the embedded IPv4 address if it is translated, or else
  /// itself.
  public var target: IPNetwork {
    guard !isLoopback, let prefix = Self.translated.first(where: { $0.contains(self) }) else { return self }
    return IPNetwork(Array(address.dropFirst(prefix.length / 8).prefix(4)))
  }

  private var isLoopback: Bool { Self.loopback.contains { $0.contains(self) } }
  /// Whether this is a multicast or broadcast address.
  public var isMulticastOrBroadcast: Bool { Self.multicast.contains { $0.contains(target) } }

  /// The kind of this address. A translated address is classified by its ``target``, unless this host has the address
  /// itself.
  public var reach: Reach {
    let target = target
    if target.isGuarded { return target.isLoopback ? .node : .forbidden }
    if target.isAssignedToHost || target != self && isAssignedToHost { return .node }
    return Self.private.contains { $0.contains(target) } ? .privateNetwork : .internet
  }

  /// Whether a network interface of this host has this address.
  public var isAssignedToHost: Bool {
    var first: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&first) == 0 else { return false }
    defer { freeifaddrs(first) }
    var next = first
    while let entry = next?.pointee {
      next = entry.ifa_next
      guard let raw = entry.ifa_addr else { continue }
      let bytes: [UInt8]
      switch Int32(raw.pointee.sa_family) {
      case AF_INET:
        bytes = raw.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { ipv4 in
          withUnsafeBytes(of: ipv4.pointee.sin_addr) { Array($0) }
        }
      case AF_INET6:
        bytes = raw.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { ipv6 in
          withUnsafeBytes(of: ipv6.pointee.sin6_addr) { Array($0) }
        }
      default: continue
      }
      if bytes == address { return true }
    }
    return false
  }
}
