import Gateway
import Governance
import JSON
import Model
import SwarmFormats
import SwarmSchema
import SwarmTools

extension SwarmService: SwarmTools {
  public func tools(of agent: Resource, in swarm: String) async throws -> [JSON] {
    AgentTool.all(of: try await running(swarm, of: agent).identify(agent).group).map(\.definition)
  }

  public func call(_ tool: String, _ arguments: JSON, by agent: Resource, in swarm: String) async throws -> String {
    try await running(swarm, of: agent).call(tool, arguments, by: agent)
  }

  public func openVote(on tool: String, _ arguments: JSON, of agent: Resource, in swarm: String) async throws -> UInt64?
  {
    try await running(swarm, of: agent).openVote(on: tool, arguments, of: agent)
  }

  private func running(_ name: String, of agent: Resource) async throws -> LocalSwarm {
    guard let gateway = swarms.gateway else { throw APIError(.unavailable, "the daemon is starting or stopping") }
    let key = ResourceKey(owner: agent.metadata.owner, kind: V1.Swarm.kind, name: name)
    guard let swarm = try await gateway.present(key) else {
      throw APIError(.failedPrecondition, "swarm \(name) does not exist on the agent's node")
    }
    return try await swarms.running(swarm)
  }
}

/// Carries out the tool calls of this node's agents.
extension LocalSwarm {
  private static let feedItemsShown = 20
  private static let agentProposalBytesMax = 2 << 20

  func identify(_ resource: Resource) async throws -> (agent: SwarmAgent, group: AgentGroup) {
    let state = try await newest().state
    let local = record?.members.map(\.name) ?? []
    guard isOwn(resource),
      let agent = state.agents.first(where: {
        AgentManifest.resourceName($0.name, in: key.name) == resource.metadata.name
      }),
      local.contains(agent.member), let group = state.charter.group(agent.group)
    else { throw APIError(.forbidden, "agent \(resource.metadata.name) is not one that swarm \(key.name) has made") }
    return (agent, group)
  }

  fileprivate func call(_ name: String, _ arguments: JSON, by resource: Resource) async throws -> String {
    let (agent, group) = try await identify(resource)
    let tools = AgentTool.all(of: group)
    guard let tool = AgentTool(rawValue: name), tools.contains(tool) else {
      throw APIError(
        .forbidden,
        "your roles have no tool \(name.prefix(64)); accepted: \(tools.map(\.rawValue).joined(separator: ", "))")
    }
    try Schema(json: (tool.definition["inputSchema"] ?? [:]).with(["additionalProperties": false]))
      .validate(arguments, path: "arguments")
    let matter = crew.turns[agent.name]?.matter
    let initiative = arguments["initiative"].map { UInt64(clamping: Optional($0).whole) } ?? matter?.initiative
    switch tool {
    case .show: return try await show(initiative).text()
    case .send: return try await send(arguments, from: agent, during: matter)
    case .feed: return try await readFeeds(recordingFrom: arguments["recordFrom"]?.integerValue).text()
    case .discover: return try await discover(arguments, by: agent)
    case .propose: return try await propose(arguments, by: agent, during: matter)
    case .validate, .vote:
      guard let initiative else { throw APIError.invalid("arguments.initiative", "is missing") }
      let choice = Choice(rawValue: arguments["choice"].text) ?? .abstain
      let details = arguments.with(["choice": .none, "initiative": .none])
      try await cast(choice, as: tool == .vote ? .voter : .validator, agent, on: initiative, details: details)
      return "recorded: \(choice) initiative \(initiative)"
    case .report:
      guard case .task = matter else { throw APIError(.failedPrecondition, "you have no task at present") }
      crew.turns[agent.name]?.report = arguments
      return "noted; it counts when your turn ends"
    }
  }

  private func show(_ id: UInt64?) async throws -> JSON {
    let state = try await newest().state
    guard let initiative = try id.map(state.initiative) else {
      let agents = state.agents.map { agent -> JSON in
        ["name": .string(agent.name), "roles": state.charter.group(agent.group)?.fields[.roles] ?? []]
      }
      return ["initiatives": .array(state.open.suffix(50).map(\.summary)), "agents": .array(agents)]
    }
    let ballots = (initiative.attestations + initiative.votes).map {
      $0.fields.with(["subject": .none, "number": .none])
    }
    return initiative.summary.with([
      "proposal": initiative.proposal.fields, "ballots": .array(ballots), "tasks": .array(initiative.tasks.map(\.json)),
    ])
  }

