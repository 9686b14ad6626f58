import ContainersSchema
import Control
import Crypto
import JSON
import KubernetesClient
import Model

extension Family {
  /// What a pod needs before it can be created.
  private struct Needs {
    var objects: [Manifest] = []
    var claims: [ResourceKey: String] = [:]
    var pullSecrets: [String] = []
    /// Of the values whose change restarts a process.
    var digests: [JSON] = []
    var missing: Progress?
  }

  /// Decides whether a workload has a pod, and reports on its processes.
  ///
  /// - Parameter other: a process of the same cell whose turn it is.
  mutating func run(
    _ workload: Workload, _ networking: Networking, services: [ObjectKey], after other: Part<V1.Process>?,
    _ reports: inout Reports
  ) {
    let pod = core.ledger.objects[workload.key]
    for container in workload.containers where container.cell.key != key { reports.cells[container.cell.key] = .empty }
    func reportAll(_ progress: (Workload.Container) -> Progress) {
      for container in workload.containers {
        reports.processes[container.process.key] = ProcessReport(container, progress(container))
      }
    }
    if let stopped = workload.containers.first(where: \.isStopped) {
      let isGone = core.ledger.isGone(workload.key)
      return reportAll {
        $0.isStopped
          ? Progress(phase: isGone ? "Stopped" : "Stopping", reason: "Stopped", message: "spec.stopped is set")
          : Progress(pending: "Waiting", "container \(stopped.name) is stopped, and Kubernetes stops only whole pods")
      }
    }
    guard !workload.hasEnded else {
      // For its logs. After an end that Kubernetes has not seen, it must not go on.
      let isKnown = workload.containers.contains { $0.process.record.uid ?? "" == pod?.objectUID }
      if isKnown || pod?.isFinished == true { keep(workload.key) }
      for container in workload.containers {
        reports.processes[container.process.key] = ProcessReport(ended: container)
      }
      return
    }
    do throws(Refusal) {
      for container in workload.containers { try container.process.checkProcess() }
      guard try !run(workload, networking, services: services, mayStart: other == nil, &reports), let other else {
        return
      }
      let message =
        "waiting for \(other.key.name) to end: on Kubernetes a cell runs one process at a time, unlike a Pod"
      reportAll { _ in Progress(pending: "Waiting", message) }
    } catch {
      reportAll { _ in Progress(error) }
    }
  }

  /// - Returns: false if it could run, but may not start.
  private mutating func run(
    _ workload: Workload, _ networking: Networking, services: [ObjectKey], mayStart: Bool, _ reports: inout Reports
  ) throws(Refusal) -> Bool {
    var needs = needs(of: workload)
    needs.objects += [Networking.denial(core.tenancy)] + [networking.policy].compactMap { $0 }
    var pod = core.ledger.objects[workload.key]
    // One that is evicted for its use of the disk, and exits with 0, looks like a success but for this warning.
    if let warning = core.warnings[workload.key], warning["reason"] == "Evicted" {
      pod = pod.map { $0.with(["status": $0["status"]?.with(["reason": "Evicted", "message": warning["message"]])]) }
    }
    let fingerprint = workload.fingerprint
    var run = fingerprint + Names.digest(.array(needs.digests))
    let present = pod?.annotation(PodManifest.runAnnotation)
    // What runs goes on without a secret that has been deleted.
    if needs.missing != nil, let present, present.hasPrefix(fingerprint) { run = present }
    let manifest = try PodManifest(
      workload: workload, tenancy: core.tenancy, networking: networking, placement: placement(of: workload.cell),
      claims: needs.claims,
      pullSecrets: needs.pullSecrets
    ).manifest(run: run, uses: needs.objects.map(\.key) + services)
    for object in needs.objects { want(object) }
    let unsettled = needs.objects.filter { core.ledger.objects[$0.key].map($0.patch) != .some(nil) }
    let current = present == run ? pod : nil
    let isSpent = current?.isSpent(workload) ?? (pod != nil)
    let isLost =
      workload.policy == "never"
      && workload.main.contains { $0.isLost(run: run, in: current) }
    guard mayStart || isLost else { return false }
    if !isSpent, !isLost {
      if needs.missing == nil, unsettled.isEmpty { want(manifest) } else { keep(workload.key) }
    }
    let obstacle: Progress? =
      if let pod {
        isSpent ? nil : pod.schedulingProblem
      } else {
        needs.missing
          ?? (unsettled.map(\.key) + [workload.key]).lazy.compactMap { [self] in refusal(of: $0, phase: "Pending") }
          .first
      }
    if workload.cell.isPod { reports.obstacle = obstacle }
    let view = PodView(
      workload: workload, run: run, pod: current, isLost: isLost, warning: core.warnings[workload.key], now: now,
      obstacle: obstacle, replacement: isSpent ? "its pod is being replaced: " + departure(of: workload.key) : nil)
    for container in workload.containers { reports.processes[container.process.key] = view.report(on: container) }
    if let current, !isSpent, !current.isFinished { describe(workload, in: current, networking, &reports) }
    return true
  }

