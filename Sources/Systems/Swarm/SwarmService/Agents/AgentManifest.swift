import AgentsSchema
import Bytes
import Crypto
import Gateway
import JSON
import Model
import Store
import SwarmSchema

/// The Agent resource for an agent of a swarm. It is guarded by the swarm, so that no token can tell it how to vote.
struct AgentManifest {
  static let templateAnnotation = "aether/swarm-template"

  let resource: Resource

  /// - Parameter name: in the swarm.
  init(_ name: String, template: JSON, of swarm: Resource) {
    var metadata = Metadata(name: Self.resourceName(name, in: swarm.metadata.name), owner: swarm.metadata.owner)
    metadata.labels["aether/swarm"] = swarm.metadata.name
    metadata.annotations[Gateway.madeByApprover] = swarm.metadata.uid
    metadata.annotations[Self.templateAnnotation] = Self.digest(of: template)
    metadata.approval = "swarm/" + swarm.metadata.name
    // Its tools are answered by the daemon that has its key.
    metadata.declaredPlacement = swarm.metadata.node.map { ["node": .string($0), "tolerations": ["*"]] }
    var spec = template
    if template["speaks"] == nil, (template["tools"] ?? [:]).objectValue != nil {
      spec = template.with(["tools": (template["tools"] ?? [:]).with(["swarm": .string(swarm.metadata.name)])])
    }
    resource = Resource(kind: V1.Agent.kind, metadata: metadata, spec: spec)
  }

  /// With the longest name of a pool.
  init(sampleOf entry: V1.Swarm.Spec.Agent, in swarm: Resource) {
    self.init(entry.name + (entry.scale == nil ? "" : "-128"), template: entry[.template] ?? [:], of: swarm)
  }

  static func all(of swarm: Resource) -> [AgentManifest] {
    swarm.swarmSpec.agents.map { AgentManifest(sampleOf: $0, in: swarm) }
  }

  static func resourceName(_ name: String, in swarm: String) -> String { "\(swarm)-\(name)" }
  static func digest(of template: JSON) -> String { Hex.encode(Digest.sha256(template.bytes(.canonical))) }

  /// Whether a field differs that an Agent cannot change, such as its image.
  static func mustReplace(_ stored: Resource, by wanted: Resource, _ kinds: KindRegistry) throws -> Bool {
    let kind = try kinds.require(wanted.kind)
    var resolved = wanted
    resolved.spec = try kind.resolvingAliases(in: wanted.spec)
    try kind.check(resolved, previous: nil)
    return (try? kind.check(resolved, previous: stored)) == nil
  }

  /// - Parameter path: of its entry.
  func check(_ kinds: KindRegistry, path: String) throws(APIError) {
    guard resource.metadata.name.utf8.count <= 63 else {
      throw .invalid(path + ".name", "is too long", accepted: "with the swarm's name, up to 58 characters")
    }
    for field in [V1.Agent.Spec.Field.state, .from] where resource.agentSpec.has(field) {
      throw .invalid("\(path).template.\(field)", "is not for the agents of a swarm")
    }
    do {
      let kind = try kinds.require(resource.kind)
      var resolved = resource
      resolved.spec = try kind.resolvingAliases(in: resource.spec)
      try kind.check(resolved, previous: nil)
    } catch { throw error.inTemplate(of: path) }
  }
}

extension APIError {
  /// An error in the specification of an Agent, as one in the entry that it is made from.
  func inTemplate(of path: String) -> APIError {
    guard let field, field.hasPrefix("spec") else { return self }
    var error = self
    error.field = path + ".template" + field.dropFirst(4)
    error.message =
      message.hasPrefix(field)
      ? (error.field ?? "") + message.dropFirst(field.count) : "\(error.field ?? ""): \(message)"
    return error
  }
}

extension ResourceStore {
  func agents(ofSwarm uid: String, owner: String) async throws -> [Resource] {
    try await all(kind: V1.Agent.kind, owner: owner).filter { $0.metadata.annotations[Gateway.madeByApprover] == uid }
  }
}
