import Dialer
import JSON

/// Names a network. Compared as bytes: strings that only look equal are different owners.
public struct NetworkKey: Codable, Sendable, Hashable {
  private let ownerBytes: [UInt8]
  private let nameBytes: [UInt8]

  public init(owner: String, name: String) { (ownerBytes, nameBytes) = (Array(owner.utf8), Array(name.utf8)) }

  public var owner: String { String(decoding: ownerBytes, as: UTF8.self) }
  public var name: String { String(decoding: nameBytes, as: UTF8.self) }
}

/// What a resource of the kind Network asks for (schemas/network.json).
public struct NetworkDefinition: Sendable, Equatable {
  /// Cells that a rule is about.
  struct Selector: Sendable, Equatable {
    var owner: String
    /// `nil`: any, or none.
    var network: String?
    /// Host names; empty: any.
    var names: Set<String>
    var labels: [String: String]

    /// - Parameter replicaOf: the name of the cell's deployment or pod.
    func matches(_ cell: CellNetwork, replicaOf: String?) -> Bool {
      guard cell.owner.utf8.elementsEqual(owner.utf8), labels.allSatisfy({ cell.labels[$0.key] == $0.value }) else {
        return false
      }
      let memberships = cell.memberships.filter { network == nil || $0.name == network }
      if network != nil, memberships.isEmpty { return false }
      return names.isEmpty || !names.isDisjoint(with: cell.hostNames(replicaOf) + memberships.flatMap(\.aliases))
    }
  }

  struct Rule: Sendable, Equatable {
    var allows: Bool
    var from: Selector
    var to: Selector
    var service: CellNetwork.Service
  }

  public let key: NetworkKey
  /// The ranges that are given; the node chooses the others.
  public private(set) var ranges: [IPNetwork] = []
  public let hasIPv6: Bool
  let isInternal: Bool
  let bandwidth: Bandwidth
  /// For connections between members that no rule matches.
  let allowsByDefault: Bool
  private(set) var rules: [Rule] = []
  let spec: JSON

  /// - Parameter spec: validated against the schema, with numbers in `bandwidth`.
  public init(_ key: NetworkKey, spec: JSON) throws(NodeError) {
    (self.key, self.spec) = (key, spec)
    hasIPv6 = spec["ipv6"]?.boolValue ?? (spec["range6"] != nil)
    isInternal = spec["internal"] == true
    bandwidth = Bandwidth(spec["bandwidth"])
    allowsByDefault = spec["policy"]?["default"] != "deny"
    if !hasIPv6, spec["range6"] != nil { throw .invalid(field: "spec.range6", message: "contradicts ipv6: false") }
    for (field, isIPv6, lengths) in [("range", false, 8...29), ("range6", true, 16...124)] {
      guard let text = spec[field]?.stringValue else { continue }
      guard let range = IPNetwork(text), range.isIPv6 == isIPv6, lengths.contains(range.length), !range.isGuarded else {
        throw .invalid(
          field: "spec.\(field)",
          message:
            "is '\(text)'; accepted: a network of length \(lengths.lowerBound) to \(lengths.upperBound) without "
            + "loopback, link-local or multicast addresses, such as \(isIPv6 ? "fd12:3456::/64" : "172.28.0.0/16")")
      }
      ranges.append(range)
    }
    for (index, rule) in (spec["policy"]?["rules"]).items.enumerated() {
      rules.append(
        Rule(
          allows: rule["action"] != "deny", from: selector(rule["from"]), to: selector(rule["to"]),
          service: try CellNetwork.Service(rule, field: "spec.policy.rules[\(index)]")))
    }
  }

  private func selector(_ json: JSON?) -> Selector {
    let owner = json?["owner"]?.stringValue
    return Selector(
      owner: owner ?? key.owner, network: json?["network"]?.stringValue ?? (owner == nil ? key.name : nil),
      names: Set((json?["names"]).words.map { CellNetwork.hostName(of: $0) }), labels: (json?["labels"]).texts)
  }

