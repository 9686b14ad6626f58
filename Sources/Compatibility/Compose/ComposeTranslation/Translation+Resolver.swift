import CommonSchema
import ComposeFormat
import ContainersSchema
import Dialer
import JSON
import Model
import OperationsSchema

/// Translates `dns`, `dns_search` and `dns_opt`. As in Docker, a service queries the node, which resolves the names of
/// other services and forwards the remaining queries.
extension Translation {
  private static let nameServersMax = 3

  /// Returns the pod's `spec.network.dns`, or `nil` if the service names no usable server.
  mutating func nameServers(of service: Value) -> JSON? {
    var servers: [IPNetwork] = []
    for item in service["dns"]?.items ?? [] {
      guard let text = item.filled?.text, !["127.0.0.11", "127.0.0.53"].contains(text) else { continue }
      guard let server = IPNetwork(address: text) else {
        findings.error(item.place, "is \"\(text.prefix(80))\"; write an IPv4 or IPv6 address")
        continue
      }
      if service.at("x-aether.isolation")?.text == "machine" {
        findings.warn(item.place, "has no effect in a machine: the node's servers are asked")
      } else if servers.count == Self.nameServersMax {
        findings.warn(item.place, "has no effect: the first \(Self.nameServersMax) servers are asked")
      } else {
        if let warning = unreachableWarning(about: server, from: service) { findings.warn(item.place, warning) }
        servers.append(server)
      }
    }
    return JSON.words(servers.map(\.description)).unlessEmpty
  }

  /// Returns a warning if the service will probably not reach the server.
  private func unreachableWarning(about server: IPNetwork, from service: Value) -> String? {
    let subnets = (service["networks"]?.members ?? []).flatMap { key, _ in
      project.declarations["networks"]?[key]?.at("ipam.config")?.items ?? []
    }
    let reachableNetworks = ["127.0.0.0/8", "::1"] + subnets.compactMap { $0["subnet"]?.text }
    if reachableNetworks.contains(where: { IPNetwork($0)?.contains(server) == true }) { return nil }
    if server.isGuarded { return "is closed to services, unless network.allow in aetherd.yaml has it" }
    guard IPNetwork.private.contains(where: { $0.contains(server) }), service.at("x-aether.network.egress") == nil
    else { return nil }
    return
      "is a private address, which a service reaches only in its own networks; to open all private networks, write "
      + "x-aether: {network: {egress: [{to: 0.0.0.0/0}, {to: \"::/0\"}]}}"
  }

  /// Adds a config with the service's `/etc/resolv.conf` to `values`, and returns its mount. Returns `nil` if the file
  /// that the node provides is sufficient.
  mutating func resolver(_ name: String, _ ownService: Value) -> Mount? {
    // A service that shares another service's network also shares its resolver settings.
    let mode = ownService["network_mode"]?.text ?? ""
    let isShared = mode.hasPrefix("service:") && ownService["dns_search"] == nil && ownService["dns_opt"] == nil
    let service = (isShared ? project.service(String(mode.trimmingPrefix("service:"))) : nil) ?? ownService
    let domains = service["dns_search"]?.words.filter { !["", "."].contains($0) } ?? []
    var options = service["dns_opt"]?.words.filter { !$0.isEmpty } ?? []
    var servers = ["127.0.0.53"]
    if service["network_mode"]?.text == "host" {
      servers = service["dns"]?.words.filter { !$0.isEmpty } ?? []
      if servers.isEmpty, !isShared, let given = service["dns_search"] ?? service["dns_opt"] {
        findings.error(given.place, "needs dns with network_mode: host")
      }
    } else if domains.isEmpty, options.isEmpty {
      servers = []
    } else if !domains.isEmpty, !options.contains(where: { $0.hasPrefix("ndots:") }) {
      // As in Docker, the name of a service comes before the same name in a search domain.
      options.append("ndots:0")
    }
    guard !servers.isEmpty else { return .none }
    let lines =
      servers.map { "nameserver \($0)\n" }
      + [("search", domains), ("options", options)].filter { !$1.isEmpty }.map {
        "\($0) \($1.joined(separator: " "))\n"
      }
    let config = Names.resource(project.pod(of: name) + "-resolver")
    values.append(
      resource(
        V1.Config.kind, config, Self.spec(Array(lines.joined().utf8)), for: "the DNS of \(name)", of: ownService.bare,
        service: name))
    return Mount(fields: [.config: .string(config), .key: Self.valueKey, .target: "/etc/resolv.conf"])
  }
}
