import Crypto
import Governance
import JSON
import Model
import Replication

/// Recognizes the agents that this node runs for a swarm, and signs for them.
struct AgentIdentities: Sendable {
  let resource: SwarmResource
  let client: ConsensusClient
  let records: RecordStore

  /// Returns the swarm's agent that an Agent resource stands for.
  ///
  /// - Throws: an error unless the swarm has created the resource for a member on this node.
  nonisolated(nonsending) func identify(_ stored: Resource) async throws -> (agent: SwarmAgent, group: AgentGroup) {
    let state = try await client.newest().state
    let swarm = resource.key.name
    let agent = state.agents.first { AgentManifest.resourceName($0.name, in: swarm) == stored.metadata.name }
    guard resource.owns(stored), let agent, records.memberNames.contains(agent.member),
      let group = state.charter.group(agent.group)
    else { throw APIError(.forbidden, "agent \(stored.metadata.name) is not one that swarm \(swarm) has made") }
    return (agent, group)
  }

  /// Derives an agent's key from the secret of this node. The private key never leaves the daemon.
  func signingKey(of agent: String) throws -> SigningKey {
    guard let record = records.current else { throw client.noMemberError }
    let seed = hmacSHA256(Array("key of agent\0\(agent)".utf8), key: record.secret)
    return try SigningKey(PrivateKey(ed25519Seed: Secret(seed)))
  }

  /// Signs and submits an agent's ballot. It replaces an earlier ballot of that agent.
  ///
  /// - Parameter details: `reason`, and for validators `feasibility` and `impact`.
  func cast(_ choice: Choice, as role: Ballot.Role, _ agent: SwarmAgent, on id: UInt64, details: JSON) async throws {
    let member = try await client.member(agent.member)
    let initiative = try member.state.initiative(id)
    let ballots = role == .voter ? initiative.votes : initiative.attestations
    let lastNumber = ballots.last { $0.name == agent.name }?.number ?? 0
    let subject = Ballot.subject(swarm: member.state.swarm, initiative: id, proposal: initiative.proposal.text)
    let reason = Verdict.shortened(reason: details["reason"].text)
    let ballot = try Ballot(
      role, agent.name, choice, on: subject, number: lastNumber + 1, details: details.with(["reason": .string(reason)]),
      key: signingKey(of: agent.name).privateKey)
    try await client.submit(.ballot, ["initiative": .count(id), "ballot": ballot.json], through: member)
  }
}
