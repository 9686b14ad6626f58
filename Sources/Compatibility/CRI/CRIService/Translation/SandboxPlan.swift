import Dialer
import GRPC
import Linux
import Node

/// The cell for a sandbox. It has no process: its supervisor keeps the namespaces. No I/O.
struct SandboxPlan: Sendable {
  private(set) var cell: CellConfiguration
  /// The pod's /etc/resolv.conf; `nil`: none was asked for.
  private(set) var resolver: String?

  init(id: String, _ config: CRI.PodSandboxConfig, isInMachine: Bool = false, on node: NodeTraits) throws(GRPCError) {
    guard let metadata = config.metadata, !metadata.name.isEmpty else { throw .invalid("metadata.name", "is missing") }
    // CNI_ARGS is a list of NAME=VALUE;
    guard !(metadata.name + metadata.namespace + metadata.uid).utf8.contains(where: { "=;\0".utf8.contains($0) }),
      metadata.name.utf8.count <= 1024, metadata.namespace.utf8.count <= 1024
    else { throw .invalid("metadata", "expected up to 1024 bytes without =, ; and NUL") }
    guard config.windows == nil else { throw .invalid("windows", "this node runs Linux") }
    guard config.logDirectory.isEmpty || config.logDirectory.hasPrefix("/") else {
      throw .invalid("log_directory", "an absolute path is needed")
    }
    try config.linux?.securityContext?.selinuxOptions?.check()
    cell = CellConfiguration(id: id, name: "\(metadata.namespace)/\(metadata.name)")
    cell.role = .kubernetes
    cell.owner = node.owner
    cell.isPod = true
    cell.root = .empty
    cell.capabilities = []
    cell.sysctls = config.linux?.sysctls ?? [:]
    try placeInNamespaces(config)
    try placeInGroup(config.linux?.cgroupParent ?? "")
    try connect(config, on: node)
    if isInMachine { try Self.moveIntoMachine(&cell, config, on: node) }
    resolver = try config.dnsConfig?.resolverFile()
    do throws(NodeError) { try cell.validate() } catch { throw GRPCError(error) }
  }

  private mutating func placeInNamespaces(_ config: CRI.PodSandboxConfig) throws(GRPCError) {
    let modes = config.namespaces
    cell.namespaces = [.mount]
    let all: [(String, CRI.NamespaceMode, Namespaces)] = [
      ("network", modes.network, [.network, .uts]), ("ipc", modes.ipc, .ipc), ("pid", modes.pid, .pid),
    ]
    for (name, mode, namespaces) in all where mode != .node {
      guard mode == .pod || mode == .container && name == "pid" else {
        throw .invalid("namespace_options.\(name)", "a sandbox accepts POD, NODE, and CONTAINER for pid")
      }
      cell.namespaces.formUnion(namespaces)
    }
    if cell.namespaces.contains(.uts) { cell.hostname = config.effectiveHostname }
    guard let users = modes.usernsOptions else { return }
    let isMapped = !users.uids.isEmpty && !users.gids.isEmpty
    guard users.mode == .pod ? isMapped : users.mode == .node && users.uids.isEmpty && users.gids.isEmpty else {
      throw .invalid("namespace_options.userns_options", "expected POD with uids and gids, and NODE without")
    }
    guard isMapped else { return }
    cell.namespaces.insert(.user)
    cell.userMap = users.uids.map { IDMapping(inside: $0.containerId, outside: $0.hostId, count: $0.length) }
    cell.groupMap = users.gids.map { IDMapping(inside: $0.containerId, outside: $0.hostId, count: $0.length) }
  }

  private mutating func placeInGroup(_ parent: String) throws(GRPCError) {
    guard !parent.hasSuffix(".slice") else {
      throw .invalid("cgroup_parent", "is a slice of systemd; set cgroupDriver: cgroupfs for the kubelet")
    }
    let path = CleanPath.parts(parent)
    guard !path.isEmpty else { return }
    cell.groupParent = path.joined(separator: "/")
    // These limit nothing. With cgroup v1 they make the pod join the hierarchies in which the kubelet limits it.
    cell.limits.cpuWeight = 100
    cell.limits.processesMax = 4_194_304
  }

