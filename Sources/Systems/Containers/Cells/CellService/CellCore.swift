import Async
import ContainersSchema
import Control
import JSON
import Model
import NodeAPI

/// Decides the next step for one cell.
///
/// Phases: `Pending`, `Creating`, `Running`, `Paused`, `Degraded` (runs, but a change could not be applied or a port is
/// taken), `Failed` (cannot be created at present; retried), `Stopping`, `Stopped`, `Terminating`.
struct CellCore: WorkloadCore {
  private var declared: Declared<CellSpec>
  /// It exists on the node, inside another cell.
  private var isInside = false
  /// The cell existed on the node and nobody has asked to remove it.
  private var isExpected = false
  private var losses = 0
  private var createdAt: Timestamp?
  private var lostAt: Timestamp?
  private var hosting = WorkloadSummary.Hosting.notYet
  /// Why it cannot be created at present.
  private var problem = ""
  private var ports: CellPortRecord
  private var filesVersion = ""
  /// Its children have planned, too, since the daemon has started.
  private var knowsChildren = false
  private var place = PlaceInPod()
  /// The node and the fingerprint with which it has written over its image.
  private var layer: String?
  /// When the cell of a replica last started without the files that it had written over its image.
  private var filesLostAt: Timestamp?
  /// By its own specification, or that of a cell around it.
  private var isStopped = false
  /// Its own as a pod, and that of the pod around it. See ``WorkloadSummary/hostAddress``.
  private var hostAddress: (own: String?, ofPod: String?)
  /// Its pod has got another address, while its program may listen at the old one or tell it to others.
  private var hasOldAddress = false

  /// A cell that ran this long before it was lost is recreated immediately.
  private static let stableAfter = Duration.seconds(60)

  init(resource: Resource) {
    declared = Declared(resource)
    let cell = Typed<V1.Cell>(expecting: resource)
    ports = CellPortRecord(cell.status.ports, createdAt: cell.metadata.createdAt)
    layer = cell.status.layer
    filesLostAt = cell.status.filesLostAt
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  var summary: WorkloadSummary {
    var summary = WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, hosting: hosting, isHost: true, isRunning: isInside,
      restarts: 0,
      memoryLimit: declared.spec?.limits.memory, problem: problem)
    summary.filesVersion = filesVersion
    summary.isStopped = isStopped
    summary.hostAddress = hostAddress.own
    summary.name = ResourceName.leaf(declared.key.name)
    (summary.stage, summary.isReady, summary.turn, summary.turns) = (
      place.stage, place.isReady, place.turn, place.turns
    )
    return summary
  }

  var references: [ResourceKey] {
    guard let spec = declared.spec else { return [] }
    let owner = declared.key.owner
    return spec.references.map { $0.resource(of: owner) } + spec.volumes.map { $0.resource(of: owner) }
  }

  mutating func portClaims(at now: Timestamp) -> [PortClaim] {
    // A specification that can no longer be read keeps the ports it had.
    if let spec = declared.spec {
      let (key, parent) = (declared.key, spec.isReplica ? ResourceName.parent(declared.key.name) : nil)
      let group = parent.map {
        ResourceKey(owner: key.owner, kind: spec.isPod ? V1.Pod.kind : V1.Deployment.kind, name: $0)
      }
      ports.declare(spec.isStopped ? [] : spec.publishedPorts.map(\.host), group: group, at: now)
    }
    return ports.claims
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    var cell = view.observation as? CellObservation
    // The node reports it before its layer has a record. A process started then would not come back from the trash.
    if case .createCell? = view.inFlight as? CellCommand { cell = nil }
    isInside = cell?.host != nil && cell?.host == view.parent?.workload
    noteLoss(cell, view)
    noteLostFiles(cell, view)
    noteLayer(cell, view)
    noteAddress(cell, view)
    isStopped = declared.spec?.isStopped == true || view.parent?.isStopped == true
    var plan = Plan()
    let progress = decide(cell, view, &plan)
    place.update(view, order: declared.spec?.order, isLeaving: hosting == .leaving, knowsChildren: knowsChildren)
    if !knowsChildren, cell != nil, hosting == .leaving {
      // What runs in it is not known yet, and would be killed without its grace period.
      (plan.command, plan.wakeAt) = (nil, view.now)
    }
    knowsChildren = true
    filesVersion = cell?.filesVersion ?? ""
    if plan.command?.isRemoval == true { isExpected = false }
    if plan.command?.isRemoval == true, view.resource.isDeleting { layer = nil }
    let hasProblem = progress.phase == "Failed" || progress.reason == VolumeMount.missingReason
    problem = hosting == .notYet && hasProblem ? progress.message : ""
    plan.wantsDeletion =
      declared.spec?.removesItself == true && !view.children.isEmpty && view.children.allSatisfy(\.hasEnded)
    assert(!plan.isReleased || (declared.isDeleting && plan.command == nil), "only a deleted cell is released")
    plan.status = status(progress, cell, view)
    return plan
  }

