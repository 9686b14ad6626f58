import Consensus
import Gateway
import Governance
import JSON
import Model
import Replication

/// The tool calls that wait for a vote of the swarm. They may come from any Agent, not only from the swarm's own.
///
/// The calls are kept only in memory, so an approval cannot be used twice.
actor HeldCalls {
  /// Identifies a call, so that the agent finds it again when it repeats its request.
  private struct CallKey: Hashable {
    let agentUID: String
    let tool: String
    let canonicalArguments: String
  }

  private struct Call {
    /// A random value that links the call to its proposal.
    let nonce = ID.random().hex
    var initiativeID: UInt64?
    /// When the agent's last request for this call ended, or `nil` while a request waits.
    var unattendedSince: ContinuousClock.Instant?
  }

  /// How long a repeated request waits for the decision.
  private static let pollTimeout = Duration.seconds(30)
  /// The time without a request after which a call counts as abandoned. An agent that still waits asks again at once.
  private static let abandonmentDelay = Duration.seconds(10)
  /// The field of a proposal's `data` that holds the nonce.
  private static let nonceField = "toolCall"
  /// The greatest number of voters' reasons in the error for a rejected call.
  private static let reasonsMax = 3

  private let resource: SwarmResource
  private let client: ConsensusClient
  private let identities: AgentIdentities
  private let proposer: Proposer
  private let jobs: Jobs
  private let rounds: Rounds
  private var calls: [CallKey: Call] = [:]

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  init(
    resource: SwarmResource, client: ConsensusClient, identities: AgentIdentities, proposer: Proposer, jobs: Jobs,
    rounds: Rounds
  ) {
    self.resource = resource
    self.client = client
    self.identities = identities
    self.proposer = proposer
    self.jobs = jobs
    self.rounds = rounds
  }

  var hasCalls: Bool { !calls.isEmpty }

  /// Proposes a call. If it has been proposed already, waits a limited time for the decision.
  ///
  /// - Returns: the ID of the initiative while that is open, and `nil` once the call is approved.
  /// - Throws: an error if the initiative has ended without approval.
  func openVote(on tool: String, _ arguments: JSON, of agent: Resource) async throws -> UInt64? {
    let canonicalArguments = String(decoding: arguments.bytes(.canonical), as: UTF8.self)
    let key = CallKey(agentUID: agent.metadata.uid, tool: tool, canonicalArguments: canonicalArguments)
    if let earlier = calls[key], earlier.unattendedSince == nil {
      throw APIError(.conflict, "the same call is waiting already")
    }
    var call = calls[key] ?? Call()
    call.unattendedSince = nil
    calls[key] = call
    var isOpen = false
    defer {
      call.unattendedSince = .now
      calls[key] = isOpen ? call : nil
      rounds.wake()
    }

    // The first request returns at once, so that the agent can say which initiative it waits for.
    let timeout: Duration = call.initiativeID == nil ? .zero : Self.pollTimeout
    let id =
      if let id = call.initiativeID { id } else { try await propose(tool, arguments, of: agent, nonce: call.nonce) }
    call.initiativeID = id
    let state = try await client.state(within: timeout) { (try? $0.initiative(id))?.phase.isOpen != true }
    let initiative = try state.initiative(id)
    isOpen = initiative.phase.isOpen
    if isOpen { return id }
    guard initiative.phase == .executed else { throw refusal(by: initiative) }
    return nil
  }

  /// Starts withdrawing the initiatives of calls that no agent waits for any longer.
  ///
  /// - Parameter undecided: this node's undecided initiatives.
  func startWithdrawingAbandoned(among undecided: [Initiative]) {
    calls = calls.filter { _, call in call.unattendedSince.map { .now - $0 < Self.abandonmentDelay } ?? true }
    let abandoned = undecided.filter { initiative in
      guard let nonce = initiative.proposal.fields["data"]?[Self.nonceField]?.stringValue else { return false }
      return initiative.isProposedByAgent && !calls.values.contains { $0.nonce == nonce }
    }
    jobs.start(.abandonedCalls, if: !abandoned.isEmpty) { [client] in
      for initiative in abandoned { try await client.withdrawUnlessDecided(initiative) }
    }
  }

  /// Submits an initiative that asks to allow a tool call, and returns its ID.
  private func propose(_ tool: String, _ arguments: JSON, of agent: Resource, nonce: String) async throws -> UInt64 {
    let member = try await client.member()
    try member.state.requireExactCount(in: resource.key.name)
    let name = agent.metadata.name
    let proposal: JSON = [
      "title": .string("Let agent \(name) call \(tool.prefix(64))"),
      "data": ["agent": .string(name), "tool": .string(tool), "arguments": arguments, Self.nonceField: .string(nonce)],
    ]
    let proposerName = resource.owns(agent) ? try await identities.identify(agent).agent.name : name
    return try await proposer.submit(proposal.text(), deposit: .waived, byAgent: proposerName, through: member)
  }

  /// Returns the error for a call that was not approved, with the reasons of those who rejected it.
  private func refusal(by initiative: Initiative) -> APIError {
    let rejections = (initiative.attestations + initiative.votes).filter { $0.choice == .reject }
    let reasons = rejections.map { $0.fields["reason"].text }.filter { !$0.isEmpty }
    let summary =
      "swarm \(resource.key.name) has not approved this call: initiative \(initiative.id) is \(initiative.phase)"
    return APIError(.forbidden, ([summary] + reasons.prefix(Self.reasonsMax)).joined(separator: "; "))
  }
}
