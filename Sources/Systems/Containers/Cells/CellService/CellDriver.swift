import NodeAPI
import Control
import JSON
import Linux
import Model
import Node

/// Carries out commands for cells and processes on the node.
public struct CellDriver: Driver {
  let node: NodeRuntime
  let supplies: CellSupplies
  let prober: Prober

  public init(_ node: NodeRuntime, _ supplies: CellSupplies = CellSupplies()) {
    self.node = node
    self.supplies = supplies
    prober = Prober(node)
  }

  public static let kinds = [
    ControlledKind(CellKind.definition, counters: ["restarts", "processes"]) { CellCore(resource: $0) },
    ControlledKind(ProcessKind.definition, counters: ["restarts"]) { ProcessCore(resource: $0) },
  ]

  /// Names of the labels that record what a workload was created from.
  enum Label {
    static let fingerprint = "fingerprint"
    static let liveFingerprint = "liveFingerprint"
    static let createdAt = "createdAt"
    static let filesVersion = "filesVersion"
    /// Marks a replica's cell that was created without the writable layer that it had before.
    static let lostFiles = "lostFiles"
  }

  public func perform(_ command: CellCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    do throws(NodeError) {
      let node = try host(for: command)
      switch command {
      case .createCell(let id, let key, let parent, let spec):
        // Before it is supplied, which would take the files from one that exists.
        if (try? await node.status(cell: id)) != nil { throw .cellExists(id) }
        var cell = try configuration(id, key, spec)
        cell.labels[Label.filesVersion] = spec.filesVersion.isEmpty ? nil : spec.filesVersion
        cell.ancestors = parent.map { [$0] } ?? []
        let parentPod = await pod(parent)
        if let parentPod { cell.hostname = parentPod.hostname }
        let secrets: [SecretFiles]
        do throws(NodeFailure) {
          secrets = try await supplies.values.files(spec.files, owner: key.owner)
          try await supplies.supply(&cell, spec)
          try supplies.addIdentity(to: &cell, spec, key: key, pod: parentPod?.id)
          try spec.kernel.addNamedDevices(to: &cell)
          try await supplies.mountVolumes(of: spec, in: &cell)
        } catch {
          supplies.release(id, keepsFiles: spec.hadFiles == .own || error.code == "FilesUnavailable")
          return .failure(error)
        }
        do throws(NodeError) {
          let status = try await node.createCell(cell, secrets: secrets)
          do { if cell.root.isDurable { try await supplies.layers?.keep(cell) } } catch {
            // Before anything is written that could not be kept.
            try await node.removeCell(id)
            supplies.release(id)
            return .failure(NodeFailure(.node, code: "FilesUnavailable", message: "cannot record its files: \(error)"))
          }
          if !spec.removesItself { await supplies.pinImage(of: cell) }
          return .success(observation(status))
        } catch {
          if error != .cellExists(id) { supplies.release(id) }
          throw error
        }
      case .updateCell(let id, let key, let spec):
        var labels = try await node.status(cell: id).configuration.labels
        try await node.updateNetwork(cell: id, spec.network?.network(of: key))
        labels[Label.liveFingerprint] = spec.liveFingerprint.text
        let status = try await node.updateCell(
          id, limits: spec.limits.cgroupLimits, ports: spec.publishedPorts, labels: labels)
        return .success(observation(status))
      case .setCellPaused(let id, let isPaused):
        try await node.setPaused(cell: id, isPaused)
        return .success(observation(try await node.status(cell: id)))
      case .setCellServing(let id, let isOn):
        try await self.node.setServing(cell: id, isOn)
        return .success(observation(try await node.status(cell: id)))
      case .replaceFiles(let id, let key, let spec):
        var labels = try await node.status(cell: id).configuration.labels
        labels[Label.filesVersion] = spec.filesVersion
        let files: [SecretFiles]
        do throws(NodeFailure) { files = try await supplies.values.files(spec.files, owner: key.owner) } catch {
          return .failure(error)
        }
        try await node.replaceFiles(cell: id, files, labels: labels)
        return .success(observation(try await node.status(cell: id)))
      case .removeCell(let id):
        prober.forget { _, cell in cell == id }
        await supplies.logs?.keepAll(in: id, of: node)
        try await node.removeCell(id)
        supplies.release(id)
        await supplies.layers?.review(id)
        return .success(nil)
      case .startProcess(let id, let key, let cell, let spec):
        await supplies.layers?.note(process: id, key, in: cell)
        var process = try configuration(id, key, spec)
        if try await node.defaults(cell: cell) != ProcessDefaults() {
          process.labels[Label.fingerprint] = spec.imageFingerprint.text
        }
        do throws(NodeFailure) {
          process.secrets = try await supplies.values.variables(spec.secrets, owner: key.owner)
        } catch {
          return .failure(error)
        }
        return .success(observation(try await node.startProcess(cell: cell, process), cell))
      case .probeProcess(let id, let key, let cell, let spec, let health):
        var process = try configuration(id, key, spec)
        // Without its variables a command would fail, and have a healthy process restarted.
        if health?.probes.runCommands == true {
          do throws(NodeFailure) {
            process.secrets = try await supplies.values.variables(spec.secrets, owner: key.owner)
          } catch {
            return .failure(error)
          }
        }
        prober.watch(process, try await node.status(cell: cell, process: id).state, in: cell, health)
        return .success(await present(id, cell))
      case .signalProcess(let id, let cell, let signal):
        try await node.signal(cell: cell, process: id, PosixSignal(rawValue: signal))
        return .success(await present(id, cell))
      case .stopProcess(let id, let cell, let rule):
        if let period = rule.drainPeriod { try await drain(await pod(around: cell)?.id ?? cell, within: period) }
        let ofImage = rule.prefersImageSignal ? try await node.defaults(cell: cell).stopSignal : nil
        _ = try await node.stopProcess(
          cell: cell, process: id, signal: ofImage ?? PosixSignal(rawValue: rule.signal), grace: rule.gracePeriod)
        return .success(await present(id, cell))
      case .removeProcess(let id, let cell):
        prober.forget { process, _ in process == id }
        await supplies.layers?.note(process: id, nil, in: cell)
        await supplies.logs?.keep(process: id, in: cell, of: node)
        try await node.removeProcess(cell: cell, process: id)
        return .success(nil)
      }
    } catch {
      return await outcome(of: command, after: error)
    }
  }

