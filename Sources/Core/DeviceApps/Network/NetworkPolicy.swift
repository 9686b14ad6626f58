import DataItems
import DeviceRuntime

/// The `network_policy` of an app's manifest. It is enforced by the same rules as on a node.
struct NetworkPolicy {
  /// The error message for an invalid policy.
  static var accepted: StaticString {
    "network_policy: accepted are deny_all, up to 4 allowed_hosts of 63 bytes, and up to 8 allowed_ports"
  }

  private var deniesAll: Bool
  private var hosts: [[UInt8]] = []
  private var ports: [UInt16] = []

  init?(json: [UInt8]) {
    guard json.count <= 2048, let item = try? JSONText.decode(json), item.members != nil else { return nil }
    func list(_ name: StaticString) -> [DataItem]? { item[name] == .null ? [] : item[name].list }
    guard let hosts = list("allowed_hosts"), hosts.count <= 4, let ports = list("allowed_ports"), ports.count <= 8,
      let deniesAll = item["deny_all"] == .null ? false : item["deny_all"].bool
    else { return nil }
    self.deniesAll = deniesAll
    for host in hosts {
      guard let pattern = host.text, pattern.count <= 63 else { return nil }
      self.hosts.append(pattern.lowercased)
    }
    for port in ports {
      guard let number = UInt16(exactly: port.integer ?? -1) else { return nil }
      self.ports.append(number)
    }
  }

  /// Whether the app may connect to this host and port. An empty list allows everything, and so does the port 0.
  func allows(host: [UInt8], port: UInt16) -> Bool {
    guard !deniesAll, ports.isEmpty || ports.contains(port) || ports.contains(0) else { return false }
    return hosts.isEmpty || hosts.contains { Self.matches(host.lowercased, $0) }
  }

  /// Whether the app may bind to this port. A privileged port must be listed explicitly.
  func allows(listeningOn port: UInt16) -> Bool {
    guard !deniesAll else { return false }
    if ports.contains(port) { return true }
    let isUnprivileged = port == 0 || port >= 1024
    return isUnprivileged && (ports.isEmpty || ports.contains(0))
  }

  /// Whether a host name matches a pattern, in which `*` stands for any text.
  private static func matches(_ name: [UInt8], _ pattern: [UInt8]) -> Bool {
    var parts = pattern.pieces { $0 == UInt8(ascii: "*") }
    guard parts.count > 1 else { return name == pattern }
    let last = parts.removeLast()
    let first = parts.removeFirst()
    guard name.count >= first.count + last.count, name.starts(with: first), Array(name.suffix(last.count)) == last
    else { return false }
    var rest = Array(name[first.count..<name.count - last.count])
    for part in parts {
      guard let position = rest.position(of: part) else { return false }
      rest.removeFirst(position + part.count)
    }
    return true
  }
}
