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
  /// `status.ports`; `nil` without ports.
  public private(set) var status: [V1.PortClaim]?
  /// For ports of a resource whose status has no time.
  private var createdAt: Timestamp?

  /// - Parameter stored: `status.ports` of a cell, pod, deployment or machine.
  public init(_ stored: [V1.PortClaim], createdAt: Timestamp) {
    claims = stored.flatMap { claim in
      ClosedRange(firstPort: claim.hostPort, count: claim.count).map { number in
        let port = HostPort(
          address: claim.hostAddress, port: UInt16(clamping: number), transport: claim.protocol == .udp ? .udp : .tcp)
        return PortClaim(port: port, declaredAt: claim.declaredAt)
      }
    }
    status = Self.status(of: claims)
    self.createdAt = claims.isEmpty ? createdAt : nil
  }

  public mutating func declare(_ ports: [HostPort], group: ResourceKey? = nil, at now: Timestamp) {
    let times = Dictionary(claims.map { ($0.port, $0.declaredAt) }) { first, _ in first }
    claims = ports.map { port in
      var claim = PortClaim(port: port, declaredAt: times[port] ?? createdAt ?? now)
      claim.group = group
      return claim
    }
    status = Self.status(of: claims)
    createdAt = nil
  }

  private static func status(of claims: [PortClaim]) -> [V1.PortClaim]? {
    let runs = claims.portRuns { previous, claim in
      var expected = previous
      expected.port.port &+= 1
      return claim == expected
    }
    return runs.nonEmpty?.map { claim, count in
      V1.PortClaim(
        hostAddress: claim.port.address, hostPort: Int64(claim.port.port),
        protocol: claim.port.transport == .udp ? .udp : .tcp, declaredAt: claim.declaredAt,
        count: count > 1 ? Int64(count) : nil)
    }
  }
}

extension PortHolder {
  /// Reveals nothing about another owner's work except that it exists.
  public func message(to owner: String) -> String {
    let address = ["::", "0.0.0.0"].contains(port.address) ? "" : " of \(port.address)"
    let place = "port \(port.port)/\(port.transport.rawValue)\(address)"
    guard let key, key.owner.isExactly(owner) else {
      return "\(place) belongs to another owner's cell, which declared it earlier; choose another spec.ports.hostPort"
    }
    return
      "\(place) belongs to \(key.kind.lowercased()) \(key.name), which declared it earlier; choose another spec.ports.hostPort"
  }
}
