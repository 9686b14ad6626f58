import Glibc
import System

/// The sockets in this network namespace as /proc shows them, and the processes that have them open. All calls block.
public enum SocketTable {
  /// One socket: a line of a table such as /proc/net/tcp.
  struct Row {
    /// The local `ADDRESS:PORT` in hexadecimal. The address consists of 32-bit words in the host's byte order.
    var local: Substring
    var remote: Substring
    var state: Substring
    var user: uid_t?
    /// The target of the links in /proc/PID/fd that refer to this socket.
    var link: String

    var localPort: UInt16? { UInt16(local.suffix(4), radix: 16) }
    var remotePort: UInt16? { UInt16(remote.suffix(4), radix: 16) }
  }

  /// Returns the IPv4 and IPv6 sockets of a transport, which is `tcp` or `udp`.
  static func rows(_ transport: String) throws(SystemError) -> [Row] {
    let limit = 256 << 20
    let ipv4 = try Files.read("/proc/net/\(transport)", limit: limit)
    let ipv6 = try Files.readIfPresent("/proc/net/\(transport)6", limit: limit) ?? []
    return String(decoding: ipv4 + ipv6, as: UTF8.self).split(separator: "\n").compactMap { line in
      let columns = line.split(separator: " ")
      guard columns.count > 9 else { return nil }
      return Row(
        local: columns[1], remote: columns[2], state: columns[3], user: uid_t(columns[7]),
        link: "socket:[\(columns[9])]")
    }
  }

  /// The pids of all processes in /proc, in ascending order.
  static var processes: [Int32] { ((try? Files.names(in: "/proc")) ?? []).compactMap { Int32($0) }.sorted() }

  /// Returns the link targets of a process's descriptors, or `nil` if the caller may not read them.
  static func links(of pid: Int32) -> Set<String>? {
    let descriptors: [String]
    do { descriptors = try Files.names(in: "/proc/\(pid)/fd") } catch { return error.errno == ENOENT ? [] : nil }
    var links: Set<String> = []
    var target = [UInt8](repeating: 0, count: 64)
    for descriptor in descriptors {
      let count = readlink("/proc/\(pid)/fd/\(descriptor)", &target, 64)
      if count < 0, errno != ENOENT { return nil }
      links.insert(String(decoding: target.prefix(max(0, count)), as: UTF8.self))
    }
    return links
  }

  private static func parent(of pid: Int32) -> Int32? {
    // The fields are read after the last parenthesis, because the process name before it may contain any character.
    let fields = (try? Files.read("/proc/\(pid)/stat"))?.split(separator: UInt8(ascii: ")")).last?.split(separator: 32)
    return fields?.dropFirst().first.flatMap { Int32(String(decoding: $0, as: UTF8.self)) }
  }

  /// Whether a TCP connection that this process has accepted comes from the process itself or from one of its children.
  /// If that cannot be determined, the result is `true`.
  ///
  /// - Parameter port: The client's port.
  public static func isOwnClient(port: UInt16) throws(SystemError) -> Bool {
    // /proc may belong to another pid namespace, in which this process has a different pid.
    guard let ownPID = Files.resolved("/proc/self").split(separator: "/").last.flatMap({ Int32($0) }),
      let ownLinks = links(of: ownPID)
    else { return true }
    let rows = try rows("tcp")
    // The kernel can give the same client port to connections with different destinations.
    let serverPorts = rows.filter { $0.remotePort == port && ownLinks.contains($0.link) }.map(\.localPort)
    let clients = rows.filter { $0.localPort == port && serverPorts.contains($0.remotePort) }
    let allProcesses = processes
    let family = allProcesses.filter { $0 == ownPID || parent(of: $0) == ownPID }
    let familyLinks = family.map(links)
    return clients.contains { client in
      if familyLinks.contains(where: { $0?.contains(client.link) == true }) { return true }
      guard familyLinks.contains(nil) else { return false }
      // Only root sees the descriptors of a confined child, so there must be proof that the client is another process.
      if geteuid() != 0, client.user != geteuid() { return false }
      return !allProcesses.contains { links(of: $0)?.contains(client.link) == true }
    }
  }
}
