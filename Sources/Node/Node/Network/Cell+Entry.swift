import CLinux
import Glibc
import System

/// How clients from outside appear in a cell (docs/internals/ports.md).
extension Cell {
  /// Whether addresses other than loopback lead to its programs and back.
  private var canOpenEntry: Bool {
    if configuration.role == .jail { return configuration.hasGuestEntry }
    // Earlier supervisors may change only a network that belongs to a user namespace below their own.
    return configuration.namespaces.contains(.network)
      && (supervisorVersion >= 5 || context.isRoot && configuration.namespaces.contains(.user))
  }

  private var hasNodeNetwork: Bool { configuration.role != .jail && !configuration.namespaces.contains(.network) }

  func flags(of port: PublishedPort) -> UInt16 {
    let enters = canOpenEntry && (port.isPublic || port.clientAddress != nil || port.reachesLoopback == false)
    // An earlier supervisor hides clients behind 127.0.0.1.
    let keeps = port.clientAddress ?? .keep == .keep || supervisorVersion < 5 && port.isPublic
    let flags: [(Bool, ai_port_flag)] = [
      (port.transport == .udp, AI_PORT_DATAGRAMS), (port.isHTTP, AI_PORT_HTTP),
      (port.clientAddress == .proxyProtocol, AI_PORT_PROXY_PROTOCOL), (enters, AI_PORT_ENTRY),
      (enters && keeps, AI_PORT_CLIENT_ADDRESS), (enters && port.reachesLoopback == false, AI_PORT_NO_LOOPBACK),
      (configuration.hasGuestEntry, AI_PORT_GUEST),
    ]
    return flags.reduce(0) { $1.0 ? $0 | UInt16($1.1.rawValue) : $0 }
  }

  func openProxySocket(family: Int32) async throws(NodeError) -> Int32 {
    if hasNodeNetwork { return try await openSocketAtNodeAddress(family: family) }
    guard canOpenEntry else { return try await openSocket(SOCK_STREAM, family: family) }
    if !hasEntry, configuration.role != .jail {
      let netlink = try await openSocket(SOCK_RAW, family: AF_NETLINK)
      defer { close(netlink) }
      let status = clinux_open_entry(netlink, 0)
      guard status == 0 else { throw .failed(step: "route", subject: CLINUX_STAND_IN, errno: -status) }
      hasEntry = true
    }
    let socket = try await openSocket(SOCK_STREAM, family: family)
    let status = clinux_bind_stand_in(socket, family)
    guard status == 0 else {
      close(socket)
      throw .failed(step: "bind", subject: CLINUX_STAND_IN, errno: -status)
    }
    return socket
  }

  private func openSocketAtNodeAddress(family: Int32) async throws(NodeError) -> Int32 {
    let socket = try await openSocket(SOCK_STREAM, family: family)
    let status = clinux_bind_own_address(socket, family)
    guard status == 0 else {
      close(socket)
      throw .failed(step: "bind", subject: "an address of the node", errno: -status)
    }
    return socket
  }

  func openConnector(port: UInt16) async throws(NodeError) -> Int32 {
    let entry = hasNodeNetwork ? AI_PORT_NODE_NETWORK.rawValue : canOpenEntry ? AI_PORT_ENTRY.rawValue : 0
    let flags = entry | (configuration.hasGuestEntry ? AI_PORT_GUEST.rawValue : 0)
    let answer = try await request(AI_CONNECTOR) { $0.field(AI_TAG_PORT, numbers: port, UInt16(flags)) }
    guard let socket = answer.descriptor(AI_FD_SOCKET) else { throw .supervisor("did not return a socket") }
    return socket
  }

  /// What its owner should know about ports that other machines can reach.
  func exposure() -> String? {
    let open = ports.filter(\.isPublic)
    guard !open.isEmpty else { return nil }
    guard supervisorVersion >= 5, canOpenEntry else {
      return
        "it was started by an earlier version, so some clients of its ports still come from 127.0.0.1; stop and start it"
    }
    // The listeners of a guest cannot be seen from here.
    if configuration.role == .jail {
      return open.first { $0.reachesLoopback == nil }.map {
        "other hosts can reach port \($0.cellPort) even if it listens only on loopback; "
          + "set loopback to true or false for it"
      }
    }
    guard let port = open.first(where: { $0.reachesLoopback != true && listensOnlyOnLoopback($0) }) else { return nil }
    return "port \(port.cellPort) listens only on loopback, "
      + (port.reachesLoopback == nil
        ? "yet other hosts can reach it; set loopback to true or false for this port"
        : "so its clients are refused; make the program listen on 0.0.0.0")
  }

  private func listensOnlyOnLoopback(_ port: PublishedPort) -> Bool {
    // proc_net(5): number, local ADDRESS:PORT, remote, state. Listeners come first; 0A is LISTEN, and 07 is not connected.
    let addresses = ["", "6"].flatMap { suffix -> [Substring] in
      guard let file = try? FileDescriptor.open("/proc/\(supervisorPid)/net/\(port.transport.rawValue)\(suffix)") else {
        return []
      }
      var table = [UInt8](repeating: 0, count: 4096)
      let count = Glibc.read(file.raw, &table, table.count)
      return String(decoding: table.prefix(max(0, count)), as: UTF8.self).split(separator: "\n").compactMap { line in
        let words = line.split(separator: " ", maxSplits: 4)
        let listens =
          words.count > 3 && ["0A", "07"].contains(words[3]) && UInt16(words[1].suffix(4), radix: 16) == port.cellPort
        return listens ? words[1].dropLast(5) : nil
      }
    }
    return !addresses.isEmpty && addresses.allSatisfy { $0.hasSuffix("0100007F") || $0.drop { $0 == "0" } == "1000000" }
  }
}