  /// Closes the ports of a cell for new clients, and waits for those that it has.
  private func drain(_ cell: WorkloadID, within period: Duration) async throws(NodeError) {
    let end = ContinuousClock.now + period
    while try await node.setServing(cell: cell, false) > 0, .now < end {
      guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { return }
    }
  }

  private func host(for command: CellCommand) throws(NodeError) -> any CellHost {
    guard case .createCell(let id, _, let parent, let spec) = command else { return node.host(of: command.cell) }
    guard spec.isInMachine else { return node.host(of: parent ?? id) }
    guard let machines = node.machines else {
      throw .unavailable(feature: "spec.isolation", reason: "this daemon has no machines")
    }
    return machines
  }

  /// A repeated command finds its own earlier work: that counts as success, or means that the view was out of date.
  private func outcome(of command: CellCommand, after error: NodeError) async -> Result<
    (any WorkloadObservation)?, NodeFailure
  > {
    switch (command, error) {
    case (.removeCell(let id), .noSuchCell):
      supplies.release(id)
      await supplies.layers?.review(id)
      return .success(nil)
    case (.stopProcess, .noSuchCell), (.stopProcess, .noSuchProcess),
      (.removeProcess, .noSuchCell), (.removeProcess, .noSuchProcess):
      return .success(nil)
    case (.stopProcess(let id, let cell, _), .notRunning): return .success(await present(id, cell))
    case (.startProcess(_, let key, let cell, _), .failed):
      guard let count = try? await node.host(of: cell).status(cell: cell).processes.count,
        count >= NodeRuntime.cellProcessesMax
      else {
        break
      }
      let message =
        "cell \(ResourceName.parent(key.name) ?? "") has \(count) processes, and one takes "
        + "\(NodeRuntime.cellProcessesMax); declare the rest in another cell"
      return .failure(NodeFailure(.node, code: "CellFull", message: message))
    default: break
    }
    let kind: NodeFailure.Kind =
      switch error {
      case .cellExists, .processExists, .noSuchCell, .noSuchProcess, .notRunning, .stillRunning, .paused: .conflict
      case .invalid: .workload
      case .failed:
        if case .startProcess = command { .workload } else { .node }
      case .unavailable, .supervisor, .inUse, .unreadable: .node
      }
    return .failure(
      NodeFailure(kind, code: error.code.prefix(1).uppercased() + error.code.dropFirst(), message: error.description))
  }

