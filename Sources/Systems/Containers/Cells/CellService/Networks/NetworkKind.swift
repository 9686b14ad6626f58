import Control
import Dialer
import JSON
import Model
import Node
import NodeAPI

/// A bridge with its own addresses and policy.
enum NetworkKind {
  static let name = "Network"

  static let definition = {
    var definition = KindDefinition.embedded(
      name, plural: "networks", singular: "network", shortNames: ["net"],
      summary: "A bridge with its own addresses and policy, for the cells of its owner that name it in spec.network.",
      schema: PackageResources.network_json,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("RANGE", "status.range"),
        PrinterColumn("MEMBERS", "status.memberCount", .integer),
        PrinterColumn("AGE", "metadata.createdAt", .age),
        PrinterColumn("RANGE6", "status.range6", isWide: true),
        PrinterColumn("MESSAGE", "status.message"),
      ],
      validate: { (resource, _) throws(APIError) in
        let name = resource.metadata.name
        guard !name.contains("/"), name.utf8.count <= 63 else {
          throw .invalid("metadata.name", "is \"\(name.prefix(80))\"", accepted: "up to 63 characters, without /")
        }
        _ = try NetworkDefinition(resource)
      },
      rights: { resource in
        ["range", "range6"].filter { resource.spec[$0] != nil }.map { .init("spec.\($0)", .networkRange) }
      }
    ).at(.withUsers)
    // As in Compose's `shop_default`.
    definition.allowsUnderscores = true
    return definition
  }()

  /// The networks that the `network` of a cell, a pod, a deployment or a machine names.
  static func names(in spec: JSON) -> [String] {
    guard let network = spec["network"] ?? spec["cell"]?["network"] else { return [] }
    return ([network] + network["others"].items).compactMap { $0["name"]?.stringValue }
  }
}

extension NetworkDefinition {
  init(_ resource: Resource) throws(APIError) {
    let bandwidth = try Bandwidth(spec: resource.spec["bandwidth"], path: "spec.bandwidth")
    do throws(NodeError) {
      try self.init(NetworkKey(resource.key), spec: resource.spec.with(["bandwidth": bandwidth.json]))
    } catch { throw APIError(invalid: error) }
  }
}

extension NetworkKey {
  init(_ key: ResourceKey) { self.init(owner: key.owner, name: key.name) }

  var resource: ResourceKey { ResourceKey(owner: owner, kind: NetworkKind.name, name: name) }
}

extension NetworkStatus {
  /// Its part of the resource's status.
  var json: JSON {
    func text(_ addresses: [IPNetwork], _ isIPv6: Bool) -> JSON? {
      addresses.first { $0.isIPv6 == isIPv6 }.map { .string("\($0)") }
    }
    let list = members.map { name, addresses in
      JSON.object(["name": .string(name)]).with(["address": text(addresses, false), "address6": text(addresses, true)])
    }
    return JSON.object([:]).with([
      "range": text(ranges, false), "gateway": text(gateways, false), "range6": text(ranges, true),
      "gateway6": text(gateways, true), "memberCount": .integer(Int64(list.count)), "members": .array(list),
    ])
  }
}
