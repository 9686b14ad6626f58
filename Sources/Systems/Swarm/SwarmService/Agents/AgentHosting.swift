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
  /// By agent: why it cannot be created or changed.
  var failures: [String: String] = [:]
  /// By agent, for `turnsPerHour`.
  var promptedAt: [String: [ContinuousClock.Instant]] = [:]
  /// Of the proposals that agents are submitting now.
  var proposingBytes = 0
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
    var failures: [String: String] = [:]
    defer { crew.failures = failures }
    try await Gateway.$approvedBy.withValue(key) {
      try await deleteAgents(of: swarm, besides: agents)
      for agent in agents where agent.isAwake || agent.key != nil {
        guard let group = state.charter.group(agent.group) else { continue }
        do {
          try await host(agent, from: group.template, of: swarm)
          if group.isPool, agent.isAwake { try await wake(agent) }
        } catch {
          failures[agent.name] = APIError(wrapping: error).message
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
    guard failures.isEmpty else {
      throw APIError(.unavailable, failures.map { "\($0): \($1)" }.sorted().joined(separator: "; "))
    }
  }

  private func deleteAgents(of swarm: Resource, besides agents: [SwarmAgent]) async throws {
    let gateway = try gateway()
    func isAmong(_ agents: [SwarmAgent], _ stored: Resource) -> Bool {
      agents.contains { AgentManifest.resourceName($0.name, in: key.name) == stored.metadata.name }
    }
    let others = try await gateway.store.agents(ofSwarm: swarm.metadata.uid, owner: key.owner)
      .filter { !$0.isDeleting && !isAmong(agents, $0) }
    guard !others.isEmpty else { return }
    // A member that is catching up does not know the latest agents, but it has caught up once it has executed this.
    let member = try await member()
    try await reportLoad(of: member)
    let state = try await newest().state
    guard state.height > member.state.height else { throw APIError(.unavailable, "\(member.name) is catching up") }
    let present = state.agents.filter { agent in record?.members.contains { $0.name == agent.member } == true }
    for stored in others where !isAmong(present, stored) {
      try await gateway.delete(stored.key, by: caller(with: .none))
    }
  }

  private func host(_ agent: SwarmAgent, from template: JSON, of swarm: Resource) async throws {
    let gateway = try gateway()
    let wanted = AgentManifest(agent.name, template: template, of: swarm).resource
    let digest = AgentManifest.digest(of: template)
    let stored = try await gateway.present(wanted.key)
    if let other = stored, !isOwn(other) || other.isDeleting {
      throw APIError(
        .alreadyExists, "agent \(other.metadata.name) " + (other.isDeleting ? "is being deleted" : "is not the swarm's")
      )
    }
    if !agent.isAwake, stored?.agentSpec.state == .running {
      _ = try await call(.post, "/v1/agents/\(wanted.metadata.name)/control", ["action": "hibernate"])
    }
    // One that sleeps or works is changed before its next turn.
    guard agent.isAwake, crew.turns[agent.name]?.hasBegun != true else { return }
    if stored?.metadata.annotations[AgentManifest.templateAnnotation] != digest {
      let caller = try caller(with: record?.agentRights[digest])
      if let stored, try AgentManifest.mustReplace(stored, by: wanted, gateway.kinds) {
        try await gateway.delete(stored.key, by: self.caller(with: .none))
        try await gateway.store.wait(for: stored)
      }
      let checked = try await gateway.checked([wanted.json], by: caller).resources
      try await gateway.commit(checked.map { .apply($0) }, by: caller)
    }
    if agent.key == nil {
      let fields: JSON = ["agent": .string(agent.name), "key": .string(try key(of: agent.name).key.hex)]
      try await submit(.enrol, fields, through: member(agent.member))
    }
  }

  /// For one that is awake only because of `min`; a turn wakes the others.
  private func wake(_ agent: SwarmAgent) async throws {
    let name = AgentManifest.resourceName(agent.name, in: key.name)
    let stored = try await gateway().present(ResourceKey(owner: key.owner, kind: V1.Agent.kind, name: name))
    guard stored?.agentSpec.state == .hibernated, crew.turns[agent.name] == nil else { return }
    _ = try await call(.post, "/v1/agents/\(name)/control", ["action": "wake"])
  }

  /// An agent must not work with a template that has been voted out, so this waits a while for the new one.
  func untilHosted(_ name: String, from template: JSON) async throws {
    let digest = AgentManifest.digest(of: template)
    for round in 0..<120 {
      let stored = try await gateway().present(ResourceKey(owner: key.owner, kind: V1.Agent.kind, name: name))
      if let stored, isOwn(stored), !stored.isDeleting,
        stored.metadata.annotations[AgentManifest.templateAnnotation] == digest
      {
        return
      }
      if round == 0 { crew.settled = nil }
      try await Task.sleep(for: .milliseconds(250))
    }
    throw APIError(.failedPrecondition, problems["agents"] ?? "agent \(name) is missing, or is not the swarm's")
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
      // No agent has this name, so it is checked as a new one.
      let new = AgentManifest("0", template: entry[.template] ?? [:], of: resource.withLock { $0 }).resource
      try await gateway.requireOneApprover(for: new)
      _ = try await gateway.checked([new.json], by: caller)
    } catch let error as APIError {
      // Such as a quota: there may be room later, or on another node.
      if error.code == .invalid || error.code == .forbidden { throw error.inTemplate(of: path) }
    }
  }
}