  private mutating func noteLoss(_ cell: CellObservation?, _ view: WorkloadView) {
    if let cell {
      createdAt = cell.createdAt
      isExpected = true
    } else if isExpected, view.inFlight == nil {
      isExpected = false
      let lived = createdAt.map { view.now - $0 } ?? .zero
      losses = lived >= CellCore.stableAfter ? 1 : losses + 1
      lostAt = view.now
    }
  }

  private mutating func noteAddress(_ cell: CellObservation?, _ view: WorkloadView) {
    hostAddress.own = cell?.hostAddress
    guard cell != nil else {
      (hostAddress.ofPod, hasOldAddress) = (nil, false)
      return
    }
    guard let present = view.parent?.hostAddress, let earlier = exchange(&hostAddress.ofPod, with: present) else {
      return
    }
    if present != earlier, view.children.contains(where: \.isRunning) { hasOldAddress = true }
  }

  /// Records that a replica's cell starts empty, because its layer is missing or is on the node that it has left.
  private mutating func noteLostFiles(_ cell: CellObservation?, _ view: WorkloadView) {
    if let cell, cell.hasLostFiles { filesLostAt = cell.createdAt }
    guard cell == nil, let layer, let node = view.resource.metadata.node, view.resource.replicated != nil else {
      return
    }
    // A layer from before the host joined a cluster is still on it.
    if !layer.hasPrefix(node + "/"), !layer.hasPrefix("local/") { filesLostAt = view.now }
  }

  private mutating func noteLayer(_ cell: CellObservation?, _ view: WorkloadView) {
    guard layer != nil || cell?.hasFiles == true, !view.resource.isDeleting,
      let fingerprint = cell?.fingerprint ?? declared.spec?.fingerprint
    else { return }
    let present = "\(view.resource.metadata.node ?? "local")/\(fingerprint.text)"
    layer = cell?.hasFiles == true || layer == present ? present : nil
  }

  /// Also sets `hosting`.
  private mutating func decide(_ cell: CellObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if declared.isDeleting { return decideDeletion(cell, view, &plan) }
    guard let spec = declared.spec?.labelled(view.resource.metadata.labels) else {
      hosting = cell == nil ? .notYet : .ready
      return declared.invalid
    }
    if isStopped { return decideStop(cell, view, &plan) }
    guard let cell else { return decideCreation(spec, view, &plan) }
    // A removal in progress cannot be undone, even if the declaration has changed since.
    let isCurrent = cell.fingerprint == spec.fingerprint || cell.fingerprint == spec.earlierFingerprint
    // It ends with the cell around it.
    let isLeaving = isInside && view.parent?.hosting == .leaving
    if !isCurrent || isLeaving || hasOldAddress || view.inFlight?.isRemoval == true {
      return decideRecreation(cell, isLeaving, view, &plan)
    }
    return decideUpdate(cell, spec, view, &plan)
  }

