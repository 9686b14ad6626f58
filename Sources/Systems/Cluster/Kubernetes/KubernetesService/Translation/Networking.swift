import ContainersSchema
import Dialer
import JSON
import KubernetesClient
import Model
import Node

/// The ports, names and network policy of a cell.
///
/// All pods share one namespace, and one policy refuses everything there. What a cell may do is added by another.
struct Networking {
  private static let groupLabel = "aether/group"
  private static let policyLabel = "aether/policy"

  private let cell: Part<V1.Cell>
  private let tenancy: Tenancy
  /// `nil`: it may do nothing.
  private(set) var policy: Manifest?
  /// Of its pods, by which services and policies select them.
  private(set) var labels: [String: String] = [:]

  private var owner: String { cell.metadata.owner }
  private var group: ResourceKey { cell.sibling(V1.Cell.kind, cell.group) }

  /// Selects the pods of agents and machines, too.
  static func denial(_ tenancy: Tenancy) -> Manifest {
    let spec: JSON = [
      "podSelector": selector([Tenancy.installationLabel: tenancy.installation]), "policyTypes": ["Ingress", "Egress"],
      "ingress": .null, "egress": .null,
    ]
    return Manifest(.policy, metadata: tenancy.metadata("aether-deny", part: Manifest.part, of: nil), ["spec": spec])
  }

  /// - Parameter networks: `spec` of those that are declared, by name.
  init(_ cell: Part<V1.Cell>, networks: [String: JSON], _ tenancy: Tenancy) throws(Refusal) {
    (self.cell, self.tenancy) = (cell, tenancy)
    try check()
    labels[Self.groupLabel] = Names.digest(owner, cell.group)
    for name in cell.networkNames { labels[Self.label("network", owner, name)] = "member" }
    if cell.spec.network != nil {
      for name in names() { labels[Self.label("name", owner, name)] = "named" }
      for (name, value) in cell.metadata.labels { labels[Self.label("label", name, value)] = "labelled" }
    }
    var ingress = publishedRules
    for name in cell.networkNames { ingress += try rules(of: name, networks[name]) }
    let isInternal =
      !cell.memberships.isEmpty && cell.networkNames.allSatisfy { V1.Network.Spec(networks[$0]).internal == true }
    let egress = try egressRules(isInternal: isInternal)
    guard !ingress.isEmpty || !egress.isEmpty else { return }
    // Named by its content, so that replicas share one, also while two revisions differ.
    let id = Names.digest([.string(owner), .string(cell.group), .array(ingress), .array(egress)])
    labels[Self.policyLabel] = id
    let spec: JSON = [
      "podSelector": Self.selector([Self.policyLabel: id]), "policyTypes": ["Ingress", "Egress"],
      "ingress": .list(ingress) ?? .null, "egress": .list(egress) ?? .null,
    ]
    let metadata = tenancy.metadata(Names.object(cell.group, id), part: Manifest.part, of: group)
    policy = Manifest(.policy, metadata: metadata, ["spec": spec])
  }

  private func check() throws(Refusal) {
    let network = cell.fields["network"]
    try network.allow("name", "aliases", "others", "hosts", "egress")
    for other in network["others"].items { try other.allow("name", "aliases") }
    for alias in ([network] + network["others"].items).flatMap({ $0["aliases"].items })
    where !Names.isLabel(alias.json.text.lowercased()) {
      throw alias.refusal("is not a name that the DNS of Kubernetes can answer", "use a-z, 0-9 and -")
    }
    for host in network["hosts"].json.fields where host.value == "gateway" {
      throw Refusal(cell.key, network["hosts"][host.name].path, advice: "use an address")
    }
  }

  var hasClients: Bool { !cell.spec.ports.isEmpty || !cell.memberships.isEmpty }

  // MARK: Published ports

  private static func isPublic(_ port: V1.Cell.Spec.Port) -> Bool {
    port.hostAddress != "::1" && !port.hostAddress.hasPrefix("127.")
  }

