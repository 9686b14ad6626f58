import ContainersSchema
import Control
import Gateway
import JSON
import Model
import Store

/// Reads a job and its processes from the store, asks ``JobCore``, and writes the answer in one transaction.
///
/// It keeps nothing, and every write expects the revision that was read: any number of calls may run at once.
struct JobWriter: Sendable {
  private static let conflictsMax = 20
  /// Numbers that are passed over because other processes have their names.
  private static let takenNamesMax: Int64 = 1000

  let gateway: Gateway
  private var store: ResourceStore { gateway.store }

  /// - Returns: the job afterwards, `nil` if it is gone; and when to call again at the latest.
  func reconcile(_ key: ResourceKey, request: JobCore.Request? = nil) async throws -> (
    job: Typed<V1.Job>?, wakeAt: Timestamp?
  ) {
    for _ in 0..<JobWriter.conflictsMax {
      guard let job = try await store.find(V1.Job.self, key) else { break }
      do {
        return try await reconcile(job, request: request)
      } catch let error as StoreError {
        switch error {
        case .conflict, .notFound, .replaced, .alreadyExists, .deleting: continue
        default: throw error
        }
      }
    }
    guard try await store.find(key) == nil else { throw APIError(.conflict, "job \(key.name) keeps changing") }
    return (nil, nil)
  }

  private func reconcile(_ job: Typed<V1.Job>, request: JobCore.Request?) async throws -> (Typed<V1.Job>?, Timestamp?) {
    let cell = try await store.find(
      ResourceKey(owner: job.metadata.owner, kind: V1.Cell.kind, name: ResourceName.parent(job.metadata.name) ?? ""))
    let now = Timestamp.now()
    let host = JobHost(job)
    if job.isDeleting || (host == nil && cell?.isDeleting != false) {
      if request == .run { throw APIError(.failedPrecondition, "job \(job.metadata.name) is being deleted") }
      return (try await remove(job, at: now), nil)
    }
    let spec: JobSpec
    do throws(APIError) { spec = try JobSpec(job.untyped.spec) } catch {
      if request == .run { throw APIError(.failedPrecondition, error.message) }
      let progress = Progress(phase: "Failed", reason: "InvalidSpec", message: error.message)
      return (try await write(job, JobCore.status(of: job, progress, at: now), []), now + .seconds(60))
    }
    var core = JobCore(job, spec)
    let last = core.runs.last
    let place = try await host?.place(in: store)
    var delay: String?
    // The key from which the names of new processes are made.
    var stem = job.key
    switch place {
    case .notYet(let message): delay = message
    case .container(let cell, _): stem.name = "\(cell.key.name)/\(ResourceName.leaf(job.key.name))"
    case .unavailable, nil: break
    }
    if request == .run, let delay {
      throw APIError(.failedPrecondition, "job \(job.metadata.name) is \(delay); try again")
    }
    let step = core.plan(
      process: try await process(of: last, job), number: try await freeNumber(after: last?.number ?? 0, stem),
      request: request, delay: delay, at: now)
    if request == .run, step.start == nil {
      throw APIError(.conflict, "run \(last?.number ?? 0) of job \(job.metadata.name) has not ended")
    }
    var writes = try await deletions(step.discard, job)
    if var process = try await process(of: step.stop, job) {
      process.spec.stopped = true
      writes.append(.update(process.untyped, expected: process.metadata.revision))
    }
    guard var run = step.start else { return (try await write(job, core.status(at: now), writes), step.wakeAt) }
    let refusal: String
    do {
      run.process = Run.key(String(run.number), of: stem).name
      core.place(process: run.process)
      let creation = try await creation(of: run.process(of: job), at: place, job)
      return (try await write(job, core.status(at: now), writes + creation, isLimited: true), step.wakeAt)
    } catch let error as APIError {
      refusal = error.message
    } catch let error as StoreError {
      switch error {
      case .quotaExceeded: refusal = gateway.message(for: error)
      case .tooLarge, .invalid: refusal = error.description
      default: throw error
      }
    }
    core.refuse(refusal, at: now)
    return (try await write(job, core.status(at: now), writes), now)
  }

