import CommonSchema
import ContainersSchema
import Control
import JSON
import KubernetesClient
import Model

extension Family {
  /// Plans a cell, the cells inside it and their processes.
  mutating func planCell() {
    let cell = core.resources[key].flatMap(Part<V1.Cell>.init(_:))
    var reports = Reports()
    var obstacle: Progress?
    if let cell, !cell.isDeleting {
      do { try run(cell, &reports) } catch { obstacle = Progress(error) }
    }
    let pod = cell.flatMap { $0.isPod ? Workload.key(ofPod: $0) : nil }
    obstacle = obstacle ?? reports.obstacle
    if let cell {
      settle(cell.untyped, pod: pod, isLeaving: false, reports, obstacle)
    } else {
      let missing = Progress(pending: "CellMissing", "cell \(key.name) is not declared")
      for process in children(of: key) where process.kind == V1.Process.kind {
        settle(process, pod: nil, isLeaving: false, reports, missing)
      }
    }
  }

  /// What has been found out about the members of a family.
  struct Reports {
    var processes: [ResourceKey: ProcessReport] = [:]
    /// Members of the statuses of cells.
    var cells: [ResourceKey: V1.Cell.Status] = [:]
    /// Why nothing in the family can run.
    var obstacle: Progress?
    /// What is wrong although it runs.
    var flaw: Progress?
  }

  private mutating func run(_ cell: Part<V1.Cell>, _ reports: inout Reports) throws(Refusal) {
    guard cell.metadata.labels["aether/container"] == nil else {
      // Its pod arrives with a later change.
      return reports.obstacle = Progress(pending: CellWait.starting, "waiting for its parent cell")
    }
    try cell.checkCell()
    var networks: [String: JSON] = [:]
    for name in cell.networkNames {
      if case .network(let spec) = core.supplies[cell.sibling(V1.Network.kind, name)] { networks[name] = spec }
    }
    let networking = try Networking(cell, networks: networks, core.tenancy)
    let workloads = cell.isPod ? try whole(cell, &reports).map { [$0] } ?? [] : singles(cell)
    let holdsClients = !workloads.flatMap(\.containers).contains { $0.process.spec.probes?.holdClients == false }
    let services = networking.services(holdsClients: holdsClients)
    for manifest in services + networking.zones + [networking.policy].compactMap({ $0 }) {
      want(manifest)
      reports.flaw = reports.flaw ?? refusal(of: manifest.key, phase: "Degraded")
    }
    reports.flaw?.phase = "Degraded"
    // They would share neither files nor a loopback address, and each would have the whole limits of the cell.
    var active = workloads.first { core.ledger.objects[$0.key].map { !$0.isFinished } ?? !core.ledger.isGone($0.key) }
    for workload in workloads where !workload.isDeleting {
      let other = active.flatMap { $0.key == workload.key ? nil : $0.containers.first?.process }
      run(workload, networking, services: services.map(\.key) + networking.zones.map(\.key), after: other, &reports)
      let phase = workload.containers.first.flatMap { reports.processes[$0.process.key]?.progress.phase }
      if !["Completed", "Failed", "Stopped"].contains(phase) { active = active ?? workload }
    }
    var record = reports.cells[key]?.kubernetes ?? .empty
    record[.services] = services.nonEmpty?.map { "\($0.key.name).\(core.tenancy.namespace)" }.json
    reports.cells[key, default: .empty].kubernetes = record
  }

  private func singles(_ cell: Part<V1.Cell>) -> [Workload] {
    children(of: key).compactMap(Part<V1.Process>.init(_:)).map {
      Workload(cell: cell, containers: [Workload.Container("main", cell: cell, process: $0)])
    }
  }

  /// - Returns: `nil` while a part is missing.
  private func whole(_ cell: Part<V1.Cell>, _ reports: inout Reports) throws(Refusal) -> Workload? {
    let (initial, main) = (cell.spec.initContainers, cell.spec.containers)
    guard !main.isEmpty else { throw cell.fields["containers"].refusal("is missing", "use the kind Pod") }
    var containers: [Workload.Container] = []
    for name in initial + main {
      guard
        let inner = core.resources[cell.sibling(V1.Cell.kind, "\(key.name)/\(name)")].flatMap(Part<V1.Cell>.init(_:)),
        !inner.isDeleting,
        let process = core.resources[cell.sibling(V1.Process.kind, "\(key.name)/\(name)/main")].flatMap(
          Part<V1.Process>.init(_:)), !process.isDeleting
      else {
        reports.obstacle = Progress(pending: "Waiting", "waiting for container \(name)")
        return nil
      }
      try inner.checkCell()
      containers.append(Workload.Container(name, cell: inner, process: process, isInit: initial.contains(name)))
    }
    return Workload(cell: cell, containers: containers)
  }

