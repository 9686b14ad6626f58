import Async
import ContainersSchema
import Gateway
import Logging
import Model
import Store

/// Calls ``JobWriter`` for a job when it, one of its processes, or its cell or pod has changed, and when its time has come.
actor Scheduler {
  private static let retryDelay = Duration.seconds(2)
  /// Jobs that are written at once; their writes share a sync.
  private static let parallelMax = 32

  private let writer: JobWriter
  private let figures: JobFigures
  private let logger = Logger("jobs")
  /// Every known job, with the time at which it needs attention.
  private var wakeAt: [ResourceKey: Timestamp?] = [:]
  private let changed = WorkQueue<ResourceKey>()

  init(gateway: Gateway, figures: JobFigures) {
    writer = JobWriter(gateway: gateway)
    self.figures = figures
  }

  /// Until the task is cancelled.
  func run() async {
    async let following: Void = follow()
    var last = Timestamp.now()
    await changed.run { keys in
      let now = Timestamp.now()
      let due = wakeAt.filter { now < last || $0.value.map { $0 <= now } == true }
      last = now
      await reconcile(keys.union(due.keys))
      return wakeAt.values.compactMap(\.self).min()?.timeToSleep
    }
    await following
  }

  private func reconcile(_ keys: Set<ResourceKey>) async {
    await withTaskGroup(of: Void.self) { group in
      for (index, key) in keys.enumerated() where !Task.isCancelled {
        if index >= Scheduler.parallelMax { await group.next() }
        group.addTask { await self.reconcile(key) }
      }
    }
  }

  private func reconcile(_ key: ResourceKey) async {
    do {
      let (job, time) = try await writer.reconcile(key)
      if job == nil { wakeAt.removeValue(forKey: key) } else { wakeAt.updateValue(time, forKey: key) }
      figures.note(job, key)
    } catch {
      logger.error("cannot reconcile a job", ["resource": .init(key), "error": .string("\(error)")])
      wakeAt.updateValue(.now() + Scheduler.retryDelay, forKey: key)
    }
  }

  private func follow() async {
    let store = writer.gateway.store
    await store.follow(logger: logger) {
      changed.add(try await store.all(kind: V1.Job.kind).map(\.key) + wakeAt.keys)
    } take: { changes in
      for change in changes { note(change.resource, isGone: change.type == .deleted) }
    }
  }

  private func note(_ resource: Resource, isGone: Bool) {
    let key = resource.key
    switch resource.kind {
    case V1.Job.kind: changed.add([key])
    case V1.Process.kind:
      // A run in a replica does not have the name of its job.
      if let job = writer.gateway.kinds.maker(of: resource), job.kind == V1.Job.kind { changed.add([job]) }
      // By its name, since its labels may just have been removed.
      guard let dash = key.name.lastIndex(of: "-") else { return }
      let job = ResourceKey(owner: key.owner, kind: V1.Job.kind, name: String(key.name[..<dash]))
      if resource.metadata.labels[Run.label] != nil || wakeAt[job] != nil { changed.add([job]) }
    case V1.Cell.kind where isGone || resource.isDeleting:
      changed.add(wakeAt.keys.filter { $0.owner == key.owner && $0.name.hasPrefix(key.name + "/") })
    case V1.Pod.kind, V1.Deployment.kind:
      changed.add(wakeAt.keys.filter { $0.owner == key.owner && $0.name.hasPrefix(key.name + "/") })
    default: break
    }
  }
}