  var spans: Bool { Self.spansNodes(spec) }

  /// Whether its members may be on several nodes.
  public static func spansNodes(_ spec: JSON) -> Bool {
    spec["local"] != true && spec["ipv6"] != true && spec["range"] == nil && spec["range6"] == nil
  }

  /// Whether some connections between members are refused.
  var restrictsMembers: Bool { !allowsByDefault || rules.contains { !$0.allows && $0.from.owner == key.owner } }
}

/// A network that has its ranges.
struct DeclaredNetwork: Sendable, Equatable {
  /// A bridge has 1,023 ports.
  static let membersMax = 1000
  /// Of a range that the node chooses: room for `membersMax`.
  static let chosenLength = 22

  var definition: NetworkDefinition
  /// Names its bridge and its rules.
  var number: UInt32
  /// IPv4, then IPv6.
  var ranges: [IPNetwork]

  var gateways: [IPNetwork] { ranges.map { $0.address(1) } }

  /// Whether its ranges are what a definition asks for.
  func suits(_ wanted: NetworkDefinition) -> Bool {
    wanted.ranges.allSatisfy(ranges.contains) && wanted.hasIPv6 == ranges.contains(where: \.isIPv6)
  }

  /// The first part of a pool, counted from `start`, that overlaps nothing.
  static func freeRange(in pool: IPNetwork, length: Int, start: UInt32, taken: [IPNetwork]) -> IPNetwork? {
    let length = max(length, pool.length)
    let count = UInt32(1) << min(length - pool.length, 16)
    let nearby = taken.filter(pool.overlaps)
    return (0..<count).lazy.map { pool.part((start &+ $0) % count, length: length) }
      .first { !nearby.contains(where: $0.overlaps) }
  }

  /// A free address for a cell. It follows from the name, so that a cell that is created again has the same one, and is
  /// in the upper half of the range while that has room: people give out fixed addresses from the bottom.
  static func freeAddress(in range: IPNetwork, for cell: String, isTaken: (IPNetwork) -> Bool) -> IPNetwork? {
    let half = UInt32(1) << (min(range.address.count * 8 - range.length, 24) - 1)
    let start = cell.fnv1a % (half - 1)
    for step in 0..<(2 * half - 3) {
      let address = range.address(step < half - 1 ? half + (start + step) % (half - 1) : 2 * half - 2 - step)
      if !isTaken(address) { return address }
    }
    return nil
  }

  /// Why no member can have a fixed address; nil if one can.
  func refusal(of address: IPNetwork) -> String? {
    guard let range = ranges.first(where: { $0.contains(address) }) else {
      return "is not in its range (\(ranges.map(\.description).joined(separator: ", ")))"
    }
    let isBroadcast = !range.isIPv6 && !range.contains(address.address(1))
    return address == range.address(0) || address == range.address(1) || isBroadcast
      ? "is the address of its range, its gateway or its broadcasts" : nil
  }

  /// The form stored on the node.
  var json: JSON {
    [
      "owner": .string(definition.key.owner), "name": .string(definition.key.name), "number": .integer(Int64(number)),
      "ranges": .array(ranges.map { .string("\($0)") }), "spec": definition.spec,
    ]
  }
}

extension DeclaredNetwork {
  init?(json: JSON) {
    let key = NetworkKey(owner: json["owner"].text, name: json["name"].text)
    let ranges = json["ranges"].words.compactMap { IPNetwork($0) }
    guard let definition = try? NetworkDefinition(key, spec: json["spec"] ?? [:]),
      let number = UInt32(exactly: json["number"].whole), ranges.first?.isIPv6 == false
    else { return nil }
    self.init(definition: definition, number: number, ranges: ranges)
  }
}

extension String {
  /// A hash that is the same in every run.
  var fnv1a: UInt32 { utf8.reduce(0x811c_9dc5) { ($0 ^ UInt32($1)) &* 0x0100_0193 } }
}
