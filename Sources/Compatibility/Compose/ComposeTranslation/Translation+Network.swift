import CommonSchema
import ComposeFormat
import ContainersSchema
import JSON
import Model

/// Networks, names and published ports.
extension Translation {
  /// Above the ports that Linux gives to outgoing connections.
  private static let freePorts: ClosedRange<Int64> = 61000...65535

  mutating func declare(network: Value, _ key: String) {
    Unsupported.report(network, Unsupported.ofNetworks, &findings)
    if let field = network["enable_ipv4"], field.flag == false {
      findings.error(field.place, "is not supported; remove it")
    }
    for (name, option) in network["driver_opts"]?.members ?? [] {
      if name.hasSuffix(".name") || name.hasSuffix(".mtu") || option.text == "true" {
        findings.warn(option.place, "has no effect: the node sets its bridges up")
      } else {
        findings.error(
          option.place, "is not supported; remove it. Addresses go into ports, and internal: true closes a network")
      }
    }
    var spec = V1.Network.Spec.empty
    let hasIPv6 = network["enable_ipv6"]?.flag == true
    for pool in network.at("ipam.config")?.items ?? [] {
      for field in ["ip_range", "aux_addresses", "gateway"] {
        // The usual gateway is the one that it gets.
        guard let given = pool[field], given.text?.hasSuffix(".1") != true, given.text?.hasSuffix(":1") != true else {
          continue
        }
        findings.warn(
          given.place, "has no effect: the first address is the gateway, and services get any of the others")
      }
      guard let subnet = pool["subnet"]?.filled, let text = subnet.text, hasIPv6 || !text.contains(":") else {
        continue
      }
      let field: V1.Network.Spec.Field = text.contains(":") ? .range6 : .range
      if spec[field] != nil { findings.error(subnet.place, "is a second subnet; write one for IPv4, and one for IPv6") }
      spec[field] = .string(text)
    }
    if hasIPv6 { spec.ipv6 = true }
    if network["internal"]?.flag == true { spec.internal = true }
    share(V1.Network.kind, spec.json, network)
  }

  /// `spec.network` of a pod; `nil` with `network_mode` `host` or `none`.
  mutating func network(of members: [Member]) -> JSON? {
    let (name, service) = (members[0].name, members[0].service)
    var hosts = JSONObject()
    for entry in service["extra_hosts"]?.items ?? [] {
      let parts = (entry.text ?? "").split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2 else { continue }
      if hosts[parts[0]] != nil { findings.warn(entry.place, "a name has one address here: the last") }
      if parts[1] == "host-gateway" {
        findings.warn(
          entry.place,
          "the node's ports are closed to services, except those that you publish to other hosts and those of "
            + "network.allow in aetherd.yaml")
      }
      hosts[parts[0]] = parts[1] == "host-gateway" ? "gateway" : .string(parts[1])
    }
    if let mode = service["network_mode"] {
      switch mode.text {
      case "host", "none":
        if !hosts.isEmpty {
          findings.error(service["extra_hosts"]?.place, "needs a network; remove it, or network_mode")
        }
      case "bridge", "default":
        // Docker's own bridge knows no names.
        return V1.Pod.Spec.Network(fields: [
          .egress: "all", .hosts: JSON.object(hosts).unlessEmpty, .dns: nameServers(of: service),
        ]).json
      case let text? where text.hasPrefix("service:"): break
      case let text? where text.hasPrefix("container:"):
        findings.error(
          mode.place,
          "is not a container of this project; add its file with include:, or join its network with networks:")
      default: findings.error(mode.place, "is not supported; write host, none, bridge or service:NAME, or use networks")
      }
      return .none
    }
    let links: [String] = project.allServices.flatMap { $0.value["links"]?.words ?? [] }
    let linked = links.filter { $0.hasPrefix(name + ":") }.map { String($0.dropFirst(name.count + 1)) }
    let names = [name] + ["container_name", "hostname"].compactMap { service[$0]?.filled?.text } + linked
    let byPriority = (service["networks"]?.members ?? []).sorted {
      ($1.value["priority"]?.integer ?? 0, $0.name) < ($0.value["priority"]?.integer ?? 0, $1.name)
    }
    let all = byPriority.map { key, attachment in
      Unsupported.report(attachment, Unsupported.ofAttachments, &findings)
      let (address, address6) = (attachment["ipv4_address"]?.filled, attachment["ipv6_address"]?.filled)
      if let fixed = address ?? address6, service.replicas > 1 || service.startsFirst {
        findings.error(fixed.place, "belongs to one container; remove it, or replicas and start-first")
      }
      var seen = Set<String>()
      // The node answers for SERVICE.NETWORK, unless the network's name has lost more than its underscores.
      let network = project.declarations["networks"]?[key]?["name"]?.text ?? key
      let qualified = network.dropFirst().dropLast().contains(".") ? ["\(name).\(network)"] : []
      let aliases = (names + qualified + (attachment["aliases"]?.words ?? [])).filter {
        !$0.isEmpty && seen.insert($0.lowercased()).inserted
      }
      return V1.Pod.Spec.Network(fields: [
        .name: .string(self.name(of: key, in: "networks")), .aliases: .words(aliases), .address: address?.json,
        .address6: project.declarations["networks"]?[key]?["enable_ipv6"]?.flag == false ? .none : address6?.json,
      ])
    }
    return all.first?.with([
      .others: Array(all.dropFirst()).json.unlessEmpty, .hosts: JSON.object(hosts).unlessEmpty, .egress: "all",
      .dns: nameServers(of: service),
    ]).json
  }

