import ContainersSchema
import Gateway
import JSON
import Model

/// One attempt of a job, which is one process; an item of `status.runs`.
typealias Run = V1.JobRun

extension Run {
  /// The label of a run's process, with the last component of its job's name.
  static let label = "aether/job"
  /// The annotation of a run's process, with the uid of its job.
  static let annotation = "aether/job-uid"

  /// Creates the first attempt of a run.
  init(number: Int64, of job: ResourceKey, _ trigger: Trigger, dueAt: Timestamp, at now: Timestamp) {
    self.init(
      number: number, process: Run.key(String(number), of: job).name, trigger: trigger, attempt: 1, first: number,
      firstAt: now, dueAt: dueAt, createdAt: now, phase: .running)
  }

  /// Whether this attempt is running, or another one will follow.
  var isActive: Bool { phase == .running || retryAt != nil }

  static func key(_ suffix: String, of job: ResourceKey) -> ResourceKey {
    ResourceKey(owner: job.owner, kind: V1.Process.kind, name: "\(job.name)-\(suffix)")
  }

  /// Returns the key of this attempt's process.
  func key(of job: ResourceKey) -> ResourceKey { V1.Process.key(owner: job.owner, name: process) }

  /// Returns the process of this attempt, as a client would declare it.
  func process(of job: Typed<V1.Job>) -> Typed<V1.Process> {
    var spec = job.spec.process
    spec.environment["AETHER_JOB_RUN"] = .text(String(number))
    spec.environment["AETHER_JOB_ATTEMPT"] = .text(String(attempt))
    spec.environment["AETHER_JOB_DUE_AT"] = .text(dueAt.description)
    spec.restart.policy = .never
    let metadata = Metadata(
      name: key(of: job.key).name, owner: job.metadata.owner,
      labels: [Run.label: ResourceName.leaf(job.metadata.name)],
      annotations: [Run.annotation: job.metadata.uid, Gateway.madeBy: "job/\(job.metadata.name)"])
    return Typed(metadata: metadata, spec: spec)
  }
}
