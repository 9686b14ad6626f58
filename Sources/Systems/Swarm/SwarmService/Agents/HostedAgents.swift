import AgentsSchema
import CommonSchema
import Gateway
import Governance
import JSON
import Model
import Replication
import SwarmSchema

/// Creates, changes, hibernates and deletes the Agent resources of this node's members, as the swarm's state has them.
actor HostedAgents {
  /// The parts of the swarm's state whose change makes it necessary to check the Agent resources.
  private struct DesiredState: Equatable {
    struct Agent: Equatable {
      let name: String
      let isAwake: Bool
      let hasKey: Bool
    }

    /// The templates in the charter and in open initiatives.
    let templates: [JSON]
    let agents: [Agent]
  }

  /// A turn looks for its Agent at this interval, and this many times.
  private static let pollInterval = Duration.milliseconds(250)
  private static let pollsMax = 120

  private let resource: SwarmResource
  private let client: ConsensusClient
  private let records: RecordStore
  private let node: NodeAccess
  private let warrants: Warrants
  private let identities: AgentIdentities
  private let activeTurns: ActiveTurns
  private let loadReporter: LoadReporter
  private let jobs: Jobs
  private let problems: Problems
  /// The state that the resources were last brought to, or `nil` if they must be checked.
  private var reconciled: DesiredState?
  /// The reason why each agent could not be created or changed, by its name in the swarm.
  private var failures: [String: String] = [:]

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  init(
    resource: SwarmResource, client: ConsensusClient, records: RecordStore, node: NodeAccess, warrants: Warrants,
    identities: AgentIdentities, activeTurns: ActiveTurns, loadReporter: LoadReporter, jobs: Jobs, problems: Problems
  ) {
    self.resource = resource
    self.client = client
    self.records = records
    self.node = node
    self.warrants = warrants
    self.identities = identities
    self.activeTurns = activeTurns
    self.loadReporter = loadReporter
    self.jobs = jobs
    self.problems = problems
  }

  /// Starts a job that brings the Agent resources up to date, unless they are.
  ///
  /// - Parameter agents: the agents of this node's members.
  func startReconciling(_ agents: [SwarmAgent], in state: SwarmState) {
    let proposedTemplates = state.open.flatMap { $0.proposal.fields["agents"].items.map { $0["template"] ?? [:] } }
    let desired = DesiredState(
      templates: state.charter.agents.map(\.template) + proposedTemplates,
      agents: agents.map { DesiredState.Agent(name: $0.name, isAwake: $0.isAwake, hasKey: $0.key != nil) })
    jobs.start(.agentHosting, if: state.version >= 2 && desired != reconciled) {
      try await self.reconcile(agents, to: desired, in: state)
    }
  }

  /// Waits for a limited time until the Agent has the given template. It must not work with one that has been voted out.
  ///
  /// - Parameter name: the name of the Agent resource.
  func waitUntilHosted(_ name: String, from template: JSON) async throws {
    let digest = AgentManifest.digest(of: template)
    for poll in 0..<Self.pollsMax {
      let stored = try await storedAgent(named: name)
      if let stored, resource.owns(stored), !stored.isDeleting, AgentManifest.templateDigest(of: stored) == digest {
        return
      }
      if poll == 0 { reconciled = nil }
      try await Task.sleep(for: Self.pollInterval)
    }
    throw APIError(.failedPrecondition, problems[.agentHosting] ?? "agent \(name) is missing, or is not the swarm's")
  }

  /// Describes all agents of the swarm, with the activities and problems of those on this node.
  func report() async throws -> V1.SwarmAgents {
    let local = try await client.localState()
    var notReadyMessages: [String: String] = [:]
    for stored in try await storedAgents(in: node.gateway()) where stored.spec.state == .running {
      guard stored.status.conditions[type: "Ready"]?.isTrue == false else { continue }
      notReadyMessages[stored.metadata.name] = stored.status.message
    }
    let report = V1.SwarmAgents(
      local.state, currentRequest: { activeTurns[$0.name]?.request },
      problem: { failures[$0.name] ?? notReadyMessages[resourceName(of: $0)] ?? problems[.agent($0.name)] })
    return V1.SwarmAgents(local.marking(report.json))
  }

  // MARK: Reconciling

  /// Brings the Agent resources up to date. An agent that fails does not hold up the others.
  private func reconcile(_ agents: [SwarmAgent], to desired: DesiredState, in state: SwarmState) async throws {
    let swarm = resource.current
    var newFailures: [String: String] = [:]
    defer { failures = newFailures }
    try await Gateway.$approvedBy.withValue(resource.key) {
      try await deleteAgents(besides: agents)
      for agent in agents where agent.isAwake || agent.key != nil {
        guard let group = state.charter.group(agent.group) else { continue }
        do {
          try await reconcile(agent, with: group.template, of: swarm)
          if group.isPool, agent.isAwake { try await wake(agent) }
        } catch {
          newFailures[agent.name] = APIError(wrapping: error).message
        }
      }
    }
    try await forgetRights(besidesThoseOf: desired.templates, in: state)
    guard newFailures.isEmpty else {
      throw APIError(.unavailable, newFailures.map { "\($0): \($1)" }.sorted().joined(separator: "; "))
    }
    reconciled = desired
  }

  /// Forgets the permissions of templates that are neither in use nor proposed, because they are lent for one proposal.
  private func forgetRights(besidesThoseOf templates: [JSON], in state: SwarmState) async throws {
    guard let record = records.current else { return }
    let unusedDigests = Set(record.agentRights.keys).subtracting(templates.map(AgentManifest.digest))
    guard !unusedDigests.isEmpty else { return }
    // The permissions may belong to an initiative that was proposed after `state`.
    guard try await client.newest().state.totals["proposed"] == state.totals["proposed"] else { return }
    records.update { record in
      for digest in unusedDigests { record.agentRights[digest] = nil }
    }
  }

  private func deleteAgents(besides agents: [SwarmAgent]) async throws {
    let gateway = try node.gateway()
    let desiredNames = agents.map(resourceName)
    let surplus = try await storedAgents(in: gateway).filter {
      !$0.isDeleting && !desiredNames.contains($0.metadata.name)
    }
    guard !surplus.isEmpty else { return }
    // A member that is catching up does not know the latest agents. It has caught up once it has executed this report.
    let member = try await client.member()
    try await loadReporter.report(through: member)
    let state = try await client.newest().state
    guard state.height > member.state.height else { throw APIError(.unavailable, "\(member.name) is catching up") }
    let localMembers = records.memberNames
    let currentNames = state.agents.filter { localMembers.contains($0.member) }.map(resourceName)
    for stored in surplus where !currentNames.contains(stored.metadata.name) {
      try await gateway.delete(stored.key, by: warrants.plainOwner)
    }
  }

  /// Creates, changes or hibernates one Agent, and gives the swarm the key of a new one.
  private func reconcile(_ agent: SwarmAgent, with template: JSON, of swarm: Typed<V1.Swarm>) async throws {
    let gateway = try node.gateway()
    let desired = AgentManifest(agent.name, template: template, of: swarm).resource
    let digest = AgentManifest.digest(of: template)
    let stored = try await gateway.store.find(desired.key)
    if let stored, stored.isDeleting || !resource.owns(stored) {
      let reason = stored.isDeleting ? "is being deleted" : "is not the swarm's"
      throw APIError(.alreadyExists, "agent \(stored.metadata.name) \(reason)")
    }
    if !agent.isAwake, stored.flatMap(Typed<V1.Agent>.init)?.spec.state == .running {
      _ = try await node.call(.post, "/v1/agents/\(desired.metadata.name)/control", ["action": "hibernate"])
    }
    // An agent that is hibernated or at work is changed before its next turn.
    guard agent.isAwake, activeTurns[agent.name]?.isPrompted != true else { return }
    if stored.flatMap(AgentManifest.templateDigest) != digest {
      let caller = try records.current?.agentRights[digest].map(warrants.caller(with:)) ?? warrants.plainOwner
      if let stored, try AgentManifest.mustReplace(stored, by: desired, gateway.kinds) {
        try await gateway.delete(stored.key, by: warrants.plainOwner)
        try await gateway.store.wait(for: stored)
      }
      let checked = try await gateway.checked([desired.json], by: caller).resources
      try await gateway.commit(checked.map { .apply($0) }, by: caller)
    }
    if agent.key == nil {
      let publicKey = try identities.signingKey(of: agent.name).key
      let fields: JSON = ["agent": .string(agent.name), "key": .string(publicKey.hex)]
      try await client.submit(.enrol, fields, through: client.member(agent.member))
    }
  }

  /// Wakes an agent of a pool that has no turn, such as one that is needed for `scale.min`. A prompt wakes the others.
  private func wake(_ agent: SwarmAgent) async throws {
    let name = resourceName(of: agent)
    let stored = try await storedAgent(named: name)
    guard stored.flatMap(Typed<V1.Agent>.init)?.spec.state == .hibernated, activeTurns[agent.name] == nil else {
      return
    }
    _ = try await node.call(.post, "/v1/agents/\(name)/control", ["action": "wake"])
  }

  // MARK: Reading the store

  private func resourceName(of agent: SwarmAgent) -> String {
    AgentManifest.resourceName(agent.name, in: resource.key.name)
  }

  private func storedAgent(named name: String) async throws -> Resource? {
    try await node.gateway().store.find(ResourceKey(owner: resource.key.owner, kind: V1.Agent.kind, name: name))
  }

  private func storedAgents(in gateway: Gateway) async throws -> [Typed<V1.Agent>] {
    try await gateway.store.agents(ofSwarm: resource.current.metadata.uid, owner: resource.key.owner)
  }
}
