import Net
import Synchronization

/// The ports on which this daemon listens, now or later. No workload gets one, whoever comes first.
public enum ReservedPorts {
  private static let all = Mutex<[(setting: String, address: SocketAddress, isUDP: Bool)]>([])

  public static func reserve(_ address: SocketAddress, isUDP: Bool, for setting: String) {
    all.withLock { $0.append((setting, address, isUDP)) }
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
    return found.map { "port \(port) is the daemon's own (\($0.setting) in its configuration); choose another" }
  }
}
