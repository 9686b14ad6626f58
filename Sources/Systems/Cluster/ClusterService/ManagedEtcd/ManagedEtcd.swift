import Async
import ClusterSchema
import Dialer
import Etcd
import EtcdStore
import Logging
import Model
import Net
import Store
import Synchronization
import System

/// Starts and supervises the etcd member of a control plane (docs/internals/cluster.md). It runs before the store is
/// opened, and so depends on no service.
public actor ManagedEtcd {
  /// How long a daemon waits for its member before it goes on, to learn whether it has been removed.
  private static let firstAnswerTime = Duration.seconds(3)
  /// How long a member that needs no other one may take to start.
  static let startTime = Duration.seconds(60)
  private static let checkInterval = Duration.milliseconds(500)
  /// After a process has run this long, the failure of the previous one no longer explains an outage.
  private static let settleTime = Duration.seconds(20)
  /// On a full disk, a starting member may use this much of the daemon's reserve, for this long.
  private static let borrowedBytes: Int64 = 8 << 20
  private static let borrowTime = Duration.seconds(15)
  /// The daemon needs the rest of the reserve itself.
  private static let reserveLevelMin = 0.4
  private static let lastFailure = Mutex<String?>(nil)

  /// Why the member of this daemon has recently ended, or cannot start.
  static var failure: String? { lastFailure.withLock { $0 } }

  let state: String
  let folder: EtcdFolder
  let client: EtcdClient
  let logger = Logger("etcd")
  var record: EtcdRecord
  private(set) var process: EtcdProcess?
  private var tasks: [Task<Void, Never>] = []
  private var isStopped = false

  private nonisolated let executor = QueueExecutor("aether.etcd")
  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  private init(_ record: EtcdRecord, state: String) throws {
    self.record = record
    self.state = state
    folder = EtcdFolder(state: state)
    client = try EtcdClient(Self.settings(of: record, state: state).client)
  }

  /// Returns how the daemon with this state reaches its member, or `nil` if it runs none.
  public static func settings(state: String) throws(APIError) -> EtcdSettings? {
    try EtcdRecord.read(in: state).map { settings(of: $0, state: state) }
  }

  private static func settings(of record: EtcdRecord, state: String) -> EtcdSettings {
    let folder = EtcdFolder(state: state)
    var client = EtcdConfiguration(endpoints: ["https://\(record.clientAddress)"])
    client.ca = folder.trusted
    client.certificate = folder.identity
    client.key = folder.identity
    return EtcdSettings(client)
  }

  /// Starts the member or adopts the running one, and keeps it running from now on.
  ///
  /// - Returns: `nil` if the daemon with this state runs no etcd.
  public static func start(state: String) async throws -> ManagedEtcd? {
    guard let record = try EtcdRecord.read(in: state) else { return nil }
    if try SavedNode.read(in: state)?.isRemoved == true { throw Removal.refusal(of: record.name) }
    for address in [record.listen, record.clientAddress] {
      ReservedPorts.reserve(address, isUDP: false, for: "etcd, after cluster.listen")
    }
    let authority = try await LinkAuthority(in: state)
    try await Thread.attempt(name: "cluster") {
      try EtcdFolder(state: state).updateCredentials(of: record, from: authority)
    }
    let etcd = try ManagedEtcd(record, state: state)
    try await etcd.begin()
    return etcd
  }

  /// Removes the store that a control plane had as a standalone host, if it is empty. Otherwise every start would open
  /// it to look for a restored one, which needs room on the disk.
  public static func removeEmptyStore(state: String) async throws {
    // A founding member moves even an empty store into etcd.
    guard let record = try EtcdRecord.read(in: state), record.phase != .founding else { return }
    let location = StoreLocation(state: state, etcd: settings(of: record, state: state))
    guard try await !location.ownHasResources() else { return }
    // A mount point cannot be removed, and does no harm.
    try? Files.removeTree(location.own)
  }

  /// Stops the member for as long as this daemon runs.
  public func stop() {
    isStopped = true
    for task in tasks { task.cancel() }
    process?.stop()
  }

  /// Stops the member that an earlier daemon has left running. It blocks.
  static func stopProcess(state: String) throws(SystemError) {
    try EtcdProcess.find(in: EtcdFolder(state: state))?.stop()
  }

  /// Stops the member permanently, after its resources have been moved elsewhere. It blocks.
  public static func retire(state: String) throws {
    try EtcdRecord.remove(in: state)
    try stopProcess(state: state)
  }

  // MARK: Starting

  private func begin() async throws {
    process = try EtcdProcess.find(in: folder)
    if record.phase == .member || record.phase == .recovering, Files.isDirectory(location.own) {
      try await prepareRestore()
    }
    switch record.phase {
    case .founding: try await found()
    case .recovering: try await recover()
    case .joining, .member:
      await startIfEnded()
      _ = await answers(within: Self.firstAnswerTime)
      if process?.isRunning != true, folder.wasRemoved { await leaveCluster() }
    }
    tasks = [Task { await self.supervise() }, Task { await self.maintain() }]
  }

  private var location: StoreLocation { StoreLocation(state: state, etcd: Self.settings(of: record, state: state)) }

  /// Lets a store that `aetherd restore` has written become the contents of a new etcd cluster.
  private func prepareRestore() async throws {
    let restored = try ResourceStore(path: location.own)
    defer { restored.close() }
    // A restored store has at least the Node of this control plane.
    guard try await !restored.contents(limit: 1).resources.isEmpty else { return }
    let planes = try await ControlPlanes.all(in: restored)
    if let running = await ControlPlanes.firstRunning(among: planes, except: record.name) {
      throw APIError(
        .failedPrecondition,
        "this control plane was restored, but \(running) of its cluster is still running. Join this host to that "
          + "cluster with an empty state directory, or stop \(running) first")
    }
    process?.stop()
    try folder.setDataAside()
    try save { record in
      record.phase = .founding
      record.hasLostPlanes = true
    }
  }

  /// Creates a cluster with this member alone, and moves the resources into it. It starts over after an interruption.
  private func found() async throws {
    if Files.isDirectory(location.own) {
      do {
        process?.stop()
        try Files.removeTree(folder.data)
        try Files.removeTree(location.cache)
        try await restart(as: .founding)
        try await location.migrateToEtcd { @Sendable message in Logger("etcd").info("\(message)") }
      } catch {
        guard !record.hasLostPlanes, Files.isDirectory(location.own) else { throw error }
        // The host has worked without etcd so far, and goes on like that.
        logger.error("cannot move the resources into etcd", ["error": .init(error)])
        try Self.retire(state: state)
        try Files.removeTree(location.cache)
        restartDaemon("without etcd")
      }
    }
    try save { $0.phase = .member }
    await startIfEnded()
  }

  private func recover() async throws {
    try await restart(as: .recovering)
    try save { $0.phase = .member }
    logger.warning("etcd continues with this control plane as its only member")
  }

  /// Replaces the process, and returns when the new one answers.
  func restart(as phase: EtcdRecord.Phase) async throws {
    guard !isStopped else { throw CancellationError() }
    process?.stop()
    process = try EtcdProcess.start(record, as: phase, in: folder)
    guard await answers(within: Self.startTime) else {
      throw APIError(.unavailable, "etcd has not started: \(folder.lastProblem)")
    }
  }

  /// Returns whether the member reads with a quorum before the time is over or its process has ended.
  func answers(within time: Duration) async -> Bool {
    let deadline = ContinuousClock.now + time
    while process?.isRunning == true, ContinuousClock.now < deadline, !Task.isCancelled {
      if await client.hasQuorum(within: .seconds(1)) { return true }
      // A refusal comes at once.
      try? await Task.sleep(for: .milliseconds(50))
    }
    return false
  }

  /// Applies a change to the record in memory and on the disk. Other parts of the daemon change only the latter.
  func save(_ change: (inout EtcdRecord) -> Void) throws {
    try EtcdRecord.update(in: state, change)
    change(&record)
  }

  // MARK: Supervising

  private func supervise() async {
    var backoff = Backoff(first: Self.checkInterval, last: .seconds(10))
    var pause = Self.checkInterval
    var runningSince = ContinuousClock.now
    while (try? await Task.sleep(for: pause)) != nil {
      if process?.isRunning == true {
        backoff.reset()
        if runningSince + Self.settleTime < .now { Self.lastFailure.withLock { $0 = nil } }
      } else {
        await startIfEnded()
        runningSince = .now
      }
      pause = backoff.next()
    }
  }

  /// Starts the member unless it runs. A failure is only logged, since the daemon can serve from its cache.
  private func startIfEnded() async {
    guard !isStopped, process?.isRunning != true else { return }
    if folder.wasRemoved { await leaveCluster() }
    if process.take() != nil {
      let cause = folder.lastProblem
      noteFailure(cause)
      logger.error("etcd has ended; starting it again", ["cause": .string(cause)])
    }
    // etcd ends when its database cannot grow. Without it, nothing could be deleted to make room.
    let needsReserve = DiskSpace(at: state)?.isFull == true && DiskReserve.level > Self.reserveLevelMin
    let giveBack = needsReserve ? DiskReserve.borrow(Self.borrowedBytes) : nil
    defer { giveBack?() }
    do {
      process = try EtcdProcess.start(record, as: record.phase, in: folder)
      if needsReserve { _ = await answers(within: Self.borrowTime) }
    } catch {
      noteFailure((error as? APIError)?.message ?? "\(error)")
      logger.error("cannot start etcd", ["error": .init(error)])
    }
  }

  private func noteFailure(_ cause: String) {
    // On a full disk, etcd cannot even log why it ends.
    let failure = DiskSpace(at: state)?.isFull == true ? "the disk of \(state) is full" : cause
    Self.lastFailure.withLock { $0 = failure }
  }

  /// Ends this daemon after the other members have removed this one. Its next start says what to do.
  private func leaveCluster() async {
    do {
      var node = try SavedNode.read(in: state)
      node?.isRemoved = true
      try await node?.write(in: state)
      OverlayNode.removeTunnel(state: state)
      restartDaemon("since this control plane was removed")
    } catch {
      logger.error("cannot record that this control plane was removed", ["error": .init(error)])
    }
  }
}

extension EtcdClient {
  /// Returns whether a linearizable read succeeds in that time.
  func hasQuorum(within time: Duration) async -> Bool {
    (try? await range(.key(Array("health".utf8)), by: MonotonicInstant.now + time)) != nil
  }
}
