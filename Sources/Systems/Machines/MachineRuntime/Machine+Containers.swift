import CMachines
import GuestProtocol
import Hypervisors
import JSON
import Node
import System

/// The containers of a pod with `isolation: machine`.
///
/// Devices cannot be added to a running microVM. So the node builds the root of a container as for any cell, with its image,
/// volumes and mounts, and moves that into the folder that the guest shares.
extension Machine {
  func add(container declared: CellConfiguration, secrets: [SecretFiles]) async throws {
    let (pod, jail) = (try record.cellConfiguration(), try running().jail)
    guard pod.isPod else {
      throw NodeError.invalid(
        field: "metadata.name", message: "a cell with isolation: machine cannot contain other cells")
    }
    guard declared.namespaces == .isolated, declared.devices.isEmpty, declared.root != .directory("/", .readWrite)
    else {
      throw NodeError.invalid(field: "namespaces", message: "a container in a machine shares nothing with the node")
    }
    var cell = declared
    cell.ancestors = pod.ancestors + [id]
    let container = Wire.Container(cell: cell.json.bytes(), root: "\(cell.id)-\(wallTime())")
    var request = try guestRequest(for: container)
    request.secrets = secrets.map(Wire.Secret.init)
    request.mountsWorkloadSocket = declared.workloadSocketDirectory != nil
    try await share(cell, secrets: secrets, as: container.root, in: jail)
    do {
      // An earlier daemon may have been killed before it wrote the record.
      try await command { try await $0.removeContainer(.init(container: cell.id), options: Self.patience) }
      try await command { try await $0.createCell(request, options: Self.patience) }
      try change { $0.containers[cell.id] = container }
    } catch {
      await unshare(container.root, in: jail)
      throw error
    }
  }

  func update(container id: String, _ describe: (inout CellConfiguration) -> Void) async throws {
    var cell = try record.cellConfiguration(of: id)
    describe(&cell)
    let request = Wire.CellChange(
      configuration: try guestRequest(for: .init(cell: cell.json.bytes())).configuration, container: id)
    try await command { try await $0.changeCell(request, options: Self.patience) }
    try change { $0.containers[id]?.cell = cell.json.bytes() }
  }

  func remove(container id: String) async throws {
    guard let container = record.containers[id] else { return }
    let jail = try running().jail
    try await demand {
      try await command { try await $0.removeContainer(.init(container: id), options: Self.patience) }
    }
    await unshare(container.root, in: jail)
    usage = usage.filter { $0.key != id && record.processes[$0.key]?.container != id }
    note { record in
      record.containers[id] = nil
      record.processes = record.processes.filter { $1.container != id }
    }
  }

  /// What is in memory is the guest's own. Everything else is in the shared root, where the node keeps it read-only.
  private func guestRequest(for container: Wire.Container) throws(NodeError) -> Wire.CellRequest {
    guard let cell = CellConfiguration(bytes: container.cell) else { throw .supervisor("a container cannot be read") }
    for (field, isSet) in [("ports", !cell.ports.isEmpty), ("network", cell.network != nil)] where isSet {
      throw .invalid(field: field, message: "is not accepted for a container; it belongs to its pod")
    }
    guard cell.exposure.binds.isEmpty else {
      throw .invalid(field: "mounts.propagation", message: "is not possible in a machine")
    }
    var inner = CellConfiguration(id: cell.id, name: cell.name)
    (inner.role, inner.ancestors, inner.defaults, inner.capabilities) = (
      .machineWork, [InGuest.cell], cell.defaults, .all
    )
    inner.namespaces = [.mount, .pid, .cgroup]
    inner.root = .directory("\(Layout.guestShare)/\(container.root)", .readWrite)
    (inner.limits, inner.allowsNewPrivileges) = (cell.limits, cell.allowsNewPrivileges)
    inner.isContainer = cell.isContainer
    inner.hasInit = cell.hasInit
    // They name processors and disks of the node.
    (inner.limits.cpus, inner.limits.memoryNodes, inner.limits.devices, inner.limits.ioWeight) = (nil, nil, [], nil)
    if cell.root.mode == .readOnly || cell.root.layers == ["/"], cell.role != .kubernetes, cell.exposure.hasScratch {
      inner.mounts = ["/run", "/tmp"].map { .memory(target: $0, bytes: UInt64(record.memoryBytes / 2)) }
    }
    inner.mounts += cell.mounts.filter { if case .bind = $0 { false } else { true } }
    let own = inner.mounts.map { $0.target + "/" }
    for case .bind(_, let declared, let readOnly, _, _) in cell.mounts {
      // Links in the shared root would be followed in the guest's own; this one is in nearly every image.
      let target = declared.hasPrefix("/var/run/") ? String(declared.dropFirst("/var".count)) : declared
      if ["/dev/", "/proc/", "/sys/"].contains(where: (target + "/").hasPrefix) {
        throw .invalid(field: "mounts.target", message: "\(target) belongs to the machine's own kernel")
      }
      guard own.contains(where: (target + "/").hasPrefix) else { continue }
      inner.mounts.removeAll { $0.target == target }
      inner.mounts.append(.bind(source: inner.root.layers[0] + target, target: target, readOnly: readOnly))
    }
    inner.mounts += Layout.etcFiles(of: cell).filter { file in !cell.mounts.contains { $0.target == file.target } }
    return Wire.CellRequest(configuration: inner.json.bytes())
  }

  /// Builds the root in a cell in which nothing runs, and which is removed at once.
  private func share(_ cell: CellConfiguration, secrets: [SecretFiles], as name: String, in jail: Jail) async throws {
    var stage = cell
    (stage.role, stage.ancestors, stage.limits) = (.machineWork, [], .init())
    // For these and for secrets, only mount points are needed.
    stage.mounts = cell.mounts.map { if case .emptyDir = $0 { .memory(target: $0.target, bytes: 65_536) } else { $0 } }
    let pid = try await node.createCell(
      stage, secrets: secrets.map { SecretFiles(target: $0.target, files: [:], single: $0.single) }
    )
    .supervisorPid
    let result = await Task {
      try await Thread.attempt(name: "machine") {
        let from = try FileDescriptor.open("/proc/\(pid)/ns/mnt")
        let to = try jail.mountNamespace()
        let status = cmachines_graft(from.raw, to.raw, Layout.share, name)
        if status < 0 { throw SystemError("share", "the root of \(cell.name)", errno: -status) }
      }
    }.result
    try await node.removeCell(stage.id)
    try result.get()
  }

  private func unshare(_ name: String, in jail: Jail) async {
    do {
      try await Thread.attempt(name: "machine") {
        let namespace = try jail.mountNamespace()
        let status = cmachines_prune(namespace.raw, Layout.share, name)
        if status < 0 { throw SystemError("unmount", name, errno: -status) }
      }
    } catch { warn("the root of a container stays mounted until its pod ends", error) }
  }
}
