import CommonSchema
import Control
import GuestProtocol
import Hypervisors
import Images
import JSON
import Linux
import MachineRuntime
import MachinesSchema
import Model
import Node
import NodeAPI
import Store

/// Carries out commands for machines and snapshots.
struct MachineDriver: Driver {
  static let kinds = [
    ControlledKind(MachineKind.definition, listsData: true) { MachineCore(resource: $0) },
    ControlledKind(SnapshotCore.definition) { SnapshotCore(resource: $0) },
  ]

  let fleet: MachineFleet
  let store: ResourceStore
  let images: any ImageProvider
  let values: ValueSupply

  func perform(_ command: MachineCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    do { try await perform(command.step, command.workload) } catch {
      let message = (error as? APIError)?.message ?? "\(error)"
      return .failure(error as? NodeFailure ?? NodeFailure(.node, code: "Failed", message: message))
    }
    if let machine = fleet.machine(command.workload) { return .success(await observation(machine)) }
    return .success(await fleet.snapshots.record(command.workload).map(SnapshotObservation.init))
  }

  private func perform(_ step: MachineCommand.Step, _ id: WorkloadID) async throws {
    let machine = fleet.machine(id)
    switch step {
    case .allocate(let key, let spec):
      try await MachineOptions.guestBuild.wait()
      if machine == nil { try await allocate(id, key, spec) }
    case .boot(let key, let spec):
      try await MachineOptions.guestBuild.wait()
      let files = try await values.files(spec.dependencies.files, owner: key.owner)
      // A machine that was lost still has its socket, which it may no longer ask for.
      fleet.workloadSockets.closeSocket(of: id)
      try await machine?.grow(to: spec.ownDiskBytes)
      try await machine?.boot(spec.boot, labels: spec.labels, secrets: files, volumes: spec.dependencies.volumes) {
        ($0.mounts, $0.ports, $0.network) = (spec.mounts, spec.ports, spec.network?.network(of: key))
        $0.pathLimit = spec.pathLimit
        VolumeUser(key).mark(&$0)
      }
    case .update(let key, let spec):
      try await machine?.update(
        size: (spec.boot.memoryBytes, spec.boot.cpuCount),
        labels: spec.labels.filter { [MachineSpec.Label.network, MachineSpec.Label.member].contains($0.key) }
      ) {
        ($0.ports, $0.network) = (spec.ports, spec.network?.network(of: key))
      }
    case .replaceFiles(let key, let spec):
      try await machine?.replaceFiles(
        values.files(spec.dependencies.files, owner: key.owner),
        labels: spec.labels.filter { $0.key == MachineSpec.Label.files })
    case .setUpIdentity(let key, let spec):
      if spec.identity.hasSocket {
        try fleet.workloadSockets.openSocket(for: id, as: key, uid: id)
      } else {
        fleet.workloadSockets.closeSocket(of: id)
      }
      try await machine?.setUpIdentity(spec.identity)
    case .run(let key, let spec):
      var process = spec.process
      process?.secrets = try await values.variables(spec.dependencies.variables, owner: key.owner)
      if await machine?.record.processes[MachineSpec.processID] != nil {
        try await machine?.stop(process: MachineSpec.processID)
        if spec.process == nil { try await machine?.remove(process: MachineSpec.processID) }
      }
      if let process { try await machine?.start(process) }
    case .pause: try await machine?.pause()
    case .resume: try await machine?.resume()
    case .hibernate: try await machine?.hibernate()
    case .wake(let spec): try await machine?.wake(mayLoseMemory: true, volumes: spec.dependencies.volumes)
    case .stop:
      try await machine?.stop()
      fleet.workloadSockets.closeSocket(of: id)
    case .free:
      try await fleet.remove(id)
      fleet.workloadSockets.closeSocket(of: id)
    case .snapshot(let key):
      // One that was declared together with its snapshot starts first.
      let settled = try await store.wait(for: find(V1.Machine.self, key).untyped) { $0.isSettled }
      guard let source = settled.flatMap({ fleet.machine($0.metadata.uid) }) else {
        throw MachineError("machine \(key.name) is not running")
      }
      try await fleet.snapshots.take(id, of: source)
    case .deleteSnapshot: try await fleet.snapshots.remove(id)
    }
  }

