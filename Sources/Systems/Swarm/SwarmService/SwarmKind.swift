import Control
import Gateway
import Governance
import JSON
import Model
import Net
import Replication

package enum SwarmKind {
  package static let name = "Swarm"

  static let definition = {
    var definition = KindDefinition.embedded(
      name, plural: "swarms", singular: "swarm", shortNames: [],
      summary: "Members that agree though some of them lie, and decide initiatives by vote.",
      schema: SwarmSchemas.swarmText,
      columns: [PrinterColumn("NAME", "metadata.name"), PrinterColumn("AGE", "metadata.createdAt", .age)],
      validate: validate, rights: rights)
    definition.approves = true
    return definition
  }()

  /// To have the daemon connect to an address is to use the node's network.
  static func connecting(_ field: String) -> NodeRight.Request { NodeRight.Request(field, .namespace("network")) }

  static func requireAddress(_ json: JSON?, _ field: String) throws(APIError) {
    guard let text = json?.stringValue else { return }
    let isUsable =
      switch Contact.endpoint(text) {
      case .address(let address): address.port != 0 && !["0.0.0.0", "::"].contains(address.host)
      case .host(_, let port): port != 0
      case nil: false
      }
    guard isUsable else {
      throw .invalid(
        field, "is \"\(text.prefix(80))\"", accepted: "HOST:PORT as other members reach it, such as 10.0.0.5:7600")
    }
  }

  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    let spec = resource.spec
    guard !resource.metadata.name.contains("/") else {
      throw .invalid("metadata.name", "has a /", accepted: "up to 63 of a-z, A-Z, 0-9 and -")
    }
    try Source.check(resource)
    if let previous {
      let (old, new) = (definition.schema.fillingDefaults(previous.spec), definition.schema.fillingDefaults(spec))
      let fields = (old.objectValue?.names ?? []) + (new.objectValue?.names ?? [])
      guard let field = fields.first(where: { !["sources", "stopped"].contains($0) && old[$0] != new[$0] }) else {
        return
      }
      throw .invalid(
        "spec.\(field)", "differs from how the swarm was founded", accepted: "changes by aether swarm propose")
    }
    for (index, member) in spec["members"].items.enumerated() {
      let path = "spec.members[\(index)]"
      if let text = member["listen"]?.stringValue, (try? SocketAddress(parsing: text))?.port ?? 0 == 0 {
        throw .invalid(path + ".listen", "is \"\(text.prefix(80))\"", accepted: "ADDRESS:PORT such as 0.0.0.0:7600")
      }
      guard member["address"] == nil || member["listen"] != nil else { throw .invalid(path + ".listen", "is missing") }
      if spec["joined"] == nil { try requireAddress(member["address"] ?? member["listen"], path + ".address") }
    }
    try spec["members"].items.requireDistinct("spec.members", "listen") { $0["listen"]?.stringValue }
    if spec["joined"] == nil { try Charter(spec).check(prefix: "spec.") }
  }

  @Sendable private static func rights(_ resource: Resource) -> [NodeRight.Request] {
    var requests = ["sources", "joined"].filter { (resource.spec[$0] ?? []) != [] }.map { connecting("spec.\($0)") }
    for (index, member) in resource.spec["members"].items.enumerated() {
      let path = "spec.members[\(index)]"
      if member["address"] != nil { requests.append(connecting(path + ".address")) }
      guard let listen = try? SocketAddress(parsing: member["listen"].text) else { continue }
      requests.append(.init(path + ".listen", .port(listen.port)))
      if !listen.isLoopback { requests.append(.init(path + ".listen", .address(listen.host))) }
    }
    return requests
  }
}
