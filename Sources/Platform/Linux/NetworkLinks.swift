import System
import CLinux
import Glibc

/// Links, addresses and routes of one network namespace (rtnetlink(7)). Addresses are 4 or 16 bytes in network order.
public struct NetworkLinks: ~Copyable {
  public struct Link: Sendable, Equatable {
    public var index: UInt32
    public var name: String
    /// Free text stored with the link (shown by `ip link`).
    public var alias: String
    public var mtu: UInt32
  }

  public struct Route: Sendable, Equatable {
    /// Empty: the default route.
    public var destination: [UInt8]
    public var length: Int
    /// Index of the link.
    public var link: UInt32
  }

  /// One end of a pair.
  public struct End: Sendable {
    public var name: String
    /// 6 bytes.
    public var hardwareAddress: [UInt8]

    public init(name: String, hardwareAddress: [UInt8]) {
      self.name = name
      self.hardwareAddress = hardwareAddress
    }
  }

  let socket: NetlinkSocket

  /// - Parameter namespace: descriptor of a network namespace; `nil`: the daemon's own.
  public init(namespace: Int32? = nil) throws(SystemError) { socket = try NetlinkSocket(namespace: namespace) }

  static func family(_ address: [UInt8]) -> UInt8 { UInt8(address.count == 16 ? AF_INET6 : AF_INET) }

  static func link(index: UInt32 = 0, flags: UInt32 = 0, change: UInt32 = 0) -> [UInt8] {
    raw(UInt32(0)) + raw(index) + raw(flags) + raw(change)
  }

  // MARK: Links

  /// Creates a pair of virtual Ethernet links (veth): packets sent to one end arrive at the other.
  ///
  /// - Parameter namespace: namespace of the other end.
  public func makePair(
    _ near: End, alias: String, _ far: End, namespace: Int32, mtu: UInt32
  ) throws(SystemError) {
    var message = NetlinkMessage(
      type: 16, [.request, .acknowledge, .create, .exclusive], body: NetworkLinks.link())
    message.attribute(3, near.name)
    message.attribute(1, near.hardwareAddress)
    message.attribute(4, mtu)
    message.nested(18) { info in
      info.attribute(1, "veth")
      info.nested(2) { data in
        data.nested(1) { peer in
          peer.fields(NetworkLinks.link())
          peer.attribute(3, far.name)
          peer.attribute(1, far.hardwareAddress)
          peer.attribute(4, mtu)
          peer.attribute(28, UInt32(bitPattern: namespace))
        }
      }
    }
    try socket.perform(message, "make link", near.name)
    // The alias is ignored when a link is created.
    var naming = NetlinkMessage(type: 16, [.request, .acknowledge], body: NetworkLinks.link())
    naming.attribute(3, near.name)
    naming.attribute(20, String(alias.prefix(200)))
    try socket.perform(naming, "name link", near.name)
  }

  /// - Throws: `EOPNOTSUPP` if the kernel has no WireGuard.
  public func makeWireGuard(_ name: String) throws(SystemError) {
    var message = NetlinkMessage(type: 16, [.request, .acknowledge, .create, .exclusive], body: Self.link())
    message.attribute(3, name)
    message.nested(18) { $0.attribute(1, "wireguard") }
    try socket.perform(message, "make link (wireguard)", name)
  }

  public func setUp(_ link: UInt32, mtu: UInt32? = nil) throws(SystemError) {
    // 1: IFF_UP.
    var message = NetlinkMessage(
      type: 16, [.request, .acknowledge],
      body: NetworkLinks.link(index: link, flags: 1, change: 1))
    if let mtu { message.attribute(4, mtu) }
    try socket.perform(message, "raise link", "\(link)")
  }

  public func remove(_ name: String) throws(SystemError) {
    var message = NetlinkMessage(type: 17, [.request, .acknowledge], body: NetworkLinks.link())
    message.attribute(3, name)
    try socket.perform(message, "remove link", name)
  }

  public func all() throws(SystemError) -> [Link] {
    let message = NetlinkMessage(type: 18, [.request, .dump], body: NetworkLinks.link())
    return try socket.dump(message, "list links").map { payload in
      let attributes = payload.attributes(from: 16)
      func text(_ type: UInt16) -> String {
        String(decoding: (attributes[type] ?? []).prefix { $0 != 0 }, as: UTF8.self)
      }
      return Link(
        index: payload.number(UInt32.self, at: 4), name: text(3), alias: text(20),
        mtu: attributes[4]?.number(UInt32.self, at: 0) ?? 1500)
    }
  }

  // MARK: Addresses and routes

  /// Adds an address to a link.
  ///
  /// - Parameter length: prefix length of the network on the link; `nil`: the address alone.
  public func add(address: [UInt8], length: Int? = nil, to link: UInt32) throws(SystemError) {
    // 2: IFA_F_NODAD, because duplicate address detection would delay the use of the address by a second.
    let flags: UInt8 = address.count == 16 ? 2 : 0
    var message = NetlinkMessage(
      type: 20, [.request, .acknowledge, .create, .replace],
      body: [NetworkLinks.family(address), UInt8(length ?? address.count * 8), flags, 0] + raw(link))
    message.attribute(2, address)
    message.attribute(1, address)
    if let length, address.count == 4 {
      // IFA_BROADCAST
      message.attribute(4, zip(address, raw((UInt32.max >> length).bigEndian)).map(|))
    }
    try socket.perform(message, "add address", "\(link)")
  }

