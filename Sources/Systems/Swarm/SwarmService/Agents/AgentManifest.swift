import AgentsSchema
import Bytes
import Crypto
import Gateway
import JSON
import Model
import Store
import SwarmSchema

/// The Agent resource for an agent of a swarm. The swarm guards it, so that no holder of a token can tell it how to vote.
struct AgentManifest {
  /// The annotation that holds the digest of the template from which the Agent was made.
  private static let templateAnnotation = "aether/swarm-template"
  private static let resourceNameBytesMax = 63
  /// The longest suffix that the name of an agent in a pool gets.
  private static let longestPoolSuffix = "-128"

  let resource: Resource

  /// - Parameter name: the agent's name in the swarm.
  init(_ name: String, template: JSON, of swarm: Typed<V1.Swarm>) {
    var metadata = Metadata(name: Self.resourceName(name, in: swarm.metadata.name), owner: swarm.metadata.owner)
    metadata.labels["aether/swarm"] = swarm.metadata.name
    metadata.annotations[Gateway.madeByApprover] = swarm.metadata.uid
    metadata.annotations[Self.templateAnnotation] = Self.digest(of: template)
    metadata.approval = "swarm/" + swarm.metadata.name
    // The agent must run on the swarm's node, because the daemon that has its key answers its tool calls.
    metadata.declaredPlacement = swarm.metadata.node.map { ["node": .string($0), "tolerations": ["*"]] }
    var spec = template
    let tools = template["tools"] ?? [:]
    if template["speaks"] == nil, tools.objectValue != nil {
      spec = template.with(["tools": tools.with(["swarm": .string(swarm.metadata.name)])])
    }
    resource = Resource(kind: V1.Agent.kind, metadata: metadata, spec: spec)
  }

  /// Creates a manifest for checking an entry of `agents`. For a pool, it has the longest name that an agent can get.
  init(sampleOf entry: V1.Swarm.Spec.Agent, in swarm: Typed<V1.Swarm>) {
    let suffix = entry.scale == nil ? "" : Self.longestPoolSuffix
    self.init(entry.name + suffix, template: entry[.template] ?? [:], of: swarm)
  }

  /// Returns a sample manifest for each entry of the swarm's `spec.agents`.
  static func samples(of swarm: Typed<V1.Swarm>) -> [AgentManifest] {
    swarm.spec.agents.map { AgentManifest(sampleOf: $0, in: swarm) }
  }

  static func resourceName(_ name: String, in swarm: String) -> String { "\(swarm)-\(name)" }
  static func digest(of template: JSON) -> String { Hex.encode(Digest.sha256(template.bytes(.canonical))) }

  /// Returns the digest of the template from which a stored Agent was made.
  static func templateDigest(of agent: Resource) -> String? { agent.metadata.annotations[templateAnnotation] }

  /// Returns whether a field differs that an Agent cannot change, such as its image.
  static func mustReplace(_ stored: Resource, by desired: Resource, _ kinds: KindRegistry) throws -> Bool {
    let kind = try kinds.require(desired.kind)
    var resolved = desired
    resolved.spec = try kind.resolvingAliases(in: desired.spec)
    try kind.check(resolved, previous: nil)
    return (try? kind.check(resolved, previous: stored)) == nil
  }

  /// Throws if the resource is not a valid Agent.
  ///
  /// - Parameter path: the path of the entry in `agents`, which errors name.
  func check(_ kinds: KindRegistry, path: String) throws(APIError) {
    guard resource.metadata.name.utf8.count <= Self.resourceNameBytesMax else {
      throw .invalid(path + ".name", "is too long", accepted: "with the swarm's name, up to 58 characters")
    }
    for field in [V1.Agent.Spec.Field.state, .from] where Typed<V1.Agent>(expecting: resource).spec.has(field) {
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
  /// Turns an error in the specification of an Agent into one in the template of the entry at `path`.
  func inTemplate(of path: String) -> APIError {
    guard let field, field.hasPrefix("spec") else { return self }
    let templateField = path + ".template" + field.dropFirst("spec".count)
    var error = self
    error.field = templateField
    if message.hasPrefix(field) {
      error.message = templateField + message.dropFirst(field.count)
    } else {
      error.message = "\(templateField): \(message)"
    }
    return error
  }
}

extension ResourceStore {
  /// Returns the Agents that the swarm with this UID has created.
  func agents(ofSwarm uid: String, owner: String) async throws -> [Typed<V1.Agent>] {
    try await all(V1.Agent.self, owner: owner).filter { $0.metadata.annotations[Gateway.madeByApprover] == uid }
  }
}