  /// One for the ports on a loopback address, which stay inside the cluster, and one for the others.
  ///
  /// - Parameter holdsClients: only pods that are ready get clients.
  func services(holdsClients: Bool) -> [Manifest] {
    [false, true].compactMap { isPublic in
      var ports: [JSON] = []
      for port in cell.spec.ports where Self.isPublic(port) == isPublic {
        let (transport, number) = (port.protocol == .udp ? "UDP" : "TCP", port[.hostPort] ?? port.port.json)
        let name = JSON.string("\(transport.lowercased())-\(number.text())")
        guard !ports.contains(where: { $0["name"] == name }) else { continue }
        ports.append(["name": name, "protocol": .string(transport), "port": number, "targetPort": port.port.json])
      }
      guard !ports.isEmpty else { return nil }
      let spec: JSON = [
        "type": .string(isPublic ? tenancy.settings.serviceType : "ClusterIP"), "ports": .array(ports),
        "selector": [Self.groupLabel: .string(Names.digest(owner, cell.group))],
        "publishNotReadyAddresses": holdsClients ? .null : true,
      ]
      let name = Names.object(cell.group, owner, cell.group, isPublic ? "public" : "cluster")
      return Manifest(.service, metadata: tenancy.metadata(name, part: Manifest.part, of: group), ["spec": spec])
    }
  }

  private var publishedRules: [JSON] {
    let foreign: JSON = ["key": .string(Tenancy.installationLabel), "operator": "DoesNotExist"]
    let cluster: JSON = [["namespaceSelector": [:], "podSelector": ["matchExpressions": [foreign]]]]
    return cell.spec.ports.map { port in
      let rule: JSON = ["ports": [["protocol": port.protocol == .udp ? "UDP" : "TCP", "port": port.port.json]]]
      return Self.isPublic(port) ? rule : rule.with(["from": cluster])
    }
  }

  // MARK: Names

  /// In one of its networks, or in all.
  private func names(in membership: V1.Cell.Spec.Network.Other? = nil) -> [String] {
    [cell.metadata.name, cell.group] + (membership.map { [$0] } ?? cell.memberships).flatMap(\.aliases)
  }

  private func zone(_ network: String) -> String { Names.object(network, owner, "network", network) }

  /// A headless service for each network, below whose name the cluster's DNS answers the host names of endpoints.
  var zones: [Manifest] {
    cell.networkNames.map {
      let metadata = tenancy.metadata(zone($0), part: Manifest.part, of: cell.sibling(V1.Network.kind, $0))
      return Manifest(.service, metadata: metadata, ["spec": ["clusterIP": "None"]])
    }
  }

  var resolver: JSON? {
    let suffix = ".\(tenancy.namespace).svc.\(tenancy.settings.clusterDomain)"
    return JSON.list(cell.networkNames.map { .string(zone($0) + suffix) }).map { ["searches": $0] }
  }

  var hosts: [JSON] {
    (cell.spec.network?.hosts ?? [:]).map { ["ip": $0.value.json, "hostnames": [.string($0.name.lowercased())]] }
  }

  /// The names of a pod that has an address. The garbage collector removes them with the pod.
  func slices(of pod: JSON, isReady: Bool) -> [Manifest] {
    guard let address = pod["status"]?["podIP"]?.stringValue, let name = pod["metadata"]?["name"] else { return [] }
    return cell.memberships.compactMap { membership in
      let endpoints = Set(names(in: membership).map { $0.lowercased() }).filter(Names.isLabel).sorted().map { name in
        // The name of a deployment stands for its ready replicas.
        let conditions: JSON = ["ready": .bool(isReady || cell.spec.replica != true)]
        return JSON.object(["addresses": [.string(address)], "hostname": .string(name), "conditions": conditions])
      }
      guard !endpoints.isEmpty else { return nil }
      let service = zone(membership.name)
      let metadata = tenancy.metadata(
        Names.object(cell.metadata.name, pod.objectUID, service), part: Manifest.part, of: cell.key,
        labels: ["kubernetes.io/service-name": service, "endpointslice.kubernetes.io/managed-by": "aether"])
      let owner: JSON = ["apiVersion": "v1", "kind": "Pod", "name": name, "uid": .string(pod.objectUID)]
      return Manifest(
        .slice, metadata: metadata.with(["ownerReferences": [owner]]),
        ["addressType": address.contains(":") ? "IPv6" : "IPv4", "endpoints": .array(endpoints)])
    }
  }

  // MARK: Policy

  private static func label(_ kind: String, _ first: String, _ second: String) -> String {
    "\(kind).aether/" + Names.digest(first, second)
  }

  private static func selector(_ labels: [String: String]) -> JSON { ["matchLabels": JSON(strings: labels)] }

  private func members(of network: String) -> JSON {
    ["podSelector": Self.selector([Self.label("network", owner, network): "member"])]
  }

