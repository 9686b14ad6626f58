import Async
import CommonSchema
import ContainersSchema
import Control
import Gateway
import JSON
import KubernetesClient
import Logging
import Model
import OperationsSchema
import Secrets
import Store
import Synchronization

/// The shell around ``BackendCore``: feeds it the store and the watches, and carries out its writes.
final class Reconciler: Sendable {
  private static let supplyKinds = [V1.Secret.kind, V1.Config.kind, V1.Network.kind, V1.Pod.kind, V1.Deployment.kind]

  /// What has happened since the last step. A later change replaces an earlier one, which bounds it.
  private struct Inbox {
    /// All resources, after which `resources` come.
    var listed: [Resource]?
    var resources: [ResourceKey: Resource?] = [:]
    var supplies: Set<ResourceKey> = []
    var objects: [ObjectKey: JSON?] = [:]
    var warnings: [ObjectKey: JSON] = [:]
    var finished: [(key: ObjectKey, failure: KubernetesError?)] = []
    var synced: Set<ObjectKind> = []
  }

  private let session: Session
  private let gateway: Gateway
  private let secrets: (any SecretSource)?
  private let inbox = Mutex(Inbox())
  private let steps = WorkQueue<Never>()
  private let watches = Monitor<[ObjectKind: Result<Void, KubernetesError>]>([:])
  private let places = Mutex<[ResourceKey: V1.KubernetesPlace]>([:])
  private let logger = Logger("kubernetes")

  init(_ session: Session, _ gateway: Gateway) {
    (self.session, self.gateway, secrets) = (session, gateway, gateway.service((any SecretSource).self))
  }

  private var store: ResourceStore { gateway.store }
  private var node: String { session.tenancy.settings.node }

  /// Whether the API server lets it watch all that it needs; `nil` until that is known.
  var health: Result<Void, KubernetesError>? { Self.health(of: watches.value) }

  func waitForHealth(atMost time: Duration) async { await watches.wait(atMost: time) { Self.health(of: $0) != nil } }

  private static func health(of watches: [ObjectKind: Result<Void, KubernetesError>]) -> Result<Void, KubernetesError>?
  {
    for kind in ObjectKind.allCases { guard case .success = watches[kind] else { return watches[kind] } }
    return .success(())
  }

  /// The pod and container of each resource that has one.
  var containers: [ResourceKey: V1.KubernetesPlace] { places.withLock { $0 } }

  /// Until the task is cancelled.
  func run() async {
    await withDiscardingTaskGroup { group in
      group.addTask { await self.followStore() }
      group.addTask { await self.followWarnings() }
      for kind in ObjectKind.allCases { group.addTask { await self.follow(kind) } }
      var core = BackendCore(session.tenancy, allKinds: store.kinds)
      var (synced, isListed) = (Set<ObjectKind>(), false)
      await steps.run { _ in
        let news = inbox.withLock { exchange(&$0, with: Inbox()) }
        synced.formUnion(news.synced)
        isListed = isListed || news.listed != nil
        take(news, &core)
        guard isListed, synced.count == ObjectKind.allCases.count else { return nil }
        var wakeAt = Timestamp.now() + .seconds(1)
        if await readSupplies(&core) {
          let step = core.step(at: .now())
          for write in step.writes { group.addTask { await self.perform(write) } }
          wakeAt = await save(step, &core) ? step.wakeAt : min(wakeAt, step.wakeAt)
        }
        return max(.milliseconds(1), wakeAt - .now())
      }
    }
  }

  private func post(_ change: (inout Inbox) -> Void) {
    inbox.withLock { change(&$0) }
    steps.wake()
  }

  private func take(_ news: Inbox, _ core: inout BackendCore) {
    if let listed = news.listed {
      for key in Set(core.resources.keys).subtracting(listed.map(\.key)) { core.declare(key, nil) }
      for resource in listed { core.declare(resource.key, resource) }
      core.invalidate(nil)
    }
    places.withLock { places in
      if news.listed != nil { places = core.resources.mapValues(\.record) }
      for (key, resource) in news.resources { places[key] = resource?.record }
    }
    for (key, resource) in news.resources { core.declare(key, resource) }
    for key in news.supplies { core.invalidate(key) }
    for (key, object) in news.objects { core.observe(key, object) }
    for (key, event) in news.warnings { core.warn(key, event) }
    for (key, failure) in news.finished { core.finish(key, failure: failure, at: .now()) }
  }

  // MARK: The store

  private func followStore() async {
    let (kinds, selector) = (BackendCore.kinds, LabelSelector(terms: [.equals(Metadata.nodeLabel, node)]))
    let placed = ChangeFilter(selector: selector)
    await store.follow(logger: logger) {
      var all: [Resource] = []
      for kind in kinds { all += try await store.all(kind: kind, selector: selector) }
      post { inbox in
        inbox.listed = all
        inbox.resources = [:]
      }
    } take: { changes in
      let own = changes.filter { kinds.contains($0.resource.kind) }.compactMap(placed.view)
      let supplies = changes.map(\.resource.key).filter { Self.supplyKinds.contains($0.kind) }
      guard !own.isEmpty || !supplies.isEmpty else { return }
      post { inbox in
        for change in own {
          inbox.resources[change.resource.key] = .some(change.type == .deleted ? nil : change.resource)
        }
        inbox.supplies.formUnion(supplies)
      }
    }
  }

