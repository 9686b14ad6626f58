import Async
import Gateway
import Governance
import JSON
import Logging
import Model
import SwarmSchema
import System

/// One swarm on this node. It puts the swarm's parts together, and runs the worker that gives them their work in rounds.
///
/// This actor and all actors among the parts share one serial queue. A round therefore calls them with
/// `assumeIsolated`, and nothing else runs between these calls.
package actor LocalSwarm {
  /// How long members need to find each other after a start.
  static let connectingTime = Duration.seconds(5)
  /// The time between rounds while the members are finding each other.
  private static let connectingRoundInterval = Duration.milliseconds(100)
  /// The time until the next round, after one that has changed something or has failed to.
  private static let followUpDelay = Duration.milliseconds(500)
  /// The time between rounds that nothing has asked for. Overrides, held calls and the pauses of agents end by the clock.
  private static let roundInterval = Duration.seconds(2)
  /// The time between rounds of an idle swarm. Members report when they stop being idle, so only notices grow old.
  private static let idleRoundInterval = Duration.seconds(60)

  package nonisolated let key: ResourceKey
  /// The number of members that the specification puts on this node.
  nonisolated let founderCount: Int
  package private(set) var startedAt = ContinuousClock.now

  // Routes and other services call these parts directly.
  nonisolated let records: RecordStore
  nonisolated let members: LocalMembers
  nonisolated let client: ConsensusClient
  nonisolated let preview: ChangePreview
  nonisolated let proposer: Proposer
  nonisolated let approvals: ApprovalGate
  nonisolated let heldCalls: HeldCalls
  nonisolated let hostedAgents: HostedAgents
  nonisolated let tools: AgentToolbox

  private let queue: QueueExecutor
  private let rounds: Rounds
  private let problems: Problems
  private let resource: SwarmResource
  private let node: NodeAccess
  private let overrides: Overrides
  private let overtakenChanges: OvertakenChanges
  private let loadReporter: LoadReporter
  private let taskRunner: TaskRunner
  private let validators: WorkloadValidators
  private let agentTurns: AgentTurns
  private let feedScout: FeedScout
  private let statusReport: StatusReport
  private let statusPublisher: StatusPublisher
  private var worker: Task<Void, Never>?

  package nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

  /// - Parameters:
  ///   - mayFound: whether the swarm may be founded if its folder is missing.
  ///   - changes: is incremented when a member starts, stops or executes a batch.
  init(_ stored: Typed<V1.Swarm>, folder: SwarmFolder, mayFound: Bool, changes: Monitor<Int>) {
    let logger = Logger("swarm").with("swarm", .init(stored.key))
    key = stored.key
    founderCount = stored.spec.localMembers.count

    queue = QueueExecutor("swarm")
    rounds = Rounds()
    problems = Problems(logger: logger)
    let jobs = Jobs(queue: queue, rounds: rounds, problems: problems)
    resource = SwarmResource(stored, rounds: rounds)
    node = NodeAccess(for: key)

    records = RecordStore(
      folder: folder, mayFound: mayFound, resource: resource, queue: queue, rounds: rounds, problems: problems)
    members = LocalMembers(
      resource: resource, records: records, jobs: jobs, rounds: rounds, problems: problems, changes: changes,
      logger: logger)
    client = ConsensusClient(swarm: key.name, members: members, changes: changes)
    loadReporter = LoadReporter(client: client, jobs: jobs)

    let warrants = Warrants(owner: key.owner, records: records, node: node)
    preview = ChangePreview(owner: key.owner, client: client, records: records, node: node)
    proposer = Proposer(
      resource: resource, client: client, records: records, node: node, warrants: warrants, preview: preview,
      queue: queue)
    approvals = ApprovalGate(key: key, client: client, records: records, node: node, proposer: proposer)
    overtakenChanges = OvertakenChanges(owner: key.owner, client: client, node: node, jobs: jobs)
    overrides = Overrides(stored.status.override, swarm: key.name, client: client, jobs: jobs, logger: logger)
    feedScout = FeedScout(
      resource: resource, client: client, records: records, proposer: proposer, jobs: jobs, rounds: rounds,
      problems: problems)

    let activeTurns = ActiveTurns()
    let identities = AgentIdentities(resource: resource, client: client, records: records)
    hostedAgents = HostedAgents(
      resource: resource, client: client, records: records, node: node, warrants: warrants, identities: identities,
      activeTurns: activeTurns, loadReporter: loadReporter, jobs: jobs, problems: problems)
    agentTurns = AgentTurns(
      key: key, client: client, records: records, node: node, identities: identities, activeTurns: activeTurns,
      hostedAgents: hostedAgents, jobs: jobs, problems: problems, logger: logger)
    tools = AgentToolbox(
      client: client, identities: identities, activeTurns: activeTurns, proposer: proposer, feedScout: feedScout,
      queue: queue)
    heldCalls = HeldCalls(
      resource: resource, client: client, identities: identities, proposer: proposer, jobs: jobs, rounds: rounds)

    taskRunner = TaskRunner(
      key: key, client: client, node: node, warrants: warrants, agentTurns: agentTurns, jobs: jobs, logger: logger)
    validators = WorkloadValidators(key: key, client: client, node: node, jobs: jobs, problems: problems)

    statusReport = StatusReport(key: key, client: client, records: records, overrides: overrides, problems: problems)
    statusPublisher = StatusPublisher(
      resource: resource, client: client, records: records, node: node, overrides: overrides, preview: preview,
      report: statusReport, problems: problems)
  }

  // MARK: Starting and stopping

  /// Starts the swarm unless it is running already.
  package func start(_ node: Node) async {
    guard !rounds.isStopped else { return }
    startWorkerAndMembers(node)
    await statusPublisher.recordFounding()
  }

  private func startWorkerAndMembers(_ node: Node) {
    if worker == nil {
      self.node.connect(to: node)
      startedAt = .now
      members.assumeIsolated { $0.startMissing() }
      // The task is detached, so that it inherits nothing from the request that happened to start it.
      worker = Task.detached { [self] in await rounds.run { await self.runRound() } }
      rounds.wake()
    }
    members.assumeIsolated { $0.resumeIfRequested() }
  }

  /// Stops the swarm permanently.
  package func stop() async {
    rounds.stop()
    await worker?.value
    await members.stopAll()
    records.releasePorts()
    node.disconnect()
  }

  /// Takes a version of the Swarm resource, if it is newer than the last one.
  package nonisolated func update(_ new: Typed<V1.Swarm>) { resource.update(new) }

  /// Waits for a limited time until the members have executed all that they answered for before they were started.
  ///
  /// After a crash, the members decide their last slot again once they hear each other. Until then, a change that a
  /// client has seen would seem to be missing.
  func waitUntilRecovered() async {
    let (height, lastStart) = await members.recoveryPoint
    let timeLeft = (lastStart ?? startedAt) + ConsensusClient.timeout - .now
    guard timeLeft > .zero, height > 0 else { return }
    // If no member runs, the request itself reports why.
    _ = try? await client.state(within: timeLeft) { $0.height >= height }
  }

  // MARK: Rounds

  /// Runs one round, and returns the time after which the next one is due even if nothing happens.
  private func runRound() async -> Duration? {
    rounds.clearFollowUp()
    let isConnecting = .now - startedAt < Self.connectingTime && resource.current.phase != "Ready"
    var deadlines = await reconcile()
    if !rounds.isStopped { await statusPublisher.publish(startedAt: startedAt) }
    if !isSuspended { deadlines.append(.now + regularInterval(isConnecting: isConnecting)) }
    var delays = deadlines.map { max(.zero, $0 - .now) }
    // A user may put missing files back.
    let isIncomplete = records.current == nil ? !isSuspended : !resource.wasFounded
    if rounds.needsFollowUp || isIncomplete { delays.append(Self.followUpDelay) }
    return delays.min()
  }

  /// Returns the time until the next round if nothing asks for one. It is shortest while the members connect, and
  /// longest while the swarm is idle.
  private func regularInterval(isConnecting: Bool) -> Duration {
    if isConnecting { return Self.connectingRoundInterval }
    let hasSettled = ContinuousClock.now - startedAt > Self.connectingTime + Self.roundInterval
    let waitsForClock =
      overrides.active != nil || heldCalls.assumeIsolated { $0.hasCalls } || agentTurns.assumeIsolated { $0.hasPauses }
    let isIdle = hasSettled && !waitsForClock && problems.isEmpty && members.areIdle
    return isIdle ? Self.idleRoundInterval : Self.roundInterval
  }

  /// Brings the members up to date with the swarm's state, and starts the jobs that this state calls for.
  ///
  /// - Returns: the times at which members are to be restarted, and sources to be read.
  private func reconcile() async -> [ContinuousClock.Instant] {
    await statusPublisher.recordFounding()
    await members.suspendIfRequested()
    let views = await members.views()
    guard !rounds.isStopped, !isSuspended else { return [] }
    if let newest = views.newest {
      records.noteVersion(newest.state.version)
      for view in views { await members.maintain(view, newest: newest) }
    }
    return startWork(given: views)
  }

  /// Starts missing members and all jobs in one step, and returns the times at which further work is due.
  private func startWork(given views: [MemberView]) -> [ContinuousClock.Instant] {
    let running = members.assumeIsolated { $0.finishMaintenance(of: views) }
    for member in running { startJobs(of: member) }
    if let newest = running.filter(\.canDecide).newest { startJobsOfNode(through: newest) }
    let readings = feedScout.assumeIsolated { $0.startDueReadings(given: views) }
    return readings + members.assumeIsolated { $0.restartDeadlines(given: views) }
  }

  /// Starts the work that the swarm has given to one member.
  private func startJobs(of member: MemberView) {
    taskRunner.startLeasedTasks(of: member)
    validators.start(on: member)
    agentTurns.assumeIsolated { $0.startTurns(on: member) }
    loadReporter.assumeIsolated { $0.startReportIfDue(through: member) }
  }

  /// Starts the work that the node does once for all its members.
  private func startJobsOfNode(through member: MemberView) {
    let state = member.state
    let localMembers = records.memberNames
    let undecided = state.open.filter { $0.isUndecided && localMembers.contains($0.member) }
    let isOverridden = overrides.active != nil
    heldCalls.assumeIsolated { $0.startWithdrawingAbandoned(among: undecided) }
    overtakenChanges.assumeIsolated { $0.startClosing(among: undecided, in: state, isOverridden: isOverridden) }
    overrides.startRecording(through: member)

    let agents = state.agents.filter { localMembers.contains($0.member) }
    agentTurns.assumeIsolated { $0.forgetAgents(besides: agents) }
    hostedAgents.assumeIsolated { $0.startReconciling(agents, in: state) }
  }

  // MARK: Overrides

  nonisolated func isOverridden(by account: String) -> Bool { overrides.active?.account.isExactly(account) == true }

  /// Begins an override, and returns once the status of the Swarm resource has been updated.
  func beginOverride(by account: String, reason: String, for time: Duration) async throws -> V1.SwarmOverride {
    let begun = try overrides.begin(by: account, reason: reason, for: time)
    await statusPublisher.publish(startedAt: startedAt)
    rounds.wake()
    return begun
  }

  /// Ends the active override, and returns once the status of the Swarm resource has been updated.
  func endOverride() async throws -> V1.SwarmOverride {
    let ended = try overrides.end()
    await statusPublisher.publish(startedAt: startedAt)
    rounds.wake()
    return ended
  }

  // MARK: The interface for other modules

  package nonisolated var folder: SwarmFolder { records.folder }

  /// Whether a user has stopped the swarm with `spec.stopped`.
  package nonisolated var isSuspended: Bool { resource.isSuspended }

  /// Returns the member that has executed the most slots.
  package func newest() async throws -> MemberView { try await client.newest() }

  /// Returns the state of the swarm as this node sees it.
  package func status(withGenesis: Bool = false) async throws -> JSON {
    try await statusReport.json(withGenesis: withGenesis)
  }

  /// Reads all sources of the stored Swarm now, records their new items, and proposes those whose score is high enough.
  package func scout() async throws -> [Reading] {
    if let stored = try await node.gateway().store.find(V1.Swarm.self, key) { resource.update(stored) }
    return await feedScout.readAll()
  }

  package func propose(_ text: String, by caller: Caller) async throws -> Initiative {
    try await proposer.propose(text, by: caller)
  }

  package func propose(discovery: JSON, task: String, by caller: Caller) async throws -> Initiative {
    try await feedScout.propose(discovery: discovery, task: task, by: caller)
  }
}
