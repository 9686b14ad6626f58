import Dialer
import System

/// Published ports that the kernel forwards (DNAT).
///
/// The supervisor keeps its socket. So the port stays taken, and whoever the rules do not match is served as at any other
/// port: clients of loopback, and all clients while the cell is not ready.
extension FilterRules {
  /// Replaces the rules for all such ports.
  ///
  /// - Parameter uplinks: the links of the node that forward.
  func direct(_ ports: [(port: PublishedPort, addresses: [IPNetwork])], uplinks: [String]) -> String {
    var targets: [String: [String]] = [:]
    var admitted: [String] = []
    for (port, addresses) in ports {
      guard let host = IPNetwork(address: port.hostAddress) else { continue }
      // `::` takes the port for both families.
      for address in addresses where address.isIPv6 == host.isIPv6 || (host.isAny && host.isIPv6) {
        let place = host.isAny ? "meta nfproto ipv\(digit(address))" : "\(family(host)) daddr \(host)"
        targets["\(place) tcp dport \(port.hostPort)", default: []].append(
          "dnat \(family(address)) to \(address.isIPv6 ? "[\(address)]" : "\(address)"):\(port.cellPort)")
        admitted.append("ct status dnat \(family(address)) daddr \(address) tcp dport \(port.cellPort) accept")
      }
    }
    // These addresses cannot be routed to a cell.
    var translations = ["saddr", "daddr"].flatMap {
      ["ip \($0) 127.0.0.0/8 return", "ip6 \($0) { ::1, fe80::/10 } return"]
    }
    for (match, replicas) in targets {
      // Each replica takes its share of those that the ones before it have left.
      translations += replicas.enumerated().map { index, target in
        "\(match) \(index + 1 < replicas.count ? "numgen inc mod \(replicas.count - index) 0 " : "")\(target)"
      }
    }
    let jump = "fib daddr type local jump direct"
    let outside = "iifname { \(uplinks.map { "\"\($0)\"" }.joined(separator: ", ")) } \(jump)"
    let chains = [
      ("direct", translations), ("admitted", admitted),
      ("entering", targets.isEmpty || uplinks.isEmpty ? [] : [outside]),
      ("local", targets.isEmpty ? [] : [jump]),
    ]
    return chains.map { chain, rules in
      "flush chain \(head) \(chain)\n" + rules.map { "add rule \(head) \(chain) \($0)\n" }.joined()
    }.joined()
  }
}

extension CellNetworks {
  /// Replaces the ports for which the kernel sends new clients to a cell.
  func forward(_ ports: Set<PublishedPort>, to id: String) {
    state.withLock { state in
      guard ports != state.direct[id] ?? [] else { return }
      state.direct[id] = ports.isEmpty ? nil : ports
      // Without the rules, the supervisor serves the clients.
      if state.found == nil, state.members[id] != nil { try? update(&state, directRules(state)) }
      state.members[id]?.onEvent(.advice(isForwarded(id, state) ? advice(&state) : nil))
    }
  }

  func directRules(_ state: State) -> String {
    let rules = rules(state)
    let ports = state.direct.flatMap { id, ports in
      let addresses = state.members[id].map { rules.outermost(of: $0.rules.attachments).map(\.address) } ?? []
      return ports.map { (port: $0, addresses: addresses) }
    }
    return rules.direct(ports, uplinks: state.surroundings?.found.uplinks ?? [])
  }
}

extension Cell {
  func alignDirectPorts() {
    let open = serving.isOn == true ? openPorts.values.map(\.port).filter(\.isDirect) : []
    context.networks.forward(Set(open), to: id)
  }

  /// The connections that the supervisor cannot count.
  func directConnectionCount() -> Int {
    let direct = Set(ports.filter(\.isDirect).map(\.cellPort))
    if direct.isEmpty { return 0 }
    return ["tcp", "tcp6"].reduce(0) { count, name in
      // Without the table there is nothing to wait for.
      let table = (try? Files.read("/proc/\(supervisorPid)/net/\(name)", limit: 64 << 20)) ?? []
      return count
        + table.split(separator: 0x0a).count { line in
          // proc_net(5): number, local ADDRESS:PORT, remote, state; 01 is ESTABLISHED, 08 is CLOSE_WAIT.
          let words = line.split(separator: 0x20, maxSplits: 4).prefix(4).map { String(decoding: $0, as: UTF8.self) }
          guard words.count == 4, ["01", "08"].contains(words[3]), let port = UInt16(words[1].suffix(4), radix: 16)
          else { return false }
          return direct.contains(port) && words[1].dropLast(4) != words[2].dropLast(4)
        }
    }
  }
}
