import Async
import Gateway
import Governance
import JSON
import Logging
import Model

/// Prompts this node's agents with the swarm's requests, and passes their answers on to the swarm.
actor AgentTurns {
  /// An agent's answer to one prompt.
  private struct Reply {
    let text: String
    /// The outcome that the agent has given with the tool `report`.
    let reportedOutcome: TaskOutcome?
  }

  /// How long an agent has for a turn. A task has its own timeout instead.
  static let timeout = Duration.seconds(300)
  /// The number of failures after which a message or a discovery is dropped.
  private static let failuresMax = 5
  /// The number of characters from the end of an unusable answer that an error quotes.
  private static let quotedLength = 200

  private let key: ResourceKey
  private let client: ConsensusClient
  private let records: RecordStore
  private let node: NodeAccess
  private let identities: AgentIdentities
  private let activeTurns: ActiveTurns
  private let hostedAgents: HostedAgents
  private let jobs: Jobs
  private let problems: Problems
  private let logger: Logger
  private var schedule = TurnSchedule()

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  init(
    key: ResourceKey, client: ConsensusClient, records: RecordStore, node: NodeAccess, identities: AgentIdentities,
    activeTurns: ActiveTurns, hostedAgents: HostedAgents, jobs: Jobs, problems: Problems, logger: Logger
  ) {
    self.key = key
    self.client = client
    self.records = records
    self.node = node
    self.identities = identities
    self.activeTurns = activeTurns
    self.hostedAgents = hostedAgents
    self.jobs = jobs
    self.problems = problems
    self.logger = logger
  }

  /// Whether a request waits for the end of a pause.
  var hasPauses: Bool { schedule.hasPauses }

  /// Starts a turn for each of the member's agents that is free and has a request waiting.
  func startTurns(on member: MemberView) {
    guard member.canDecide else { return }
    for agent in member.state.agents where agent.member == member.name && agent.isReady {
      guard !jobs.isRunning(.turn(agent: agent.name)), let group = member.state.charter.group(agent.group) else {
        continue
      }
      let requests = pendingRequests(for: agent, group, in: member.state)
      let decision = schedule.next(for: agent.name, among: requests, turnsPerHour: group.turnsPerHour, at: .now)
      if !schedule.hasFailures(agent.name) { problems.clear(.agent(agent.name)) }
      switch decision {
      case .idle:
        break
      case .limitReached(let count):
        problems.set(.agent(agent.name), to: "it has had \(count) prompts in an hour, the limit turnsPerHour")
      case .prompt(let request):
        jobs.start(.turn(agent: agent.name)) { try await self.takeTurn(on: request, as: agent, group) }
      }
    }
  }

  /// Forgets the pauses and problems of agents that no longer run on this node.
  func forgetAgents(besides agents: [SwarmAgent]) {
    let names = Set(agents.map(\.name))
    schedule.forgetPauses(ofAgentsBesides: names)
    problems.clearAgents(besides: names)
  }

  /// Prompts the agent that the swarm has chosen for a task, and returns the outcome that it gives.
  func delegate(_ task: SwarmTask, of initiative: Initiative) async throws -> TaskOutcome {
    let state = try await client.newest().state
    guard let agent = task.agents.last.flatMap(state.agent), let group = state.charter.group(agent.group) else {
      throw APIError(.failedPrecondition, "its agent has been removed")
    }
    let reply = try await prompt(agent, group, with: .task(task, initiative: initiative.id))
    guard let outcome = reply.reportedOutcome ?? TaskOutcome(answer: reply.text) else {
      throw APIError(
        .failedPrecondition, "\(agent.name) has not said how it went: \(reply.text.suffix(Self.quotedLength))")
    }
    return outcome
  }

  private func pendingRequests(for agent: SwarmAgent, _ group: AgentGroup, in state: SwarmState) -> [AgentRequest] {
    let shown = records.current?.discoveriesShown[agent.name] ?? 0
    return AgentRequest.pending(for: agent, group, in: state, discoveriesShown: shown)
  }

  /// Prompts the agent, and acts on its answer. After a failure, the request is paused.
  private func takeTurn(on request: AgentRequest, as agent: SwarmAgent, _ group: AgentGroup) async throws {
    do {
      // The round that has started this turn may have seen the state before the last turn took effect.
      let state = try await client.member(agent.member).state
      guard pendingRequests(for: agent, group, in: state).contains(where: { $0.name == request.name }) else { return }
      schedule.recordPrompt(of: agent.name, at: .now)
      let reply = try await withTimeout(Self.timeout) { try await self.prompt(agent, group, with: request) }
      guard let reply else { throw APIError(.requestTimeout, "it has not answered in time") }
      try await complete(request, answer: reply.text, as: agent)
      if case .search = request { schedule.pause(request, of: agent.name, until: .now + group.searchInterval) }
    } catch {
      guard !Task.isCancelled else { return }
      let failureCount = schedule.recordFailure(of: request, by: agent.name, at: .now)
      let message = "\(request.name): \(APIError(wrapping: error).message)"
      problems.report(.agent(agent.name), APIError(.unavailable, message))
      guard request.mayBeDropped, failureCount >= Self.failuresMax else { return }
      logger.warning("gave up on a prompt", ["agent": .string(agent.name), "matter": .string(request.name)])
      try await complete(request, answer: "", as: agent)
    }
  }

  /// Records that the request has been dealt with. If the agent has cast no ballot with a tool, its answer is cast.
  private func complete(_ request: AgentRequest, answer: String, as agent: SwarmAgent) async throws {
    switch request {
    case .ballot(let role, let initiative):
      let current = try await client.member(agent.member).state.initiative(initiative.id)
      guard current.phase == initiative.phase, current.awaited.contains(agent.name) else { return }
      guard let verdict = Verdict(text: answer) else {
        throw APIError(.failedPrecondition, "its answer has no verdict: \(answer.suffix(Self.quotedLength))")
      }
      try await identities.cast(verdict.choice, as: role, agent, on: initiative.id, details: verdict.ballotDetails)
    case .message(let message):
      let fields: JSON = ["agent": .string(agent.name), "message": .count(message.id)]
      try await client.submit(.receive, fields, through: client.member(agent.member))
    case .discovery(_, let number):
      guard records.update({ $0.discoveriesShown[agent.name] = number }) else {
        throw APIError(.storageFull, problems[.files] ?? "")
      }
    case .task, .search: break
    }
  }

  /// Waits until the agent is free and has the group's current template, and then sends it the prompt.
  private func prompt(_ agent: SwarmAgent, _ group: AgentGroup, with request: AgentRequest) async throws -> Reply {
    try await activeTurns.begin(request, for: agent.name)
    defer { activeTurns.end(of: agent.name) }
    let name = AgentManifest.resourceName(agent.name, in: key.name)
    try await hostedAgents.waitUntilHosted(name, from: group.template)
    activeTurns.markPrompted(agent.name)
    let prompt = request.prompt(for: agent, instructions: group.fields.instructions, in: key.name)
    let response = try await Gateway.$approvedBy.withValue(key) {
      try await node.call(.post, "/v1/agents/\(name)/prompts", ["prompt": .string(prompt), "cancelOnClose": true])
    }
    return Reply(text: response["answer"].text, reportedOutcome: activeTurns[agent.name]?.reportedOutcome)
  }
}

extension TaskOutcome {
  /// Reads the last line of an agent's answer that begins with DONE or FAILED. Returns `nil` if no line does.
  init?(answer: String) {
    for (index, line) in answer.split(whereSeparator: \.isNewline).reversed().enumerated() {
      let (word, remainder) = line.splitAfterFirstWord()
      // Only the last line may use small letters. In earlier lines, "Failed" may begin an ordinary sentence.
      let keyword = index == 0 ? word.uppercased() : word
      guard keyword == "DONE" || keyword == "FAILED" else { continue }
      self = .finished(succeeded: keyword == "DONE", message: remainder)
      return
    }
    return nil
  }
}
