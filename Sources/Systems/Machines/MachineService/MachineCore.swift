import Async
import ContainersSchema
import Control
import GuestProtocol
import JSON
import MachineRuntime
import MachinesSchema
import Model
import Node
import NodeAPI

/// Decides the next step for one machine.
struct MachineCore: WorkloadCore {
  private static let restartBackoff = Backoff(first: .milliseconds(200), last: .seconds(60))

  private var declared: Declared<MachineSpec>
  private var ports: CellPortRecord
  /// Until the guest is down; the specification then boots it.
  private var isRestartWanted = false

  init(resource: Resource) {
    declared = Declared(resource)
    let machine = Typed<V1.Machine>(expecting: resource)
    ports = CellPortRecord(machine.status.ports, createdAt: machine.metadata.createdAt)
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  mutating func restart() { isRestartWanted = true }

  var summary: WorkloadSummary {
    WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false,
      memoryLimit: declared.spec?.boot.memoryBytes)
  }

  var references: [ResourceKey] { declared.spec?.dependencies.resources(of: declared.key.owner) ?? [] }

  mutating func portClaims(at now: Timestamp) -> [PortClaim] {
    if let spec = declared.spec { ports.declare(spec.ports.map(\.host), at: now) }
    return ports.claims
  }

  /// - Returns: `nil` when the machine is as specified.
  static func step(from record: Wire.Record?, to spec: MachineSpec, _ key: ResourceKey) -> MachineCommand.Step? {
    guard let record else { return .allocate(key, spec) }
    func differs(_ label: String) -> Bool { record.labels[label] ?? "" != spec.labels[label] ?? "" }
    if record.state == .stopped { return spec.state == .stopped ? nil : .boot(key, spec) }
    if spec.state == .stopped { return .stop }
    if differs(MachineSpec.Label.network) || differs(MachineSpec.Label.member) { return .update(key, spec) }
    // Quotas count the memory of the specification, and only a running guest can give some back.
    if spec.state == .paused, record.isUp, spec.boot.memoryBytes < record.memoryBytes {
      return record.state == .paused ? .resume : .update(key, spec)
    }
    // The devices that it has may be such as cannot be saved.
    if spec.state == .hibernated, record.isUp, differs(MachineSpec.Label.devices) { return .stop }
    // It could not get back the volumes that it has mounted.
    if record.keepsHypervisor, differs(MachineSpec.Label.devices) { return .stop }
    switch (record.state, spec.state) {
    case (.hibernated, .hibernated), (.paused, .paused): return nil
    case (.hibernated, _): return .wake(spec)
    case (.paused, .running): return .resume
    case (_, .hibernated): return .hibernate
    case (_, .paused): return .pause
    default: break
    }
    // This comes first, so that a size that is refused does not keep former clients of the API admitted.
    if record.identityVersion != spec.identity.version { return .setUpIdentity(key, spec) }
    let (booted, wanted) = (record.boot ?? .init(), spec.boot)
    if differs(MachineSpec.Label.devices) || wanted.memoryBytes > booted.memoryBytes
      || wanted.cpuCount > booted.cpuCount || spec.ownDiskBytes > record.diskBytes
    {
      return .stop
    }
    if wanted.memoryBytes != record.memoryBytes || wanted.cpuCount != record.cpuCount { return .update(key, spec) }
    // The files of a secret that has been deleted stay as they are.
    if spec.labels[MachineSpec.Label.files] != nil, differs(MachineSpec.Label.files) { return .replaceFiles(key, spec) }
    return record.processSpec == spec.process?.labels[MachineSpec.Label.process] ? nil : .run(key, spec)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let machine = view.observation as? MachineObservation
    if machine?.record.isUp != true { isRestartWanted = false }
    var plan = Plan()
    let progress = decide(machine, view, &plan)
    assert(!plan.isReleased || declared.isDeleting, "only a deleted machine is released")
    var status = machine.map(MachineCore.status) ?? .empty
    status[.ports] = ports.status?.json
    plan.status = declared.status(progress, isReady: progress.phase == "Running", view, members: status.object)
    return plan
  }