  /// Returns the writes that create the process of a run.
  ///
  /// - Parameter place: It is `nil` for a job in a cell.
  private func creation(of process: Typed<V1.Process>, at place: JobHost.Place?, _ job: Typed<V1.Job>) async throws
    -> [Write]
  {
    switch place {
    case nil: return [.create(try await checked(process, job))]
    case .notYet(let message), .unavailable(let message): throw APIError(.failedPrecondition, message)
    case .container(let cell, let main):
      try await requireAccess(to: cell, job)
      var inheriting = process
      inheriting.spec.inherit(from: main.spec)
      // The replica may be removed at any moment, and would leave the process without a cell.
      return [.require(cell.key, revision: cell.metadata.revision), .create(try await checked(inheriting, job))]
    }
  }

  /// Refuses a run in a pod or deployment that has become guarded or off limits since the job was declared.
  private func requireAccess(to cell: Typed<V1.Cell>, _ job: Typed<V1.Job>) async throws {
    guard let host = JobHost(job)?.key else { return }
    try await gateway.requireOwnersRights(toRun: host)
    let own = [job.metadata.approval, gateway.configuration.policy.approvals.approval(of: job.key)]
    for key in [host, cell.key] {
      guard let approver = try await gateway.approvers(toAccess: key).first(where: { !own.contains($0) }) else {
        continue
      }
      throw APIError(
        .forbidden, "commands in \(host.label) need the approval of \(approver); give the job that metadata.approval")
    }
  }

  /// With the checks of every declared process. Rights and approval were checked when the job was declared, so
  /// only rights that its owner has lost since then count.
  private func checked(_ process: Typed<V1.Process>, _ job: Typed<V1.Job>) async throws -> Resource {
    try JobKind.requireGuard(of: process.key, on: job, gateway.configuration.policy.approvals)
    try await gateway.requireOwnersRights(toRun: job.key)
    let caller = Caller(user: job.metadata.owner, expiresAt: .now(), roles: [Caller.administrator])
    var run = try await gateway.checked([process.untyped.json], by: caller).resources[0]
    // The gateway ignores this annotation in a document, because clients must not set it.
    run.metadata.annotations[Gateway.madeBy] = process.metadata.annotations[Gateway.madeBy]
    return run
  }

  private func write(_ job: Typed<V1.Job>, _ status: JSON, _ others: [Write], isLimited: Bool = false) async throws
    -> Typed<V1.Job>?
  {
    if status == job.untyped.status, others.isEmpty { return job }
    let update = Write.updateStatus(job.key, uid: job.metadata.uid, expected: job.metadata.revision, status: status)
    let quota = isLimited ? gateway.storeQuota(of: job.metadata.owner) : nil
    return try await store.transaction([update] + others, within: quota).first?.resource.map(Typed.init(expecting:))
  }

  /// The job stays until its processes are gone, so that a new job of its name cannot overlap with them.
  private func remove(_ job: Typed<V1.Job>, at now: Timestamp) async throws -> Typed<V1.Job>? {
    guard job.isDeleting else {
      return try await store.delete(job.key, uid: job.metadata.uid).resource.map(Typed.init(expecting:))
    }
    let writes = try await deletions(job.status.runs, job)
    guard writes.isEmpty else {
      return try await write(
        job, JobCore.status(of: job, Progress(phase: "Terminating", reason: "Deleted"), at: now), writes)
    }
    try await store.removeFinalizer(job.key, KindDefinition.nodeFinalizer, uid: job.metadata.uid)
    return nil
  }

  private func deletions(_ runs: [Run], _ job: Typed<V1.Job>) async throws -> [Write] {
    var writes: [Write] = []
    for run in runs {
      if let process = try await process(of: run, job) {
        writes.append(.delete(process.key, uid: process.metadata.uid))
      }
    }
    return writes
  }

  /// `nil` also when somebody has declared another process of its name.
  private func process(of run: Run?, _ job: Typed<V1.Job>) async throws -> Typed<V1.Process>? {
    guard let run, let process = try await store.find(V1.Process.self, run.key(of: job.key)),
      process.metadata.annotations[Run.annotation] == job.metadata.uid
    else { return nil }
    return process
  }

  private func freeNumber(after last: Int64, _ stem: ResourceKey) async throws -> Int64 {
    for number in last + 1...last + JobWriter.takenNamesMax
    where try await store.find(Run.key(String(number), of: stem)) == nil {
      return number
    }
    throw APIError(.failedPrecondition, "other processes have the names of the next runs of job \(stem.name)")
  }
}
