import ClusterAPI
import Control
import JSON
import Logging
import Model
import Store
import System

/// Runs one alert: feeds its core with the changes of its owner's resources, sends what is due, and stores the status.
actor Watcher {
  /// Sleep does not count the time of a suspended machine, nor notice that the clock was set.
  private static let sleepMax = Duration.seconds(10)
  private static let retryDelay = Duration.seconds(2)
  /// Changes that come faster are handled together.
  private static let pause = Duration.milliseconds(20)

  private let key: ResourceKey
  private let uid: String
  private let store: ResourceStore
  private let kinds: [String]
  private let courier: Courier
  private let logger = Logger("alerts")
  private var core: AlertCore?
  private var stored: JSON = [:]
  private var deliveries: [Channel: Task<Void, Never>] = [:]
  private let (signals, signal) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  init(_ alert: Resource, store: ResourceStore, kinds: [String], courier: Courier) {
    (key, uid) = (alert.key, alert.metadata.uid)
    self.store = store
    self.kinds = kinds
    self.courier = courier
  }

  /// Until the alert is deleted, or the task is cancelled.
  func run() async {
    async let following: Void = follow()
    let measuring = Task {
      while (try? await Task.sleep(for: Watcher.sleepMax)) != nil { observeDisks(await disks()) }
    }
    defer { measuring.cancel() }
    var timer: Task<Void, Never>?
    for await _ in signals where !Task.isCancelled {
      let wakeAt = await step()
      timer?.cancel()
      if let wakeAt {
        timer = Task { [signal] in
          guard (try? await Task.sleep(for: min(wakeAt - .now(), Watcher.sleepMax))) != nil else { return }
          signal.yield()
        }
      }
      try? await Task.sleep(for: Watcher.pause)
    }
    timer?.cancel()
    for delivery in deliveries.values { delivery.cancel() }
    await following
    // What was accepted in the last moment must not be sent again.
    await save(at: .now())
  }

  /// The pressure on the disk of each node.
  private func disks() async -> [String: String?] {
    let nodes = ((try? await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner)) ?? []).map(NodeRecord.init)
    var disks = Dictionary(nodes.map { ($0.name, $0.diskPressure) }) { $1 }
    // With a full disk the leader may be unable to store that.
    let own = nodes.first { $0.resource.status["role"] == "leader" }?.name ?? Courier.hostName
    disks[own] = .some(DiskSpace.pressure(at: store.path))
    return disks
  }

  private func observeDisks(_ disks: [String: String?]) {
    let known = core?.symptoms.all.filter { $1[.diskPressure] != nil }.map(\.key.name) ?? []
    for node in Set(known).union(disks.keys)
    where core?.symptoms.observeDisk(of: node, pressure: disks[node] ?? nil, at: .now()) == true { signal.yield() }
  }

  /// - Returns: when to call it again at the latest.
  private func step() async -> Timestamp? {
    let now = Timestamp.now()
    core?.advance(to: now)
    guard let present = core else { return nil }
    for channel in present.spec.channels where deliveries[channel] == nil {
      guard let notice = present.notice(for: channel, at: now) else { continue }
      deliveries[channel] = Task {
        var error: String?
        switch await courier.deliver(notice, of: key, present.spec, to: channel) {
        case .accepted(nil): break
        case .accepted(let refused?):
          logger.warning("a notice missed a recipient", ["resource": .init(key), "error": .string(refused)])
        case .failed(let message): error = message
        }
        core?.noteDelivery(of: notice, to: channel, error: error, at: .now())
        deliveries[channel] = nil
        signal.yield()
      }
    }
    // Also when the disk is full, notices are sent.
    return await save(at: now) ? present.wakeAt(after: now) : now + Watcher.retryDelay
  }

  @discardableResult
  private func save(at now: Timestamp) async -> Bool {
    guard let status = core?.status(at: now), status != stored else { return true }
    do { stored = try await store.updateStatus(key, uid: uid, status: status).status } catch {
      switch error {
      case .notFound, .replaced: break
      default:
        logger.error("cannot store the status", ["resource": .init(key), "error": .string(error.description)])
        return false
      }
    }
    return true
  }

  private func follow() async {
    defer { signal.finish() }
    while !Task.isCancelled {
      do {
        let revision = store.revision
        guard let alert = try await store.find(key), alert.metadata.uid == uid else { return }
        if alert.isDeleting {
          try await store.removeFinalizer(key, KindDefinition.nodeFinalizer, uid: uid)
          return
        }
        let listed = try await list(for: alert, after: revision)
        try await follow(since: revision, listed, generation: alert.metadata.generation)
      } catch {
        logger.warning("listing resources again", ["resource": .init(key), "error": .string("\(error)")])
        try? await Task.sleep(for: Watcher.retryDelay)
      }
    }
  }

  /// - Returns: the revisions that were read, as far as they are after `start`.
  private func list(for alert: Resource, after start: Int64) async throws -> [ResourceKey: Int64] {
    let disks = await disks()
    let spec = try AlertSpec(alert.spec)
    var resources: [Resource] = []
    for kind in spec.kinds.isEmpty ? kinds : spec.kinds {
      resources += try await store.all(kind: kind, owner: key.owner).filter { $0.key != key }
    }
    let now = Timestamp.now()
    if core?.generation != alert.metadata.generation {
      let status = core?.status(at: now) ?? alert.status
      core = AlertCore(spec, generation: alert.metadata.generation, status: status)
    }
    core?.symptoms.keepOnly(Set(resources.map { Subject(kind: $0.kind, name: $0.metadata.name) }))
    for resource in resources { core?.symptoms.observe(resource, isListed: true, at: now) }
    observeDisks(disks)
    signal.yield()
    return Dictionary(
      resources.filter { $0.metadata.revision > start }.map { ($0.key, $0.metadata.revision) }, uniquingKeysWith: max)
  }

  /// Until the alert itself changes.
  private func follow(since revision: Int64, _ listed: [ResourceKey: Int64], generation: Int64) async throws {
    var feed = try store.changes(since: revision, filter: ChangeFilter(owner: key.owner)).makeAsyncIterator()
    while !Task.isCancelled {
      for change in try await feed.nextBatch() where change.revision > listed[change.resource.key] ?? 0 {
        let resource = change.resource
        if resource.key == key {
          if resource.metadata.generation > generation || change.type == .deleted { return }
          continue
        }
        if change.type == .deleted {
          core?.symptoms.forget(Subject(kind: resource.kind, name: resource.metadata.name))
        } else {
          core?.symptoms.observe(resource, at: .now())
        }
        signal.yield()
      }
    }
  }
}