  /// - Returns: false if the store cannot be read, which must not be taken for a deletion.
  private func readSupplies(_ core: inout BackendCore) async -> Bool {
    for key in core.unread {
      do { core.supply(key, try await read(key)) } catch {
        logger.error("cannot read", ["resource": .init(key), "error": .init(error)])
        return false
      }
    }
    return true
  }

  private func read(_ key: ResourceKey) async throws -> Supply {
    do {
      if key.kind == Supply.registry {
        let found = try await secrets?.credentials(registry: key.name, owner: key.owner)
        return found.map { .credentials(username: $0.username, password: $0.password) } ?? .missing
      }
      guard let resource = try await store.find(key) else { return .missing }
      if key.kind == V1.Network.kind { return .network(resource.spec) }
      // The store holds no placement that is not valid.
      guard key.kind == V1.Secret.kind || key.kind == V1.Config.kind else {
        return .placement(try? resource.metadata.placement())
      }
      let values =
        try await key.kind == V1.Secret.kind
        ? secrets?.secret(key.name, owner: key.owner) : secrets?.config(key.name, owner: key.owner)
      return values.map { .values($0, salt: resource.metadata.uid) } ?? .missing
    } catch let error as APIError where error.code == .notFound || error.code == .failedPrecondition {
      return .missing
    }
  }

  /// - Returns: whether the store has taken everything.
  private func save(_ step: BackendCore.Step, _ core: inout BackendCore) async -> Bool {
    var failed: Set<String> = []
    // At once, so that they share a commit.
    for start in stride(from: 0, to: step.transactions.count, by: 64) {
      await withTaskGroup(of: (ResourceKey, [Write], [WriteOutcome]?).self) { group in
        for (family, writes) in step.transactions[start...].prefix(64) {
          // The rest follows with the next plan.
          let writes = Array(writes.prefix(StoreLimits.batchWritesMax))
          group.addTask { (family, writes, await self.commit(writes)) }
        }
        for await (family, writes, outcomes) in group {
          guard let outcomes else {
            failed.formUnion(writes.map(\.key.description))
            core.retry(family, at: .now())
            continue
          }
          // Before the watch shows them, since the next plan must know what has been written.
          for (write, outcome) in zip(writes, outcomes) where outcome.action != .unchanged {
            core.declare(write.key, outcome.action == .removed ? nil : outcome.resource)
          }
        }
      }
    }
    for event in step.events where !failed.contains(event.key?.description ?? "") {
      await gateway.controller.keep(event)
    }
    return failed.isEmpty
  }

  private func commit(_ writes: [Write]) async -> [WriteOutcome]? {
    do throws(StoreError) { return try await store.transaction(writes) } catch {
      switch error {
      case .conflict, .notFound, .replaced, .closed: break
      default: logger.error("cannot write statuses", ["error": .init(error)])
      }
      return nil
    }
  }

  // MARK: Kubernetes

  private func follow(_ kind: ObjectKind) async {
    let selector = Selector(labels: session.tenancy.selector(part: Manifest.part))
    await Informer(session.client, kind.type(in: session.tenancy), selector).run { event in
      switch event {
      case .changed(let object): post { $0.objects[ObjectKey(kind, object.objectName)] = .some(object) }
      case .deleted(let object): post { $0.objects[ObjectKey(kind, object.objectName)] = .some(nil) }
      case .synced, .resumed:
        watches.update { $0[kind] = .success(()) }
        post { $0.synced.insert(kind) }
      case .failed(let error):
        logger.warning("watching failed", ["kind": .string(kind.type.kind), "error": .init(error)])
        if !error.isTransient { watches.update { $0[kind] = .failure(error) } }
      }
    }
  }

  /// They only explain why something waits, so nothing depends on them.
  private func followWarnings() async {
    await Informer(session.client, .event, Selector(fields: "type=Warning")).run { event in
      guard case .changed(let event) = event, let object = event["involvedObject"],
        let kind = [ObjectKind.pod, .claim].first(where: { $0.type.kind == object["kind"].text })
      else { return }
      post { $0.warnings[ObjectKey(kind, object["name"].text)] = event }
    }
  }

  private func perform(_ write: ObjectWrite) async {
    let (client, key, type) = (session.client, write.key, write.key.kind.type(in: session.tenancy))
    var failure: KubernetesError?
    do throws(KubernetesError) {
      switch write {
      case .create(let manifest):
        do throws(KubernetesError) { try await client.create(type, manifest.whole) } catch {
          guard error.isAlreadyExists else { throw error }
          // Without its labels the watch would never show it.
          let patch: JSON = ["metadata": manifest.json["metadata"]?.members("labels") ?? [:]]
          try await client.patch(type, key.name, .merge(patch))
        }
      case .patch(_, let patch): try await client.patch(type, key.name, .merge(patch))
      case .delete(_, let uid, let isForced):
        try await client.delete(type, key.name, uid: uid, graceSeconds: isForced ? 0 : nil)
      }
    } catch {
      failure = error
      if !error.isConflict, !error.isNotFound, !Task.isCancelled {
        logger.warning("a write failed", ["object": .init(key), "error": .init(error)])
      }
    }
    post { $0.finished.append((key, failure)) }
  }
}
