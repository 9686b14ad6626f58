import AgentsSchema
import Async
import Model
import Node
import NodeAPI

/// The inputs of one start step, as they were when it began. A later change leads to another step.
struct SandboxStart {
  let spec: AgentSpec
  let dependencies: DependencyStatus
  let presence: ObservedState.Presence
  /// Whether the runtime's process was running on this node before the step.
  var wasRunning = false
}

/// Creates, starts, hibernates and stops an agent's sandbox. Its caller ensures that one step runs at a time.
struct SandboxController {
  private let context: AgentContext
  private let declaration: Declaration
  private let recordFile: RecordFile
  private let location: SandboxLocation
  private let tracker: StateTracker
  private let connection: RuntimeConnection
  private let pod: PodSandbox

  init(
    _ context: AgentContext, _ declaration: Declaration, _ recordFile: RecordFile, _ location: SandboxLocation,
    _ tracker: StateTracker, _ connection: RuntimeConnection
  ) {
    self.context = context
    self.declaration = declaration
    self.recordFile = recordFile
    self.location = location
    self.tracker = tracker
    self.connection = connection
    pod = PodSandbox(context, declaration, recordFile, location)
  }

  private var journal: Journal { context.journal }

  // MARK: Finding and creating

  /// Loads the record that an earlier daemon has left. A failure is kept in the record file.
  func loadRecord() {
    do {
      try pod.takeOver()
      try recordFile.load(for: declaration)
    } catch { recordFile.markUnreadable(error) }
  }

  /// Asks the host about the sandbox, and brings the observed state in line with the answer.
  func refresh(isolation: isolated (any Actor)? = #isolation) async {
    guard recordFile.record.sandbox != nil, !recordFile.isClosed else { return }
    if recordFile.record.isMachine { await setTitles() }
    if tracker.observed.presence == .ready, let loss = await connection.link.loss(on: location.host) {
      await connection.close(.restart)
      tracker.apply(.configurationInvalidated)
      tracker.fail(loss, against: declaration.desired)
    }
    switch await location.host.state(location.sandboxID) {
    case .up: tracker.apply(.sandboxIsUp)
    case let state:
      await connection.close(.restart)
      // A cell that has been lost still holds its volumes. A hibernated machine has suspended them.
      if state != .hibernated { context.fleet.volumes.release(location.sandboxID) }
      tracker.apply(state == .hibernated ? .sandboxIsHibernated : .sandboxIsStopped)
    }
  }

  /// Gives the agent's machine and its checkpoints the names by which `aether doctor` refers to them.
  private func setTitles(isolation: isolated (any Actor)? = #isolation) async {
    let machines = context.fleet.machines
    let title = declaration.spec.fields.e2bTemplate.map { "template \($0.name)" } ?? "agent \(context.key.name)"
    await machines.setTitle(title, of: location.sandboxID)
    for checkpoint in recordFile.record.checkpoints {
      await machines.setTitle("checkpoint \(checkpoint.name) of \(title)", of: checkpoint.id)
    }
  }

  /// Creates the sandbox, or only the record for a pod, without starting it.
  func create(isolation: isolated (any Actor)? = #isolation) async throws {
    try recordFile.requireReadable()
    if let host = location.remoteHost { return try await pod.create(on: host) }
    let spec = declaration.spec
    let fleet = context.fleet
    let factory = SandboxFactory(fleet: fleet, owner: context.key.owner, spec: spec, journal: journal)
    let (sandbox, lineage) = try await factory.make()
    do {
      try recordFile.save {
        $0.sandbox = sandbox
        $0.lineage = lineage
        $0.lineage?.sourceUsedBy = []
        $0.usedBy = Set($0.usedBy + lineage.sourceUsedBy).sorted()
        $0.restartedAt = spec.desired.restartedAt
      }
    } catch {
      let host: any SandboxHost = lineage.isMachine ? fleet.machines : fleet.cells
      try await host.remove(sandbox.id)
      throw error
    }
    if let from = spec.fields.from {
      journal.add("forked from \(from.agent)")
    } else {
      journal.add("created in a \(lineage.isMachine ? "machine" : "cell")")
    }
    if !lineage.reason.isEmpty { journal.add(AgentFleet.fallbackNotice(lineage.reason), level: "warn") }
  }

  // MARK: Starting

