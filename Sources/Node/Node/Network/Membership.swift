import Dialer
import JSON

/// Bytes per second in each direction, as a cell sees them; `nil`: no limit.
public struct Bandwidth: Sendable, Equatable {
  public var ingress: Int64?
  public var egress: Int64?

  public init(ingress: Int64? = nil, egress: Int64? = nil) {
    self.ingress = ingress
    self.egress = egress
  }

  /// - Parameter json: with numbers, not quantities.
  init(_ json: JSON?) { self.init(ingress: json?["ingress"]?.integerValue, egress: json?["egress"]?.integerValue) }

  public var json: JSON {
    JSON.object([:]).with(["ingress": ingress.map(JSON.integer), "egress": egress.map(JSON.integer)])
  }

  /// The lower limit in each direction.
  func bounded(by other: Bandwidth) -> Bandwidth {
    Bandwidth(
      ingress: [ingress, other.ingress].compactMap { $0 }.min(), egress: [egress, other.egress].compactMap { $0 }.min())
  }
}

extension CellNetwork {
  /// A cell's place in one network.
  public struct Membership: Sendable, Equatable {
    public var name: String
    /// In lower case.
    public var aliases: [String] = []
    /// Fixed addresses, at most one of each family.
    public var addresses: [IPNetwork] = []
  }

  /// What a name in `hosts` stands for.
  public enum Host: Sendable, Equatable {
    case address(IPNetwork)
    /// The node, in the cell's first declared network.
    case gateway
  }

  /// Reads `spec.network`, which has been validated against the schema, or the form that the node stores.
  public init(_ json: JSON, owner: String, cell: String, field: String) throws(NodeError) {
    self.init(owner: owner, cell: cell, egress: try Egress(json["egress"] ?? "none", field: "\(field).egress"))
    if json["name"] != nil {
      memberships = [try Membership(json, field: field)]
    } else if let other = ["aliases", "address", "address6", "others"].first(where: { json[$0] != nil }) {
      throw .invalid(field: "\(field).\(other)", message: "needs \(field).name")
    }
    for (index, item) in json["others"].items.enumerated() {
      let other = try Membership(item, field: "\(field).others[\(index)]")
      if memberships.contains(where: { $0.name == other.name }) {
        throw .invalid(field: "\(field).others[\(index)].name", message: "is '\(other.name)' a second time")
      }
      memberships.append(other)
    }
    for member in json["hosts"]?.objectValue?.members ?? [] {
      let name = try Self.exactName(member.name, field: "\(field).hosts")
      if member.value == "gateway" {
        hosts[name] = .gateway
      } else if let address = member.value.stringValue.flatMap({ IPNetwork(address: $0) }) {
        hosts[name] = .address(address)
      } else {
        throw .invalid(
          field: "\(field).hosts.\(member.name)",
          message: "is \(member.value.text()); accepted: addresses and gateway")
      }
    }
    for (index, text) in json["dns"].words.enumerated() {
      guard let server = IPNetwork(address: text),
        ![CellResolver.address, CellResolver.dockerAddress].contains(server.address)
      else {
        throw .invalid(
          field: "\(field).dns[\(index)]",
          message: "is '\(text.prefix(100))'; accepted: an address other than 127.0.0.11 and 127.0.0.53, "
            + "where the node answers")
      }
      nameServers.append(server)
    }
    bandwidth = Bandwidth(json["bandwidth"])
    labels = json["labels"].texts
  }

  fileprivate static func exactName(_ text: String, field: String) throws(NodeError) -> String {
    // Docker names a container by the hexadecimal digits of its id, which can all be decimal.
    let isNumber = (1...63).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    guard let name = isNumber ? text : Destination.name(text), !name.hasPrefix("*") else {
      throw .invalid(
        field: field, message: "has '\(text.prefix(100))'; accepted: names of letters, digits, -, _ and dots")
    }
    return name
  }

  /// The form stored on the node.
  var json: JSON {
    var names: JSONObject = [:]
    for (name, host) in hosts.sorted(by: { $0.key < $1.key }) {
      names[name] = if case .address(let address) = host { .string("\(address)") } else { "gateway" }
    }
    var tags: JSONObject = [:]
    for (name, value) in labels.sorted(by: { $0.key < $1.key }) { tags[name] = .string(value) }
    return (memberships.first?.json ?? [:]).with([
      "owner": .string(owner), "cell": .string(cell), "egress": egress.json,
      "others": memberships.count > 1 ? .array(memberships.dropFirst().map(\.json)) : nil,
      "hosts": hosts.isEmpty ? nil : .object(names), "labels": labels.isEmpty ? nil : .object(tags),
      "bandwidth": bandwidth == Bandwidth() ? nil : bandwidth.json,
      "dns": nameServers.isEmpty ? nil : .array(nameServers.map { .string("\($0)") }),
    ])
  }

  init?(json: JSON?) {
    guard let json, let owner = json["owner"]?.stringValue, let cell = json["cell"]?.stringValue else { return nil }
    try? self.init(json, owner: owner, cell: cell, field: "network")
  }
}

extension CellNetwork.Membership {
  fileprivate init(_ json: JSON, field: String) throws(NodeError) {
    self.init(name: json["name"].text)
    for alias in json["aliases"].words { aliases.append(try CellNetwork.exactName(alias, field: "\(field).aliases")) }
    for (key, isIPv6) in [("address", false), ("address6", true)] {
      guard let text = json[key]?.stringValue else { continue }
      guard let address = IPNetwork(address: text), address.isIPv6 == isIPv6 else {
        throw .invalid(field: "\(field).\(key)", message: "is '\(text)'; accepted: an IPv\(isIPv6 ? 6 : 4) address")
      }
      addresses.append(address)
    }
  }

  fileprivate var json: JSON {
    JSON.object(["name": .string(name)]).with([
      "aliases": aliases.isEmpty ? nil : .array(aliases.map(JSON.string)),
      "address": addresses.first { !$0.isIPv6 }.map { .string("\($0)") },
      "address6": addresses.first(where: \.isIPv6).map { .string("\($0)") },
    ])
  }
}

extension JSON? {
  /// The members of an object of strings.
  var texts: [String: String] {
    Dictionary((self?.objectValue?.members ?? []).map { ($0.name, $0.value.stringValue ?? "") }) { $1 }
  }
}
