import ContainersSchema
import JSON
import Model
import Synchronization
import Telemetry

/// Metrics of all jobs, from their latest status.
final class JobFigures: Sendable {
  private typealias Figure = (name: String, help: String, read: @Sendable (_ status: V1.Job.Status) -> Double?)

  private static let all: [Figure] = [
    ("last_success_timestamp_seconds", "When a run last completed; 0: never.", { seconds($0.lastSuccessAt) ?? 0 }),
    ("next_run_timestamp_seconds", "When the job is due next.", { seconds($0.nextRunAt) }),
    ("last_duration_seconds", "How long the last run that ended took.", duration),
    ("running", "1 while the job runs or waits for a retry, else 0.", { $0.phase == "Running" ? 1 : 0 }),
    ("completed_total", "Runs that completed.", { Double($0.completed) }),
    ("failed_total", "Runs that failed without a further attempt.", { Double($0.failed) }),
    (
      "skipped_total", "Due times without a run, because they overlapped or were missed.",
      { Double($0.skipped) }
    ),
  ]

  private let values = Mutex<[ResourceKey: [Double?]]>([:])

  init(_ metrics: MetricsRegistry) {
    for (index, figure) in JobFigures.all.enumerated() {
      // The label `job` is Prometheus's own.
      metrics.observe(
        "aether_job_\(figure.name)", help: figure.help, kind: figure.name.hasSuffix("_total") ? .counter : .gauge,
        labels: ["owner", "cell", "process"], isBounded: true
      ) { [self] in
        values.withLock { $0 }.compactMap { key, values in
          values[index].map { .init($0, labels: [key.owner, ResourceName.parent(key.name) ?? "", key.name]) }
        }
      }
    }
  }

  /// - Parameter job: `nil`: it is gone.
  func note(_ job: Typed<V1.Job>?, _ key: ResourceKey) {
    let read = job.map { job in JobFigures.all.map { $0.read(job.status) } }
    values.withLock { $0[key] = read }
  }

  private static func seconds(_ time: Timestamp?) -> Double? { time.map { Double($0.milliseconds) / 1000 } }

  @Sendable private static func duration(_ status: V1.Job.Status) -> Double? {
    guard let run = status.runs.last(where: { $0.finishedAt != nil }), let start = run.startedAt,
      let end = run.finishedAt
    else { return nil }
    return (end - start) / .seconds(1)
  }
}
