import CommonSchema
import ContainersSchema
import Control
import Gateway
import HTTPServer
import JSON
import Model
import Net
import Store
import Synchronization

/// Made once: the gateway asks for the kinds of a service with every write.
private let jobKinds = Mutex<[ControlledKind]?>(nil)

/// Jobs, which declare a process for each run.
///
/// `Processes` is the service of the kind `Process`, whose fields, checks, rights and accesses a job has.
public final class JobService<Processes: Service>: Service {
  public static var kinds: [ControlledKind] {
    jobKinds.withLock { kinds in
      let made =
        kinds
        ?? Processes.kinds.filter { $0.definition.kind == V1.Process.kind }.map { process in
          ControlledKind(JobKind.definition(process: process.definition))
        }
      kinds = made
      return made
    }
  }
  public static var contract: [UInt8] { PackageResources.jobs_yaml }

  private let store: ResourceStore
  private let figures: JobFigures
  private let isRehearsal: Bool
  private let approvals = Mutex(ApprovalPolicy())

  public init(_ settings: JobSettings, _ context: ServiceContext) async throws {
    store = context.store
    figures = JobFigures(context.metrics)
    isRehearsal = context.isRehearsal
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    guard let job = Typed<V1.Job>(resource) else { return [] }
    let inHost: [ResourceAccess] = JobHost(job).map { [(.exec, $0.key.kind, $0.key.name)] } ?? []
    // Only a pattern that covers every number matches the star.
    return inHost + [(.apply, V1.Process.kind, Run.key("*", of: resource.key).name)]
      + Processes.accesses(of: JobKind.sampleProcess(of: job).untyped, previous: nil)
  }

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    try requireOriginal()
    var job = Typed<V1.Job>(expecting: resource)
    try JobKind.requireGuard(of: Run.key("1", of: job.key), on: job, approvals.withLock { $0 })
    // A new job gets the approver of its pod. Its manifest does not name that, and must not remove it.
    if JobHost(job) != nil, job.metadata.approval == nil { job.metadata.approval = previous?.metadata.approval }
    return job.untyped
  }

  /// Warns about a job in the cell of one replica, which is deleted with that replica.
  public func warning(about resource: Resource, among batch: [ResourceKey: Resource]) async throws -> String? {
    guard let cellKey = store.kinds.container(of: resource.key), let cell = try await store.find(cellKey),
      let maker = store.kinds.maker(of: cell)
    else { return nil }
    let container = cell.metadata.labels["aether/container"].map { "/" + $0 } ?? ""
    let lasting = "\(maker.name)\(container)/\(ResourceName.leaf(resource.key.name))"
    return "the next update of \(maker.label) deletes this job with its replica; name it \(lasting) to keep it"
  }

  private func requireOriginal() throws(APIError) {
    if isRehearsal { throw APIError(.failedPrecondition, "this host is rehearsing a restore, and runs no jobs") }
  }

  /// A job stands for its latest run.
  public func workloads(_ gateway: Gateway) -> [Workload] {
    let control: HTTPHandler.Asynchronous = { [self] request, context in
      try requireOriginal()
      return try await JobControl(gateway: gateway).respond(request, context)
    }
    var job = Workload(V1.Job.kind, logs: .parts, control: .fromStore(control), usage: .parts)
    for verb in [Verb.exec, .copy, .ports] { job.alternatives[verb] = "use the cell that the job runs in" }
    job.describe = { row, resource, _ in
      let job = Typed<V1.Job>(expecting: resource)
      let last = job.status.runs.last
      guard last?.isActive != true else { return }
      if job.spec.suspend {
        row.setState("Suspended")
      } else if job.phase == "Scheduled", let last, last.phase == .failed, last.reason != "Cancelled" {
        row.setState("Degraded", message: "run \(last.number) failed: \(last.message ?? "")")
      }
    }
    job.parts = { resource, verb, _ in
      if verb.action == .control { return .one(resource) }
      let job = Typed<V1.Job>(expecting: resource)
      let latest = job.status.runs.last.map {
        ResourceKey(owner: job.key.owner, kind: V1.Process.kind, name: $0.process)
      }
      if let latest, let process = try await gateway.store.find(latest) { return .one(process) }
      if verb == .logs {
        let problem = latest == nil ? "has no run yet" : "has no log: the process of its last run does not exist"
        throw APIError(.notFound, "job \(job.key.name) \(problem)")
      }
      return .all([])
    }
    return [job]
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    approvals.withLock { $0 = gateway.configuration.policy.approvals }
    guard !isRehearsal else { return {} }
    let scheduler = Scheduler(gateway: gateway, figures: figures)
    let task = Task { if await gateway.membership.leadership() { await scheduler.run() } }
    return {
      task.cancel()
      await task.value
    }
  }

  public func stop(endsWork: Bool) async {}
}

/// The section `jobs` of the configuration, which has no settings.
public struct JobSettings: ServiceSettings {
  public static let section = "jobs"
  public static let hasFields = false

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
}
