import Glibc

/// An IPv4 or IPv6 network; a single address is a network of full prefix length.
public struct IPNetwork: Sendable, Hashable, CustomStringConvertible {
  /// 4 or 16 bytes in network order; bits after the prefix are 0.
  public let address: [UInt8]
  public let length: Int

  /// - Parameter length: prefix length; `nil`: a single address.
  public init(_ address: [UInt8], length: Int? = nil) {
    let length = min(length ?? address.count * 8, address.count * 8)
    self.length = length
    self.address = address.enumerated().map { index, byte in
      let kept = min(8, max(0, length - index * 8))
      return kept == 8 ? byte : byte & ~(0xff >> UInt8(kept))
    }
  }

  /// `192.0.2.1`, `10.1.0.0/16`, `2001:db8::/32`. An IPv4-mapped IPv6 address is read as the IPv4 address.
  public init?(_ text: String) {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    var four = in_addr()
    var six = in6_addr()
    var bytes: [UInt8]
    if inet_pton(AF_INET, parts[0], &four) == 1 {
      bytes = withUnsafeBytes(of: four) { Array($0) }
    } else if inet_pton(AF_INET6, parts[0], &six) == 1 {
      bytes = withUnsafeBytes(of: six) { Array($0) }
    } else {
      return nil
    }
    var length = bytes.count * 8
    if parts.count == 2 {
      guard !parts[1].isEmpty, parts[1].utf8.allSatisfy({ (0x30...0x39).contains($0) }), let number = Int(parts[1]),
        number <= length
      else { return nil }
      length = number
    }
    if bytes.count == 16, length >= 96, bytes[..<12] == [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff] {
      (bytes, length) = (Array(bytes[12...]), length - 96)
    }
    self.init(bytes, length: length)
  }

  /// A single address, without a prefix length.
  public init?(address text: String) {
    if text.contains("/") { return nil }
    self.init(text)
  }

  public var isIPv6: Bool { address.count == 16 }

  public func contains(_ other: IPNetwork) -> Bool {
    isIPv6 == other.isIPv6 && length <= other.length && IPNetwork(other.address, length: length) == self
  }

  public func overlaps(_ other: IPNetwork) -> Bool { contains(other) || other.contains(self) }

  /// Whether it contains addresses that never belong to the public Internet.
  public var isGuarded: Bool { IPNetwork.guarded.contains { $0.overlaps(self) } }

  /// The address at that offset from the first one.
  public func address(_ offset: UInt32) -> IPNetwork {
    var bytes = address
    var carry = offset
    for index in bytes.indices.reversed() where carry > 0 {
      carry += UInt32(bytes[index])
      bytes[index] = UInt8(truncatingIfNeeded: carry)
      carry >>= 8
    }
    return IPNetwork(bytes)
  }

  /// One of the networks of a longer prefix length into which it divides.
  public func part(_ index: UInt32, length: Int) -> IPNetwork {
    var bytes = address
    for bit in 0..<min(32, length - self.length) where index >> bit & 1 == 1 {
      bytes[(length - 1 - bit) / 8] |= 0x80 >> UInt8((length - 1 - bit) % 8)
    }
    return IPNetwork(bytes, length: length)
  }

  /// The address that a name below `in-addr.arpa` or `ip6.arpa` asks about.
  public init?(reverseName name: String) {
    let labels = name.split(separator: ".").reversed().map(String.init)
    if labels.count == 6, labels[..<2] == ["arpa", "in-addr"] {
      self.init(address: labels[2...].joined(separator: "."))
    } else if labels.count == 34, labels[..<2] == ["arpa", "ip6"] {
      self.init(address: stride(from: 2, to: 34, by: 4).map { labels[$0..<($0 + 4)].joined() }.joined(separator: ":"))
    } else {
      return nil
    }
  }

  public var description: String {
    var bytes = address
    let text = withUnsafeTemporaryAllocation(of: CChar.self, capacity: Int(INET6_ADDRSTRLEN)) { buffer in
      inet_ntop(isIPv6 ? AF_INET6 : AF_INET, &bytes, buffer.baseAddress, socklen_t(buffer.count)).map {
        String(cString: $0)
      } ?? ""
    }
    return length == address.count * 8 ? text : "\(text)/\(length)"
  }
}

/// It is encoded as its text, so that decoding accepts only valid networks.
extension IPNetwork: Codable {
  public init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard let network = IPNetwork(text) else {
      throw DecodingError.dataCorrupted(.init(codingPath: decoder.codingPath, debugDescription: "not an IP network"))
    }
    self = network
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(description)
  }
}
