import Async
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import Model
import Store

/// Handles `POST /v1/jobs/{name}/control`, which runs, starts, stops or restarts a job.
struct JobControl: Sendable {
  private enum Action: String, CaseIterable { case run, start, stop, restart }

  /// How often a write is retried after another writer has changed the job.
  private static let conflictsMax = 10
  /// How long a restart waits for the current run to stop.
  private static let stopTimeout = Duration.seconds(300)
  /// How long a requested run waits for a replica to run in.
  private static let replicaTimeout = Duration.seconds(20)

  let gateway: Gateway
  private var writer: JobWriter { JobWriter(gateway: gateway) }

  @Sendable func respond(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Job.kind, context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    var reader = try FieldReader(try await request.document(), path: "")
    let actionName = try reader.string("action")
    try reader.refuseUnknown()
    guard let action = Action(rawValue: actionName) else {
      throw APIError.invalid(
        "action", "is \"\(actionName.prefix(80))\"", accepted: Action.allCases.map(\.rawValue).joined(separator: ", "))
    }
    return .resource(try await perform(action, on: gateway.store.get(V1.Job.self, key)).untyped)
  }

  /// Carries out an action. A run starts before the job is resumed, since resuming a changed job would start one as
  /// well.
  private func perform(_ action: Action, on job: Typed<V1.Job>) async throws -> Typed<V1.Job> {
    switch action {
    case .run: return try await submit(.run, job.key)
    case .start:
      if job.spec.schedule == nil, job.status.runs.last?.isActive != true { _ = try await submit(.run, job.key) }
      return try await setSuspended(false, job.key)
    case .stop:
      _ = try await setSuspended(true, job.key)
      return try await submit(.cancel, job.key)
    case .restart:
      let cancelled = try await submit(.cancel, job.key).status.runs.last { $0.reason == "Cancelled" }?.number
      let store = gateway.store
      let next = try await within(Self.stopTimeout) {
        try await store.wait(for: job.untyped) { current in
          !Typed<V1.Job>(expecting: current).status.runs.contains { $0.number == cancelled && $0.isActive }
        }.map(Typed<V1.Job>.init(expecting:))
      }
      // The schedule may have started a run already.
      if next?.status.runs.last?.isActive != true { _ = try await submit(.run, job.key) }
      return try await setSuspended(false, job.key)
    }
  }

  /// Waits for a while if the job's pod or deployment is being started or updated.
  private func waitForReplica(_ key: ResourceKey) async throws {
    let store = gateway.store
    guard let host = try await store.find(V1.Job.self, key).flatMap(JobHost.init) else { return }
    let changes = ChangeFilter(kind: host.key.kind, owner: host.key.owner, name: host.key.name)
    try await withTimeout(Self.replicaTimeout) {
      try await store.wait(on: changes) {
        if case .notYet = try await host.place(in: store) { false } else { true }
      }
    }
  }

  /// Reconciles the job with a request, and returns the updated job.
  private func submit(_ request: JobCore.Request, _ key: ResourceKey) async throws -> Typed<V1.Job> {
    if request == .run { try await waitForReplica(key) }
    guard let job = try await writer.reconcile(key, request: request).job else { throw StoreError.notFound(key) }
    return job
  }

  /// Sets or removes `spec.suspend`, retrying after conflicts.
  private func setSuspended(_ isSuspended: Bool, _ key: ResourceKey) async throws -> Typed<V1.Job> {
    var conflicts = 0
    while true {
      var job = try await gateway.store.get(V1.Job.self, key)
      guard job.spec.suspend != isSuspended else { return job }
      job.spec = isSuspended ? job.spec.with([.suspend: true]) : job.spec.without(.suspend)
      do {
        return Typed(
          expecting: try await gateway.declare(job.untyped, expected: job.metadata.revision, isControl: true))
      } catch StoreError.conflict where conflicts < Self.conflictsMax {
        conflicts += 1
      }
    }
  }
}
