import ClusterAPI
import JSON
import Model
import Store

@testable import Scheduler

/// A core with a store in memory, a clock that is moved by hand, and nodes that run whatever they get.
struct Bench {
  static let kinds = KindRegistry([
    kind("Cell", nests: true), kind("Process", parent: "Cell"), kind("Volume"), kind("Automaton"),
    kind("Pod").at(.controlPlane), kind("Network").at(.withUsers),
  ])

  /// Specifications say directly what they need.
  private static func kind(_ name: String, parent: String? = nil, nests: Bool = false) -> KindDefinition {
    var kind = KindDefinition(
      kind: name, plural: name + "s", singular: name.lowercased(), summary: "",
      schema: SpecSchema(#"{"type":"object"}"#),
      columns: [], parentKind: parent
    ) { _, _ in }
    kind.nests = nests
    if name == "Network" { kind.keepsUsersTogether = { $0.spec["local"] == true } }
    kind.replacesReplicas = { $0.spec["surges"] == true }
    kind.amounts = { spec in
      var amounts = QuotaAmounts()
      (amounts[.memory], amounts[.cpu]) = (spec["memory"].whole, spec["cpu"].whole)
      return amounts
    }
    return kind.at(
      .node { resource in
        var needs = NodeNeeds()
        for other in ["Volume", "Network", "Automaton"] {
          for name in resource.spec[other].items { needs.tie(resource, to: other, name.stringValue) }
        }
        needs.hasFixedAddress = resource.spec["address"] != nil
        needs.writesToHost = resource.spec["host"] == true
        needs.ports = resource.spec["ports"].items.map { $0.stringValue ?? "" }
        needs.features = resource.spec["features"].items.map { $0.stringValue ?? "" }
        (needs.keepsData, needs.isPassive) = (name == "Volume" || name == "Automaton", name == "Volume")
        return needs
      })
  }

  var now = Timestamp(milliseconds: 1_000_000)
  var core = SchedulerCore(kinds: kinds, leader: "a", at: Timestamp(milliseconds: 0))
  var resources: [ResourceKey: Resource] = [:]
  var steps: [SchedulerCore.Step] = []
  /// Whether nodes report what is placed on them as running.
  var nodesStartWork = true
  private var revision: Int64 = 0

  init(nodes: String...) { for name in nodes { node(name) } }

  static func key(_ word: String) -> ResourceKey {
    let parts = word.split(separator: "/", maxSplits: 1).map(String.init)
    return ResourceKey(owner: "ada", kind: parts[0], name: parts[1])
  }

  subscript(word: String) -> Resource? { resources[Bench.key(word)] }
  func node(of word: String) -> String? { self[word]?.metadata.node }

  func counts(_ kind: String) -> [String: Int] {
    resources.values.filter { $0.kind == kind }.reduce(into: [:]) { $0[$1.metadata.node ?? "none", default: 0] += 1 }
  }

  mutating func put(_ resource: Resource, isRemoved: Bool = false) {
    var resource = resource
    revision += 1
    resource.metadata.revision = revision
    resources[resource.key] = isRemoved ? nil : resource
    core.take(resource, isRemoved: isRemoved, at: now)
  }

  mutating func node(
    _ name: String, _ spec: JSON = [:], labels: [String: String] = [:], isConnected: Bool = true,
    awaitsRecovery: Bool = false, peers: [String]? = nil
  ) {
    let status: JSON = [
      "awaitsRecovery": .bool(awaitsRecovery),
      "overlay": peers.map { ["publicKey": "k", "peers": .array($0.map(JSON.string))] } ?? [:],
      "connected": .bool(isConnected), "since": .string(now.description),
      "capacity": ["cpu": 1000, "memory": 1000, "workloads": 100_000],
      "kinds": ["Cell", "Process", "Volume", "Automaton"],
    ]
    let metadata = Metadata(name: name, owner: NodeRecord.owner, labels: labels)
    put(Resource(kind: NodeRecord.kind, metadata: metadata, spec: spec, status: status))
  }

  mutating func apply(_ word: String, _ spec: JSON = [:], placement: JSON? = .none, madeBy: String? = nil) {
    let key = Bench.key(word)
    var resource =
      resources[key]
      ?? Resource(kind: key.kind, metadata: Metadata(name: key.name, owner: key.owner, uid: "u\(revision)"))
    (resource.spec, resource.metadata.declaredPlacement) = (spec, placement)
    resource.metadata.annotations["aether/made-by"] = madeBy
    put(resource)
  }

  mutating func pod(_ name: String, replicas: Int, _ spec: JSON = [:], placement: JSON? = .none) {
    apply("Pod/\(name)", placement: placement)
    for number in 0..<replicas {
      apply("Cell/\(name)/r\(number)", spec, madeBy: "pod/\(name)")
      apply("Process/\(name)/r\(number)/main", madeBy: "pod/\(name)")
    }
  }

  mutating func delete(_ key: ResourceKey) {
    guard var resource = resources[key] else { return }
    resource.metadata.deletedAt = now
    put(resource)
  }

  func isConnected(_ node: String?) -> Bool {
    node.flatMap { resources[NodeRecord.key($0)] }.map { NodeRecord($0).isConnected } ?? false
  }

  mutating func carryOut(_ step: SchedulerCore.Step) {
    for workload in step.workloads {
      guard var resource = resources[workload.key], resource.metadata.uid == workload.uid else { continue }
      switch step.action.write(resource, at: now) {
      case .place(_, _, _, let node, let status): (resource.metadata.node, resource.status) = (node, status)
      case .updateStatus(_, _, _, let status): resource.status = status
      case .update(let changed, _): resource = changed
      case .delete: resource.metadata.deletedAt = now
      default: break
      }
      put(resource, isRemoved: step.action == .release)
    }
    steps.append(step)
    core.finish(step)
  }

  mutating func report() {
    for var resource in resources.values.sorted(by: { $0.key < $1.key }) where isConnected(resource.metadata.node) {
      guard resource.isDeleting || resource.phase != "Running" && !resource.hasEnded else { continue }
      resource.status = ["phase": "Running", "observedGeneration": 1]
      put(resource, isRemoved: resource.isDeleting)
    }
  }

  /// Plans only when the core has asked for it or something has changed, as its shell does.
  mutating func run(for duration: Duration = .seconds(3)) {
    let end = now + duration
    for _ in 0..<100_000 {
      let before = revision
      for step in core.plan(at: now) { carryOut(step) }
      if nodesStartWork { report() }
      guard revision == before else { continue }
      guard let wake = core.wakeAt, wake <= end else { return now = end }
      now = max(now, wake)
    }
    preconditionFailure("the scheduler never comes to rest")
  }
}
