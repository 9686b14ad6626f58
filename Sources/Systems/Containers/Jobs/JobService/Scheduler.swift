import Gateway
import Logging
import Model
import Store

/// Calls ``JobWriter`` for a job when it, one of its processes or its cell has changed, and when its time has come.
actor Scheduler {
  /// Sleep does not count the time of a suspended machine, nor notice that the clock was set.
  private static let sleepMax = Duration.seconds(10)
  private static let retryDelay = Duration.seconds(2)
  /// Jobs that are written at once; their writes share a sync.
  private static let parallelMax = 32

  private let writer: JobWriter
  private let figures: JobFigures
  private let logger = Logger("jobs")
  /// Every known job, with the time at which it needs attention.
  private var wakeAt: [ResourceKey: Timestamp?] = [:]
  private var changed: Set<ResourceKey> = []
  private let (signals, signal) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  init(gateway: Gateway, figures: JobFigures) {
    writer = JobWriter(gateway: gateway)
    self.figures = figures
  }

  /// Until the task is cancelled.
  func run() async {
    async let following: Void = follow()
    var timer: Task<Void, Never>?
    var last = Timestamp.now()
    for await _ in signals where !Task.isCancelled {
      let now = Timestamp.now()
      for (key, time) in wakeAt where now < last || time.map({ $0 <= now }) == true { changed.insert(key) }
      last = now
      await reconcile(exchange(&changed, with: []))
      timer?.cancel()
      guard let next = wakeAt.values.compactMap(\.self).min() else { continue }
      timer = Task { [signal] in
        guard (try? await Task.sleep(for: min(next - .now(), Scheduler.sleepMax))) != nil else { return }
        signal.yield()
      }
    }
    timer?.cancel()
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
      logger.error("cannot bring a job up to date", ["resource": .init(key), "error": .string("\(error)")])
      wakeAt.updateValue(.now() + Scheduler.retryDelay, forKey: key)
    }
  }

  private func follow() async {
    let store = writer.gateway.store
    while !Task.isCancelled {
      do throws(StoreError) {
        let revision = store.revision
        changed.formUnion(try await store.all(kind: JobKind.name).map(\.key) + wakeAt.keys)
        signal.yield()
        var feed = try store.changes(since: revision).makeAsyncIterator()
        while !Task.isCancelled {
          for change in try await feed.nextBatch() { note(change.resource, isGone: change.type == .deleted) }
          if !changed.isEmpty { signal.yield() }
        }
      } catch {
        logger.warning("listing jobs again", ["error": .string(error.description)])
        try? await Task.sleep(for: Scheduler.retryDelay)
      }
    }
  }

  private func note(_ resource: Resource, isGone: Bool) {
    let key = resource.key
    switch resource.kind {
    case JobKind.name: changed.insert(key)
    case "Process":
      // By its name, since its labels may just have been removed.
      guard let dash = key.name.lastIndex(of: "-") else { return }
      let job = ResourceKey(owner: key.owner, kind: JobKind.name, name: String(key.name[..<dash]))
      if resource.metadata.labels[Run.label] != nil || wakeAt[job] != nil { changed.insert(job) }
    case "Cell" where isGone || resource.isDeleting:
      changed.formUnion(wakeAt.keys.filter { $0.owner == key.owner && $0.name.hasPrefix(key.name + "/") })
    default: break
    }
  }
}
