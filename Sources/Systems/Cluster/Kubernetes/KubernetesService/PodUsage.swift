import CommonSchema
import Control
import JSON
import KubernetesClient
import Model
import Synchronization

/// What containers use, according to the cluster's metrics server, if it has one.
final class PodUsage: Sendable {
  private static let type = ResourceType("metrics.k8s.io/v1beta1", "PodMetrics", "pods")
  /// That of the metrics server.
  private static let interval = Duration.seconds(15)

  private let all = Mutex<[ExactString: [Controller.Usage]]>([:])

  func of(_ owner: String) -> [Controller.Usage] { all.withLock { $0[ExactString(owner)] ?? [] } }

  /// Until the task is cancelled.
  func follow(_ session: Session, _ reconciler: Reconciler) async {
    let selector = Selector(labels: session.tenancy.selector(part: Manifest.part))
    while (try? await Task.sleep(for: Self.interval)) != nil {
      // Without an answer no figures are shown.
      let metrics = (try? await session.client.list(Self.type, selector).items) ?? []
      let usage = Self.usage(metrics, of: reconciler.containers)
      all.withLock { $0 = Dictionary(grouping: usage) { ExactString($0.key.owner) } }
    }
    all.withLock { $0 = [:] }
  }

  /// - Parameter resources: cells and processes, with the pod that each runs in, and the container unless it is the whole pod.
  static func usage(_ metrics: [JSON], of resources: [ResourceKey: V1.KubernetesPlace]) -> [Controller.Usage] {
    let pods = Dictionary(metrics.map { ($0.objectName, $0["containers"].items) }) { first, _ in first }
    return resources.compactMap { key, place in
      let containers = (pods[place.pod ?? ""] ?? []).filter { $0["name"] == place[.container] ?? $0["name"] }
      guard !containers.isEmpty else { return nil }
      func sum(_ name: String, scale: Double) -> Int64 {
        containers.reduce(0) { min($0 + (Amount.parse($1["usage"]?[name], scale: scale) ?? 0), 1 << 50) }
      }
      // It tells neither the time of CPU nor the number of processes.
      let usage = WorkloadUsage(
        cpuNanoseconds: 0, memoryBytes: UInt64(sum("memory", scale: 1)), taskCount: containers.count)
      return (key, usage, sum("cpu", scale: 1000))
    }
  }
}