  public func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    var observations: [any WorkloadObservation] = []
    for cell in await node.list() + (node.machines?.list() ?? []) where cell.configuration.role == .declared {
      guard cell.phase != .lost else { continue }
      observations.append(observation(cell))
      for process in cell.processes {
        if let observed = observation(process, cell.configuration.id) { observations.append(observed) }
      }
    }
    return .success(observations)
  }

  public func reports() -> AsyncStream<NodeReport> {
    let events = node.events()
    return AsyncStream { continuation in
      let task = Task {
        for await event in events {
          if let report = await report(of: event) { continuation.yield(report) }
        }
        continuation.finish()
      }
      let watches = ValueReference.Kind.allCases.map { kind in
        Task { await supplies.changes?.follow(kind, supplies.values) { continuation.yield($0) } }
      }
      let ordering = Task { await supplies.startGate?.run { continuation.yield($0) } }
      continuation.onTermination = { _ in
        task.cancel()
        ordering.cancel()
        for watch in watches { watch.cancel() }
        prober.forget { _, _ in true }
      }
    }
  }

  private func report(of event: NodeEvent) async -> NodeReport? {
    switch event {
    case .cellCreated(let id), .cellPaused(let id, _), .cellChanged(let id):
      guard let status = try? await node.host(of: id).status(cell: id) else { return .vanished(id) }
      return .observed(observation(status))
    case .cellRemoved(let id): return .vanished(id)
    // Its files block the next cell with that id; none of its processes are still running.
    case .cellLost(let id):
      _ = await perform(.removeCell(id))
      return .stale
    case .process(let cell, let process, let state):
      if state == .starting { return nil }
      guard let observed = await present(process, cell) else { return nil }
      if !state.isRunning { Task { await noteExit(in: cell) } }
      return .observed(observed)
    case .processRemoved(_, let process): return .vanished(process)
    }
  }

  public func usage(of workload: WorkloadID, in host: WorkloadID?) async -> WorkloadUsage? {
    // A workload in a cell is a process or another cell.
    var stats = try? await node.host(of: workload).stats(cell: workload, process: nil)
    if stats == nil, let host { stats = try? await node.host(of: host).stats(cell: host, process: workload) }
    return stats.map(WorkloadUsage.init)
  }

  public func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject] {
    var statuses = supplies.progress(of: workloads).mapValues { ["message": .string($0)] as JSONObject }
    for (id, notice) in await node.exposures(of: workloads) { statuses[id] = ["notice": .string(notice)] }
    return statuses
  }

  // MARK: Observations

  private func present(_ process: WorkloadID, _ cell: WorkloadID) async -> ProcessObservation? {
    (try? await node.host(of: cell).status(cell: cell, process: process)).flatMap { observation($0, cell) }
  }

  private func observation(_ status: CellStatus) -> CellObservation {
    let labels = status.configuration.labels
    var cell = CellObservation(
      workload: status.configuration.id, host: status.configuration.ancestors.last,
      fingerprint: Fingerprint(text: labels[Label.fingerprint] ?? ""),
      liveFingerprint: labels[Label.liveFingerprint].map { Fingerprint(text: $0) }, isPaused: status.phase == .paused,
      createdAt: labels[Label.createdAt].flatMap(Timestamp.init) ?? Timestamp(milliseconds: 0), notice: status.notice)
    (cell.serving, cell.filesVersion) = (status.serving, labels[Label.filesVersion])
    cell.hasFiles = status.configuration.root.isImage && supplies.layers?.folder(cell.workload).isKept == true
    cell.hasLostFiles = labels[Label.lostFiles] != nil
    cell.addresses = node.addresses(cell: cell.workload).map(\.description)
    if status.configuration.isPod { cell.hostAddress = node.hostAddress(pod: cell.workload)?.description }
    return cell
  }

  private func observation(_ status: ProcessStatus, _ cell: WorkloadID) -> ProcessObservation? {
    let run: ProcessRun
    var exit: ProcessExit?
    var probed: (health: ProcessHealth?, changeCount: Int) = (nil, 0)
    switch status.state {
    case .starting: return nil
    case .running(let pid, let startedAt):
      run = ProcessRun(pid: Int64(pid), startedAt: Timestamp(wall: startedAt))
      probed = prober.health(of: status.configuration.id, startedAt: startedAt)
    case .exited(let reason, let startedAt, let at):
      run = ProcessRun(pid: Int64(status.pid), startedAt: Timestamp(wall: startedAt))
      exit = ProcessExit(reason.cause, at: Timestamp(wall: at))
      prober.end(status.configuration.id, startedAt: startedAt)
    }
    var process = ProcessObservation(
      workload: status.configuration.id, cell: cell,
      fingerprint: Fingerprint(text: status.configuration.labels[Label.fingerprint] ?? ""), run: run, exit: exit,
      droppedOutputBytes: Int64(clamping: status.logBytesDropped))
    (process.health, process.healthChangeCount) = probed
    return process
  }
}
