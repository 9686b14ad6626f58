import CLinux
import Glibc
import System

/// Chooses the source address with which clients from outside appear in a cell. docs/internals/ports.md explains the
/// entry and stand-in addresses.
extension Cell {
  /// The first protocol version of the supervisor that can set up the entry.
  private static let firstVersionWithEntry: UInt32 = 5

  /// Whether the entry can be set up, so that addresses other than loopback route to the cell's programs and back.
  private var canOpenEntry: Bool {
    if configuration.role == .jail { return configuration.hasGuestEntry }
    // Earlier supervisors may change only a network that belongs to a user namespace below their own.
    return configuration.namespaces.contains(.network)
      && (supervisorVersion >= Self.firstVersionWithEntry || context.isRoot && configuration.namespaces.contains(.user))
  }

  private var hasNodeNetwork: Bool { configuration.role != .jail && !configuration.namespaces.contains(.network) }

  /// Returns the `ai_port_flag` bits that tell the supervisor how to forward a port's clients.
  func flags(of port: PublishedPort) -> UInt16 {
    let usesEntry = canOpenEntry && (port.isPublic || port.clientAddress != nil || port.reachesLoopback == false)
    // An earlier supervisor hides clients behind 127.0.0.1.
    let keepsClientAddress =
      port.clientAddress ?? .keep == .keep || supervisorVersion < Self.firstVersionWithEntry && port.isPublic
    let flags: [(Bool, ai_port_flag)] = [
      (port.transport == .udp, AI_PORT_DATAGRAMS), (port.isHTTP, AI_PORT_HTTP),
      (port.clientAddress == .proxyProtocol, AI_PORT_PROXY_PROTOCOL), (usesEntry, AI_PORT_ENTRY),
      (usesEntry && keepsClientAddress, AI_PORT_CLIENT_ADDRESS),
      (usesEntry && port.reachesLoopback == false, AI_PORT_NO_LOOPBACK),
      (configuration.hasGuestEntry, AI_PORT_GUEST),
    ]
    var bits: UInt16 = 0
    for (isSet, flag) in flags where isSet { bits |= UInt16(flag.rawValue) }
    return bits
  }

  /// Opens a TCP socket in the cell's network for a proxy. Where possible, its source address is not loopback.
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

  /// Returns a socket through which the route proxy can request connections to one port of the cell (connectors.c).
  func openConnector(port: UInt16) async throws(NodeError) -> Int32 {
    var entry: UInt32 = 0
    if hasNodeNetwork {
      entry = AI_PORT_NODE_NETWORK.rawValue
    } else if canOpenEntry {
      entry = AI_PORT_ENTRY.rawValue
    }
    let flags = entry | (configuration.hasGuestEntry ? AI_PORT_GUEST.rawValue : 0)
    let answer = try await request(AI_CONNECTOR) { $0.field(AI_TAG_PORT, numbers: port, UInt16(flags)) }
    guard let socket = answer.descriptor(AI_FD_SOCKET) else { throw .supervisor("did not return a socket") }
    return socket
  }

  /// Returns a warning for the cell's owner about ports that other hosts can reach, if there is one.
  func exposureWarning() -> String? {
    let publicPorts = ports.filter(\.isPublic)
    guard !publicPorts.isEmpty else { return nil }
    guard supervisorVersion >= Self.firstVersionWithEntry, canOpenEntry else {
      return
        "it was started by an earlier version, so some clients of its ports still come from 127.0.0.1; stop and start it"
    }
    // The listeners of a guest cannot be seen from here.
    if configuration.role == .jail {
      return publicPorts.first { $0.reachesLoopback == nil }.map {
        "other hosts can reach port \($0.cellPort) even if it listens only on loopback; "
          + "set loopback to true or false for it"
      }
    }
    let candidates = publicPorts.filter { $0.reachesLoopback != true }
    var loopbackPorts: [PublishedPort.Transport: Set<UInt16>] = [:]
    for transport in Set(candidates.map(\.transport)) { loopbackPorts[transport] = portsOnlyOnLoopback(transport) }
    guard let port = candidates.first(where: { loopbackPorts[$0.transport]?.contains($0.cellPort) == true }) else {
      return nil
    }
    return "port \(port.cellPort) listens only on loopback, "
      + (port.reachesLoopback == nil
        ? "yet other hosts can reach it; set loopback to true or false for this port"
        : "so its clients are refused; make the program listen on 0.0.0.0")
  }

  /// Returns the ports of the cell at which programs listen on loopback and nowhere else.
  private func portsOnlyOnLoopback(_ transport: PublishedPort.Transport) -> Set<UInt16> {
    var onLoopback: Set<UInt16> = []
    var elsewhere: Set<UInt16> = []
    for suffix in ["", "6"] {
      guard let file = try? FileDescriptor.open("/proc/\(supervisorPid)/net/\(transport.rawValue)\(suffix)") else {
        continue
      }
      // The columns are: number, local ADDRESS:PORT, remote address, state; see proc_net(5). Listeners come first.
      // State 0A is a TCP listener, and 07 is an unconnected UDP socket.
      for line in Self.start(ofSocketTable: file).split(separator: "\n") {
        let columns = line.split(separator: " ", maxSplits: 4)
        guard columns.count > 3, ["0A", "07"].contains(columns[3]), let port = UInt16(columns[1].suffix(4), radix: 16)
        else { continue }
        // These are 127.0.0.1 and ::1 as the kernel prints them, in little-endian words.
        let address = columns[1].dropLast(5)
        if address.hasSuffix("0100007F") || address.drop(while: { $0 == "0" }) == "1000000" {
          onLoopback.insert(port)
        } else {
          elsewhere.insert(port)
        }
      }
    }
    return onLoopback.subtracting(elsewhere)
  }

  /// Reads a table of sockets in `/proc` up to the first page without a listener, since connections can be very many.
  private static func start(ofSocketTable file: borrowing FileDescriptor) -> String {
    let pagesMax = 256
    var table = ""
    var buffer = [UInt8](repeating: 0, count: 4096)
    for _ in 0..<pagesMax {
      let count = Glibc.read(file.raw, &buffer, buffer.count)
      guard count > 0 else { break }
      let page = String(decoding: buffer.prefix(count), as: UTF8.self)
      table += page
      let hasListener = page.contains(" 0A ") || page.contains(" 07 ")
      guard hasListener else { break }
    }
    return table
  }
}