  /// Boots a stopped sandbox or wakes a hibernated one, and makes its runtime ready. A sandbox that is up already gets
  /// the current configuration.
  func start(_ callbacks: RuntimeConnection.Callbacks, isolation: isolated (any Actor)? = #isolation) async throws {
    try location.checkPlacement()
    let observed = tracker.observed
    var start = SandboxStart(spec: declaration.spec, dependencies: observed.dependencies, presence: observed.presence)
    if start.presence == .stopped {
      try await prepareBoot(start.spec)
    } else if observed.boot != start.spec.desired.boot {
      // The specification has changed since this step was chosen. The next step stops the sandbox.
      return
    }
    if !location.isRemote, case .up(main: .running)? = await location.localHost.state(location.sandboxID) {
      start.wasRunning = true
    }
    // A cell that is recreated has another network, so nothing that is open can be kept.
    if start.presence != .ready { await connection.close(.restart) }

    if let host = location.remoteHost {
      try await pod.start(on: host)
    } else if let loss = try await startLocally(start) {
      reportRecovery(from: loss)
      tracker.apply(.memoryLost)
      return try await self.start(callbacks)
    }
    tracker.apply(.sandboxIsUp)

    try await connection.openProxy(callbacks)
    let earlierSeq = recordFile.record.recordSeq
    defer {
      if location.isRemote, recordFile.record.recordSeq < earlierSeq {
        journal.add(PodSandbox.volumeLoss, level: "error")
      }
    }
    try await connection.makeReady(start, callbacks)
    switch start.presence {
    case .ready: journal.add("configured")
    case .asleep: journal.add("woke")
    case .absent, .stopped, .started: journal.add("started")
    }
  }

  /// Records what the sandbox will boot with, and grows its disk if the specification asks for more.
  private func prepareBoot(_ spec: AgentSpec, isolation: isolated (any Actor)? = #isolation) async throws {
    if tracker.observed.boot != spec.desired.boot || tracker.observed.restartedAt != spec.desired.restartedAt {
      try recordFile.save {
        $0.sandbox?.boot = spec.desired.boot
        $0.restartedAt = spec.desired.restartedAt
      }
    }
    if tracker.observed.diskBytes < spec.diskBytes { try await growDisk(to: spec.diskBytes) }
  }

  private func growDisk(to bytes: Int64, isolation: isolated (any Actor)? = #isolation) async throws {
    do {
      // A sandbox whose files are missing must not be replaced by an empty one.
      if !location.isRemote, await location.localHost.state(location.sandboxID) != nil {
        try await location.localHost.create(location.sandboxID, owner: context.key.owner, image: nil, diskBytes: bytes)
      }
      journal.add("its disk grows to \(bytes >> 20)Mi")
    } catch {
      // The agent starts anyway, so that its files stay within reach.
      reportRecovery(from: "its disk keeps its size: \(error.reason)")
    }
    try recordFile.save { $0.sandbox?.diskBytes = bytes }
  }

  /// Starts a machine or a cell.
  ///
  /// - Returns: `nil` if it runs, or the reason why a hibernated sandbox has lost its memory and must boot instead.
  private func startLocally(_ start: SandboxStart, isolation: isolated (any Actor)? = #isolation) async throws
    -> String?
  {
    do {
      try await location.localHost.start(location.sandboxID, start.spec.size, main: RuntimeLink.main, supplies(start))
      return nil
    } catch {
      guard start.presence == .asleep, !Task.isCancelled,
        case .stopped(let loss?) = await location.localHost.state(location.sandboxID)
      else { throw error }
      return loss
    }
  }

  /// Collects the volumes, files and network of the sandbox. One that was running keeps the files of a secret that has
  /// been deleted, and still gets the changes of its network.
  private func supplies(_ start: SandboxStart, isolation: isolated (any Actor)? = #isolation) async throws
    -> Sandbox.Supplies
  {
    let key = context.key
    var supplies = Sandbox.Supplies()
    supplies.user = VolumeUser(key)
    supplies.volumes = start.spec.dependencies.volumes
    for mount in start.spec.dependencies.files {
      do {
        supplies.files += try await ValueSupply(context.fleet.secrets).files([mount], owner: key.owner)
      } catch {
        guard start.wasRunning else { throw error }
        journal.add("keeps its mounted files: \(error.message)", level: "warn")
      }
    }
    supplies.network = start.spec.network?.network(of: key)
    supplies.network?.labels = start.dependencies.labels
    if start.spec.fields.identity == true { supplies.identity = (key: key, uid: context.uid) }
    return supplies
  }

  /// Shows a problem in the agent's status and log. Clients that wait for the agent get no error.
  private func reportRecovery(from problem: String) {
    journal.add(problem, level: "warn")
    tracker.apply(.recovered(from: problem))
  }

  // MARK: Stopping

  func hibernate(isolation: isolated (any Actor)? = #isolation) async throws {
    await connection.close(.hibernated)
    try await location.host.hibernate(location.sandboxID)
    journal.add("hibernated")
    if recordFile.record.isMachine, !location.isRemote, await location.host.state(location.sandboxID) != .hibernated {
      reportRecovery(from: "its processes have ended, because its machine could not keep its memory with a volume")
    }
  }

  /// Closes the connection to the runtime, stops the sandbox, and writes `message` into the agent's log.
  ///
  /// - Parameter end: The reason that connected clients are given.
  func stop(_ end: StreamEnd, logging message: String, isolation: isolated (any Actor)? = #isolation) async throws {
    await connection.close(end)
    try await location.host.stop(location.sandboxID)
    journal.add(message)
  }

  func kill(isolation: isolated (any Actor)? = #isolation) async {
    await connection.close(.restart)
    await location.host.kill(location.sandboxID)
  }
}
