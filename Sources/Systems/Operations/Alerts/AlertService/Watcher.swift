import Async
import ClusterAPI
import Control
import JSON
import Logging
import Model
import Store
import System

/// Runs one alert: feeds its core with the changes of its owner's resources, sends what is due, and stores the status.
actor Watcher {
  private static let diskInterval = Duration.seconds(10)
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
  private let steps = WorkQueue<Never>()

  init(_ alert: Resource, store: ResourceStore, kinds: [String], courier: Courier) {
    (key, uid) = (alert.key, alert.metadata.uid)
    self.store = store
    self.kinds = kinds
    self.courier = courier
  }

  /// Until the alert is deleted, or the task is cancelled.
  func run() async {
    let following = Task { await follow() }
    let measuring = Task {
      while (try? await Task.sleep(for: Watcher.diskInterval)) != nil { observeDisks(await disks()) }
    }
    await steps.run(pause: Watcher.pause) { _ in await step()?.timeToSleep }
    for task in [following, measuring] + deliveries.values { task.cancel() }
    await following.value
    // What was accepted in the last moment must not be sent again.
    await save(at: .now())
  }

  /// The pressure on the disk of each node.
  private func disks() async -> [String: String?] {
    let nodes = ((try? await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner)) ?? []).map(NodeRecord.init)
    var disks = Dictionary(nodes.map { ($0.name, $0.diskPressure) }) { $1 }
    // With a full disk the leader may be unable to store that.
    let own = nodes.first { $0.role == .leader }?.name ?? Courier.hostName
    disks[own] = .some(DiskSpace.pressure(at: store.path))
    return disks
  }

  private func observeDisks(_ disks: [String: String?]) {
    let known = core?.symptoms.all.filter { $1[.diskPressure] != nil }.map(\.key.name) ?? []
    for node in Set(known).union(disks.keys)
    where core?.symptoms.observeDisk(of: node, pressure: disks[node] ?? nil, at: .now()) == true { steps.wake() }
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
          logger.warning(
            "a notice was not delivered to a recipient", ["resource": .init(key), "error": .string(refused)])
        case .failed(let message): error = message
        }
        core?.noteDelivery(of: notice, to: channel, error: error, at: .now())
        deliveries[channel] = nil
        steps.wake()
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
    defer { steps.finish() }
    var listed: Listed = (0, [:])
    await store.follow(ChangeFilter(owner: key.owner), logger: logger) {
      listed = try await list()
    } take: { changes in
      for change in changes where change.revision > listed.later[change.resource.key] ?? listed.start {
        let resource = change.resource
        if resource.key == key {
          guard resource.metadata.generation != core?.generation || resource.isDeleting || change.type == .deleted
          else {
            continue
          }
          listed = try await list()
        } else if change.type == .deleted {
          core?.symptoms.forget(Subject(kind: resource.kind, name: resource.metadata.name))
        } else {
          core?.symptoms.observe(resource, at: .now())
        }
        steps.wake()
      }
    }
  }

  /// The revision before a list, and the revisions in it that are after that.
  private typealias Listed = (start: Int64, later: [ResourceKey: Int64])

  /// Reads the alert and what it watches, or ends the steps if it is deleted.
  private func list() async throws -> Listed {
    let start = store.revision
    let alert = try await store.find(key).flatMap { $0.metadata.uid == uid ? $0 : nil }
    guard let alert, !alert.isDeleting else {
      if alert != nil { try await store.removeFinalizer(key, KindDefinition.nodeFinalizer, uid: uid) }
      steps.finish()
      return (start, [:])
    }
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
    steps.wake()
    let later = ([alert] + resources).filter { $0.metadata.revision > start }
    return (start, Dictionary(later.map { ($0.key, $0.metadata.revision) }, uniquingKeysWith: max))
  }
}
