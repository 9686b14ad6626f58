import CommonSchema
import ContainersSchema
import Control
import JSON
import Model
import Net

/// Since when a cell has declared each of its ports. Kept in its status, because it must survive a restart of the
/// daemon.
public struct CellPortRecord: Sendable {
  public private(set) var claims: [PortClaim]
  /// For ports of a resource whose status has no time.
  private var createdAt: Timestamp?

  /// - Parameter stored: `status.ports` of a cell, pod, deployment or machine.
  public init(_ stored: [V1.PortClaim], createdAt: Timestamp) {
    claims = stored.map { claim in
      let port = HostPort(
        address: claim.hostAddress, port: UInt16(clamping: claim.hostPort),
        transport: claim.protocol == .udp ? .udp : .tcp)
      return PortClaim(port: port, declaredAt: claim.declaredAt)
    }
    self.createdAt = claims.isEmpty ? createdAt : nil
  }

  public mutating func declare(_ ports: [HostPort], group: ResourceKey? = nil, at now: Timestamp) {
    claims = ports.map { port in
      var claim = claims.first { $0.port == port } ?? PortClaim(port: port, declaredAt: createdAt ?? now)
      claim.group = group
      return claim
    }
    createdAt = nil
  }

  /// `status.ports`; `nil` without ports.
  public var status: [V1.PortClaim]? {
    claims.nonEmpty?.map {
      V1.PortClaim(
        hostAddress: $0.port.address, hostPort: Int64($0.port.port), protocol: $0.port.transport == .udp ? .udp : .tcp,
        declaredAt: $0.declaredAt)
    }
  }
}

extension PortHolder {
  /// Reveals nothing about another owner's work except that it exists.
  public func message(to owner: String) -> String {
    let place = "\(port.address) port \(port.port)/\(port.transport.rawValue)"
    guard let key, key.owner.isExactly(owner) else {
      return "\(place) belongs to another owner's cell, which declared it earlier; choose another spec.ports.hostPort"
    }
    return
      "\(place) belongs to \(key.kind.lowercased()) \(key.name), which declared it earlier; choose another spec.ports.hostPort"
  }
}