  private func find<Kind>(_ kind: Kind.Type, _ key: ResourceKey) async throws(APIError) -> Typed<Kind> {
    do { return try await store.get(kind, key) } catch { throw error.apiError }
  }

  /// What clones inherit from a snapshot, on whichever node that is.
  func legacy(ofSnapshot name: String, owner: String) async throws(APIError) -> V1.MachineSnapshot.Status.Clones {
    let resource = try await find(V1.MachineSnapshot.self, V1.MachineSnapshot.key(owner: owner, name: name))
    if let reported = resource.status.clones { return reported }
    return try await snapshot(name, owner: owner).legacy
  }

  /// The snapshot of that name, if it is ready.
  func snapshot(_ name: String, owner: String) async throws(APIError) -> Wire.Record {
    let resource = try await find(V1.MachineSnapshot.self, V1.MachineSnapshot.key(owner: owner, name: name))
    guard let record = await fleet.snapshots.record(resource.metadata.uid) else {
      throw APIError(
        .failedPrecondition, "spec.from: snapshot \(name) is not ready: \(resource.status.message ?? "")",
        field: "spec.from")
    }
    return record
  }

  private func allocate(_ id: WorkloadID, _ key: ResourceKey, _ spec: MachineSpec) async throws {
    var cell = CellConfiguration(id: id, name: key.name)
    cell.owner = key.owner
    cell.root.mode = .overlay(upper: nil)
    // The disk is a copy, so the image is needed only until that is made.
    defer { if cell.root.isImage { images.release(id) } }
    switch spec.origin {
    case .snapshot(let name):
      let network = spec.ports.isEmpty && spec.network == nil ? spec.labels[MachineSpec.Label.network] : nil
      return try await fleet.clone(
        snapshot(name, owner: key.owner).workload, as: id, name: key.name,
        labels: [MachineSpec.Label.network: network ?? ""])
    case .image(let name, let pull):
      try fleet.options.check(driver: spec.driver ?? fleet.options.driver)
      let image = try await images.image(name, owner: key.owner, pull: pull)
      try images.hold(image, by: id)
      (cell.root.layers, cell.root.isImage, cell.defaults) = (image.layers, true, ProcessDefaults(image.configuration))
    case .guest, .kernel: break
    }
    cell.defaults.capabilities = .all
    try await fleet.allocate(cell, driver: spec.driver, diskBytes: spec.diskBytes)
  }

  private func observation(_ machine: Machine) async -> MachineObservation {
    let status = await machine.status()
    return MachineObservation(
      record: status.record, time: status.time, pid: status.pid, addresses: status.addresses.map(\.description),
      notice: status.notice)
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    var all: [any WorkloadObservation] = await fleet.snapshots.records.map(SnapshotObservation.init)
    for machine in fleet.all(isCell: false) where !machine.id.hasPrefix(Sandbox.prefix) {
      all.append(await observation(machine))
    }
    return .success(all)
  }

  func reports() -> AsyncStream<NodeReport> {
    AsyncStream {
      for await machine in fleet.changes {
        let seen = await observation(machine)
        if fleet.machine(seen.workload) === machine { return .observed(seen) }
      }
      return nil
    }
  }

  /// What the node spends on it.
  func usage(of workload: WorkloadID, in host: WorkloadID?) async -> WorkloadUsage? {
    guard let machine = fleet.machine(workload) else { return nil }
    return (try? await fleet.node.stats(cell: machine.id)).map(WorkloadUsage.init)
  }

  func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject] {
    var live: [WorkloadID: JSONObject] = [:]
    for id in workloads where await fleet.snapshots.record(id) != nil {
      live[id] = ["spares": .integer(Int64(await fleet.snapshots.spareCount(id)))]
    }
    for (id, notice) in await fleet.node.exposures(of: workloads) { live[id] = ["notice": .string(notice)] }
    guard let progress = MachineOptions.guestProgress else { return live }
    for id in workloads where live[id] == nil {
      if await fleet.machine(id)?.record.state ?? .stopped == .stopped {
        live[id] = V1.Machine.Status(reason: V1.Machine.buildingGuest, message: progress).object
      }
    }
    return live
  }
}

extension Resource {
  /// The specification of a machine or a snapshot is in effect, or has failed.
  var isSettled: Bool {
    observedGeneration >= metadata.generation && ![nil, "Creating", "Starting", "Stopping", "Updating"].contains(phase)
  }
}
