import JSON
import Model

extension NodeNeeds {
  /// Of the fields that cells and machines have in common: volumes, networks and ports.
  public init(cellOrMachine resource: Resource) {
    self.init()
    let spec = resource.spec
    for mount in spec["mounts"].items { tie(resource, to: "Volume", mount["volume"]?.stringValue) }
    for network in [spec["network"] ?? [:]] + (spec["network"]?["others"]).items {
      tie(resource, to: "Network", network["name"]?.stringValue)
    }
    ports = spec["ports"].items.compactMap { port in
      port["hostPort"]?.integerValue.map { "\(port["protocol"] == "udp" ? "udp" : "tcp")/\($0)" }
    }
    if resource.kind == "Machine" || spec["isolation"] == "machine" { features = [NodeNeeds.machines] }
  }
}