  public func remove(address: [UInt8], from link: UInt32) throws(SystemError) {
    var message = NetlinkMessage(
      type: 21, [.request, .acknowledge],
      body: [NetworkLinks.family(address), UInt8(address.count * 8), 0, 0] + raw(link))
    message.attribute(2, address)
    try socket.perform(message, "remove address", "\(link)")
  }

  public func remove(defaultRouteVia gateway: [UInt8]) throws(SystemError) {
    // Main table, any scope.
    var message = NetlinkMessage(
      type: 25, [.request, .acknowledge],
      body: [NetworkLinks.family(gateway), 0, 0, 0, 254, 0, 255, 0] + raw(UInt32(0)))
    message.attribute(5, gateway)
    try socket.perform(message, "remove route", "default")
  }

  /// The address stays on its link, but packets for it are routed like any others.
  public func remove(localRouteTo address: [UInt8]) throws(SystemError) {
    // Local table, any scope, of the type local.
    var message = NetlinkMessage(
      type: 25, [.request, .acknowledge],
      body: [NetworkLinks.family(address), UInt8(address.count * 8), 0, 0, 255, 0, 255, 2] + raw(UInt32(0)))
    message.attribute(1, address)
    try socket.perform(message, "remove route", "local")
  }

  /// - Parameters:
  ///   - destination: `nil`: the default route.
  ///   - length: of its prefix; `nil`: the address alone.
  ///   - gateway: `nil`: the destination is directly reachable on the link.
  ///   - localSource: the sender's address on a route in the local table, which goes before those of loopback.
  /// - Throws: `EEXIST` if a route to it exists.
  public func add(
    routeTo destination: [UInt8]?, length: Int? = nil, gateway: [UInt8]?, through link: UInt32,
    localSource: [UInt8]? = nil
  )
    throws(SystemError)
  {
    let address = destination ?? gateway ?? []
    // Main table, static, unicast; 4: RTNH_F_ONLINK, the gateway is on the link whatever the addresses are.
    var message = NetlinkMessage(
      type: 24, [.request, .acknowledge, .create, .exclusive],
      body: [
        NetworkLinks.family(address), UInt8(length ?? (destination?.count ?? 0) * 8), 0, 0,
        localSource == nil ? 254 : 255, 4,
        gateway == nil && address.count == 4 ? 253 : 0, 1,
      ] + raw(UInt32(gateway == nil ? 0 : 4)))
    if let destination { message.attribute(1, destination) }
    if let gateway { message.attribute(5, gateway) }
    if let localSource { message.attribute(7, localSource) }
    message.attribute(4, link)
    try socket.perform(message, "add route", "\(link)")
  }

  /// Adds a permanent neighbour entry (ARP or NDP), so that no resolution is needed.
  public func add(neighbor address: [UInt8], hardwareAddress: [UInt8], on link: UInt32) throws(SystemError) {
    var message = NetlinkMessage(
      type: 28, [.request, .acknowledge, .create, .replace],
      body: [NetworkLinks.family(address), 0, 0, 0] + raw(link) + raw(UInt16(0x80)) + [0, 0])
    message.attribute(1, address)
    message.attribute(2, hardwareAddress)
    try socket.perform(message, "add neighbor", "\(link)")
  }

  public func remove(neighbor address: [UInt8], on link: UInt32) throws(SystemError) {
    var message = NetlinkMessage(
      type: 29, [.request, .acknowledge], body: [NetworkLinks.family(address), 0, 0, 0] + raw(link) + raw(UInt32(0)))
    message.attribute(1, address)
    try socket.perform(message, "remove neighbor", "\(link)")
  }

  /// Answers ARP or NDP on a link for an address that is routed elsewhere.
  public func add(proxy address: [UInt8], on link: UInt32) throws(SystemError) {
    // 8: NTF_PROXY.
    var message = NetlinkMessage(
      type: 28, [.request, .acknowledge, .create, .replace],
      body: [NetworkLinks.family(address), 0, 0, 0] + raw(link) + raw(UInt16(0x80)) + [8, 0])
    message.attribute(1, address)
    try socket.perform(message, "add proxy", "\(link)")
  }

  /// Routes of the main table.
  public func routes(isIPv6: Bool) throws(SystemError) -> [Route] {
    let family = UInt8(isIPv6 ? AF_INET6 : AF_INET)
    let message = NetlinkMessage(
      type: 26, [.request, .dump], body: [family, 0, 0, 0, 0, 0, 0, 0] + raw(UInt32(0)))
    return try socket.dump(message, "list routes").flatMap { payload -> [Route] in
      let attributes = payload.attributes(from: 12)
      let table = attributes[15]?.number(UInt32.self, at: 0) ?? UInt32(payload[4])
      guard payload.count >= 12, table == 254, payload[7] == 1, payload[0] == family else { return [] }
      var links = attributes[4].map { [$0.number(UInt32.self, at: 0)] } ?? []
      // A multipath route lists its links in RTA_MULTIPATH: `struct rtnexthop` and attributes for each.
      let ways = attributes[9] ?? []
      var at = 0
      while at + 8 <= ways.count {
        links.append(ways.number(UInt32.self, at: at + 4))
        at += max(8, (Int(ways.number(UInt16.self, at: at)) + 3) & ~3)
      }
      return links.map { Route(destination: attributes[1] ?? [], length: Int(payload[1]), link: $0) }
    }
  }
}

extension FileDescriptor {
  /// The network namespace of a process.
  public static func network(of pid: Int32) throws(SystemError) -> FileDescriptor { try open("/proc/\(pid)/ns/net") }
}
