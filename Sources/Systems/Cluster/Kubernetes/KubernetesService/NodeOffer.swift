import ClusterAPI
import ClusterSchema
import JSON
import KubernetesClient
import Model

/// What the node reports of the cluster behind it.
struct NodeOffer {
  /// Kubernetes cannot run all that a daemon can, so work goes there by choice, or when nothing else fits.
  private static let taint: JSON = ["key": "aether/kubernetes", "effect": "preferNoSchedule"]
  /// Where nothing tells, Kubernetes itself leaves pending what does not fit.
  private static let unlimited = NodeRecord.Amounts(millicores: 4_096_000, memoryBytes: 1 << 50, workloads: 1_000_000)
  /// The list of a large cluster's nodes is long, so it is read only with every so many reports.
  private static let slowEvery = 12

  private var count = 0
  private var version = ""
  private var nodes: [JSON] = []

  /// For ``ResourceStore/report(_:ofNode:)``.
  mutating func fields(_ session: Session) async throws(KubernetesError) -> V1.Node.Status {
    let client = session.client
    if count % Self.slowEvery == 0 {
      version = try await client.serverVersion()
      nodes = try await Self.unlessForbidden([]) { () throws(KubernetesError) in try await client.list(.node).items }
        .filter { $0["spec"]?["unschedulable"] != true }.compactMap { $0["status"]?["allocatable"] }
    }
    count += 1
    let quotas = try await Self.unlessForbidden([]) { () throws(KubernetesError) in
      try await client.list(.resourceQuota).items
    }
    // Where the class may not be read, the refusal of a pod tells that it is missing.
    let hasMachines = try await Self.unlessForbidden(true) { () throws(KubernetesError) in
      try await client.get(.runtimeClass, session.tenancy.settings.runtimeClass) != nil
    }
    var status = V1.Node.Status(
      role: .kubernetes, connected: true, version: version, address: "namespace " + client.namespace,
      capacity: Self.capacity(quotas, nodes: nodes).status, kinds: Backend.kinds,
      labels: hasMachines ? [NodeNeeds.machines: "true"] : [:], taints: [.init(Self.taint)])
    status[.refusal] = .some(.null)
    return status
  }

  /// The lowest quota. Without one, the sum of the nodes.
  ///
  /// - Parameter nodes: their `status.allocatable`.
  static func capacity(_ quotas: [JSON], nodes: [JSON]) -> NodeRecord.Amounts {
    // One with scopes counts only some pods.
    let hard = quotas.compactMap { $0["spec"] }.filter { $0["scopes"] == nil && $0["scopeSelector"] == nil }
      .compactMap { $0["hard"] }
    func amount(_ name: String, scale: Double = 1) -> Int64? {
      let limits = hard.flatMap { quota in ["", "requests.", "limits."].compactMap { quota[$0 + name] } }
      let offered = nodes.compactMap { Amount.parse($0[name], scale: scale) }
      return limits.compactMap { Amount.parse($0, scale: scale) }.min()
        ?? (offered.isEmpty ? nil : offered.reduce(0) { min($0 + $1, 1 << 50) })
    }
    return NodeRecord.Amounts(
      millicores: amount("cpu", scale: 1000) ?? unlimited.millicores,
      memoryBytes: amount("memory") ?? unlimited.memoryBytes, workloads: unlimited.workloads)
  }

  /// These rights are optional.
  private static func unlessForbidden<Value>(_ absent: Value, _ read: () async throws(KubernetesError) -> Value)
    async throws(KubernetesError) -> Value
  {
    do { return try await read() } catch {
      guard error.code == 403 else { throw error }
      return absent
    }
  }
}
