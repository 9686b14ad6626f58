import Net
import Synchronization

/// The ports on which this daemon listens, now or later. No workload gets one, whoever comes first.
public enum ReservedPorts {
  private struct Entry: Hashable {
    var purpose: String
    var address: SocketAddress
    var isUDP = false
    var holder: String?
  }

  private static let all = Mutex<Set<Entry>>([])

  public static func reserve(_ address: SocketAddress, isUDP: Bool, for setting: String) {
    _ = all.withLock { $0.insert(Entry(purpose: setting + " in its configuration", address: address, isUDP: isUDP)) }
  }

  /// Ports of loopback that the daemon has chosen itself, and takes again after a restart.
  ///
  /// - Parameter holder: its earlier ports become free.
  public static func keep(_ ports: [UInt16], isUDP: Bool = false, for purpose: String, holder: String) {
    let entries = ports.map { Entry(purpose: purpose, address: .loopback(port: $0), isUDP: isUDP, holder: holder) }
    all.withLock { $0 = $0.filter { $0.holder != holder }.union(entries) }
  }

  /// Why a workload cannot have the port; `nil`: it can.
  ///
  /// - Parameter isUDP: `nil`: either protocol.
  public static func reason(against port: UInt16, at host: String = "::", isUDP: Bool? = nil) -> String? {
    let found = all.withLock { $0 }.first { own in
      guard own.address.port == port, own.isUDP == isUDP ?? own.isUDP else { return false }
      let both = Set([own.address.host, host].map { IPNetwork($0) })
      return both.count == 1 || both.contains { $0?.address.allSatisfy { $0 == 0 } ?? true }
    }
    return found.map { "port \(port) is the daemon's own (\($0.purpose)); choose another" }
  }
}
