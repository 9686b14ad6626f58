import AgentsSchema
import Control
import Gateway
import Governance
import JSON
import Model
import Net
import Replication
import SwarmSchema

/// Defines the kind `Swarm`: how its spec is validated, and which permissions on the node it needs.
package enum SwarmKind {

  static let definition = {
    var definition = KindDefinition.embedded(
      V1.Swarm.kind, plural: "swarms", singular: "swarm", shortNames: [],
      summary: "A group that votes on initiatives, with Byzantine fault tolerant consensus.",
      schema: V1.Swarm.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("MEMBERS", "status.members"), PrinterColumn("WAITING", "status.waiting"),
        PrinterColumn("AGE", "metadata.createdAt", .age), PrinterColumn("MESSAGE", "status.message", isWide: true),
      ],
      validate: { (swarm, previous) throws(APIError) in
        try validate(Typed(expecting: swarm), previous.map(Typed.init(expecting:)))
      }, rights: { rights(Typed(expecting: $0)) })
    definition.approves = true
    definition.resolveReferences = { swarm, own in own + referencesOfAgents(in: Typed(expecting: swarm)) }
    return definition
  }()

  /// Returns what the templates of a swarm's agents use. A pool may have no agent at present, and needs them later.
  private static func referencesOfAgents(in swarm: Typed<V1.Swarm>) -> [ResourceReference] {
    AgentManifest.samples(of: swarm).enumerated().flatMap { index, manifest in
      V1.Agent.schema.references(in: manifest.resource).map { reference in
        var moved = reference
        moved.field = "spec.agents[\(index)].template" + reference.field.trimmingPrefix("spec")
        return moved
      }
    }
  }

  /// Returns the request for the permission that a field needs if it makes the daemon connect to an address. That
  /// counts as a use of the node's network.
  static func connecting(_ field: String) -> NodeRight.Request { NodeRight.Request(field, .namespace("network")) }

  /// Refuses a text that is not a `HOST:PORT` to which other members can connect. `nil` is accepted.
  static func requireAddress(_ text: String?, _ field: String) throws(APIError) {
    guard let text else { return }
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

  /// Validates a new swarm. For an existing one, it refuses changes of any field but `sources` and `stopped`.
  private static func validate(_ resource: Typed<V1.Swarm>, _ previous: Typed<V1.Swarm>?) throws(APIError) {
    let spec = resource.spec
    guard !resource.metadata.name.contains("/") else {
      throw .invalid("metadata.name", "has a /", accepted: "up to 63 of a-z, A-Z, 0-9 and -")
    }
    try Source.check(resource)
    if let previous {
      let old = V1.Swarm.schema.completed(previous.spec)
      var new = V1.Swarm.schema.completed(spec.withInvitations(of: old))
      // Earlier releases had the default 0.7.
      let thresholds: [JSON?] = [old.voting[.threshold], new.voting[.threshold]]
      let given: [JSON] = thresholds.compactMap { $0 }
      if given.count == 1, given[0] == 0.7 || given[0] == Rules.defaultThreshold {
        new.voting[.threshold] = thresholds[0]
      }
      let mutableFields: [V1.Swarm.Spec.Field] = [.sources, .stopped]
      let changedField = V1.Swarm.Spec.Field.allCases.first { !mutableFields.contains($0) && old[$0] != new[$0] }
      guard let field = changedField else { return }
      throw .invalid(
        "spec.\(field)", "differs from how the swarm was founded", accepted: "changes by aether swarm propose")
    }
    for (index, member) in spec.members.enumerated() {
      let path = "spec.members[\(index)]"
      if let text = member.listen, (try? SocketAddress(parsing: text))?.port ?? 0 == 0 {
        throw .invalid(path + ".listen", "is \"\(text.prefix(80))\"", accepted: "ADDRESS:PORT such as 0.0.0.0:7600")
      }
      if member.invitation != nil {
        _ = try member[.invitation].key(path + ".invitation")
        guard member.address != nil, member.listen == nil else {
          throw .invalid(path + ".invitation", "is for a member on another node", accepted: "an address, and no listen")
        }
      } else if member.address != nil, member.listen == nil {
        throw .invalid(
          path + ".listen", "is missing", accepted: "ADDRESS:PORT; or aether swarm create, which invites it")
      }
      if spec.joined == nil { try requireAddress(member.address ?? member.listen, path + ".address") }
    }
    try spec.members.requireDistinct("spec.members", "listen") { $0.listen }
    try spec.members.requireDistinct("spec.members", "invitation") { $0.invitation }
    if spec.localMembers.count < spec.members.count {
      try spec.members.requireDistinct("spec.members", "address") { $0.address ?? $0.listen }
      guard !spec.localMembers.isEmpty else {
        throw .invalid("spec.members", "are all on other nodes", accepted: "at least one with listen, for this node")
      }
    }
    if spec.joined == nil { try Charter(spec.json).check(prefix: "spec.") }
  }

  /// Returns the permissions on the node that a swarm needs to connect to others, and to listen on its members'
  /// addresses.
  private static func rights(_ resource: Typed<V1.Swarm>) -> [NodeRight.Request] {
    let spec = resource.spec
    var requests = spec.only(.sources, .joined).object.members.filter { $0.value != [] }.map {
      connecting("spec.\($0.name)")
    }
    for (index, member) in spec.members.enumerated() {
      let path = "spec.members[\(index)]"
      if member.address != nil { requests.append(connecting(path + ".address")) }
      guard let listen = try? SocketAddress(parsing: member.listen ?? "") else { continue }
      requests.append(.init(path + ".listen", .port(listen.port)))
      if !listen.isLoopback { requests.append(.init(path + ".listen", .address(listen.host))) }
    }
    return requests
  }
}

extension V1.Swarm.Spec {
  /// The members that run on this node.
  var localMembers: [Member] { members.filter { $0.invitation == nil } }

  /// Returns the spec with the invitations of the stored spec added where it has none. Invitations are made once, by
  /// the command that creates the swarm, so the same file has none when it is applied again.
  func withInvitations(of stored: Self) -> Self {
    var spec = self
    for (index, member) in zip(members.indices, stored.members)
    where member.invitation != nil && members[index].invitation == nil {
      spec.members[index].invitation = member.invitation
    }
    return spec
  }
}
