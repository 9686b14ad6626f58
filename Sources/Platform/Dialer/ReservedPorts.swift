import Net
import Synchronization

/// The ports on which this daemon listens now or will listen later. A workload never gets one, even if it asks first.
public enum ReservedPorts {
  private struct Entry: Hashable {
    var purpose: String
    var address: SocketAddress
    var isUDP = false
    var holder: String?
  }

  private static let reservations = Mutex<Set<Entry>>([])

  /// Reserves an address that a setting of the daemon names.
  public static func reserve(_ address: SocketAddress, isUDP: Bool, for setting: String) {
    _ = reservations.withLock {
      $0.insert(Entry(purpose: setting + " in its configuration", address: address, isUDP: isUDP))
    }
  }

  /// Reserves loopback ports that the daemon has chosen itself and uses again after a restart.
  ///
  /// - Parameter holder: The owner of the reservation. Its earlier ports are released.
  public static func keep(_ ports: [UInt16], isUDP: Bool = false, for purpose: String, holder: String) {
    let entries = ports.map { Entry(purpose: purpose, address: .loopback(port: $0), isUDP: isUDP, holder: holder) }
    reservations.withLock { $0 = $0.filter { $0.holder != holder }.union(entries) }
  }

  /// Returns the reason why a workload cannot have the port, or `nil` if it can.
  ///
  /// - Parameter isUDP: The protocol to check, or `nil` to check both.
  public static func reason(against port: UInt16, at host: String = "::", isUDP: Bool? = nil) -> String? {
    let conflict = reservations.withLock { $0 }.first { entry in
      let hasSameProtocol = isUDP == nil || entry.isUDP == isUDP
      guard entry.address.port == port, hasSameProtocol else { return false }
      // Two addresses overlap if they are equal, or if one is the wildcard address or cannot be parsed.
      let addresses = Set([entry.address.host, host].map { IPNetwork($0) })
      if addresses.count == 1 { return true }
      return addresses.contains { $0?.address.allSatisfy { $0 == 0 } ?? true }
    }
    return conflict.map { "port \(port) is the daemon's own (\($0.purpose)); choose another" }
  }
}
