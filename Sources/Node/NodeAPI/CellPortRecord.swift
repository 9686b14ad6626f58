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

  public init(_ resource: Resource) {
    claims = (resource.status["ports"]?.arrayValue ?? []).compactMap { json in
      guard let address = json["hostAddress"]?.stringValue, let number = json["hostPort"]?.integerValue,
        let port = UInt16(exactly: number), let declaredAt = json["declaredAt"]?.stringValue.flatMap(Timestamp.init)
      else { return nil }
      let transport = json["protocol"]?.stringValue.flatMap(HostPort.Transport.init) ?? .tcp
      return PortClaim(port: HostPort(address: address, port: port, transport: transport), declaredAt: declaredAt)
    }
    createdAt = claims.isEmpty ? resource.metadata.createdAt : nil
  }

  public mutating func declare(_ ports: [HostPort], group: ResourceKey? = nil, at now: Timestamp) {
    claims = ports.map { port in
      var claim = claims.first { $0.port == port } ?? PortClaim(port: port, declaredAt: createdAt ?? now)
      claim.group = group
      return claim
    }
    createdAt = nil
  }

  public var json: JSON {
    .array(
      claims.map {
        [
          "hostAddress": .string($0.port.address), "hostPort": .integer(Int64($0.port.port)),
          "protocol": .string($0.port.transport.rawValue), "declaredAt": .string($0.declaredAt.description),
        ]
      })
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