  mutating func ports(_ name: String, _ service: Value) -> [V1.Pod.Spec.Port] {
    if service["network_mode"]?.text == "host" {
      if let ports = service["ports"], !ports.items.isEmpty {
        findings.warn(ports.place, "has no effect with network_mode: host, as in Docker")
      }
      return []
    }
    let items = service["ports"]?.items ?? []
    var all: [V1.Pod.Spec.Port] = []
    for port in items {
      let transport = port["protocol"]?.text?.lowercased() ?? "tcp"
      guard transport == "tcp" || transport == "udp" else {
        findings.error(port.place, "has a protocol that is not supported; write tcp or udp")
        continue
      }
      // A long range can only be declared as one if its ports on the node are consecutive too.
      let followsPrevious = all.last.map { $0.ports.upperBound + 1 == port["target"]?.integer } ?? false
      let isInLongRange = followsPrevious && items.count > [Value].singlePortsMax
      guard let hostPort = hostPort(port, of: name, after: isInLongRange ? all.last?.hostPort : nil) else { continue }
      let address = port["host_ip"]?.filled?.text ?? (surroundings.hasIPv6 ? "::" : "0.0.0.0")
      all.append(
        V1.Pod.Spec.Port(fields: [
          .port: port["target"]?.json, .hostPort: .integer(hostPort), .hostAddress: .string(address),
          .protocol: transport == "udp" ? "udp" : .none, .loopback: false,
        ]))
    }
    // `::` takes the port for IPv4 as well.
    let everywhere = Set(all.filter { $0.hostAddress == "::" }.map { $0.without(.hostAddress).json.text() })
    return all.filter { $0.hostAddress == "::" || !everywhere.contains($0.without(.hostAddress).json.text()) }
      .withRanges
  }

  /// Where the file leaves a choice, the same port at each `up`, as long as nothing else has it.
  ///
  /// - Parameter previous: The port after which the search for a free one begins.
  private mutating func hostPort(_ port: Value, of name: String, after previous: Int64?) -> Int64? {
    let text = port["published"]?.filled?.text ?? "0"
    guard let range = ShortSyntax.range(text) else {
      findings.error(port["published"]?.place, "is \"\(text.prefix(80))\"; write a port such as 8080, or 8000-8010")
      return nil
    }
    if range.count == 1, range.lowerBound > 0 { return Int64(range.lowerBound) }
    let pod = project.pod(of: name)
    let choices = range.lowerBound == 0 ? Self.freePorts : Int64(range.lowerBound)...Int64(range.upperBound)
    var start = range.lowerBound == 0 ? Int(Names.hash("\(pod) \(port["target"]?.integer ?? 0)")) : 0
    if let previous, range.lowerBound == 0, choices.contains(previous) {
      start = Int(previous - choices.lowerBound) + 1
    }
    var free: Int64?
    for offset in 0..<choices.count {
      guard findings.spend(8 + surroundings.ports.count * 8, at: port.place) else { return nil }
      let candidate = choices.lowerBound + Int64((start + offset) % choices.count)
      let isTaken =
        chosenPorts.contains(candidate) || surroundings.ports.contains { $0 != pod && $1.contains(candidate) }
      if isTaken { continue }
      free = candidate
      break
    }
    guard let free else {
      findings.error(port.place, "has no port that is free")
      return nil
    }
    chosenPorts.insert(free)
    return free
  }
}