  private func decide(_ machine: MachineObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if declared.isDeleting { return plan.delete(view) }
    guard let spec = declared.spec?.resolved(in: view) else { return declared.invalid }
    let record = machine?.record
    let troubled = record?.isUp == true ? "Degraded" : "Failed"
    let next = isRestartWanted ? .stop : MachineCore.step(from: record, to: spec, declared.key)
    switch next {
    case .boot, .update:
      if view.inFlight == nil, let holder = view.portHolder {
        return Progress(
          phase: troubled, reason: "PortTaken", message: holder.message(to: declared.key.owner), isUpdated: false)
      }
    default: break
    }
    if view.inFlight == nil, let waiting = Self.obstacle(to: next, spec, view) {
      plan.isTransient = true
      return waiting
    }
    if case .boot = next, view.inFlight == nil, let loss = record?.loss, loss.count > 0 {
      let due = Timestamp(wall: loss.time) + Self.restartBackoff.delay(failures: Int(loss.count))
      if due > view.now, due - view.now <= Self.restartBackoff.last {
        plan.wakeAt = due
        return Progress(phase: "BackOff", reason: "Lost", message: loss.reason, isUpdated: false)
      }
    }
    plan.command = next.map { MachineCommand(workload: declared.workload, step: $0) }
    if next != nil, let failure = view.failure { return Progress(phase: troubled, failure) }
    if let step = (view.inFlight as? MachineCommand)?.step ?? next {
      plan.isTransient = true
      let (phase, message) = step.progress
      return Progress(phase: phase, reason: phase, message: message, isUpdated: false)
    }
    assert(plan.command == nil, "a machine removes itself only when no step is left")
    plan.wantsDeletion = spec.removesItself && record?.processes[MachineSpec.processID]?.state.exitReason != nil
    if let notice = machine?.notice { return Progress(phase: "Degraded", reason: "Incomplete", message: notice) }
    let phase = [.running: "Running", .paused: "Paused", .hibernated: "Hibernated"][spec.state] ?? "Stopped"
    let variables = spec.dependencies.variableValues.version(in: view).text
    let isOutdated = variables != nil && record?.processVariables ?? variables != variables
    return Progress(
      phase: phase, reason: phase,
      message: isOutdated ? "a secret or config has changed; its variables change when it restarts" : "")
  }

  /// The volume, secret or config that a step must wait for.
  private static func obstacle(to step: MachineCommand.Step?, _ spec: MachineSpec, _ view: WorkloadView) -> Progress? {
    switch step {
    case .boot: return spec.dependencies.obstacle(in: view)
    case .wake: return spec.dependencies.volumes.obstacle(in: view)
    case .run:
      guard case .missing(let reference) = spec.dependencies.variableValues.version(in: view) else { return nil }
      return Progress(phase: "Degraded", waitingFor: reference)
    default: return nil
    }
  }

  private static func status(_ machine: MachineObservation) -> V1.Machine.Status {
    let record = machine.record
    var status = V1.Machine.Status(
      driver: record.driver, restarts: Int64(record.restarts), pid: machine.pid.map { Int64($0) },
      lastLoss: record.loss.map { .init(at: Timestamp(wall: $0.time), message: $0.reason) },
      addresses: machine.addresses.nonEmpty)
    if record.state != .stopped, let boot = record.boot {
      status.accelerator = boot.usesKvm ? .kvm : .emulation
      status.booted = .init(at: Timestamp(wall: record.bootedAt), memory: boot.memoryBytes, cpus: Int64(boot.cpuCount))
    }
    if record.state == .hibernated {
      status.saved = .init(
        bytes: record.savedBytes, microseconds: record.savingMicroseconds,
        onDisk: record.unsyncedIn.isEmpty && !record.keepsHypervisor)
    }
    if let process = record.processes[MachineSpec.processID], process.report != nil {
      let exit = process.state.exitReason
      status.process = .init(
        startedAt: Timestamp(wall: process.startedAt), finishedAt: exit == nil ? nil : Timestamp(wall: process.endedAt),
        message: exit?.description)
      if case .code(let code) = exit { status.process?.exitCode = Int64(code) }
    }
    return status
  }
}

extension MachineCommand.Step {
  fileprivate var progress: (phase: String, message: String) {
    switch self {
    case .allocate: ("Creating", "creating its disks")
    case .boot: ("Starting", "booting")
    case .wake, .resume: ("Starting", "waking")
    case .pause: ("Stopping", "pausing")
    case .hibernate: ("Stopping", "saving its memory")
    case .stop: ("Stopping", "waiting for the guest to power off")
    default: ("Updating", "applying its specification")
    }
  }
}

extension Wire.Record {
  /// Identifies the values of secrets and configs that the variables of the running process have.
  fileprivate var processVariables: String? {
    processes[MachineSpec.processID].flatMap { $0.state.isRunning ? $0.status : nil }?.configuration.labels[
      MachineSpec.Label.variables]
  }

  /// `spec.process` of the process that has been started.
  var processSpec: String? {
    processes[MachineSpec.processID].flatMap { $0.report == nil ? nil : $0.status }?.configuration.labels[
      MachineSpec.Label.process]
  }
}