  private mutating func decideCreation(_ spec: CellSpec, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    hosting = .notYet
    if view.inFlight == nil, let lostAt, losses > 0 {
      // The first loss is repaired immediately, later ones after a backoff.
      let backoff = Backoff.nodeCommand.spreadDelay(failures: losses - 1, workload: declared.workload)
      let createAt = losses > 1 ? lostAt + backoff : lostAt
      if createAt > view.now {
        plan.wakeAt = createAt
        return Progress(phase: "Failed", reason: "Lost", message: "the cell ended on the node \(losses) times")
      }
    }
    if view.inFlight == nil, let holder = view.portHolder { return taken(holder, phase: "Failed") }
    if let parent = view.parent, parent.hosting != .ready {
      plan.isTransient = true
      let name = ResourceName.parent(declared.key.name) ?? ""
      let wait = CellWait(for: "cell \(name)", problem: parent.problem)
      return Progress(phase: "Pending", reason: wait.reason, message: wait.message, isUpdated: false)
    }
    if view.inFlight == nil, let waiting = spec.volumes.obstacle(in: view) {
      plan.isTransient = true
      return waiting
    }
    var spec = spec
    spec.hadFiles = layer.map { _ in view.resource.replicated == nil ? .own : .ofReplica }
    spec.pinnedImage = Typed<V1.Cell>(expecting: view.resource).pinnedImage
    spec.pathLimit = view.resource.metadata.pathLimit
    switch spec.references.version(in: view) {
    case .known(let version): spec.filesVersion = version
    case .missing(let reference):
      plan.isTransient = true
      return Progress(phase: "Failed", waitingFor: reference)
    }
    plan.command = CellCommand.createCell(declared.workload, declared.key, inside: view.parent?.workload, spec)
    if let failure = view.failure { return Progress(phase: "Failed", failure) }
    plan.isTransient = true
    return Progress(
      phase: "Creating", reason: "Creating", message: "the node is creating the cell", isUpdated: false)
  }

  private mutating func decideStop(_ cell: CellObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    hosting = .notYet
    losses = 0
    if cell == nil, view.inFlight == nil {
      return Progress(phase: "Stopped", reason: "Stopped", message: "only its files are on the node")
    }
    if let cell, case let progress = decideRecreation(cell, true, view, &plan), progress.phase == "Failed" {
      return progress
    }
    return Progress(phase: "Stopping", reason: "Stopped", message: "waiting for its processes to end", isUpdated: false)
  }

  private func taken(_ holder: PortHolder, phase: String) -> Progress {
    Progress(
      phase: phase, reason: "PortTaken", message: holder.message(to: declared.key.owner), isUpdated: false)
  }

  /// These changes need a new cell: end the processes, remove the cell, create it again.
  private mutating func decideRecreation(
    _ cell: CellObservation, _ isLeaving: Bool, _ view: WorkloadView, _ plan: inout Plan
  ) -> Progress {
    hosting = .leaving
    let running = view.children.count { $0.isRunning }
    var progress = Progress(
      phase: "Creating", reason: "Recreating",
      message: isLeaving
        ? "its parent cell is being removed or recreated"
        : "\(hasOldAddress ? "its pod's address" : "namespaces, root, mounts or hostname") changed: the cell is recreated",
      isUpdated: false)
    if cell.isPaused {
      plan.command = CellCommand.setCellPaused(declared.workload, false)
    } else if running == 0 {
      plan.command = CellCommand.removeCell(declared.workload)
    } else {
      progress.message += " once \(running) processes and cells in it have ended"
    }
    if let failure = view.failure { progress = Progress(phase: "Failed", failure) }
    plan.isTransient = view.failure == nil
    return progress
  }

