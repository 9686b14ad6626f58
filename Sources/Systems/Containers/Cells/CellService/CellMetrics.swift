import ContainersSchema
import Control
import JSON
import Model
import Synchronization
import Telemetry

/// The figures of every cell, process, deployment and pod, for Prometheus. They are as old as the last reading of their use.
final class CellMetrics: Sendable {
  private typealias Figures = (resource: Resource, usage: WorkloadUsage?)

  private let figures = Mutex<[Figures]>([])

  init(_ metrics: MetricsRegistry, _ prober: Prober) {
    func add(
      _ kind: String, _ name: String, _ help: String, _ value: @escaping @Sendable (Figures) -> Double?
    ) {
      let labels = ["owner"] + (kind == V1.Process.kind ? ["cell", "process"] : [kind.lowercased()])
      metrics.observe(
        "aether_\(kind.lowercased())_\(name)", help: help, kind: name.hasSuffix("_total") ? .counter : .gauge,
        labels: labels, isBounded: true
      ) { [self] in
        all(kind).compactMap { figures in value(figures).map { .init($0, labels: Self.labels(figures.resource)) } }
      }
    }
    for kind in [V1.Cell.kind, V1.Process.kind] {
      add(kind, "cpu_seconds_total", "Processor time used.") { $0.usage.map { Double($0.cpuNanoseconds) / 1e9 } }
      add(kind, "memory_bytes", "Memory in use.") { $0.usage.map { Double($0.memoryBytes) } }
      add(kind, "memory_limit_bytes", "limits.memory.") { $0.usage?.memoryLimitBytes.map { Double($0) } }
      add(kind, "tasks", "Processes and threads.") { $0.usage.map { Double($0.taskCount) } }
      add(kind, "ready", "1 in the phase Running, else 0.") { $0.resource.phase == "Running" ? 1 : 0 }
    }
    add(V1.Process.kind, "restarts_total", "Restarts since its specification changed.") {
      Typed<V1.Process>($0.resource).map { Double($0.status.restarts) }
    }
    add(V1.Process.kind, "oom_kills_total", "Runs that were killed for lack of memory.") {
      Typed<V1.Process>($0.resource).map { Double($0.status.outOfMemoryKills) }
    }
    for field in [V1.ReplicaCounts.Field.wanted, .ready, .updated] {
      for kind in [V1.Deployment.kind, V1.Pod.kind] {
        add(kind, "replicas_\(field)", "Replicas that are \(field).") {
          ReplicatedWorkload($0.resource)?.status.replicas?[field]?.doubleValue
        }
      }
    }
    metrics.observe(
      "aether_process_probe_failures_total", help: "Failed checks, apart from those while it starts.", kind: .counter,
      labels: ["owner", "cell", "process", "probe"], isBounded: true
    ) { [self] in
      let failures = prober.failures
      return all(V1.Process.kind).flatMap { resource, _ in
        Probes.Role.allCases.compactMap { role in
          failures[resource.metadata.uid]?[role].map {
            .init(Double($0), labels: Self.labels(resource) + [role.rawValue])
          }
        }
      }
    }
  }

  private func all(_ kind: String) -> [Figures] { figures.withLock { $0 }.filter { $0.resource.kind == kind } }

  private static func labels(_ resource: Resource) -> [String] {
    let (owner, name) = (resource.metadata.owner, resource.metadata.name)
    return resource.kind == V1.Process.kind
      ? [owner, ResourceName.parent(name) ?? "", ResourceName.leaf(name)] : [owner, name]
  }

  /// Until the task is cancelled.
  func follow(_ controller: Controller) async {
    for await _ in controller.usageRounds() {
      let present = await controller.resourcesWithUsage(of: [
        V1.Cell.kind, V1.Process.kind, V1.Deployment.kind, V1.Pod.kind,
      ])
      figures.withLock { $0 = present }
    }
  }
}
