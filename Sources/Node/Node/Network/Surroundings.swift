import Dialer
import System
import Glibc
import Linux

/// The properties of the node's own network on which cells depend.
struct Surroundings {
  /// The largest packet that leaves without fragmentation (MTU).
  var mtu: UInt32 = 1500
  /// The links of the default routes.
  var exit: String?
  var exit6: String?
  var hasIPv6: Bool { exit6 != nil }
  /// Links on which replies from outside arrive.
  var uplinks: [String] = []
  /// The destinations of the node's routes, other than default routes and routes to cells.
  var networks: [(network: IPNetwork, link: String)] = []
  /// The ranges of the declared networks of all daemons.
  var bridges: [(network: IPNetwork, link: String)] = []

  /// Reads the node's current links and routes.
  static func look() throws(SystemError) -> Surroundings {
    let links = try NetworkLinks()
    let all = Dictionary(try links.all().map { ($0.index, $0) }, uniquingKeysWith: { first, _ in first })
    var found = Surroundings()
    var mtus: [UInt32] = []
    for isIPv6 in [false, true] {
      // The node may have no IPv6.
      let routes: [NetworkLinks.Route]
      do throws(SystemError) { routes = try links.routes(isIPv6: isIPv6) } catch {
        if isIPv6 { continue }
        throw error
      }
      for route in routes {
        guard let link = all[route.link], link.name != "lo", !link.name.hasPrefix(CellNetworks.tunnelPrefix) else {
          continue
        }
        if CellNetworks.isLink(link.name) {
          guard link.name.contains("-n"), !route.destination.isEmpty else { continue }
          found.bridges.append((IPNetwork(route.destination, length: route.length), link.name))
          continue
        }
        if !found.uplinks.contains(link.name) { found.uplinks.append(link.name) }
        // Some VPNs replace the default route by two routes with prefix length 1.
        if route.length <= 1 {
          mtus.append(link.mtu)
          if isIPv6 { found.exit6 = found.exit6 ?? link.name } else { found.exit = found.exit ?? link.name }
        } else if !route.destination.isEmpty {
          found.networks.append((IPNetwork(route.destination, length: route.length), link.name))
        }
      }
    }
    found.mtu = max(1280, mtus.min() ?? 1500)
    return found
  }

  /// Returns a description of a route that overlaps `pool`, or `nil` if there is none.
  func collision(with pool: IPNetwork) -> String? {
    networks.first { $0.network.overlaps(pool) }.map { "\($0.network) through \($0.link)" }
  }

  // MARK: The kernel's settings

  /// Returns the value of a sysctl, by its path below /proc/sys/net.
  static func get(_ name: String) -> String? {
    (try? Files.text("/proc/sys/net/\(name)")).map { String($0.prefix { $0 != "\n" }) }
  }

  /// Sets a sysctl, by its path below /proc/sys/net, unless it already has the value.
  static func set(_ name: String, _ value: String) throws(SystemError) {
    if get(name) != value { try Files.write(value, to: "/proc/sys/net/\(name)") }
  }
}

extension IPNetwork {
  /// A route of the node to some of these addresses, other than those to cells.
  public var overlappingRoute: String? { (try? Surroundings.look())?.collision(with: self) }
}
