import Gateway
import Governance
import HTTP
import JSON
import Model
import SwarmFormats
import SwarmSchema
import System

/// Carries out the calls that this node's agents make to the swarm's tools.
actor AgentToolbox {
  private static let feedItemsShown = 20
  private static let initiativesShown = 50
  private static let defaultDiscoveryScore: Int64 = 50
  private static let discoveryBytesMax = 4000

  private let client: ConsensusClient
  private let identities: AgentIdentities
  private let activeTurns: ActiveTurns
  private let proposer: Proposer
  private let feedScout: FeedScout
  private let queue: QueueExecutor

  nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

  init(
    client: ConsensusClient, identities: AgentIdentities, activeTurns: ActiveTurns, proposer: Proposer,
    feedScout: FeedScout, queue: QueueExecutor
  ) {
    self.client = client
    self.identities = identities
    self.activeTurns = activeTurns
    self.proposer = proposer
    self.feedScout = feedScout
    self.queue = queue
  }

  /// Returns the tools that the agent's roles give it.
  func available(to resource: Resource) async throws -> [AgentTool] {
    AgentTool.available(to: try await identities.identify(resource).group)
  }

  /// Carries out a call, and returns the text that the agent's model gets as its result.
  func call(_ name: String, _ arguments: JSON, by resource: Resource) async throws -> String {
    let (agent, group) = try await identities.identify(resource)
    let tools = AgentTool.available(to: group)
    guard let tool = AgentTool(rawValue: name), tools.contains(tool) else {
      throw APIError(
        .forbidden,
        "your roles have no tool \(name.prefix(64)); accepted: \(tools.map(\.rawValue).joined(separator: ", "))")
    }
    try tool.validate(arguments)
    let request = activeTurns[agent.name]?.request
    let namedInitiative = arguments["initiative"].map { UInt64(clamping: $0.integerValue ?? 0) }
    let initiative = namedInitiative ?? request?.initiativeID
    switch tool {
    case .show: return try await show(initiative).text()
    case .send: return try await send(arguments, from: agent, during: request)
    case .feed: return try await readFeeds(recordingFrom: arguments["recordFrom"]?.integerValue).text()
    case .discover: return try await discover(arguments, by: agent)
    case .propose: return try await propose(arguments, by: agent, during: request)
    case .validate: return try await cast(arguments, as: .validator, agent, on: initiative)
    case .vote: return try await cast(arguments, as: .voter, agent, on: initiative)
    case .report: return try report(arguments, by: agent, during: request)
    }
  }

  /// Describes an initiative. Without one, lists the open initiatives and the agents.
  private func show(_ id: UInt64?) async throws -> JSON {
    let local = try await client.localState()
    let state = local.state
    guard let initiative = try id.map(state.initiative) else {
      let agents = state.agents.map { agent -> JSON in
        ["name": .string(agent.name), "roles": state.charter.group(agent.group)?.fields[.roles] ?? []]
      }
      let initiatives = state.open.suffix(Self.initiativesShown).map(\.summary)
      return local.marking(["initiatives": .array(initiatives), "agents": .array(agents)])
    }
    let ballots = (initiative.attestations + initiative.votes).map {
      $0.fields.with(["subject": .none, "number": .none])
    }
    let details = initiative.summary.with([
      "proposal": initiative.proposal.fields, "ballots": .array(ballots), "tasks": .array(initiative.tasks.map(\.json)),
    ])
    return local.marking(details)
  }

  /// Signs and submits an agent's message, and returns a text that names its recipients.
  private func send(_ arguments: JSON, from sender: SwarmAgent, during request: AgentRequest?) async throws -> String {
    let member = try await client.member(sender.member)
    let cause: AgentMessage? = if case .message(let message) = request { message } else { nil }
    let message = try AgentMessage(
      arguments["text"].text, from: member.state.agent(sender.name) ?? sender, to: arguments["to"].text,
      in: member.state.swarm, after: cause, key: identities.signingKey(of: sender.name).privateKey)
    let recipients = try await client.submit(.send, message.json, through: member).result["recipients"].words
    return "sent to " + recipients.joined(separator: ", ")
  }

  /// Returns the new items of each feed, and records those with at least this score as discoveries.
  private func readFeeds(recordingFrom score: Int64?) async throws -> JSON {
    let readings = try await feedScout.readNewItems(recordingFrom: score)
    let results = readings.map { reading -> JSON in
      let source = JSON.string(reading.source.name)
      if let problem = reading.problem { return ["source": source, "problem": .string(problem)] }
      let items = reading.found.prefix(Self.feedItemsShown).map(\.json)
      return ["source": source, "recorded": .count(reading.added), "items": .array(items)]
    }
    return .array(results)
  }

  /// Checks a discovery that an agent has made, and submits it to the swarm.
  private func discover(_ arguments: JSON, by agent: SwarmAgent) async throws -> String {
    guard AbsoluteURL(link: arguments["url"].text) != nil else {
      throw APIError.invalid("arguments.url", "is not a URL", accepted: "http://… or https://…")
    }
    let score = arguments["score"]?.integerValue ?? Self.defaultDiscoveryScore
    guard (0...100).contains(score) else {
      throw APIError.invalid("arguments.score", "is \(score)", accepted: "0 to 100")
    }
    let item = arguments.with([
      "score": .integer(score), "category": arguments["category"] ?? "other",
      "source": .string(SwarmAgent.account(of: agent.name)),
    ])
    guard item.bytes().count <= Self.discoveryBytesMax else {
      throw APIError.invalid("arguments", "are too long", accepted: "up to 3 KB")
    }
    let result = try await client.submit(.discover, ["items": [item]], through: client.member(agent.member)).result
    return result["added"].items.isEmpty ? "it was known already" : "recorded"
  }

  /// Proposes an initiative. Its tasks can only be prompts for agents, so the agent gains no permissions on the node.
  private func propose(_ arguments: JSON, by agent: SwarmAgent, during request: AgentRequest?) async throws -> String {
    let member = try await client.member(agent.member)
    let discovery: JSON? = if case .discovery(let discovery, _) = request { discovery } else { .none }
    if let earlier = discovery.flatMap({ member.state.initiativesByURL[$0["url"].text] }) {
      return "this discovery is initiative \(earlier.id) already"
    }
    let tasks = arguments["tasks"].items.enumerated().map { index, prompt -> JSON in
      ["name": .string("task-\(index + 1)"), "prompt": prompt]
    }
    let text = JSON.fields([
      "title": arguments["title"] ?? discovery?["title"],
      "description": arguments["description"] ?? discovery?["description"],
      "category": discovery?["category"], "amount": arguments["amount"], "tasks": tasks.isEmpty ? .none : .array(tasks),
      "data": discovery.map { .fields(["url": $0["url"], "source": $0["source"], "score": $0["score"]]) },
    ]).text()
    try member.state.check(Proposal(text))
    let ballot = try depositBallot(for: text, by: agent, in: member.state)
    let id = try await proposer.submit(text, deposit: .ballot(ballot?.json), byAgent: agent.name, through: member)
    return "proposed as initiative \(id)"
  }

  /// Signs for the deposit of a proposal. Returns `nil` if the swarm's rules ask for none.
  private func depositBallot(for proposal: String, by agent: SwarmAgent, in state: SwarmState) throws -> Ballot? {
    guard state.charter.rules.deposit > 0 else { return nil }
    let lastNumber = state.charter.voters.first { $0.name == agent.name }?.number ?? 0
    return try Ballot(
      .proposer, agent.name, .approve, on: Ballot.subject(swarm: state.swarm, proposal: proposal),
      number: lastNumber + 1, key: identities.signingKey(of: agent.name).privateKey)
  }

  /// Submits an agent's vote or validation, and returns a confirmation for its model.
  private func cast(_ arguments: JSON, as role: Ballot.Role, _ agent: SwarmAgent, on initiative: UInt64?) async throws
    -> String
  {
    guard let initiative else { throw APIError.invalid("arguments.initiative", "is missing") }
    let choice = Choice(rawValue: arguments["choice"].text) ?? .abstain
    let details = arguments.with(["choice": .none, "initiative": .none])
    try await identities.cast(choice, as: role, agent, on: initiative, details: details)
    return "recorded: \(choice) initiative \(initiative)"
  }

  /// Keeps the outcome that an agent gives for its task. The swarm gets it when the turn ends.
  private func report(_ arguments: JSON, by agent: SwarmAgent, during request: AgentRequest?) throws -> String {
    guard case .task = request else { throw APIError(.failedPrecondition, "you have no task at present") }
    let outcome = TaskOutcome.finished(
      succeeded: arguments["succeeded"] == true, message: arguments["message"]?.stringValue)
    activeTurns.record(outcome, of: agent.name)
    return "noted; it counts when your turn ends"
  }
}
