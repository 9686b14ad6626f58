import JSON
import Model
import Net
import Node

extension NodeRight {
  /// What `spec.mounts` and `spec.ports` need.
  public static func requests(ofMountsAndPorts spec: JSON) -> [Request] {
    var requests: [Request] = []
    for (index, mount) in (spec["mounts"]?.arrayValue ?? []).enumerated() {
      guard let path = mount["source"]?.stringValue else { continue }
      let isModest = mount["mode"] != "readWrite" && mount["keepOwners"] != true
      requests.append(.init("spec.mounts[\(index)].source", .path(path, isModest: isModest)))
    }
    for (index, port) in (spec["ports"]?.arrayValue ?? []).enumerated() {
      if let number = port["hostPort"]?.integerValue.flatMap({ UInt16(exactly: $0) }) {
        requests.append(.init("spec.ports[\(index)].hostPort", .port(number)))
      }
      if let address = port["hostAddress"]?.stringValue, !address.hasPrefix("127."), address != "::1" {
        requests.append(.init("spec.ports[\(index)].hostAddress", .address(address)))
      }
      // Its clients do not pass the input rules of the node's firewall.
      if port["direct"] == true { requests.append(.init("spec.ports[\(index)].direct", .namespace("network"))) }
    }
    return requests
  }
}

extension PublishedPort {
  /// - Parameter spec: an item of `spec.ports`, validated against the schema.
  public init(spec: JSON) {
    self.init(
      hostAddress: spec["hostAddress"]?.stringValue ?? "127.0.0.1",
      hostPort: UInt16(clamping: spec["hostPort"]?.integerValue ?? 0),
      cellPort: UInt16(clamping: spec["port"]?.integerValue ?? 0), transport: spec["protocol"] == "udp" ? .udp : .tcp)
    isHTTP = spec["protocol"] == "http"
    isDirect = spec["direct"] == true
    clientAddress = spec["clientAddress"]?.stringValue.flatMap(ClientAddress.init)
    reachesLoopback = spec["loopback"]?.boolValue
  }

  /// Refuses ports that overlap.
  public static func check(_ ports: [PublishedPort]) throws(APIError) {
    for (index, port) in ports.enumerated() {
      if let first = ports[..<index].firstIndex(where: { $0.host.overlaps(port.host) }) {
        throw .invalid(
          "spec.ports[\(index)].hostPort",
          "uses \(port.hostAddress) port \(port.hostPort), like spec.ports[\(first)]")
      }
    }
  }
}
