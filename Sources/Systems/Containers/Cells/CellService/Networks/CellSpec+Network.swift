import ContainersSchema
import Control
import Dialer
import JSON
import Model
import Node

extension CellSpec {
  /// Refuses what networks and direct ports cannot do for this cell.
  func checkNetwork(_ declared: V1.Cell.Spec) throws(APIError) {
    if isInMachine, let network, network.networkCount > 1 {
      throw .invalid("spec.network.others", "is not possible in a machine, which has one link", accepted: "one network")
    }
    if isInMachine, declared.network?.dns.isEmpty == false {
      throw .invalid("spec.network.dns", "is not possible in a machine", accepted: "network.dns of the daemon")
    }
    for (index, port) in declared.ports.map(PublishedPort.init(spec:)).enumerated() where port.isDirect {
      let address = IPNetwork(port.hostAddress)
      let clientAddress = declared.ports[index].clientAddress
      let problems = [
        (port.transport == .udp || port.isHTTP, "needs protocol: tcp"),
        (declared.ports[index].hostPorts.count > 1, "is not possible for a range of ports"),
        (clientAddress != nil && clientAddress != .keep, "always keeps the address of clients"),
        (
          address == IPNetwork("::1") || (address?.isIPv6 == false && address?.address.first == 127),
          "needs a hostAddress other than loopback, such as 0.0.0.0"
        ),
        (network?.needsLink != true, "needs a network with a name or an egress, which gives the cell an address"),
        (isInMachine, "is not possible in a machine"),
      ]
      if let (_, problem) = problems.first(where: \.0) { throw .invalid("spec.ports[\(index)].direct", problem) }
    }
  }

  /// With the labels of its resource, by which the policies of networks select it.
  func labelled(_ labels: [String: String]) -> CellSpec {
    guard network?.needsLink == true, !labels.isEmpty else { return self }
    var spec = self
    spec.network?.labels = labels
    let pairs = labels.sorted { $0.key < $1.key }.map { JSON.array([.string($0.key), .string($0.value)]) }
    spec.liveFingerprint = Fingerprint(.array([.string(liveFingerprint.text)] + pairs))
    return spec
  }
}
