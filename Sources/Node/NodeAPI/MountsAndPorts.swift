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
      switch mount.propagation {
      case .rslave: requests.append(.init("spec.mounts[\(index)].propagation", .laterMounts(below: path)))
      case .rshared: requests.append(.init("spec.mounts[\(index)].propagation", .sharedMounts))
      default: break
      }
    }
    for (index, port) in spec.ports.enumerated() {
      if port.has(.hostPort), let number = UInt16(exactly: port.hostPort) {
        let last = UInt16(clamping: port.hostPorts.upperBound)
        let right: NodeRight = last > number ? .portRange(number...last) : .port(number)
        requests.append(.init("spec.ports[\(index)].hostPort", right))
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
  /// Creates the first port of an item of `spec.ports`.
  public init(spec: V1.Cell.Spec.Port) {
    self.init(
      hostAddress: spec.hostAddress, hostPort: UInt16(clamping: spec.hostPort), cellPort: UInt16(clamping: spec.port),
      transport: spec.protocol == .udp ? .udp : .tcp)
    isHTTP = spec.protocol == .http
    isDirect = spec.direct == true
    clientAddress = spec.clientAddress.flatMap { ClientAddress(rawValue: $0.rawValue) }
    reachesLoopback = spec.loopback
  }

  /// Returns every port of `spec.ports`, with its ranges counted out.
  ///
  /// - Throws: if a range ends after the last port, or if there are too many ports.
  public static func all(in ports: [V1.Cell.Spec.Port]) throws(APIError) -> [PublishedPort] {
    let total = ports.reduce(0) { $0 + $1.hostPorts.count }
    guard total <= countMax else {
      throw .invalid("spec.ports", "has \(total) ports", accepted: "up to \(countMax), or namespaces.network: false")
    }
    var all: [PublishedPort] = []
    for (index, port) in ports.enumerated() {
      let last = max(port.hostPorts.upperBound, port.ports.upperBound)
      guard last <= UInt16.max else {
        throw .invalid("spec.ports[\(index)].count", "ends the range at port \(last)", accepted: "ports up to 65535")
      }
      all += PublishedPort(spec: port).range(count: port.hostPorts.count)
    }
    return all
  }

  /// Returns whether this is one of the ports of an item of `spec.ports`.
  public func isDeclared(by item: V1.Cell.Spec.Port) -> Bool {
    let first = PublishedPort(spec: item)
    return hostAddress == first.hostAddress && transport == first.transport && item.hostPorts.contains(Int64(hostPort))
  }

  /// Refuses ports that overlap.
  public static func check(_ ports: [V1.Cell.Spec.Port]) throws(APIError) {
    var earlier: [UInt16: [(port: HostPort, index: Int)]] = [:]
    for (index, declared) in ports.enumerated() {
      for port in PublishedPort(spec: declared).range(count: declared.hostPorts.count) {
        if let first = earlier[port.hostPort]?.first(where: { $0.port.overlaps(port.host) }) {
          throw .invalid(
            "spec.ports[\(index)].hostPort", "uses \(port.hostAddress) port \(port.hostPort), like {}",
            otherFields: ["spec.ports[\(first.index)]"])
        }
        earlier[port.hostPort, default: []].append((port.host, index))
      }
    }
  }

  /// Returns the first of `ports` that overlaps one of `others` without being the same.
  public static func first(of ports: [PublishedPort], overlapping others: [PublishedPort]) -> PublishedPort? {
    let byNumber = Dictionary(grouping: others.map(\.host), by: \.port)
    return ports.first { port in
      byNumber[port.hostPort]?.contains { $0 != port.host && $0.overlaps(port.host) } == true
    }
  }
}