  /// Writes the status of a member and of those inside it, or ends them.
  ///
  /// - Parameter pod: that of the whole family.
  /// - Returns: whether it is gone.
  @discardableResult
  private mutating func settle(
    _ resource: Resource, pod: ObjectKey?, isLeaving: Bool, _ reports: Reports, _ obstacle: Progress?
  ) -> Bool {
    let inner = resource.kind == V1.Cell.kind ? children(of: resource.key) : []
    let left = inner.filter { !settle($0, pod: pod, isLeaving: resource.isDeleting || isLeaving, reports, obstacle) }
    let own = pod ?? Workload.key(ofPod: resource)
    let ended = Part<V1.Process>(resource)?.hasEnded == true
    if pod != nil || resource.kind == V1.Process.kind {
      remove(own)
      let uses = core.ledger.objects[own].flatMap { $0.isFinished ? nil : $0.annotation(PodManifest.usesAnnotation) }
      for key in (uses ?? "").split(separator: ",").compactMap(ObjectKey.init) { keep(key) }
    }
    if resource.isDeleting {
      // A pod that is still wanted does not contain it.
      if left.isEmpty, core.ledger.isGone(own) || outcome.wants[own] != .absent {
        release(resource)
        return true
      }
      let progress = Progress(phase: "Terminating", reason: "Deleted", message: departure(of: own))
      var status = Self.statusKeptWhileTerminating(resource)
      status.kubernetes = resource.record.only(.pod, .container)
      report(resource, progress, members: status)
    } else if isLeaving {
      delete(resource)
    } else if let cell = Part<V1.Cell>(resource) {
      settle(cell: cell, inner, reports, obstacle)
    } else if let found = reports.processes[resource.key] {
      report(resource, found.progress, isReady: found.progress.phase == "Running", members: found.members)
    } else if ended {
      write(resource.status.with(["observedGeneration": .integer(resource.metadata.generation)]), of: resource)
    } else {
      let misplaced = Refusal(resource.key, "metadata.name", advice: "put it into an outermost cell of its own")
      report(
        resource, obstacle ?? Progress(misplaced), members: V1.ResourceStatus(kubernetes: resource.record.only(.turn)))
    }
    return false
  }

  /// Returns the fields that stay in the status of a cell or process while it is being deleted.
  private static func statusKeptWhileTerminating(_ resource: Resource) -> V1.ResourceStatus {
    if let cell = Typed<V1.Cell>(resource) { return .init(cell.status.only(.restarts).json) }
    if let process = Typed<V1.Process>(resource) { return .init(process.status.only(.restarts, .lastExit).json) }
    return .empty
  }

  private mutating func settle(cell: Part<V1.Cell>, _ inner: [Resource], _ reports: Reports, _ obstacle: Progress?) {
    let isRoot = cell.key == key
    let processes = inner.compactMap(Part<V1.Process>.init(_:))
    let hasEnded = processes.allSatisfy(\.hasEnded)
    if cell.spec.autoRemove == true, !processes.isEmpty, hasEnded, cell.metadata.annotations["aether/run"] == nil {
      return delete(cell.untyped)
    }
    var progress = obstacle ?? (isRoot ? reports.flaw : nil) ?? Progress(phase: "Running", reason: "Running")
    if obstacle == nil, !isRoot, reports.cells[cell.key] == nil {
      progress = Progress(
        Refusal(cell.key, "metadata.name", "is inside another cell, and pods do not nest", "use a Pod"))
    }
    let isReady = ["Running", "Degraded"].contains(progress.phase)
    let running = processes.count { reports.processes[$0.key]?.isRunning == true }
    let restarts = reports.processes.filter { $0.key.name.hasPrefix(cell.key.name + "/") }
      .reduce(0) { $0 + $1.value.members.restarts }
    var members = reports.cells[cell.key] ?? .empty
    members.readyAt = isReady ? cell.status.readyAt ?? now : nil
    members.restarts = restarts
    members.processes = .init(total: Int64(processes.count), running: Int64(running))
    report(cell, progress, isReady: isReady, members: members)
  }

  /// Why a pod that is to go is still there.
  func departure(of key: ObjectKey) -> String {
    guard let pod = core.ledger.objects[key] else { return "" }
    let waits = pod.annotation(PodManifest.patienceAnnotation).flatMap { Int32($0) } == nil
    return refusal(of: key, phase: "")?.message ?? "waiting for \(key) to end"
      + (waits && pod.isOnLostNode ? "; its node does not answer, and it may still write to its volumes" : "")
  }
}

extension Workload {
  fileprivate var isDeleting: Bool { containers.contains(where: \.process.isDeleting) }
}
