import ContainersSchema
import JSON
import Model
import Net
import Node

extension NodeRight {
  /// Returns the rights on the node that `spec.mounts` and `spec.ports` of a cell or a machine need.
  public static func requests(ofMountsAndPorts json: JSON) -> [Request] {
    let spec = V1.Cell.Spec(json)
    var requests: [Request] = []
    for (index, mount) in spec.mounts.enumerated() {
      guard let path = mount.source else { continue }
      let isModest = mount.mode != .readWrite && mount.keepOwners != true
      requests.append(.init("spec.mounts[\(index)].source", .path(path, isModest: isModest)))
    }
    for (index, port) in spec.ports.enumerated() {
      if port.has(.hostPort), let number = UInt16(exactly: port.hostPort) {
        requests.append(.init("spec.ports[\(index)].hostPort", .port(number)))
      }
      if !port.hostAddress.hasPrefix("127."), port.hostAddress != "::1" {
        requests.append(.init("spec.ports[\(index)].hostAddress", .address(port.hostAddress)))
      }
      // Its clients do not pass the input rules of the node's firewall.
      if port.direct == true { requests.append(.init("spec.ports[\(index)].direct", .namespace("network"))) }
    }
    return requests
  }
}

extension PublishedPort {
  public init(spec: V1.Cell.Spec.Port) {
    self.init(
      hostAddress: spec.hostAddress, hostPort: UInt16(clamping: spec.hostPort), cellPort: UInt16(clamping: spec.port),
      transport: spec.protocol == .udp ? .udp : .tcp)
    isHTTP = spec.protocol == .http
    isDirect = spec.direct == true
    clientAddress = spec.clientAddress.flatMap { ClientAddress(rawValue: $0.rawValue) }
    reachesLoopback = spec.loopback
  }

  /// Refuses ports that overlap.
  public static func check(_ ports: [PublishedPort]) throws(APIError) {
    for (index, port) in ports.enumerated() {
      if let first = ports[..<index].firstIndex(where: { $0.host.overlaps(port.host) }) {
        throw .invalid(
          "spec.ports[\(index)].hostPort",
          "uses \(port.hostAddress) port \(port.hostPort), like {}", otherFields: ["spec.ports[\(first)]"])
      }
    }
  }
}
