import Async
import Consensus
import Governance
import Logging
import Model
import Net
import Replication
import Synchronization
import System

/// Starts, restarts and stops the replicas of the members that belong to this node.
///
/// While the swarm runs, only its worker calls the methods that stop replicas.
actor LocalMembers {
  /// The least time between two attempts to start a member.
  private static let restartDelay = Duration.seconds(5)
  /// The time between two offers of a new key.
  private static let keyOfferInterval = Duration.milliseconds(500)

  private let resource: SwarmResource
  private let records: RecordStore
  private let jobs: Jobs
  private let rounds: Rounds
  private let problems: Problems
  private let changes: Monitor<Int>
  private let logger: Logger
  private let verifier = Verifier()

  /// The running replicas, by the name of their member.
  private var hosts: [String: MemberHost] = [:] {
    didSet {
      sharedHosts.withLock { [hosts] in $0 = hosts }
      rounds.requestFollowUp()
      changes.update { $0 += 1 }
    }
  }
  /// A copy of `hosts` for metrics and for the replicas' threads, which cannot wait for the queue.
  private let sharedHosts = Mutex<[String: MemberHost]>([:])
  private var lastStartAttempts: [String: ContinuousClock.Instant] = [:]
  /// The names of the halted members that a user has asked to discard their logs.
  private var rejoinRequests: Set<String> = []
  /// Whether the worker has stopped a member, and has yet to start it again.
  private let isRestarting = Monitor(false)
  /// Whether the worker has stopped all members because of `spec.stopped`.
  private var hasSuspendedAll = false

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  /// - Parameter changes: is incremented when a member starts, stops or executes a batch.
  init(
    resource: SwarmResource, records: RecordStore, jobs: Jobs, rounds: Rounds, problems: Problems,
    changes: Monitor<Int>, logger: Logger
  ) {
    self.resource = resource
    self.records = records
    self.jobs = jobs
    self.rounds = rounds
    self.problems = problems
    self.changes = changes
    self.logger = logger
  }

  // MARK: Reading

  /// The running replicas, by the name of their member.
  nonisolated var runningHosts: [String: MemberHost] { sharedHosts.withLock { $0 } }

  nonisolated var areIdle: Bool { runningHosts.values.allSatisfy { $0.recentStatus?.isIdle == true } }

  /// The error for a request that finds no running member. It says why there is none.
  nonisolated var noMemberError: APIError {
    let swarm = resource.key.name
    if resource.isSuspended {
      return APIError(.unavailable, "swarm \(swarm) is stopped; start it with aether swarm start \(swarm)")
    }
    let defaultCause = records.current == nil ? "delete it, and join with a new token" : "all have been removed"
    let cause = problems.lines().first ?? defaultCause
    return APIError(.unavailable, "no member of swarm \(swarm) runs on this node; \(cause)")
  }

  /// The highest slot that a member may have answered for before it was started, and the time of the last such start.
  var recoveryPoint: (height: UInt64, lastStart: ContinuousClock.Instant?) {
    let height = hosts.values.map(\.earlierHeight).max() ?? 0
    let lastStart = hosts.keys.compactMap { lastStartAttempts[$0] }.max()
    return (height, lastStart)
  }

  /// Returns a view of each running member.
  func views() async -> [MemberView] {
    await waitUntilRestarted()
    guard !resource.isSuspended else { return [] }
    var views: [MemberView] = []
    for member in records.members {
      guard let host = hosts[member.name] else { continue }
      let (status, state) = await host.status(and: \.state)
      views.append(MemberView(name: member.name, host: host, status: status, state: state))
    }
    return views
  }

  /// Returns the replica that runs the member now. A job may hold a view from before a restart with a new key.
  func currentHost(of member: MemberView) async -> MemberHost {
    await waitUntilRestarted()
    return hosts[member.name] ?? member.host
  }

  /// Waits while a member restarts, because it would seem to have been removed.
  private func waitUntilRestarted() async {
    while isRestarting.value, !Task.isCancelled { try? await isRestarting.wait { !$0 } }
  }

  // MARK: Starting and stopping

  /// Starts the members that do not run, except those whose last attempt was too recent.
  func startMissing() {
    records.loadIfNeeded()
    guard let record = records.current, !resource.isSuspended else { return }
    hasSuspendedAll = false
    for member in record.members where hosts[member.name] == nil && mayRestart(member.name) {
      lastStartAttempts[member.name] = .now
      problems.attempt(.member(member.name)) { hosts[member.name] = try startHost(of: member, in: record) }
    }
  }

  /// Stops all members if a user has stopped the swarm.
  func suspendIfRequested() async {
    guard resource.isSuspended, !hasSuspendedAll else { return }
    await stopAll()
    hasSuspendedAll = true
  }

  /// Starts the members if a user has started the swarm again.
  func resumeIfRequested() {
    guard hasSuspendedAll, !resource.isSuspended else { return }
    startMissing()
    rounds.wake()
  }

  /// Stops all members, and the jobs that use them.
  func stopAll() async {
    jobs.cancelAll()
    let hasRemoteMembers = records.current?.hasRemoteMembers ?? false
    for name in hosts.keys { await hosts.removeValue(forKey: name)?.stop(abdicates: hasRemoteMembers) }
    await jobs.waitForAll()
    lastStartAttempts = [:]
  }

  /// Creates and starts the member that a token invites.
  func join(_ token: JoinToken, listen: SocketAddress) throws {
    guard !rounds.isStopped else { throw APIError(.unavailable, "swarm \(resource.key.name) has been stopped") }
    try records.join(token, listen: listen)
    startMissing()
    rounds.wake()
  }

  /// Has a halted member discard its log in the next round. It then fetches the state from the others.
  func rejoin(_ member: MemberView) throws {
    guard case .halted = member.status.mode else {
      throw APIError(.failedPrecondition, "\(member.name) is \(member.status.mode.name); only a halted member rejoins")
    }
    rejoinRequests.insert(member.name)
    rounds.wake()
  }

  private func mayRestart(_ name: String) -> Bool {
    guard let lastAttempt = lastStartAttempts[name] else { return true }
    return .now - lastAttempt > Self.restartDelay
  }

  /// Creates the member's folder if it is missing, and starts its replica.
  private func startHost(of member: SwarmRecord.Member, in record: SwarmRecord) throws -> MemberHost {
    let genesis = record.genesis
    var setup = ReplicaSetup(
      id: member.id, cluster: genesis.id, genesis: genesis.configuration, folder: records.folder.folder(of: member),
      listen: member.listen, keys: member.keys)
    setup.parameters = genesis.parameters
    setup.hints = record.seats.flatMap(\.contacts)
    // Another service may have the port of a member that is down.
    setup.mayDial = { [weak self] id in self?.isLocalAndDown(id) != true }
    setup.logger = logger.with("member", .string(member.name))

    try Files.makeDirectories(setup.folder, mode: 0o700)
    let firstState = SwarmState(genesis.charter, in: verifier.cluster(genesis.id), version: genesis.version)
    return try MemberHost(
      setup, verifier: verifier, application: SwarmApplication(firstState),
      contacts: { $0.state.charter.seats.flatMap(\.contacts) }, idleTime: { $0.state.idleTime },
      onExecuted: { [rounds, changes, detector = WorkDetector()] application in
        if detector.needsRound(after: application.state) { rounds.wake() }
        changes.update { $0 += 1 }
      }, onModeChange: rounds.wake)
  }

  private nonisolated func isLocalAndDown(_ id: Consensus.ID) -> Bool {
    records.members.contains { $0.id == id && runningHosts[$0.name] == nil }
  }

  // MARK: Maintenance

  /// Removes a departed member, restarts a halted one, or takes the next step in a change of its key.
  ///
  /// The caller must follow this with ``finishMaintenance(of:)``, which starts the members that were stopped.
  func maintain(_ view: MemberView, newest: MemberView) async {
    let members = records.members
    guard let index = members.firstIndex(where: { $0.name == view.name }) else { return }
    let member = members[index]
    let logFolder = records.folder.folder(of: member)
    let hasDeparted = newest.state.departed.contains(member.id) && newest.status.configuration.member(member.id) == nil
    if hasDeparted {
      await stopForRestart(view.name)
      guard records.update({ $0.members.remove(at: index) }) else { return }
      problems.attempt(.files) { try Files.removeTree(logFolder) }
    } else if rejoinRequests.remove(view.name) != nil {
      await stopForRestart(view.name)
      problems.attempt(.files) { try LogFile.discard(in: logFolder) }
    } else if view.hasStorageFailed {
      problems.report(.member(view.name), APIError(.storageFull, view.status.failure ?? ""))
      if mayRestart(view.name) { await stopForRestart(view.name) }
    } else {
      // A replica reads its keys only when it starts.
      switch KeyChangeStep(for: member, seenIn: view) {
      case .createKey:
        if records.update({ $0.members[index].keys.append(try SigningKey()) }) { await stopForRestart(view.name) }
      case .offerKey:
        offerKey(of: view)
      case .dropFormerKey:
        if records.update({ $0.members[index].keys.removeFirst() }) { await stopForRestart(view.name) }
      case nil:
        break
      }
    }
  }

  /// Records the swarm's current seats, and starts the members that do not run.
  ///
  /// - Returns: the views of those members that have not been stopped since the views were taken.
  func finishMaintenance(of views: [MemberView]) -> [MemberView] {
    if let newest = views.newest { recordSeats(seenBy: newest) }
    startMissing()
    isRestarting.update { $0 = false }
    return views.filter { hosts[$0.name] === $0.host }
  }

  /// Returns when the members that have failed or do not run may be started again.
  func restartDeadlines(given views: [MemberView]) -> [ContinuousClock.Instant] {
    let failed = views.filter(\.hasStorageFailed).map(\.name)
    let missing = records.memberNames.filter { hosts[$0] == nil }
    return (failed + missing).compactMap { lastStartAttempts[$0]?.advanced(by: Self.restartDelay) }
  }

  private func recordSeats(seenBy member: MemberView) {
    let seats = member.state.charter.seats
    guard seats.map(\.json) != records.current?.seats.map(\.json) else { return }
    if member.status.mode == .normal {
      records.update { $0.seats = seats }
    } else {
      rounds.requestFollowUp()
    }
  }

  private func offerKey(of member: MemberView) {
    jobs.start(.keyChange(member: member.name)) {
      member.host.offerKey()
      try await Task.sleep(for: Self.keyOfferInterval)
    }
  }

  private func stopForRestart(_ name: String) async {
    lastStartAttempts[name] = nil
    isRestarting.update { $0 = true }
    await hosts.removeValue(forKey: name)?.stop(abdicates: true)
  }
}

/// The steps by which a member replaces its signing key, in their order.
private enum KeyChangeStep {
  /// The swarm waits for a new key, and the member has none yet.
  case createKey
  /// The member has the new key, and the swarm has yet to accept it.
  case offerKey
  /// The epoch with the new key has begun.
  case dropFormerKey

  /// Returns `nil` if there is nothing to do at present.
  init?(for member: SwarmRecord.Member, seenIn view: MemberView) {
    assert(!member.keys.isEmpty, "a member has at least one key")
    let hasNewKey = member.keys.count > 1
    let seat = view.state.charter.seats.first { $0.id == member.id }
    if hasNewKey, view.status.configuration.member(member.id)?.key == member.keys[1].key {
      self = .dropFormerKey
    } else if let seat, seat.awaitsKey, seat.key == member.keys[0].key {
      self = hasNewKey ? .offerKey : .createKey
    } else {
      return nil
    }
  }
}

extension Seat {
  fileprivate var contacts: [Contact] { keys.map { Contact(id: id, key: $0, address: address) } }
}
