import CommonSchema
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Answers `GET /v1/workloads` with one row for each workload that a user has declared.
struct WorkloadListRoute: Sendable {
  /// Making a row takes about as long as writing this many bytes of JSON.
  private static let rowCostBytes = 2048
  /// The usual size of a row as JSON.
  private static let rowBytes = 256

  let store: ResourceStore
  let kinds: KindRegistry
  let controller: Controller
  let authorizer: Authorizer
  let catalog: WorkloadCatalog

  var route: Route { Route(.get, "/v1/workloads", list) }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["selector", "all"])
    try request.requireAccept("application/json")
    let selector = try LabelSelector(request.query("selector").first ?? "")
    let showsParts = try request.queryFlag("all")
    let caller = try context.caller()
    var rows: [V1.WorkloadRow] = []
    for owner in caller.seesAllOwners ? try await store.owners(of: catalog.listedKinds) : [caller.user] {
      rows += try await self.rows(of: owner, selector, showsParts: showsParts, for: caller)
    }
    let text = try await Share.work(on: rows.count * Self.rowBytes) { [rows] in
      V1.WorkloadList(items: rows).json.bytes()
    }
    return try .json(text: text)
  }

  private func rows(of owner: String, _ selector: LabelSelector, showsParts: Bool, for caller: Caller) async throws
    -> [V1.WorkloadRow]
  {
    let listed = catalog.workloads.filter { $0.describe != nil }
    var resources: [Resource] = []
    for workload in listed { resources += try await store.all(kind: workload.kind, owner: owner) }
    let usage = await controller.usage(owner: owner)
    return try await Share.work(on: resources.count * Self.rowCostBytes) { [resources] in
      let visible = resources.filter { authorizer.allowsReading($0.key, by: caller) }.map(kinds.withImpliedStatus)
      var rows = WorkloadList(listed, kinds, visible, usage).rows(selector, showsParts: showsParts)
      if caller.seesAllOwners { for index in rows.indices { rows[index].owner = owner } }
      return rows
    }
  }
}

/// Groups resources by the workloads that they belong to, and makes the rows of the list.
private struct WorkloadList {
  private let workloads: [String: Workload]
  private let resources: [Resource]
  private let usage: [ResourceKey: Controller.Usage]
  /// For each resource that a workload has made, that workload.
  private var makers: [ResourceKey: ResourceKey] = [:]
  /// For each workload, the resources that it has made.
  private var made: [ResourceKey: [Resource]] = [:]
  /// For each resource that a workload has made, such as a replica, what was made inside it at any depth.
  private var madeInside: [ResourceKey: [Resource]] = [:]
  /// For each resource, those that users have declared directly inside it.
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

  /// Returns the rows sorted by name. Parts of other workloads get rows only with `showsParts`.
  func rows(_ selector: LabelSelector, showsParts: Bool) -> [V1.WorkloadRow] {
    var parentWorkloads = makers
    for resource in resources {
      guard let inside = children[resource.key], workloads[resource.kind]?.includes(inside) == true else { continue }
      for child in inside { parentWorkloads[child.key] = resource.key }
    }
    return resources.filter { (showsParts || parentWorkloads[$0.key] == nil) && selector.matches($0.metadata.labels) }
      .sorted { ($0.metadata.name, $0.kind) < ($1.metadata.name, $1.kind) }
      .map { row(of: $0, partOf: parentWorkloads[$0.key]) }
  }

  private func row(of resource: Resource, partOf parentWorkload: ResourceKey?) -> V1.WorkloadRow {
    var row = V1.WorkloadRow(
      kind: resource.kind, name: resource.metadata.name, state: "", health: "", images: [], ports: [],
      labels: .init(resource.json["metadata"]?["labels"] ?? [:]), createdAt: resource.metadata.createdAt,
      partOf: parentWorkload.map { "\($0.kind.lowercased())/\($0.name)" })
    row.takeState(of: resource)
    let parts = made[resource.key] ?? []
    let inside = [parts, madeInside[resource.key] ?? [], children[resource.key] ?? []].flatMap(\.self)
    workloads[resource.kind]?.describe?(&row, resource, inside)
    if resource.isDeleting { row.setState("Terminating") }
    addUsage(of: resource, parts: parts, to: &row)
    return row
  }

  /// Sets the CPU, memory and process count of a row to the sums over a resource and the parts that it has made.
  private func addUsage(of resource: Resource, parts: [Resource], to row: inout V1.WorkloadRow) {
    // The usage of a cell includes what runs inside it.
    let names = Set(parts.map(\.metadata.name))
    let outermost = parts.filter { ResourceName.parent($0.metadata.name).map(names.contains) != true }
    let samples = ([resource] + outermost).compactMap { usage[$0.key] }
    guard !samples.isEmpty else { return }
    let cpu = samples.compactMap(\.cpuMillicores)
    let limits = samples.compactMap(\.usage.memoryLimitBytes)
    row.cpuMillicores = cpu.isEmpty ? nil : cpu.reduce(0, +)
    row.memoryBytes = samples.reduce(0) { $0 + Int64(clamping: $1.usage.memoryBytes) }
    row.processes = samples.reduce(0) { $0 + Int64($1.usage.taskCount) }
    // Declared limits can be so large that their sum overflows 64 bits.
    if limits.count == samples.count { row.memoryLimitBytes = Int64(clamping: limits.reduce(0) { $0 + Int128($1) }) }
  }
}

extension V1.WorkloadRow {
  /// A summary of the phases of all kinds in a few categories.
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

  /// Sets the state and the health from a phase. The message is kept only if the phase is not healthy.
  public mutating func setState(_ phase: String, message: String? = nil) {
    state = phase
    health = Health(phase: phase).rawValue
    self.message = Health(phase: phase) == .healthy ? nil : message?.nonEmpty
  }

  /// Sets the state, the health and the message from a resource's status.
  public mutating func takeState(of resource: Resource) {
    let status = resource.commonStatus
    setState(status.phase ?? "Pending", message: status.message)
  }

  /// Formats a published port or a range of them, as in `127.0.0.1:8080->80/tcp`.
  public static func port(
    _ ports: ClosedRange<Int64>, _ transport: String, at address: String, _ hostPorts: ClosedRange<Int64>
  ) -> String {
    let host = address.contains(":") ? "[\(address)]" : address
    return "\(host):\(hostPorts.portText)->\(ports.portText)/\(transport)"
  }
}
