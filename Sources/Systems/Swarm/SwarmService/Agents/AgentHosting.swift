import AgentsSchema
import Async
import Crypto
import Gateway
import Governance
import JSON
import Model
import Replication
import SwarmSchema

/// What a node remembers of its agents while it runs.
struct Crew {
  /// The agents as they were last brought about; `nil`: they must be checked.
  var settled: [JSON]?
  /// By agent.
  var turns: [String: Turn] = [:]
  /// Counts the turns that have ended.
  let endedTurns = Monitor(0)
  /// By agent and ``Matter/name``: what is not to be asked again yet.
  var pauses: [String: [String: (until: ContinuousClock.Instant, failures: Int)]] = [:]
}

/// Creates, changes, hibernates and deletes the Agents of this node's members, as the swarm's state has them.
extension LocalSwarm {
  func startHostingAgents(of state: SwarmState) {
    let local = record?.members.map(\.name) ?? []
    let agents = state.agents.filter { local.contains($0.member) }
    crew.pauses = crew.pauses.filter { name, _ in agents.contains { $0.name == name } }
    for part in problems.keys where part.hasPrefix("agent ") && !agents.contains(where: { "agent \($0.name)" == part })
    {
      problems[part] = nil
    }
    let proposed = state.open.flatMap { $0.proposal.fields["agents"].items.map { $0["template"] ?? [:] } }
    let templates = state.charter.agents.map(\.template) + proposed
    let wanted = templates + agents.map { [.string($0.name), .bool($0.isAwake), .bool($0.key != nil)] }
    run("agents", if: state.version >= 2 && wanted != crew.settled) {
      try await self.host(agents, of: state, keeping: templates)
      await self.noteSettled(wanted)
    }
  }

  private func noteSettled(_ agents: [JSON]) { crew.settled = agents }

  /// One that fails does not hold up the others.
  private func host(_ agents: [SwarmAgent], of state: SwarmState, keeping templates: [JSON]) async throws {
    let swarm = resource.withLock { $0 }
    let gateway = try gateway()
    var failures: [String] = []
    let names = Set(agents.map { AgentManifest.resourceName($0.name, in: key.name) })
    try await Gateway.$approvedBy.withValue(key) {
      for stored in try await gateway.store.agents(ofSwarm: swarm.metadata.uid, owner: key.owner)
      where !names.contains(stored.metadata.name) && !stored.isDeleting {
        try await gateway.delete(stored.key, by: caller(with: .none))
      }
      for agent in agents {
        guard let group = state.charter.group(agent.group) else { continue }
        do { try await host(agent, from: group.template, of: swarm) } catch {
          failures.append("\(agent.name): \(APIError(wrapping: error).message)")
        }
      }
    }
    // Rights are lent for one proposal.
    let digests = Set(templates.map(AgentManifest.digest))
    if let lent = record?.agentRights.names, !digests.isSuperset(of: lent),
      try await newest().state.totals["proposed"] == state.totals["proposed"]
    {
      change { for digest in lent where !digests.contains(digest) { $0.agentRights[digest] = .none } }
    }
    guard failures.isEmpty else { throw APIError(.unavailable, failures.joined(separator: "; ")) }
  }

  private func host(_ agent: SwarmAgent, from template: JSON, of swarm: Resource) async throws {
    let gateway = try gateway()
    let wanted = AgentManifest(agent.name, template: template, of: swarm).resource
    let digest = AgentManifest.digest(of: template)
    var stored = try await gateway.present(wanted.key)
    if let other = stored, !isOwn(other) || other.isDeleting {
      throw APIError(
        .alreadyExists, "agent \(other.metadata.name) " + (other.isDeleting ? "is being deleted" : "is not the swarm's")
      )
    }
    if stored?.metadata.annotations[AgentManifest.templateAnnotation] != digest {
      let caller = try caller(with: record?.agentRights[digest])
      let checked = try await gateway.checked([wanted.json], by: caller).resources
      stored = try await gateway.commit(checked.map { .apply($0) }, by: caller).first?.resource
    }
    if agent.key == nil {
      let fields: JSON = ["agent": .string(agent.name), "key": .string(try key(of: agent.name).key.hex)]
      try await submit(.enrol, fields, through: member(agent.member))
    }
    if !agent.isAwake, stored?.agentSpec.state == .running {
      _ = try await call(.post, "/v1/agents/\(wanted.metadata.name)/control", ["action": "hibernate"])
    }
  }

  /// Whether the swarm has made it, and still guards it.
  func isOwn(_ agent: Resource) -> Bool {
    agent.metadata.approval == "swarm/" + key.name
      && agent.metadata.annotations[Gateway.madeByApprover] == resource.withLock(\.metadata.uid)
  }

  /// It never leaves the daemon.
  func key(of agent: String) throws -> SigningKey {
    guard let record else { throw absence }
    let seed = hmacSHA256(Array("key of agent\0\(agent)".utf8), key: record.secret)
    return try SigningKey(PrivateKey(ed25519Seed: Secret(seed)))
  }

  /// Finds now what would fail on this node.
  func check(_ entry: V1.Swarm.Spec.Agent, path: String, by caller: Caller) async throws {
    let gateway = try gateway()
    let manifest = AgentManifest(sampleOf: entry, in: resource.withLock { $0 })
    try manifest.check(gateway.kinds, path: path)
    do {
      try gateway.authorize(.apply, kind: V1.Agent.kind, name: manifest.resource.metadata.name, by: caller)
      _ = try await gateway.checked([manifest.resource.json], by: caller)
    } catch let error as APIError {
      // Such as a quota: there may be room later, or on another node.
      if error.code == .invalid || error.code == .forbidden { throw error.inTemplate(of: path) }
    }
  }
}