  private func send(_ arguments: JSON, from sender: SwarmAgent, during matter: Matter?) async throws -> String {
    let member = try await member(sender.member)
    let cause: AgentMessage? = if case .message(let message) = matter { message } else { nil }
    let message = try AgentMessage(
      arguments["text"].text, from: member.state.agent(sender.name) ?? sender, to: arguments["to"].text,
      in: member.state.swarm, after: cause, key: key(of: sender.name).privateKey)
    let recipients = try await submit(.send, message.json, through: member).result["recipients"].words
    return "sent to " + recipients.joined(separator: ", ")
  }

  private func readFeeds(recordingFrom score: Int64?) async throws -> JSON {
    let known = Set(try await newest().state.discoveries.map { $0["url"].text })
    var readings: [JSON] = []
    for source in sources() {
      var reading: JSON = ["source": .string(source.name)]
      do {
        let new = try await source.read().filter { !known.contains($0.url) }
        let recorded = try await record(new.filter { $0.score >= score ?? .max }, of: source)
        reading = reading.with([
          "recorded": .count(recorded), "items": .array(new.prefix(Self.feedItemsShown).map(\.json)),
        ])
        problems[source.part] = nil
      } catch {
        report(source.part, error)
        reading = reading.with(["problem": .string(APIError(wrapping: error).message)])
      }
      readings.append(reading)
    }
    return .array(readings)
  }

  private func discover(_ arguments: JSON, by agent: SwarmAgent) async throws -> String {
    guard WebAddress(arguments["url"].text) != nil else {
      throw APIError.invalid("arguments.url", "is not a URL", accepted: "http://… or https://…")
    }
    let score = arguments["score"]?.integerValue ?? 50
    guard (0...100).contains(score) else {
      throw APIError.invalid("arguments.score", "is \(score)", accepted: "0 to 100")
    }
    let item = arguments.with([
      "score": .integer(score), "category": arguments["category"] ?? "other",
      "source": .string(SwarmAgent.account(of: agent.name)),
    ])
    guard item.bytes().count <= 4000 else {
      throw APIError.invalid("arguments", "are too long", accepted: "up to 3 KB")
    }
    let added = try await submit(.discover, ["items": [item]], through: member(agent.member)).result["added"].items
    return added.isEmpty ? "it was known already" : "recorded"
  }

  /// An agent proposes only work for agents, so that it gains no rights on the node.
  private func propose(_ arguments: JSON, by agent: SwarmAgent, during matter: Matter?) async throws -> String {
    let member = try await member(agent.member)
    let discovery: JSON? = if case .discovery(let discovery, _) = matter { discovery } else { .none }
    if let earlier = discovery.flatMap({ member.state.initiativesByURL[$0["url"].text] }) {
      return "this discovery is initiative \(earlier.id) already"
    }
    let tasks = arguments["tasks"].items.enumerated().map { ["name": .string("task-\($0 + 1)"), "prompt": $1] as JSON }
    let text = JSON.fields([
      "title": arguments["title"] ?? discovery?["title"],
      "description": arguments["description"] ?? discovery?["description"],
      "category": discovery?["category"], "amount": arguments["amount"], "tasks": tasks.isEmpty ? .none : .array(tasks),
      "data": discovery.map { .fields(["url": $0["url"], "source": $0["source"], "score": $0["score"]]) },
    ]).text()
    try member.state.check(Proposal(text))
    var deposit: Ballot?
    if member.state.charter.rules.deposit > 0 {
      let last = member.state.charter.voters.first { $0.name == agent.name }?.json["number"]
      deposit = try Ballot(
        .proposer, agent.name, .approve, on: Ballot.subject(swarm: member.state.swarm, proposal: text),
        number: UInt64(clamping: last.whole) + 1, key: key(of: agent.name).privateKey)
    }
    let id = try await submit(text, ["ballot": deposit?.json ?? .null], byAgent: agent.name, through: member)
    return "proposed as initiative \(id)"
  }

  /// Agents get a part of what a member may have open, so that people can always propose.
  func submit(_ text: String, _ fields: JSON, byAgent name: String, through member: View) async throws -> UInt64 {
    let prefix = SwarmAgent.account(of: "")
    let open = try await newest().state.open.filter { $0.member == member.name && $0.proposer.hasPrefix(prefix) }
    let bytes = text.utf8.count + Initiative.differenceBytesMax
    guard open.reduce(bytes + crew.proposingBytes, { $0 + $1.byteCount }) <= Self.agentProposalBytesMax else {
      throw APIError(.failedPrecondition, "too many initiatives of agents are open; try again when some are decided")
    }
    crew.proposingBytes += bytes
    defer { crew.proposingBytes -= bytes }
    var proposer = Caller(user: key.owner, expiresAt: .now())
    proposer.account = prefix + name
    return try await submit(text, fields, by: proposer, through: member).id
  }
}

extension Matter {
  fileprivate var initiative: UInt64? {
    switch self {
    case .task(_, let id): id
    case .ballot(_, let initiative): initiative.id
    case .message, .discovery, .search: nil
    }
  }
}