  /// Who may connect to it in one network.
  private func rules(of network: String, _ spec: JSON?) throws(Refusal) -> [JSON] {
    let fields = Fields(cell.sibling(V1.Network.kind, network), spec)
    try fields.allow("internal", "policy", only: ["ipv6": false])
    var rules: [JSON] = []
    for field in fields["policy"]["rules"].items {
      let rule = V1.Network.Spec.Policy.Rule(field.json)
      guard isSelected(by: rule.to ?? .empty) else { continue }
      guard rule.action != .deny else {
        throw field["action"].refusal("is deny, and Kubernetes has only rules that allow", "use policy.default: deny")
      }
      let from = rule.from ?? .empty
      let sender = from.owner ?? owner
      var labels = [Tenancy.ownerLabel: Names.digest(sender)]
      if let name = from.network ?? (from.owner == nil ? network : nil) {
        labels[Self.label("network", sender, name)] = "member"
      }
      for label in from.labels { labels[Self.label("label", label.name, label.value)] = "labelled" }
      let named = from.names.map { labels.merging([Self.label("name", sender, $0): "named"]) { $1 } }
      let peers = (named.isEmpty ? [labels] : named).map { JSON.object(["podSelector": Self.selector($0)]) }
      rules.append(JSON.object(["from": .array(peers)]).with(["ports": Self.ports(rule.ports, rule.protocol)]))
    }
    return V1.Network.Spec(spec).policy?.default == .deny ? rules : rules + [["from": [members(of: network)]]]
  }

  private func isSelected(by selection: V1.Network.Spec.Policy.Rule.To) -> Bool {
    (selection.names.isEmpty || selection.names.contains(where: names().contains))
      && selection.labels.allSatisfy { cell.metadata.labels[$0.name] == $0.value }
  }

  private func egressRules(isInternal: Bool) throws(Refusal) -> [JSON] {
    let egress = cell.fields["network"]["egress"]
    var rules = cell.networkNames.map { JSON.object(["to": [members(of: $0)]]) }
    if egress.json == "all", !isInternal {
      let world = ["0.0.0.0/0", "::/0"].compactMap { IPNetwork($0) }
      // Our other pods decide themselves whom they let in.
      let ours: JSON = ["podSelector": Self.selector([Tenancy.installationLabel: tenancy.installation])]
      rules.append(["to": .array(world.map { Self.block($0, except: IPNetwork.private + IPNetwork.guarded) } + [ours])])
    }
    for destination in egress.items where !isInternal {
      let declared = V1.Cell.Spec.Network.EgressItem(destination.json)
      guard let network = IPNetwork(declared.to) else {
        throw destination["to"].refusal(
          "is a name, and policies of Kubernetes know only addresses", "use those, or all")
      }
      let rule: JSON = ["to": [Self.block(network, except: IPNetwork.guarded)]]
      rules.append(rule.with(["ports": Self.ports(declared.ports, declared.protocol)]))
    }
    guard !rules.isEmpty else { return [] }
    let server: JSON = [
      "namespaceSelector": Self.selector(["kubernetes.io/metadata.name": "kube-system"]),
      "podSelector": Self.selector(["k8s-app": "kube-dns"]),
    ]
    return rules + [JSON.object(["to": [server]]).with(["ports": Self.ports([.value(53)], nil)])]
  }

  private static func block(_ network: IPNetwork, except: [IPNetwork]) -> JSON {
    func text(_ network: IPNetwork) -> JSON { .string("\(IPNetwork(network.address))/\(network.length)") }
    let inside = except.filter { network.contains($0) && $0 != network }
    return ["ipBlock": JSON.object(["cidr": text(network)]).with(["except": .list(inside.map(text))])]
  }

  /// - Returns: `nil` for all ports of all protocols.
  private static func ports(_ ports: [TextOr<Int64>], _ only: V1.Cell.Spec.Service.ProtocolValue?) -> JSON? {
    let transport = only?.rawValue.uppercased()
    guard !ports.isEmpty else { return transport.map { [["protocol": .string($0)]] } }
    return .array(
      (transport.map { [$0] } ?? ["TCP", "UDP"]).flatMap { transport in
        ports.map { port in
          let ends = (port.text ?? port.json.text()).split(separator: "-").map { JSON.integer(Int64($0) ?? 0) }
          return JSON.object(["protocol": .string(transport)])
            .with(["port": ends.first, "endPort": ends.dropFirst().first])
        }
      })
  }
}
