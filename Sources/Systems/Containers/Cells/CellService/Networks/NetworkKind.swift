import ContainersSchema
import Control
import Dialer
import JSON
import Model
import Node
import NodeAPI

/// A bridge with its own addresses and policy.
enum NetworkKind {

  static let definition = {
    var definition = KindDefinition.embedded(
      V1.Network.kind, plural: "networks", singular: "network", shortNames: ["net"],
      summary: "A bridge network with its own addresses and policy. The owner's cells join it with spec.network.",
      schema: V1.Network.schema,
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
        _ = try NetworkDefinition(Typed(expecting: resource))
      },
      rights: { resource in
        Typed<V1.Network>(expecting: resource).spec.only(.range, .range6).object.names.map {
          .init("spec.\($0)", .networkRange)
        }
      }
    ).at(.withUsers)
    definition.keepsUsersTogether = { !NetworkDefinition.spansNodes($0.spec) }
    // As in Compose's `shop_default`.
    definition.allowsUnderscores = true
    definition.servesWorkloads = true
    definition.isPassive = true
    return definition
  }()
}

extension NetworkDefinition {
  init(_ resource: Typed<V1.Network>) throws(APIError) {
    let bandwidth = try Bandwidth(spec: resource.spec.bandwidth.map { .init($0.json) }, path: "spec.bandwidth")
    do throws(NodeError) {
      try self.init(NetworkKey(resource.key), spec: resource.untyped.spec.with(["bandwidth": bandwidth.json]))
    } catch { throw APIError(invalid: error) }
  }
}

extension NetworkKey {
  init(_ key: ResourceKey) { self.init(owner: key.owner, name: key.name) }

  var resource: ResourceKey { ResourceKey(owner: owner, kind: V1.Network.kind, name: name) }
}

extension NetworkStatus {
  /// The fields that this contributes to the resource's status.
  var json: JSON {
    func text(_ addresses: [IPNetwork], _ isIPv6: Bool) -> String? {
      addresses.first { $0.isIPv6 == isIPv6 }.map { "\($0)" }
    }
    return V1.Network.Status(
      range: text(ranges, false), gateway: text(gateways, false), range6: text(ranges, true),
      gateway6: text(gateways, true),
      memberCount: Int64(members.count),
      members: members.map { .init(name: $0, address: text($1, false), address6: text($1, true)) }
    ).json
  }
}