  private mutating func decideUpdate(
    _ cell: CellObservation, _ spec: CellSpec, _ view: WorkloadView, _ plan: inout Plan
  ) -> Progress {
    // A cell is paused together with the one around it.
    let isPaused = spec.isPaused || !spec.backups(view).isEmpty || (isInside && view.parent?.hosting == .paused)
    let serving = decideServing(cell, spec, view, &plan)
    if cell.liveFingerprint != spec.liveFingerprint, let holder = view.portHolder, view.inFlight == nil {
      hosting = cell.isPaused ? .paused : .ready
      plan.command = serving
      return taken(holder, phase: "Degraded")
    }
    var spec = spec
    spec.filesVersion = spec.references.version(in: view).text ?? cell.filesVersion ?? ""
    if let serving {
      plan.command = serving
    } else if cell.liveFingerprint != spec.liveFingerprint {
      plan.command = CellCommand.updateCell(declared.workload, declared.key, spec)
    } else if cell.isPaused != isPaused {
      plan.command = CellCommand.setCellPaused(declared.workload, isPaused)
    } else if let version = cell.filesVersion, version != spec.filesVersion {
      plan.command = CellCommand.replaceFiles(declared.workload, declared.key, spec)
    }
    hosting = cell.isPaused ? .paused : .ready
    if plan.command != nil, let failure = view.failure { return Progress(phase: "Degraded", failure) }
    plan.isTransient = plan.command != nil
    if let notice = cell.notice, !cell.isPaused {
      return Progress(phase: "Degraded", reason: "Incomplete", message: notice)
    }
    return cell.isPaused
      ? Progress(phase: "Paused", reason: "Paused", message: "every process of the cell is frozen")
      : Progress(
        phase: "Running", reason: "Running",
        message: cell.fingerprint == spec.fingerprint
          ? "" : "runs without namespaces.user, which is now on by default; recreating the cell turns it on")
  }

  /// The ports take new clients unless a process says that it is not ready. Those of a replica only while one runs.
  private mutating func decideServing(
    _ cell: CellObservation, _ spec: CellSpec, _ view: WorkloadView, _ plan: inout Plan
  ) -> CellCommand? {
    // The ports of a container are those of its pod.
    guard place.turn == nil else { return nil }
    if let order = spec.order {
      guard let isReady = order.isReady(view.children), cell.serving.isOn != (isReady && !cell.isPaused) else {
        return nil
      }
      return .setCellServing(declared.workload, isReady && !cell.isPaused)
    }
    guard knowsChildren || cell.serving.isOn != nil else {
      plan.wakeAt = view.now
      return nil
    }
    let processes = view.children.filter { !$0.isHost }
    let isReady =
      !processes.contains { $0.isReady == false }
      && (!spec.isReplica || (!cell.isPaused && processes.contains(where: \.isRunning)))
    return cell.serving.isOn == isReady ? nil : .setCellServing(declared.workload, isReady)
  }

  private mutating func decideDeletion(_ cell: CellObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    hosting = .leaving
    var progress = Progress(phase: "Terminating", reason: "Deleted")
    let waiting = view.children.count { $0.isRunning || $0.isDeleting }
    plan.isTransient = view.failure == nil
    if let failure = view.failure { progress.message = failure.failure.message }
    guard let cell else {
      // Its files are in the trash when it is gone.
      if layer != nil, view.resource.isDeleting, view.inFlight == nil {
        plan.command = CellCommand.removeCell(declared.workload)
      }
      plan.isReleased = view.inFlight == nil && waiting == 0 && plan.command == nil
      return progress
    }
    if cell.isPaused {
      plan.command = CellCommand.setCellPaused(declared.workload, false)
    } else if waiting == 0 {
      plan.command = CellCommand.removeCell(declared.workload)
    } else {
      progress.message = "waiting for \(waiting) processes and cells in it to end"
    }
    return progress
  }

  private mutating func status(_ progress: Progress, _ cell: CellObservation?, _ view: WorkloadView) -> JSONObject {
    let processes = view.children.filter { !$0.isHost }
    let running = processes.count { $0.isRunning }
    // The processes of a pod are in the cells of its containers.
    let counts = declared.spec?.isPod == true ? nil : "\(running)/\(processes.count)"
    let members = V1.Cell.Status(
      readyAt: cell?.createdAt, addresses: cell?.addresses.nonEmpty,
      processes: .init(
        total: Int64(processes.count), running: Int64(running), summary: counts),
      backups: cell?.isPaused == true && view.inFlight == nil ? declared.spec?.backups(view).nonEmpty : nil,
      layer: layer, filesLostAt: filesLostAt, ports: ports.status,
      restarts: view.children.reduce(0) { $0 + $1.restarts }
    ).object
    return declared.status(
      progress, isReady: hosting == .ready && progress.phase != "Failed" && cell?.notice == nil, view, members: members)
  }
}
