import Control
import JSON
import KubernetesClient
import Model

extension Family {
  /// A machine is a pod with the RuntimeClass for machines, and a claim.
  mutating func planMachine() {
    guard let machine = core.resources[key] else { return }
    let parts = MachineParts(machine: machine)
    let (pod, claim) = (parts.podKey, ObjectKey(claimOf: machine))
    defer { remove(pod) }
    if machine.isDeleting {
      remove(claim)
      if core.ledger.isGone(pod), core.ledger.isGone(claim) { return release(machine) }
      let progress = Progress(phase: "Terminating", reason: "Deleted", message: departure(of: pod))
      return report(machine, progress, members: machine.status.members("restarts", "kubernetes"))
    }
    do throws(Refusal) { try run(parts) } catch {
      // A mistake in a change does not end what runs.
      let uses = core.ledger.objects[pod]?.annotation(PodManifest.usesAnnotation)
      for key in (uses ?? "").split(separator: ",").compactMap(ObjectKey.init) + [pod] { keep(key) }
      var progress = Progress(error)
      if core.ledger.objects[pod]?.isFinished == false { progress.phase = "Degraded" }
      report(machine, progress, members: machine.status.members("restarts", "booted", "process", "kubernetes"))
    }
  }

  private mutating func run(_ parts: MachineParts) throws(Refusal) {
    let (machine, workload) = (parts.machine, try parts.workload(core.tenancy.settings))
    var networks: [String: JSON] = [:]
    for name in machine.networkNames {
      if case .network(let spec) = core.supplies[machine.sibling("Network", name)] { networks[name] = spec }
    }
    let networking = try Networking(workload.cell, networks: networks, core.tenancy)
    let services = networking.services(holdsClients: false)
    var reports = Reports()
    let claim = ObjectKey(claimOf: machine)
    let claimUID = core.ledger.objects[claim].map { JSON.string($0.objectUID) } ?? machine.record["claim"]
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
    let (stored, own) = (machine.status, reports.cells[key] ?? [:])
    var process = found.members.with([
      "phase": .string(found.progress.phase), "reason": .string(found.progress.reason),
      "message": .string(found.progress.message), "observedGeneration": .integer(machine.metadata.generation),
    ])
    var (progress, loss) = (Self.progress(found.progress, flaw: reports.flaw), stored["lastLoss"])
    if let installer = reports.processes[workload.containers[0].process.key]?.progress,
      installer.reason == "ImageUnavailable" || ["Failed", "BackOff"].contains(installer.phase),
      installer.reason != "Lost"
    {
      progress = Progress(
        phase: "Failed", reason: installer.reason, message: "kubernetes.image: " + installer.message, isUpdated: false)
    } else if found.progress.phase == "Failed", found.progress.reason == "Lost" {
      // Its process runs at each boot. Another turn needs another pod.
      process = ["kubernetes": ["turn": .integer((process["kubernetes"]?["turn"]).whole + 1)]]
      loss = ["at": .string(now.description), "message": .string(found.progress.message)]
      progress = Progress(phase: "Starting", reason: "Lost", message: found.progress.message, isUpdated: false)
    } else if process["finishedAt"] != nil, machine.spec["autoRemove"] == true {
      return delete(machine)
    }
    let run = process.members("startedAt", "finishedAt", "exitCode")
      .with(["message": process["finishedAt"] == nil ? .none : process["message"]])
    let booted = JSON.object(["memory": .integer(parts.memoryBytes), "cpus": .integer(parts.cpus)])
    let record = JSON.object(["pod": .string(parts.podKey.name), "container": .string(MachineParts.container)]).with([
      "node": own["kubernetes"]?["node"], "claim": claimUID, "process": process,
      "services": .list(services.map { .string("\($0.key.name).\(core.tenancy.namespace)") }),
    ])
    let members = own.members("addresses").with([
      "driver": .string(core.tenancy.settings.runtimeClass), "lastLoss": loss, "kubernetes": record,
      "restarts": .integer(process["restarts"].whole + (process["kubernetes"]?["turn"]).whole),
      "booted": found.isRunning ? booted.with(["at": process["startedAt"]]) : .none,
      "process": parts.hasProcess && run["startedAt"] != nil ? run : .none,
    ])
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
