import CommonSchema
import ContainersSchema
import Control
import JSON
import KubernetesClient
import MachinesSchema
import Model

extension Family {
  /// A machine is a pod with the RuntimeClass for machines, and a claim.
  mutating func planMachine() {
    guard let machine = core.resources[key].flatMap(Typed<V1.Machine>.init(_:)) else { return }
    let parts = MachineParts(machine: machine)
    let (pod, claim) = (parts.podKey, ObjectKey(claimOf: machine))
    defer { remove(pod) }
    if machine.isDeleting {
      remove(claim)
      if core.ledger.isGone(pod), core.ledger.isGone(claim) { return release(machine.untyped) }
      let progress = Progress(phase: "Terminating", reason: "Deleted", message: departure(of: pod))
      return report(machine, progress, members: machine.status.only(.restarts, .kubernetes))
    }
    do throws(Refusal) { try run(parts) } catch {
      // A mistake in a change does not end what runs.
      let uses = core.ledger.objects[pod]?.annotation(PodManifest.usesAnnotation)
      for key in (uses ?? "").split(separator: ",").compactMap(ObjectKey.init) + [pod] { keep(key) }
      var progress = Progress(error)
      if core.ledger.objects[pod]?.isFinished == false { progress.phase = "Degraded" }
      report(machine, progress, members: machine.status.only(.restarts, .booted, .process, .kubernetes))
    }
  }

  private mutating func run(_ parts: MachineParts) throws(Refusal) {
    let (machine, workload) = (parts.machine, try parts.workload(core.tenancy.settings))
    var networks: [String: JSON] = [:]
    for name in workload.cell.networkNames {
      if case .network(let spec) = core.supplies[machine.sibling(V1.Network.kind, name)] { networks[name] = spec }
    }
    let networking = try Networking(workload.cell, networks: networks, core.tenancy)
    let services = networking.services(holdsClients: false)
    var reports = Reports()
    let claim = ObjectKey(claimOf: machine)
    let claimUID = core.ledger.objects[claim]?.objectUID ?? machine.record.claim
    if claimUID != nil, core.ledger.objects[claim] == nil {
      // An empty one in its place would hide the loss.
      keep(claim)
      throw Refusal(key, "the disk", "is gone with \(claim)", "restore that, or delete the machine and apply it again")
    }
    for manifest in services + networking.zones + [parts.volume.map(manifest(of:))].compactMap({ $0 }) {
      want(manifest)
      reports.flaw = reports.flaw ?? refusal(of: manifest.key, phase: "Degraded")
    }
    run(workload, networking, services: (services + networking.zones).map(\.key), after: nil, &reports)
    guard let found = reports.processes[key] else { return }
    let own = reports.cells[key] ?? .empty
    var process = found.members
    process.phase = found.progress.phase
    process.reason = found.progress.reason
    process.message = found.progress.message
    process.observedGeneration = machine.metadata.generation
    var (progress, loss) = (Self.progress(found.progress, flaw: reports.flaw), machine.status.lastLoss)
    if let installer = reports.processes[workload.containers[0].process.key]?.progress,
      installer.reason == "ImageUnavailable" || ["Failed", "BackOff"].contains(installer.phase),
      installer.reason != "Lost"
    {
      progress = Progress(
        phase: "Failed", reason: installer.reason, message: "kubernetes.image: " + installer.message, isUpdated: false)
    } else if found.progress.phase == "Failed", found.progress.reason == "Lost" {
      // Its process runs at each boot. Another turn needs another pod.
      process = .init(kubernetes: .init(turn: (process.kubernetes?.turn ?? 0) + 1))
      loss = .init(at: now, message: found.progress.message)
      progress = Progress(phase: "Starting", reason: "Lost", message: found.progress.message, isUpdated: false)
    } else if process.finishedAt != nil, machine.spec.autoRemove == true {
      return delete(machine.untyped)
    }
    let run = process.startedAt.map {
      V1.Machine.Status.Process(
        startedAt: $0, finishedAt: process.finishedAt, message: process.finishedAt == nil ? nil : process.message,
        exitCode: process.exitCode)
    }
    let record = V1.KubernetesPlace(
      pod: parts.podKey.name, container: MachineParts.container, node: own.kubernetes?.node,
      services: services.nonEmpty?.map { "\($0.key.name).\(core.tenancy.namespace)" }, claim: claimUID,
      process: process.json)
    let members = V1.Machine.Status(
      kubernetes: record, driver: core.tenancy.settings.runtimeClass,
      restarts: process.restarts + (process.kubernetes?.turn ?? 0), lastLoss: loss, addresses: own.addresses.nonEmpty,
      booted: found.isRunning ? .init(at: process.startedAt, memory: parts.memoryBytes, cpus: parts.cpus) : nil,
      process: parts.hasProcess ? run : nil)
    report(machine, progress, isReady: progress.phase == "Running", members: members)
  }

  /// From the phases of a process to those of a machine.
  private static func progress(_ process: Progress, flaw: Progress?) -> Progress {
    var progress = process
    switch (process.phase, process.reason) {
    case ("Running", _): return flaw ?? process
    case ("Stopped", _): progress.message = ""
    case ("Unready", "NodeLost"): progress.phase = "Degraded"
    case ("Pending", "Unschedulable"), ("Pending", "Unavailable"), ("Unready", _): progress.phase = "Starting"
    case ("Pending", _), ("Failed", "StartFailed"): progress.phase = "Failed"
    // A pod ends with its process.
    case ("Completed", _), ("Failed", "Error"), ("Failed", "OOMKilled"): progress.phase = "Stopped"
    default: break
    }
    progress.isUpdated = progress.phase == "Stopped"
    return progress
  }
}
