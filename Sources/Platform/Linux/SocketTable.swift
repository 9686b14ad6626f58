import Glibc
import System

/// The sockets of this network namespace as /proc shows them, and the processes that have them open. Blocks.
public enum SocketTable {
  struct Row {
    /// `ADDRESS:PORT` in hexadecimal; the address in words of 32 bits in this machine's byte order.
    var local: Substring
    var remote: Substring
    var state: Substring
    var user: uid_t?
    /// What a descriptor of it links to.
    var link: String

    var localPort: UInt16? { UInt16(local.suffix(4), radix: 16) }
    var remotePort: UInt16? { UInt16(remote.suffix(4), radix: 16) }
  }

  /// - Parameter transport: `tcp` or `udp`.
  static func rows(_ transport: String) throws(SystemError) -> [Row] {
    let limit = 256 << 20
    let four = try Files.read("/proc/net/\(transport)", limit: limit)
    let six = try Files.readIfPresent("/proc/net/\(transport)6", limit: limit) ?? []
    return String(decoding: four + six, as: UTF8.self).split(separator: "\n").compactMap { line in
      let columns = line.split(separator: " ")
      guard columns.count > 9 else { return nil }
      return Row(
        local: columns[1], remote: columns[2], state: columns[3], user: uid_t(columns[7]),
        link: "socket:[\(columns[9])]")
    }
  }

  static var processes: [Int32] { ((try? Files.names(in: "/proc")) ?? []).compactMap { Int32($0) }.sorted() }

  /// What the descriptors of a process link to; `nil` if the caller may not see that.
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
    // The name before these fields may contain anything.
    let fields = (try? Files.read("/proc/\(pid)/stat"))?.split(separator: UInt8(ascii: ")")).last?.split(separator: 32)
    return fields?.dropFirst().first.flatMap { Int32(String(decoding: $0, as: UTF8.self)) }
  }

  /// Whether a TCP connection that this process has accepted comes from itself or from one of its children. In doubt,
  /// it does.
  ///
  /// - Parameter port: the client's.
  public static func isOwnClient(port: UInt16) throws(SystemError) -> Bool {
    // /proc may be that of another pid namespace, in which this process has another number.
    guard let own = Files.resolved("/proc/self").split(separator: "/").last.flatMap({ Int32($0) }),
      let ownLinks = links(of: own)
    else { return true }
    let rows = try rows("tcp")
    // The kernel gives one port to connections with different destinations.
    let serverPorts = rows.filter { $0.remotePort == port && ownLinks.contains($0.link) }.map(\.localPort)
    let clients = rows.filter { $0.localPort == port && serverPorts.contains($0.remotePort) }
    let all = processes
    let family = all.filter { $0 == own || parent(of: $0) == own }
    let familyLinks = family.map(links)
    return clients.contains { client in
      if familyLinks.contains(where: { $0?.contains(client.link) == true }) { return true }
      guard familyLinks.contains(nil) else { return false }
      // Only root sees the descriptors of a confined child, so the client has to be shown to be somebody else.
      if geteuid() != 0, client.user != geteuid() { return false }
      return !all.contains { links(of: $0)?.contains(client.link) == true }
    }
  }
}
