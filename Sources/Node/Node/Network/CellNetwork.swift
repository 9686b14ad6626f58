import Dialer
import JSON

/// Network access of a cell beyond its loopback.
public struct CellNetwork: Sendable, Equatable {
  public enum Egress: Sendable, Equatable {
    case none
    /// All public addresses.
    case all
    case only([Destination])
  }

  /// A destination that processes may connect to.
  public struct Destination: Sendable, Equatable {
    public enum Target: Sendable, Hashable {
      case network(IPNetwork)
      /// In lower case; `*.example.org` matches all its subdomains.
      case name(String)
    }

    public var target: Target
    /// Empty: all.
    public var ports: [ClosedRange<UInt16>] = []
    /// `nil`: TCP and UDP.
    public var transport: PublishedPort.Transport?
  }

  /// Ports and protocol of connections.
  struct Service: Sendable, Equatable {
    /// Empty: all.
    var ports: [ClosedRange<UInt16>] = []
    var transport: PublishedPort.Transport?
  }

  public var owner: String
  /// The cell's own name, under which others of its network reach it.
  public var cell: String
  /// Networks of the owner: that of `name`, then the `others`.
  public var memberships: [Membership]
  public var egress: Egress
  /// Names that this cell alone resolves, in lower case.
  public var hosts: [String: Host] = [:]
  /// The servers that are asked for outside names, from the cell's own addresses. Empty: the node asks its own.
  public var nameServers: [IPNetwork] = []
  public var bandwidth = Bandwidth()
  /// Of the cell, for the policies of networks.
  public var labels: [String: String] = [:]

  public init(owner: String, cell: String, name: String? = nil, egress: Egress = .none) {
    self.owner = owner
    self.cell = cell
    memberships = name.map { [Membership(name: $0)] } ?? []
    self.egress = egress
  }

  /// Whether it needs more than loopback.
  public var needsLink: Bool { !memberships.isEmpty || egress != .none || !hosts.isEmpty || !nameServers.isEmpty }

  var keys: [NetworkKey] { memberships.map { NetworkKey(owner: owner, name: $0.name) } }

  /// Its own, and that of its deployment or pod.
  func hostNames(_ replicaOf: String?) -> [String] { [hostName] + (replicaOf.map { [Self.hostName(of: $0)] } ?? []) }

  /// `web` for cell `web`, `db.shop` for cell `shop/db`.
  var hostName: String { Self.hostName(of: cell) }

  static func hostName(of cell: String) -> String {
    cell.lowercased().split(separator: "/").reversed().joined(separator: ".")
  }
}

extension CellNetwork.Egress {
  /// Reads `none`, `all` or a list.
  ///
  /// - Parameter field: path of the field, for error messages.
  public init(_ json: JSON, field: String) throws(NodeError) {
    switch json {
    case "none": self = .none
    case "all": self = .all
    default:
      guard let items = json.arrayValue else {
        throw .invalid(field: field, message: "expected all, none, or a list of {to, ports, protocol}")
      }
      var destinations: [CellNetwork.Destination] = []
      for (index, item) in items.enumerated() {
        destinations.append(try CellNetwork.Destination(item, field: "\(field)[\(index)]"))
      }
      self = destinations.isEmpty ? .none : .only(destinations)
    }
  }

  var json: JSON {
    switch self {
    case .none: "none"
    case .all: "all"
    case .only(let destinations): .array(destinations.map(\.json))
    }
  }
}

extension CellNetwork.Destination {
  public init(_ json: JSON, field: String) throws(NodeError) {
    for member in json.objectValue?.members ?? [] where !["to", "ports", "protocol"].contains(member.name) {
      throw .invalid(field: "\(field).\(member.name)", message: "is not known; accepted: to, ports, protocol")
    }
    guard let text = json["to"]?.stringValue else {
      throw .invalid(field: "\(field).to", message: "is missing; accepted: a host name, an address or a network")
    }
    if let network = IPNetwork(text) {
      target = .network(network)
    } else if let name = CellNetwork.Destination.name(text) {
      target = .name(name)
    } else {
      throw .invalid(
        field: "\(field).to",
        message: "is '\(text.prefix(100))'; accepted: hostnames (*.example.org: all its subdomains), addresses and "
          + "networks such as 10.1.0.0/16")
    }
    let service = try CellNetwork.Service(json, field: field)
    (ports, transport) = (service.ports, service.transport)
  }
}

extension CellNetwork.Service {
  init(_ json: JSON, field: String) throws(NodeError) {
    self.init()
    if let ports = json["ports"], !ports.isNull {
      guard let items = ports.arrayValue else {
        throw .invalid(field: "\(field).ports", message: "expected a list such as [443, 8000-8100]")
      }
      for (index, item) in items.enumerated() {
        guard let range = Self.range(item) else {
          throw .invalid(
            field: "\(field).ports[\(index)]",
            message: "is \(item.text()); accepted: ports from 1 to 65535 and ranges such as 8000-8100")
        }
        self.ports.append(range)
      }
    }
    if let transport = json["protocol"], !transport.isNull {
      guard let known = transport.stringValue.flatMap(PublishedPort.Transport.init) else {
        throw .invalid(field: "\(field).protocol", message: "expected tcp or udp")
      }
      self.transport = known
    }
  }

  private static func range(_ json: JSON) -> ClosedRange<UInt16>? {
    if let number = json.integerValue { return UInt16(exactly: number).flatMap { $0 > 0 ? $0...$0 : nil } }
    let ends = (json.stringValue ?? "").split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
    guard let first = ends.first ?? nil, let last = ends.last ?? nil, ends.count <= 2, first > 0, first <= last else {
      return nil
    }
    return first...last
  }
}

extension CellNetwork.Destination {
  /// A hostname in lower case; nil when the text is not one.
  static func name(_ text: String) -> String? {
    var name = text.lowercased()
    if name.hasSuffix(".") { name.removeLast() }
    let labels = (name.hasPrefix("*.") ? String(name.dropFirst(2)) : name)
      .split(separator: ".", omittingEmptySubsequences: false)
    let isName = labels.allSatisfy { label in
      (1...63).contains(label.utf8.count) && !label.hasPrefix("-")
        && label.utf8.allSatisfy { byte in
          (0x61...0x7a).contains(byte) || (0x30...0x39).contains(byte) || byte == 0x2d || byte == 0x5f
        }
    }
    // A name whose last label is a number is a mistyped address.
    guard isName, name.utf8.count <= 253, let last = labels.last, Int(last) == nil else { return nil }
    return name
  }

  /// Why no user may allow this destination; nil when users may.
  public var refusal: String? {
    guard case .network(let network) = target, IPNetwork.guarded.contains(where: { $0.contains(network) }) else {
      return nil
    }
    return "is this host, link-local, multicast or cloud metadata, which cells cannot reach; "
      + "an administrator can allow it with network.allow in the daemon's configuration"
  }

  /// Whether it matches a queried name, which is in lower case.
  func matches(_ name: String) -> Bool {
    guard case .name(let pattern) = target else { return false }
    return pattern.hasPrefix("*.") ? name.hasSuffix(pattern.dropFirst()) : name == pattern
  }

  var json: JSON {
    var object: JSONObject = [:]
    switch target {
    case .network(let network): object["to"] = .string("\(network)")
    case .name(let name): object["to"] = .string(name)
    }
    if !ports.isEmpty { object["ports"] = .array(ports.map { .string("\($0.lowerBound)-\($0.upperBound)") }) }
    if let transport { object["protocol"] = .string(transport.rawValue) }
    return .object(object)
  }
}
