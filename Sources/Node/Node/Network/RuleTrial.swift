import Dialer
import JSON
import Linux
import Net

/// Tries every kind of rule that the daemon loads, without changing the host's rules.
///
/// The daemon's own code generates the rules, for sample cells that use all features of networking.
public struct RuleTrial {
  public struct Refusal {
    /// The feature that does not work, such as `declared networks`.
    public let feature: String
    /// The first error of nft, with the rule that caused it.
    public let reason: String

    /// Whether nft has understood the rules, and the kernel has refused them.
    public var isFromKernel: Bool { Self.kernelPhrases.contains { reason.contains($0) } }

    /// nft passes on the kernel's errors with one of these. A missing module appears as a missing file.
    private static let kernelPhrases = ["Could not process rule", "No such file or directory", "kernel support"]

    init(feature: String, output: String) {
      self.feature = feature
      // nft prints "FILE:LINE:COLUMNS: Error: MESSAGE", then the rule, then a line that marks the columns.
      let lines = output.split(separator: "\n")
      let message = lines.first?.split(separator: "Error: ").last ?? "it has failed without a message"
      // Old versions may leave the rule out, and go on with the next error.
      let rule = lines.dropFirst().prefix(1).first { !$0.contains("Error: ") }
      reason = message + (rule.map { " (\($0.drop(while: \.isWhitespace)))" } ?? "")
    }
  }

  private static let owner = "trial"
  private static let bridgeNumber: UInt32 = 1
  /// The node gives this network's members access to their owner's ports, unlike those of the restricted one.
  private static let openKey = NetworkKey(owner: owner, name: "open")
  private static let restrictedKey = NetworkKey(owner: owner, name: "restricted")
  // These ranges are reserved for documentation (RFC 5737 and RFC 3849).
  private static let range4 = IPNetwork([192, 0, 2, 0], length: 24)
  private static let range6 = IPNetwork([0x20, 0x01, 0x0d, 0xb8] + [UInt8](repeating: 0, count: 12), length: 64)
  private static let allowedName = "*.example.org"

  private let options: NetworkOptions

  public init(_ options: NetworkOptions) {
    self.options = options
  }

  /// Returns the first feature whose rules are refused, or `nil` if nft and the kernel accept all rules. It needs root,
  /// and blocks while nft runs.
  public func firstRefusal() throws -> Refusal? {
    // Nothing is committed, so each trial repeats the earlier commands, which create the chains that it refers to.
    var commands = ""
    for step in try steps() {
      commands += step.commands
      if let output = try PacketFilter.refusal(of: commands) { return Refusal(feature: step.feature, output: output) }
    }
    return nil
  }

  private func steps() throws -> [(feature: String, commands: String)] {
    let policy: JSON = [
      "default": "deny",
      "rules": [["action": "deny", "ports": [22]], ["ports": [80, "8000-8100"], "protocol": "tcp"]],
    ]
    let restricted = try NetworkDefinition(Self.restrictedKey, spec: ["policy": policy])
    let open = try NetworkDefinition(Self.openKey, spec: [:])
    let plain = rules(declaring: [])
    let declared = rules(declaring: [restricted, open])
    let routed = try routedMember()
    let bridged = bridgedMember()
    let forwarding = Forwarding.Record(links: ["eth0"], hasIPv6: true, advertised: ["eth0"])

    var egress = plain.adding(group: 1) + plain.adding(routed)
    for range in [Self.range4, Self.range6] {
      egress += plain.learning(range.address(9), seconds: 60, pattern: Self.allowedName, key: routed.key)
    }
    // Each port appears twice, as it does for two replicas.
    let ports = ["::", "\(Self.range4.address(1))"].map { PublishedPort(hostAddress: $0, hostPort: 80, cellPort: 80) }
    let direct = (ports + ports).map { (port: $0, addresses: routed.addresses) }
    let ownPorts = declared.ownPortRules(["cell": CellNetworks.OwnPorts(owner: Self.owner, ports: ports)])
    let listeners: [SocketAddress] = [.anyIPv6(port: 80), .ipv4(0xC633_6401, port: 443)]
    let routes = RouteEntrance(listeners: listeners, sources: [Self.range4, Self.range6]).commands(plain)
    var overlay = declared.connecting([bridged], with: [bridged], in: Self.restrictedKey, policy: restricted)
    overlay += declared.departing(from: routed.addresses, to: bridged.addresses)
    let networks = declared.networks.values.map { declared.adding($0) }.joined()
    return [
      ("cells with a network", plain.base + Forwarding.rules(forwarding)),
      ("name resolution in cells", CellResolver.redirection),
      ("egress lists", egress),
      ("published ports", plain.direct(direct, uplinks: ["eth0"]) + ownPorts + routes),
      ("networks across nodes", declared.withoutRemoteMembers + overlay),
      ("declared networks and Compose projects", declared.bridgeBase + networks + declared.adding(bridged)),
      ("removing cells", declared.removing(bridged, isLast: false) + plain.removing(routed, isLast: true)),
    ]
  }

  private func rules(declaring definitions: [NetworkDefinition]) -> FilterRules {
    var networks: [UInt32: DeclaredNetwork] = [:]
    for (number, definition) in zip(Self.bridgeNumber..., definitions) {
      networks[number] = DeclaredNetwork(definition: definition, number: number, ranges: [Self.range4, Self.range6])
    }
    return FilterRules(
      table: "aether_trial", prefix: "aetrial-", tunnel: CellNetworks.tunnelPrefix + "trial",
      pools: [options.pool, options.pool6], allowed: options.allowed, networks: networks)
  }

  /// Returns a cell in a network that is not declared, with every kind of destination in its egress list.
  private func routedMember() throws -> FilterRules.Member {
    let destinations: JSON = [
      ["to": .string(Self.allowedName), "ports": [443]], ["to": .string("\(Self.range4)"), "protocol": "udp"],
      ["to": .string("\(Self.range6)")], ["to": "0.0.0.0/0", "ports": ["8000-8100"], "protocol": "tcp"],
    ]
    let egress = try CellNetwork.Egress(destinations, field: "egress")
    let link = Attachment(link: "aetrial-1", index: 0, addresses: [options.pool.address(2), options.pool6.address(2)])
    let network = CellNetwork(owner: Self.owner, cell: "routed", name: "undeclared", egress: egress)
    return FilterRules.Member(key: "1", attachments: [link], network: network, group: 1)
  }

  /// Returns a cell in the restricted network, which is the first declared one.
  private func bridgedMember() -> FilterRules.Member {
    let port = Attachment(
      link: "aetrial-p1", index: 0, bridge: Self.bridgeNumber,
      addresses: [Self.range4.address(2), Self.range6.address(2)], network: Self.restrictedKey)
    let network = CellNetwork(owner: Self.owner, cell: "bridged", name: Self.restrictedKey.name, egress: .all)
    return FilterRules.Member(key: "p1", attachments: [port], network: network)
  }
}
