import AgentsSchema
import CommonSchema
import Control
import Gateway
import Governance
import JSON
import Model
import SwarmSchema
import System

/// Checks proposals, and submits them to the swarm as initiatives.
actor Proposer {
  /// What a proposal offers for the deposit that the swarm's rules may ask for.
  enum Deposit {
    /// A voter's signed ballot, if the proposer has given one.
    case ballot(JSON?)
    /// The node has held a request back for approval. No voter has proposed it, so it needs no deposit.
    case waived

    fileprivate var fields: JSON {
      switch self {
      case .ballot(let ballot): ["ballot": ballot ?? .null]
      case .waived: ["held": true]
      }
    }
  }

  /// The part of a member's open initiatives that agents may fill, so that people can always propose.
  private static let agentProposalBytesMax = 2 << 20

  private let resource: SwarmResource
  private let client: ConsensusClient
  private let records: RecordStore
  private let node: NodeAccess
  private let warrants: Warrants
  private let preview: ChangePreview
  private let queue: QueueExecutor
  /// The size of the proposals that agents are submitting now.
  private var agentBytesInFlight = 0

  nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

  init(
    resource: SwarmResource, client: ConsensusClient, records: RecordStore, node: NodeAccess, warrants: Warrants,
    preview: ChangePreview, queue: QueueExecutor
  ) {
    self.resource = resource
    self.client = client
    self.records = records
    self.node = node
    self.warrants = warrants
    self.preview = preview
    self.queue = queue
  }

  /// Checks a user's proposal, and submits it.
  ///
  /// - Parameter ballot: a voter's signature for the deposit.
  func propose(_ text: String, ballot: JSON? = nil, by caller: Caller) async throws -> Initiative {
    try Proposal.requireExactIntegers(text)
    let proposal = try Proposal(text)
    let member = try await client.member()
    try member.state.check(proposal)
    if let address = V1.Initiative.Spec(proposal.fields).member?.address {
      try SwarmKind.requireAddress(address, "initiative.member.address")
      try node.gateway().authorize(SwarmKind.connecting("initiative.member.address"), by: caller)
    }
    for list in ["tasks", "onFailure"] {
      for (index, task) in proposal.fields[list].items.enumerated() {
        try await checkTask(task, path: "initiative.\(list)[\(index)]", by: caller)
        try await requireMember(for: task, path: "initiative.\(list)[\(index)]", member)
      }
    }
    let agents = V1.Initiative.Spec(proposal.fields).agents
    for (index, entry) in agents.enumerated() where entry.has(.roles) {
      try await checkAgent(entry, path: "initiative.agents[\(index)]", by: caller)
    }
    let initiative = try await submit(text, deposit: .ballot(ballot), by: caller, through: member)
    if !agents.isEmpty { try lendRights(of: caller, to: agents, in: member.state.charter) }
    return initiative
  }

  /// Submits a proposal that needs no further checks, with a warrant for the caller's permissions.
  func submit(_ text: String, deposit: Deposit, by caller: Caller, through member: MemberView) async throws
    -> Initiative
  {
    let proposal = try Proposal(text)
    try Source.requireNoKeys(in: proposal)
    let rights = try warrants.rights(of: caller)
    let difference = member.state.version >= 2 ? try await preview.difference(of: proposal, for: caller) : ""
    let fields = deposit.fields.with([
      "proposal": .string(text), "proposer": .string(caller.account),
      "warrant": .string(warrants.warrant(granting: rights, to: proposal)),
      "difference": difference.isEmpty ? .none : .string(difference),
    ])
    let id = try await client.submit(.propose, fields, through: member).result["id"].whole
    return try await client.newest().state.initiative(UInt64(clamping: id))
  }

  /// Submits an agent's proposal if agents have room for another, and returns the ID of the initiative.
  func submit(_ text: String, deposit: Deposit, byAgent name: String, through member: MemberView) async throws -> UInt64
  {
    let open = try await client.newest().state.open.filter { $0.member == member.name && $0.isProposedByAgent }
    let openBytes = open.reduce(0) { $0 + $1.byteCount }
    let bytes = text.utf8.count + Initiative.differenceBytesMax
    guard openBytes + agentBytesInFlight + bytes <= Self.agentProposalBytesMax else {
      throw APIError(.failedPrecondition, "too many initiatives of agents are open; try again when some are decided")
    }
    agentBytesInFlight += bytes
    defer { agentBytesInFlight -= bytes }
    var caller = Caller(user: resource.key.owner, expiresAt: .now())
    caller.account = SwarmAgent.account(of: name)
    return try await submit(text, deposit: deposit, by: caller, through: member).id
  }

  /// Records that agents from the proposed templates are created with the caller's permissions. A template that the
  /// swarm has already keeps its permissions for as long as those last.
  private func lendRights(of caller: Caller, to agents: [V1.Swarm.Spec.Agent], in charter: Charter) throws {
    let rights = try warrants.rights(of: caller)
    let kept = charter.agents.map { AgentManifest.digest(of: $0.template) }.filter { digest in
      guard let earlierRights = records.current?.agentRights[digest] else { return false }
      return (try? warrants.caller(with: earlierRights)) != nil
    }
    let digests = Set(agents.map { AgentManifest.digest(of: $0[.template] ?? [:]) }).subtracting(kept)
    records.update { record in
      for digest in digests { record.agentRights[digest] = rights }
    }
  }

  // MARK: Checks

  /// Refuses an entry of `agents` whose Agent this node would fail to create.
  private func checkAgent(_ entry: V1.Swarm.Spec.Agent, path: String, by caller: Caller) async throws {
    let gateway = try node.gateway()
    let manifest = AgentManifest(sampleOf: entry, in: resource.current)
    try manifest.check(gateway.kinds, path: path)
    do {
      try gateway.authorize(.apply, kind: V1.Agent.kind, name: manifest.resource.metadata.name, by: caller)
      // No agent can have this name, so the Agent is checked as a new one.
      let new = AgentManifest("0", template: entry[.template] ?? [:], of: resource.current).resource
      try await gateway.requireOneApprover(for: new)
      _ = try await gateway.checked([new.json], by: caller)
    } catch let error as APIError {
      // Other errors, such as a full quota, may not occur later or on another node.
      if error.code == .invalid || error.code == .forbidden { throw error.inTemplate(of: path) }
    }
  }

  /// Refuses a task that names no member although its resource is on this node and the swarm has members elsewhere. The
  /// swarm knows only where its own tasks have put resources, so another node would get a copy, or delete nothing.
  private func requireMember(for task: JSON, path: String, _ member: MemberView) async throws {
    let local = records.memberNames
    guard member.state.charter.seats.contains(where: { !local.contains($0.name) }),
      let subject = member.state.unplacedSubject(of: task).flatMap({
        ResourceKey(expected: $0, owner: resource.key.owner)
      }),
      try await node.gateway().store.find(subject) != nil
    else { return }
    throw APIError.invalid(
      path + ".member", "is missing, and \(subject.label) is on this node",
      accepted: "the member whose node is meant, such as \(member.name) for this one")
  }

  /// Refuses a task that would fail on any node, or that applies a confidential resource.
  private func checkTask(_ task: JSON, path: String, by caller: Caller) async throws {
    let gateway = try node.gateway()
    let documents = V1.Initiative.Spec.Task(task).apply.map { V1.Manifest($0) }
    if let index = documents.firstIndex(where: { gateway.kinds[$0.kind]?.isConfidential == true }) {
      throw APIError.invalid(
        "\(path).apply[\(index)].kind", "is confidential, and every member would keep it in its log")
    }
    do {
      _ = try gateway.deletions(of: task, by: caller)
      _ = try await gateway.declarations(of: task, by: caller)
    } catch var error as APIError where error.code == .invalid || error.code == .forbidden {
      let isAboutDeletion = documents.isEmpty || error.field?.hasPrefix("delete") == true
      let applyPrefix = documents.count == 1 ? ".apply[0]." : ".apply"
      let fieldPrefix = isAboutDeletion ? "." : applyPrefix
      error.field = path + fieldPrefix + (error.field ?? "")
      error.message = "task \(V1.Initiative.Spec.Task(task).name): \(error.message)"
      throw error
    } catch {
      // Other errors are ignored: a missing cell, for example, may be there later, or on another node.
    }
  }
}

extension Initiative {
  var isProposedByAgent: Bool { proposer.hasPrefix(SwarmAgent.account(of: "")) }
}

extension Proposal {
  /// Refuses a proposal with an integer beyond 64 bits: voters would be shown a rounded integer, and sign the exact
  /// one. Other errors are left to `init`.
  fileprivate static func requireExactIntegers(_ text: String) throws(APIError) {
    do {
      _ = try JSON.parse(text, limits: JSONLimits(roundsIntegers: false))
    } catch {
      if case .roundedInteger(let number) = error.reason { throw .roundedInteger(number, in: "initiative") }
    }
  }
}