  private mutating func connect(_ config: CRI.PodSandboxConfig, on node: NodeTraits) throws(GRPCError) {
    for mapping in config.publishedPorts {
      guard (1...65535).contains(mapping.hostPort), (1...65535).contains(mapping.containerPort),
        mapping.hostIp.isEmpty || IPNetwork(mapping.hostIp) != nil, mapping.protocol.protobufName != nil
      else { throw .invalid("port_mappings", "expected ports from 1 to 65535 and a literal address") }
    }
    guard cell.namespaces.contains(.network), !node.usesCNI else { return }
    do throws(NodeError) {
      // Private networks, too: the API server is usually in one.
      let egress = try CellNetwork.Egress([["to": "0.0.0.0/0"], ["to": "::/0"]], field: "egress")
      cell.network = CellNetwork(owner: node.owner, cell: String(cell.id.prefix(32)), name: "pods", egress: egress)
    } catch { throw GRPCError(error) }
    for mapping in config.publishedPorts {
      guard mapping.protocol != .sctp else { throw .invalid("port_mappings", "SCTP needs CNI plugins (cri.cni)") }
      cell.ports.append(
        PublishedPort(
          hostAddress: mapping.hostIp.isEmpty ? "0.0.0.0" : mapping.hostIp, hostPort: UInt16(mapping.hostPort),
          cellPort: UInt16(mapping.containerPort), transport: mapping.protocol == .udp ? .udp : .tcp))
    }
  }
}

extension CRI.PodSandboxConfig {
  var namespaces: CRI.NamespaceOption { linux?.securityContext?.namespaceOptions ?? CRI.NamespaceOption() }
  var hasNodeNetwork: Bool { namespaces.network == .node }
  /// A kubelet also lists the ports that are only declared.
  var publishedPorts: [CRI.PortMapping] { hasNodeNetwork ? [] : portMappings.filter { $0.hostPort != 0 } }
  var effectiveHostname: String {
    hostname.isEmpty ? String(decoding: (metadata?.name ?? "").utf8.prefix(60), as: UTF8.self) : hostname
  }
}

extension CRI.DNSConfig {
  /// A configuration that is empty on purpose (`dnsPolicy: None`) gives an empty file.
  fileprivate func resolverFile() throws(GRPCError) -> String {
    for word in servers + searches + options where word.isEmpty || word.utf8.contains(where: { $0 <= 0x20 }) {
      throw .invalid("dns_config", "expected words without white space, not \"\(word.prefix(100))\"")
    }
    let lines =
      (searches.isEmpty ? [] : [["search"] + searches]) + servers.map { ["nameserver", $0] }
      + (options.isEmpty ? [] : [["options"] + options])
    return lines.map { $0.joined(separator: " ") + "\n" }.joined()
  }
}

extension CRI.SELinuxOption {
  /// Like containerd with its defaults, this runtime sets no labels. Charts such as Cilium's ask for them on every host.
  func check() throws(GRPCError) {
    func isSpan(_ text: Substring, of letter: Character, digits: Int, separator: Character) -> Bool {
      let ends = text.split(separator: separator, maxSplits: 1, omittingEmptySubsequences: false)
      return ends.allSatisfy { end in
        end.first == letter && (2...digits + 1).contains(end.count)
          && end.dropFirst().allSatisfy { $0.isASCII && $0.isNumber }
      }
    }
    let parts = level.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    let categories = parts.dropFirst().flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    let isValid =
      isSpan(parts[0], of: "s", digits: 1, separator: "-")
      && categories.allSatisfy { isSpan($0, of: "c", digits: 4, separator: ".") }
    guard level.isEmpty || isValid else {
      throw .invalid("selinux_options.level", "expected an SELinux level such as s0 or s0-s0:c0.c1023,c7")
    }
  }
}

/// Paths without empty parts, `.` and `..`.
enum CleanPath {
  static func parts(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).reduce(into: []) { parts, bytes in
      let part = String(decoding: bytes, as: UTF8.self)
      if part == ".." { _ = parts.popLast() } else if part != "." { parts.append(part) }
    }
  }

  static func absolute(_ path: String) -> String { "/" + parts(path).joined(separator: "/") }
}
