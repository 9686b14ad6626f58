import Dialer
import GRPC
import JSON
import Node
import System

struct CNIFolders: Sendable {
  var configurations = "/etc/cni/net.d"
  var plugins = ["/opt/cni/bin", "/usr/lib/cni"]

  /// The first by name. Read each time: in a cluster a pod writes it, after the node has started.
  func network() throws(GRPCError) -> CNINetwork {
    let names = (try? Files.names(in: configurations)) ?? []
    guard let name = names.filter({ name in [".conflist", ".conf", ".json"].contains(where: name.hasSuffix) }).min()
    else { throw GRPCError(.failedPrecondition, "\(configurations) has no configuration of CNI yet") }
    do {
      let network = try CNINetwork(try JSON.parse(try Files.read("\(configurations)/\(name)")))
      for plugin in network.plugins { _ = try program(of: plugin) }
      return network
    } catch { throw GRPCError(.failedPrecondition, "\(configurations)/\(name): \(GRPCError(error).message)") }
  }

  func program(of plugin: JSON) throws(GRPCError) -> String {
    let type = plugin["type"].text
    guard !type.isEmpty, !type.contains("/"), let path = plugins.map({ "\($0)/\(type)" }).first(where: Files.exists)
    else { throw GRPCError(.failedPrecondition, "no plugin \"\(type)\" in \(plugins.joined(separator: ", "))") }
    return path
  }
}

/// A configuration of the container network interface (https://www.cni.dev/docs/spec/). No I/O.
struct CNINetwork: Sendable {
  static let interface = "eth0"

  /// Each with the name and version of the network.
  let plugins: [JSON]

  /// - Parameter json: a list of plugins, or one.
  init(_ json: JSON) throws(GRPCError) {
    let listed = json["plugins"]?.arrayValue ?? [json]
    guard let name = json["name"]?.stringValue, !listed.isEmpty, listed.allSatisfy({ $0.objectValue != nil }) else {
      throw GRPCError(.failedPrecondition, "a name and plugins are needed")
    }
    plugins = listed.map { $0.with(["name": .string(name), "cniVersion": json["cniVersion"]]) }
  }

  /// What each plugin is given for a pod: of what the runtime knows, that which it has asked for as `capabilities`.
  func requests(for pod: CRI.PodSandboxConfig, ranges: [String]) throws(GRPCError) -> [JSON] {
    func texts(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    var known = JSONObject()
    known["io.kubernetes.cri.pod-annotations"] = .object(
      JSONObject(pod.annotations.sorted(by: <).map { ($0.key, .string($0.value)) }))
    if let parent = pod.linux?.cgroupParent, !parent.isEmpty { known["cgroupPath"] = .string(parent) }
    if !ranges.isEmpty { known["ipRanges"] = .array(ranges.map { [["subnet": .string($0)]] }) }
    if let dns = pod.dnsConfig {
      known["dns"] = ["servers": texts(dns.servers), "searches": texts(dns.searches), "options": texts(dns.options)]
    }
    known["bandwidth"] = try Self.bandwidth(pod.annotations)
    if !pod.publishedPorts.isEmpty {
      guard plugins.contains(where: { $0["capabilities"]?["portMappings"] == true }) else {
        throw .invalid("port_mappings", "no plugin of the network has the capability portMappings; add portmap")
      }
      known["portMappings"] = .array(
        pod.publishedPorts.map {
          [
            "hostPort": .integer(Int64($0.hostPort)), "containerPort": .integer(Int64($0.containerPort)),
            "protocol": .string($0.protocol.protobufName?.lowercased() ?? ""), "hostIP": .string($0.hostIp),
          ]
        })
    }
    return plugins.map { plugin in
      let wanted = known.members.filter { plugin["capabilities"]?[$0.name] == true }
      return wanted.isEmpty ? plugin : plugin.with(["runtimeConfig": .object(JSONObject(uniqueMembers: wanted))])
    }
  }

  private static func bandwidth(_ annotations: [String: String]) throws(GRPCError) -> JSON? {
    let units: [Substring: Double] = [
      "": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40,
    ]
    var limits = JSONObject()
    for direction in ["ingress", "egress"] {
      let name = "kubernetes.io/\(direction)-bandwidth"
      guard let text = annotations[name] else { continue }
      let digits = text.prefix { $0.isNumber || $0 == "." }
      guard let number = Double(digits), let unit = units[text.dropFirst(digits.count)],
        (1e3...1e15).contains(number * unit)
      else { throw .invalid("annotations.\(name)", "expected bits per second from 1k, such as 10M") }
      limits[direction + "Rate"] = .integer(Int64(number * unit))
      // A tenth of a second, and at least one large packet.
      limits[direction + "Burst"] = .integer(Int64(min(max(number * unit / 10, 0x1p20), 0x1p31)))
    }
    return limits.isEmpty ? nil : .object(limits)
  }

  /// Those of the pod's interface in a result, IPv4 first.
  static func addresses(in result: JSON) -> [String] {
    let interfaces = result["interfaces"].items
    let own = result["ips"].items.filter { ip in
      guard let index = ip["interface"]?.integerValue, interfaces.indices.contains(Int(index)) else { return true }
      return interfaces[Int(index)]["name"].text == interface
    }
    // Before version 0.3 there was one of each family.
    let texts = own.map { $0["address"].text } + ["ip4", "ip6"].compactMap { result[$0]?["ip"]?.stringValue }
    let addresses = texts.compactMap { IPNetwork(String($0.prefix { $0 != "/" })) }
    return (addresses.filter { !$0.isIPv6 } + addresses.filter(\.isIPv6)).map(\.description)
  }
}