  /// Tells the cells where they run, and their networks where they are.
  private mutating func describe(_ workload: Workload, in pod: JSON, _ networking: Networking, _ reports: inout Reports)
  {
    let working = workload.main.compactMap { container in
      reports.processes[container.process.key].flatMap { $0.progress.phase == "Completed" ? nil : (container, $0) }
    }
    let isServing =
      !working.isEmpty
      && working.allSatisfy { container, report in
        report.progress.phase == "Running"
          || (report.isRunning && container.process.spec.probes?.holdClients == false)
      }
    for slice in networking.slices(of: pod, isReady: isServing) {
      want(slice)
      reports.flaw =
        reports.flaw ?? refusal(of: slice.key, phase: "Degraded").flatMap { $0.phase == "Degraded" ? $0 : nil }
    }
    for container in workload.containers {
      reports.cells[container.cell.key] = .init(kubernetes: .init(pod: workload.key.name, container: container.name))
    }
    var own = reports.cells[key]?.kubernetes ?? .init(pod: workload.key.name)
    own.serving = isServing
    own.node = pod["spec"]?["nodeName"]?.stringValue
    let addresses = (pod["status"]?["podIPs"]).items.compactMap { $0["ip"]?.stringValue }
    reports.cells[key] = .init(kubernetes: own, addresses: addresses.nonEmpty)
  }

  private func placement(of cell: Part<V1.Cell>) -> Placement {
    if let maker = core.allKinds.maker(of: cell.untyped), case .placement(let placement?) = core.supplies[maker] {
      return placement
    }
    // The store holds no placement that is not valid.
    return (try? cell.metadata.placement()) ?? Placement()
  }

  private func needs(of workload: Workload) -> Needs {
    var needs = Needs()
    func add(_ key: ResourceKey) {
      guard !needs.objects.contains(where: { $0.key == ObjectKey(values: key) }) else { return }
      needs.objects += [core.supplies[key]?.manifest(key, core.tenancy)].compactMap { $0 }
    }
    for container in workload.containers {
      if let registry = container.cell.registry(ofImage: container.cell.spec.root.image),
        case .credentials = core.supplies[registry]
      {
        add(registry)
        let name = ObjectKey(values: registry).name
        if !needs.pullSecrets.contains(name) { needs.pullSecrets.append(name) }
      }
      let variables = container.process.variables.map(\.use)
      for (index, use) in (variables + container.cell.spec.mounts).enumerated() {
        guard let source = container.cell.source(of: use) else { continue }
        if source.kind == V1.Volume.kind, let claim = workload.ownClaim {
          needs.claims[source] = claim
          continue
        }
        if source.kind == V1.Volume.kind {
          let volume = core.resources[source]
          needs.claims[source] = volume.map { ObjectKey(claimOf: $0).name } ?? "missing"
          guard volume.map({ $0.isDeleting || !["Ready", "Degraded"].contains($0.phase) }) ?? true else { continue }
          needs.missing = Progress(
            pending: "NoVolume",
            "waiting for volume \(source.name), which does not exist, is not ready or is being deleted")
          continue
        }
        add(source)
        let (name, noun) = (use.key, "\(source.kind.lowercased()) \(source.name)")
        guard case .values(let all, let salt) = core.supplies[source] else {
          needs.missing = Progress(pending: "No" + source.kind, "\(noun) does not exist, or cannot be read")
          continue
        }
        let values = all.filter { $0.key == name ?? $0.key }
        if let name, values.isEmpty {
          needs.missing = Progress(pending: "No" + source.kind, "\(noun) has no value \(name)")
        } else if index < variables.count, !values.values.allSatisfy(\.isText) {
          needs.missing = Progress(pending: "No" + source.kind, "\(name ?? "") of \(noun) is not text; mount it")
        }
        guard container.process.spec.onChange == .restart else { continue }
        let key = Secret(salt.utf8)
        needs.digests.append(JSON(strings: values.mapValues { "\(hmacSHA256($0.exposed(), key: key))" }))
      }
    }
    return needs
  }
}

extension Workload.Container {
  var isStopped: Bool { process.spec.stopped == true }

  /// Whether it has started in a pod that is gone or going.
  fileprivate func isLost(run: String, in pod: JSON?) -> Bool {
    let isRecorded = process.record.run == run && process.status.startedAt != nil
    guard let pod, pod.isDisrupted else { return isRecorded && process.record.uid ?? "" != pod?.objectUID }
    // The daemon may have been away for all of its life.
    let state = (pod["status"]?["containerStatuses"]).items.first { $0["name"].text == name }?["state"]
    return isRecorded || state?["running"] != nil || state?["terminated"]?["startedAt"]?.stringValue != nil
  }
}

extension Secret {
  fileprivate var isText: Bool { String(validating: exposed(), as: UTF8.self)?.utf8.contains(0) == false }
}
