import Artifacts
import CommonSchema
import Control
import DeviceModel
import DevicesSchema
import JSON
import Logging
import Model
import Store
import Telemetry

/// Follows the store and the devices, lets the cores decide, stores what they have decided, and then has it carried out.
actor RolloutRunner {
  /// Between two rounds, so that each writes many changes at once.
  private static let pause = Duration.milliseconds(50)
  private static let retryDelay = Duration.seconds(2)
  /// A file that no firmware names may belong to a change that waits for approval.
  private static let unusedSeconds: Int64 = 86_400

  nonisolated let courier: Courier
  private let store: ResourceStore
  private let records: Records
  private let links: any DeviceLinks
  private let targets: Targets
  private let artifacts: ArtifactStore
  private let inbox: Inbox
  private let logger = Logger("rollouts")
  private var approvals = ApprovalPolicy()
  private var revision: Int64 = 0
  private var owners: [ExactString: Holdings] = [:]
  private var queues: [ExactString: RolloutQueue] = [:]
  /// Owners that need a round, and when the others do.
  private var changed: Set<ExactString> = []
  private var wakeAt: [ExactString: Timestamp] = [:]
  /// By the uid of a rollout.
  private var storedHeads: [String: RolloutCore.Head] = [:]
  private var blockers: [String: String] = [:]
  /// Uids of firmware whose file is being read.
  private var inspected: Set<String> = []

  init(
    store: ResourceStore, links: any DeviceLinks, targets: Targets, artifacts: ArtifactStore, inbox: Inbox,
    metrics: MetricsRegistry
  ) {
    (self.store, self.links, self.targets, self.artifacts, self.inbox) = (store, links, targets, artifacts, inbox)
    records = Records(store: store)
    courier = Courier(links: links, targets: targets, images: Images(artifacts), inbox: inbox, metrics: metrics)
  }

  func members(of rollout: Resource) -> [Member] {
    queues[ExactString(rollout.metadata.owner)]?.cores.first { $0.id == rollout.metadata.uid }?.members ?? []
  }

  /// Continues the rollouts of an earlier daemon.
  func load(_ approvals: ApprovalPolicy) async throws {
    self.approvals = approvals
    try await list()
    var (heads, pages) = (try await records.all(.head), try await records.all(.page))
    for (owner, holdings) in owners {
      let cores = holdings.rollouts.values.compactMap { rollout -> RolloutCore? in
        guard let head = heads[rollout.metadata.uid], let spec = try? RolloutSpec(rollout.spec) else { return nil }
        return RolloutCore(
          id: rollout.metadata.uid, spec, approval: approval(of: rollout), head: head, pages: pages, at: .now())
      }
      queues[owner] = RolloutQueue(cores: cores.sorted { $0.head.startedAt < $1.head.startedAt })
      for core in cores {
        heads[core.id] = nil
        for name in core.pageNames { pages[name] = nil }
      }
      // Records that cannot be decoded are kept for as long as their rollout exists.
      for uid in holdings.rollouts.values.map(\.metadata.uid) where heads[uid] != nil {
        logger.error("the records of a rollout cannot be read; they are kept", ["uid": .string(uid)])
        heads[uid] = nil
        pages = pages.filter { !$0.key.hasPrefix(uid + "/") }
      }
    }
    // Left by a start or a removal that was interrupted.
    for name in heads.keys { try await records.remove(.head, name) }
    for name in pages.keys { try await records.remove(.page, name) }
  }

  /// Until the task is cancelled.
  func run() async {
    async let following: Void = follow()
    async let sweeping: Void = sweep()
    await inbox.rounds.run(pause: Self.pause) { _ in
      let news = inbox.take()
      for device in news.devices where queues[ExactString(device.owner)]?.cores.isEmpty == false {
        queues[ExactString(device.owner)]?.touch(device.name)
        changed.insert(ExactString(device.owner))
      }
      for (owner, order, outcome) in news.outcomes {
        queues[ExactString(owner)]?.finished(order, outcome, at: .now())
        changed.insert(ExactString(owner))
      }
      for (owner, time) in wakeAt where time <= .now() { changed.insert(owner) }
      for owner in exchange(&changed, with: []) {
        do { wakeAt[owner] = try await round(of: owner) } catch {
          logger.error("cannot advance rollouts", ["error": .init(error)])
          wakeAt[owner] = .now() + Self.retryDelay
        }
      }
      return wakeAt.values.min()?.timeToSleep
    }
    courier.stop()
    _ = await (following, sweeping)
  }

  // MARK: The store

  private func list() async throws(StoreError) {
    revision = store.revision
    var all: [Resource] = []
    for kind in [V1.Device.kind, V1.Firmware.kind, V1.Rollout.kind] { all += try await store.all(kind: kind) }
    let present = Set(all.map(\.key))
    for resource in owners.values.flatMap(\.all) where !present.contains(resource.key) { note(resource, isGone: true) }
    for resource in all { note(resource, isGone: false) }
  }

  private func follow() async {
    await store.follow(listedAt: revision, logger: logger) {
      try await list()
    } take: { changes in
      for change in changes {
        note(change.resource, isGone: change.type == .deleted)
        if change.type == .deleted, change.resource.kind == V1.Device.kind { await targets.forget(change.resource) }
      }
    }
  }

  private func note(_ resource: Resource, isGone: Bool) {
    guard [V1.Device.kind, V1.Firmware.kind, V1.Rollout.kind].contains(resource.kind) else { return }
    let owner = ExactString(resource.metadata.owner)
    guard owners[owner, default: Holdings(owner: resource.metadata.owner)].note(resource, isGone: isGone) else {
      return
    }
    if resource.kind == V1.Device.kind { return inbox.touch(resource.key) }
    changed.insert(owner)
    inbox.rounds.wake()
  }

  private func sweep() async {
    repeat {
      let used = owners.values.flatMap(\.allFirmwares).map { ($0.metadata.owner, FirmwareKind.digest(of: $0)) }
      await artifacts.removeUnused(for: Self.unusedSeconds, except: used)
    } while (try? await Task.sleep(for: .seconds(3600))) != nil
  }

  private func write(_ status: JSON, to resource: Resource) async throws(StoreError) {
    guard status != resource.status else { return }
    do {
      note(try await store.updateStatus(resource.key, uid: resource.metadata.uid, status: status), isGone: false)
    } catch {
      switch error {
      case .notFound, .replaced: break
      default: throw error
      }
    }
  }

  private func finalize(_ resource: Resource) async throws(StoreError) {
    guard try await store.find(resource.key)?.metadata.uid == resource.metadata.uid else { return }
    try await store.removeFinalizer(resource.key, KindDefinition.nodeFinalizer, uid: resource.metadata.uid)
  }

  private func approval(of rollout: Resource) -> String? {
    approvals.approval(of: rollout.key) ?? rollout.metadata.approval
  }

  // MARK: Rounds

  private func round(of owner: ExactString) async throws -> Timestamp? {
    guard let name = owners[owner]?.owner else { return nil }
    if queues[owner] == nil { queues[owner] = RolloutQueue() }
    let rollouts = (owners[owner]?.rollouts.values).map(Array.init) ?? []
    let ids = Set(rollouts.filter { !$0.isDeleting }.map(\.metadata.uid))
    for core in queues[owner]?.cores ?? [] where !ids.contains(core.id) {
      try await records.remove(.head, core.id)
      for page in core.pageNames { try await records.remove(.page, page) }
      courier.carry(queues[owner]?.remove(core.id) ?? [], owner: name) { _ in nil }
      storedHeads[core.id] = nil
    }
    for rollout in rollouts where rollout.isDeleting {
      try await finalize(rollout)
      blockers[rollout.metadata.uid] = nil
    }

    let (waiting, wake) = decide(owner, rollouts.filter { !$0.isDeleting })
    try await save(owner)
    let holdings = owners[owner]
    courier.carry(queues[owner]?.takeOrders() ?? [], owner: name) { holdings?.firmware(of: $0) }

    for rollout in rollouts where !rollout.isDeleting {
      let status =
        queues[owner]?.cores.first { $0.id == rollout.metadata.uid }?.status(of: rollout, at: .now())
        ?? waiting[rollout.metadata.uid]
      if let status { try await write(status, to: rollout) }
    }
    for firmware in owners[owner]?.allFirmwares ?? [] { try await tend(firmware) }
    return wake
  }

  /// - Returns: the statuses of the rollouts that have not started, by uid; and when to decide again.
  private func decide(_ owner: ExactString, _ rollouts: [Resource]) -> ([String: JSON], Timestamp?) {
    guard let holdings = owners[owner], var queue = queues.removeValue(forKey: owner) else { return ([:], nil) }
    defer { queues[owner] = queue }
    let (fleet, now) = (
      Fleet(holdings: holdings, links: links, targets: targets, approvals: approvals), Timestamp.now()
    )
    var waiting: [String: JSON] = [:]
    for rollout in rollouts.sorted(by: { ($0.metadata.createdAt, $0.key) < ($1.metadata.createdAt, $1.key) }) {
      guard let spec = try? RolloutSpec(rollout.spec) else { continue }
      if let index = queue.index(of: rollout.metadata.uid) {
        queue.cores[index].spec = spec
      } else if let (phase, reason, message) = start(Typed(expecting: rollout), spec, fleet, in: &queue, at: now) {
        waiting[rollout.metadata.uid] = rollout.status(phase, reason, message, at: now)
      }
    }
    return (waiting, queue.advance(fleet, at: now))
  }

  /// - Returns: phase, reason and message if it does not start.
  private func start(
    _ rollout: Typed<V1.Rollout>, _ spec: RolloutSpec, _ fleet: Fleet, in queue: inout RolloutQueue, at now: Timestamp
  )
    -> (String, String, String)?
  {
    if rollout.phase == "Failed" {
      return ("Failed", rollout.untyped.commonStatus.reason ?? "", rollout.untyped.commonStatus.message ?? "")
    }
    if rollout.status.startedAt != nil { return ("Failed", "RecordsLost", "its records cannot be read") }
    if spec.isAborted { return ("Withdrawn", "Aborted", "it was aborted before it started") }
    if spec.isPaused { return ("Paused", "Paused", "it has not started") }
    guard let firmware = fleet.holdings.firmware(named: spec.firmware), !firmware.isDeleting else {
      return ("Pending", "NoFirmware", "firmware \(spec.firmware) does not exist")
    }
    if let artifact = spec.artifact, firmware.spec.source.artifact != artifact {
      return ("Failed", "OtherFirmware", "firmware \(spec.firmware) is not \(artifact)")
    }
    if firmware.phase == "Failed" { return ("Failed", "BadFirmware", firmware.untyped.commonStatus.message ?? "") }
    guard let release = Release(firmware: firmware) else { return ("Pending", "Reading", "its firmware is being read") }
    guard artifacts.path(of: release.artifact, owner: rollout.metadata.owner) != nil else {
      return ("Failed", "BadFirmware", ArtifactError.noArtifact(release.artifact).description)
    }
    // Saves looking at every device in each round.
    if let index = blockers[rollout.metadata.uid].flatMap(queue.index), !queue.cores[index].isFinished {
      return queued(behind: queue.cores[index], fleet)
    }
    blockers[rollout.metadata.uid] = nil
    let devices = fleet.holdings.devices(selectedBy: spec)
    guard !devices.isEmpty else { return ("Failed", "NoDevices", "no device matches spec.device") }
    if let blocker = queue.blocker(of: devices) {
      blockers[rollout.metadata.uid] = blocker.id
      return queued(behind: blocker, fleet)
    }
    // Later than the others, since that is their order after a restart.
    let time = max(now, queue.cores.last.map { $0.head.startedAt + .milliseconds(1) } ?? now)
    let core = RolloutCore(
      id: rollout.metadata.uid, spec, approval: approval(of: rollout.untyped), release, devices: devices, fleet,
      at: time)
    if core.tally[.skipped] == devices.count, let first = core.members.first {
      return ("Failed", "NoDevices", "no device can install it; \(first.name): \(first.note)")
    }
    queue.add(core, at: now)
    return nil
  }

  private func queued(behind blocker: RolloutCore, _ fleet: Fleet) -> (String, String, String) {
    let name = fleet.holdings.rollouts.first { $0.value.metadata.uid == blocker.id }?.key ?? ""
    return ("Pending", "Queued", "it waits for rollout \(name), which has some of its devices")
  }

  /// Earlier rollouts first, since they give up devices before later ones take them.
  private func save(_ owner: ExactString) async throws(StoreError) {
    for index in queues[owner]?.cores.indices ?? 0..<0 {
      guard let core = queues[owner]?.cores[index] else { continue }
      let isNew = storedHeads[core.id] != core.head
      try await records.put(core.pages(of: core.changed) + (isNew ? [(.head, core.id, core.headRecord)] : []))
      if isNew, core.head.phase != storedHeads[core.id]?.phase, core.head.phase == .withdrawing {
        logger.warning(
          "a rollout is withdrawn", ["version": .string(core.head.release.version), "cause": .string(core.head.cause)])
      }
      storedHeads[core.id] = core.head
      queues[owner]?.cores[index].changed = []
    }
  }

  // MARK: Firmware

  private func tend(_ firmware: Typed<V1.Firmware>) async throws(StoreError) {
    let (owner, digest) = (ExactString(firmware.metadata.owner), FirmwareKind.digest(of: firmware))
    guard firmware.isDeleting else {
      guard firmware.phase == nil, inspected.insert(firmware.metadata.uid).inserted else { return }
      Task {
        try? await write(await courier.images.status(of: firmware), to: firmware.untyped)
        inspected.remove(firmware.metadata.uid)
      }
      return
    }
    let user = owners[owner]?.rollouts.first { _, rollout in
      queues[owner]?.cores.contains { core in
        core.id == rollout.metadata.uid && core.spec.firmware == firmware.metadata.name
          && core.tally[.waiting] + core.tally.updating > 0
      } == true
    }
    if let user {
      let message = "rollout \(user.key) still needs it"
      return try await write(
        firmware.untyped.status("Terminating", "InUse", message, firmware.status.json, at: .now()), to: firmware.untyped
      )
    }
    let isShared = owners[owner]?.allFirmwares.contains {
      $0.key != firmware.key && FirmwareKind.digest(of: $0) == digest
    }
    if isShared != true { await artifacts.remove(digest, owner: firmware.metadata.owner) }
    try await finalize(firmware.untyped)
    note(firmware.untyped, isGone: true)
  }
}
