import CLinux
import Dialer
import Glibc
import Linux
import System

/// Both ends of the link between a jail and its guest.
///
/// The jail is a router: the addresses that a cell would have, 127.0.0.1 included, are the guest's. So filter rules,
/// published ports and health checks are those of cells. The jail keeps only 127.0.0.53, the address of its resolver.
public enum GuestLink {
  public static let tap = "tap0"
  /// The same for all guests: nobody else is on the link.
  public static let hardwareAddress = "02:ae:00:00:00:02"
  private static let guestHardware = hardwareAddress.split(separator: ":").compactMap { UInt8($0, radix: 16) }
  private static let loopback: [UInt8] = [127, 0, 0, 1]
  private static let gateway4: [UInt8] = [169, 254, 0, 1]

  /// The user of the jail who may open the tap device: nobody.
  public static let user: UInt32 = 65_534

  /// - Parameter firstUser: user 0 of the jail, on the node.
  static func make(inJailOf pid: Int32, firstUser: UInt32) throws(NodeError) {
    do throws(SystemError) {
      let namespace = try FileDescriptor.network(of: pid)
      let status = clinux_make_tap(namespace.raw, tap, CellNetworks.nodeHardware, firstUser + user)
      if status < 0 { throw SystemError("make tap device with", "/dev/net/tun", errno: -status) }
      let links = try NetworkLinks(namespace: namespace.raw)
      for setting in ["ipv4/conf/\(tap)/route_localnet", "ipv4/ip_forward", "ipv6/conf/all/forwarding"] {
        let status = clinux_enable_in(namespace.raw, "/proc/sys/net/" + setting)
        // The node may have no IPv6.
        if status < 0, status != -ENOENT { throw SystemError("write", setting, errno: -status) }
      }
      let link = try links.index(of: tap)
      try links.setUp(link)
      try links.add(address: CellResolver.address, to: link)
      try forward(loopback, links)
      try forward(IPNetwork(CLINUX_ENTRY)?.address ?? [], links)
      // The node may have no IPv6.
      try? forward(IPNetwork(CLINUX_ENTRY_6)?.address ?? [], links)
      try withNetlink(in: namespace.raw) { clinux_open_entry($0, link) }
    } catch { throw NodeError(error, step: "network") }
  }

  /// - Parameter namespace: -1: that of this process.
  private static func withNetlink(in namespace: Int32, _ change: (Int32) -> Int32) throws(SystemError) {
    let netlink = clinux_socket_in(namespace, AF_NETLINK, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), 0)
    defer { if netlink >= 0 { close(netlink) } }
    let status = netlink < 0 ? netlink : change(netlink)
    if status < 0 { throw SystemError("route", CLINUX_ENTRY, errno: -status) }
  }

  static func forward(_ address: [UInt8], _ links: borrowing NetworkLinks) throws(SystemError) {
    let link = try links.index(of: tap)
    try links.add(neighbor: address, hardwareAddress: guestHardware, on: link)
    try links.route(to: address, gateway: nil, through: link)
  }

  /// Leads addresses to the guest that somebody else, such as a CNI plugin, has put on a link of the jail. They stay on
  /// that link, because its routes would go with them.
  ///
  /// - Returns: the MTU of the link.
  public static func handOver(_ addresses: [IPNetwork], on name: String, inJailOf pid: Int32) throws(SystemError)
    -> UInt32
  {
    let namespace = try FileDescriptor.network(of: pid)
    let links = try NetworkLinks(namespace: namespace.raw)
    guard let link = try links.all().first(where: { $0.name == name }) else {
      throw SystemError("find link", name, errno: ENODEV)
    }
    for address in addresses {
      let settings =
        address.isIPv6
        ? ["ipv6/conf/\(name)/proxy_ndp"] : ["ipv4/conf/\(tap)/accept_local", "ipv4/neigh/\(name)/proxy_delay"]
      for setting in settings {
        let status = clinux_enable_in(namespace.raw, "/proc/sys/net/" + setting)
        if status < 0 { throw SystemError("write", setting, errno: -status) }
      }
      try links.remove(localRouteTo: address.address)
      try links.add(proxy: address.address, on: link.index)
      try forward(address.address, links)
    }
    return link.mtu
  }

  /// The largest packet that leaves the node whole.
  public static func mtu() throws -> UInt32 { min(1500, try Surroundings.look().mtu) }

  // MARK: In the guest

  /// Raises loopback, and the way to the jail.
  public static func raise() throws(SystemError) {
    let links = try NetworkLinks()
    let link = if_nametoindex("eth0")
    try Surroundings.set("ipv4/conf/eth0/route_localnet", "1")
    try Surroundings.set("ipv6/conf/eth0/accept_ra", "0")
    try Surroundings.set("ipv6/ip_nonlocal_bind", "1")
    try links.setUp(if_nametoindex("lo"))
    // Linux refuses a datagram only from an address that is on a link. The kernel may have no IPv6.
    try? links.add(address: IPNetwork(CLINUX_ENTRY_6)?.address ?? [], to: if_nametoindex("lo"))
    try links.setUp(link)
    try reachJail(links, link)
  }

  private static func reachJail(_ links: borrowing NetworkLinks, _ link: UInt32) throws(SystemError) {
    try links.add(neighbor: CellResolver.address, hardwareAddress: CellNetworks.nodeHardware, on: link)
    try links.route(to: CellResolver.address, gateway: nil, through: link, localSource: loopback)
    let gateways = [gateway4, CellNetworks.gateway6]
    for gateway in gateways { try links.add(neighbor: gateway, hardwareAddress: CellNetworks.nodeHardware, on: link) }
    let names = gateways.map { IPNetwork($0).description }
    try withNetlink(in: -1) { clinux_open_entry_in_guest($0, link, names[0], names[1]) }
  }

  /// Replaces the guest's addresses; it has a default route for each.
  public static func readdress(from old: [[UInt8]], to new: [[UInt8]], mtu: UInt32) throws(SystemError) {
    let links = try NetworkLinks()
    let link = if_nametoindex("eth0")
    func gateway(_ address: [UInt8]) -> [UInt8] { address.count == 16 ? CellNetworks.gateway6 : gateway4 }
    // The guest's root may have removed them already.
    for address in old {
      try? links.remove(defaultRouteVia: gateway(address))
      try? links.remove(address: address, from: link)
    }
    try links.setUp(link, mtu: mtu)
    // The kernel drops the routes of a link when its last address is removed.
    try reachJail(links, link)
    for address in new {
      try links.add(address: address, to: link)
      try links.route(to: nil, gateway: gateway(address), through: link)
    }
  }

  /// Ends the TCP connections that lead out of the guest: their programs get `ECONNABORTED`.
  public static func abortConnections() throws(SystemError) {
    try TCPConnections.abort { local, remote in
      remote == CellResolver.address || (local != remote && !(remote.count == 4 && remote[0] == 127))
    }
  }
}
