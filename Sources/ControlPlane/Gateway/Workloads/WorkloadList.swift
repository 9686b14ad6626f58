import CommonSchema
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// `GET /v1/workloads`: one row for each workload that was declared.
extension Gateway {
  @Sendable func listWorkloads(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["selector", "all"])
    try request.requireAccept("application/json")
    let selector = try LabelSelector(request.query("selector").first ?? "")
    let showsParts = try request.queryFlag("all")
    let caller = try context.caller()
    let listed = workloads.filter { $0.describe != nil }
    var resources: [Resource] = []
    for workload in listed { resources += try await store.all(kind: workload.kind, owner: caller.user) }
    let usage = await controller.usage(owner: caller.user)
    return try .json(
      text: try await Share.work(on: resources.count * Gateway.rowCostBytes) { [self, resources] in
        let visible = resources.filter { allows(.get, kind: $0.kind, name: $0.metadata.name, by: caller) }
        let rows = WorkloadList(listed, kinds, visible.map(shown), usage).rows(selector, showsParts: showsParts)
        return V1.WorkloadList(items: rows).json.bytes()
      })
  }

  /// Making a row takes about as long as writing so many bytes of JSON.
  private static let rowCostBytes = 2048
}

/// Puts resources together to the workloads that they belong to.
private struct WorkloadList {
  private let workloads: [String: Workload]
  private let resources: [Resource]
  private let usage: [ResourceKey: Controller.Usage]
  /// The workload that made a resource, and the reverse.
  private var makers: [ResourceKey: ResourceKey] = [:]
  private var made: [ResourceKey: [Resource]] = [:]
  /// What was made inside another resource that was made, at every depth.
  private var madeInside: [ResourceKey: [Resource]] = [:]
  /// The resources that users declared inside another.
  private var children: [ResourceKey: [Resource]] = [:]

  init(_ workloads: [Workload], _ kinds: KindRegistry, _ resources: [Resource], _ usage: [Controller.Usage]) {
    self.workloads = Dictionary(workloads.map { ($0.kind, $0) }) { first, _ in first }
    self.resources = resources
    self.usage = Dictionary(usage.map { ($0.key, $0) }) { first, _ in first }
    let keys = Set(resources.map(\.key))
    for resource in resources {
      let key = resource.key
      if let maker = kinds.maker(of: resource), keys.contains(maker) {
        makers[key] = maker
        made[maker, default: []].append(resource)
        guard kinds[key.kind]?.parentKind != nil else { continue }
        // The containers of a replica have longer names than their maker. The cell around a job has a shorter one.
        for container in kinds.possibleContainers(of: key) where container.name.utf8.count > maker.name.utf8.count {
          madeInside[container, default: []].append(resource)
        }
      } else if kinds[key.kind]?.parentKind != nil, let parent = kinds.container(of: key) {
        children[parent, default: []].append(resource)
      }
    }
  }

  func rows(_ selector: LabelSelector, showsParts: Bool) -> [V1.WorkloadRow] {
    var wholes = makers
    for resource in resources {
      guard let inside = children[resource.key], workloads[resource.kind]?.includes(inside) == true else { continue }
      for child in inside { wholes[child.key] = resource.key }
    }
    return resources.filter { (showsParts || wholes[$0.key] == nil) && selector.matches($0.metadata.labels) }
      .sorted { ($0.metadata.name, $0.kind) < ($1.metadata.name, $1.kind) }
      .map { row(of: $0, partOf: wholes[$0.key]) }
  }

  private func row(of resource: Resource, partOf whole: ResourceKey?) -> V1.WorkloadRow {
    var row = V1.WorkloadRow(
      kind: resource.kind, name: resource.metadata.name, state: "", health: "", images: [], ports: [],
      labels: .init(resource.json["metadata"]?["labels"] ?? [:]), createdAt: resource.metadata.createdAt,
      partOf: whole.map { "\($0.kind.lowercased())/\($0.name)" })
    row.takeState(of: resource)
    let parts = made[resource.key] ?? []
    let inside = [parts, madeInside[resource.key] ?? [], children[resource.key] ?? []].flatMap(\.self)
    workloads[resource.kind]?.describe?(&row, resource, inside)
    if resource.isDeleting { row.setState("Terminating") }

    // The usage of a cell includes what runs inside it.
    let names = Set(parts.map(\.metadata.name))
    let outermost = parts.filter { ResourceName.parent($0.metadata.name).map(names.contains) != true }
    let samples = ([resource] + outermost).compactMap { usage[$0.key] }
    guard !samples.isEmpty else { return row }
    let cpu = samples.compactMap(\.cpuMillicores)
    let limits = samples.compactMap(\.usage.memoryLimitBytes)
    row.cpuMillicores = cpu.isEmpty ? nil : cpu.reduce(0, +)
    row.memoryBytes = samples.reduce(0) { $0 + Int64(clamping: $1.usage.memoryBytes) }
    row.processes = samples.reduce(0) { $0 + Int64($1.usage.taskCount) }
    // Declared limits can be huge.
    if limits.count == samples.count { row.memoryLimitBytes = Int64(clamping: limits.reduce(0) { $0 + Int128($1) }) }
    return row
  }
}

extension V1.WorkloadRow {
  public enum Health: String, Sendable {
    case healthy, pending, degraded, failed, inactive

    public init(phase: String) {
      self =
        switch phase {
        case "Running", "Ready", "Idle", "Scheduled": .healthy
        case "Degraded", "Unready", "Unknown": .degraded
        case "Failed", "Error", "BackOff": .failed
        case "Completed", "Stopped", "Paused", "Suspended", "Hibernated", "Hibernating", "Installed": .inactive
        default: .pending
        }
    }
  }

  public mutating func setState(_ phase: String, message: String? = nil) {
    state = phase
    health = Health(phase: phase).rawValue
    self.message = Health(phase: phase) == .healthy ? nil : message?.nonEmpty
  }

  public mutating func takeState(of resource: Resource) {
    let status = resource.commonStatus
    setState(status.phase ?? "Pending", message: status.message)
  }

  public static func port(_ port: Int64, _ transport: String, at address: String, _ hostPort: Int64) -> String {
    "\(address.contains(":") ? "[\(address)]" : address):\(hostPort)->\(port)/\(transport)"
  }
}
