import AppFormat
import AppManager
import Dialer
import Net

/// Which addresses one app may connect to and which ports it may listen on.
struct NetworkRules: Sendable {
  /// An app may listen on ports below this one only if its policy names them.
  static let privilegedPortsEnd: UInt16 = 1024

  var policy = NetworkPolicy()
  /// Whether loopback, link-local and cloud metadata addresses are allowed.
  var allowsLocalAddresses = false

  init() {}

  init(_ launch: AppLaunch) {
    policy = launch.manifest.network
    allowsLocalAddresses = launch.allowsLocalAddresses
  }

  /// Whether the app may connect to a host with this name: patterns are compared with the name as written, and the
  /// resolved addresses are checked again.
  func allows(host: String, port: UInt16) -> Bool {
    guard policy.allows(host: host, port: port) else { return false }
    return SocketAddress(literal: host, port: port).map(allows) ?? true
  }

  /// Whether the app may connect to this address, however it was resolved.
  func allows(_ address: SocketAddress) -> Bool {
    if address.isUnix || IPNetwork(address.host).map(Dialer.shared.denies) == true { return false }
    return allowsLocalAddresses ? !address.isForMany : !address.isForMany && !address.isLocal
  }

  /// Whether the app may listen on a port; 0 is any free port.
  func allows(listeningOn port: UInt16) -> Bool {
    if policy.deniesAll { return false }
    if policy.ports.contains(port) && port != 0 { return true }
    if port != 0, port < Self.privilegedPortsEnd { return false }
    return policy.ports.isEmpty || policy.ports.contains(0)
  }
}

extension SocketAddress {
  /// Whether this is a loopback, link-local or cloud metadata address, or no IP address at all.
  var isLocal: Bool { IPNetwork(host).map { $0.target.isGuarded && !$0.isMulticastOrBroadcast } ?? true }
  /// Whether this is a multicast or broadcast address.
  var isForMany: Bool { IPNetwork(String(host.prefix { $0 != "%" }))?.isMulticastOrBroadcast ?? false }
}
