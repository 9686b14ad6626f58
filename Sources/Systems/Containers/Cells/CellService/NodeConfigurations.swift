import NodeAPI
import Control
import Linux
import Model
import Node

extension CgroupLimits {
  init(cpuMillicores: Int64?, cpuWeight: Int64?, memoryBytes: Int64?, swapBytes: Int64?, processCount: Int64?) {
    self.init()
    cpuQuotaMicroseconds = cpuMillicores.map { max(1000, UInt64($0) * cpuPeriodMicroseconds / 1000) }
    self.cpuWeight = cpuWeight.map { UInt64($0) }
    memoryMax = memoryBytes.map { UInt64($0) }
    swapMax = swapBytes.map { UInt64($0) }
    processesMax = processCount.map { UInt64($0) }
  }
}

/// Converts specifications to the node's types.
extension CellDriver {
  func configuration(_ id: WorkloadID, _ key: ResourceKey, _ spec: CellSpec) throws(NodeError) -> CellConfiguration {
    var cell = CellConfiguration(id: id, name: key.name)
    cell.owner = key.owner
    cell.pathLimit = spec.pathLimit
    // Which capabilities a process may have is decided by rights, which were checked when it was declared.
    cell.capabilities = .all
    cell.labels = [
      Label.fingerprint: spec.fingerprint.text, Label.liveFingerprint: spec.liveFingerprint.text,
      Label.createdAt: Timestamp.now().description,
    ]
    cell.limits = spec.limits.cgroupLimits
    let wanted = spec.namespaces
    let namespaces: [(Bool, Namespaces)] = [
      (wanted.mount, .mount), (wanted.pid, .pid), (wanted.network, .network), (wanted.ipc, .ipc), (wanted.uts, .uts),
      (wanted.cgroup, .cgroup), (wanted.user, .user),
    ]
    cell.namespaces = namespaces.reduce(into: []) { if $1.0 { $0.insert($1.1) } }
    if case .path(let path) = spec.root { cell.root = RootFileSystem(layers: [path]) }
    cell.root.mode =
      switch spec.rootMode {
      case .readOnly: .readOnly
      case .readWrite: .readWrite
      case .overlay: .overlay(upper: nil)
      }
    cell.isPod = spec.isPod
    if spec.isPod { cell.root = .empty }
    cell.containers = spec.order?.all ?? []
    cell.emptyDirs = spec.emptyDirs
    cell.sharedMemoryBytes = spec.sharedMemoryBytes.map { UInt64($0) }
    cell.domainname = spec.domainname
    (cell.sysctls, cell.devices) = (spec.kernel.sysctls, spec.kernel.devices)
    cell.mounts = spec.mounts.compactMap { mount in
      switch mount.source {
      case .values, .volume: nil
      case .bind(let path, let isWritable):
        .bind(source: path, target: mount.target, readOnly: !isWritable, keepsOwners: mount.keepsOwners)
      case .tmpfs(let size): .memory(target: mount.target, bytes: UInt64(size), access: mount.access)
      case .emptyDir(let name, let isWritable): .emptyDir(name: name, target: mount.target, readOnly: !isWritable)
      }
    }
    for mount in spec.mounts where mount.propagation != .none {
      cell.exposure.binds[mount.target] = Exposure.Bind(propagation: mount.propagation, isReadOnlyBelow: true)
    }
    if wanted.uts { cell.hostname = spec.hostname ?? ResourceName.leaf(key.name) }
    cell.ports = spec.publishedPorts
    cell.replicaOf = spec.isReplica ? ResourceName.parent(key.name) : nil
    cell.network = spec.network?.network(of: key)
    try spec.container?.apply(to: &cell)
    return cell
  }

  func configuration(_ id: WorkloadID, _ key: ResourceKey, _ spec: ProcessSpec) throws(NodeError)
    -> ProcessConfiguration
  {
    var process = ProcessConfiguration(id: id, name: key.name, arguments: spec.command + spec.arguments)
    process.inherited = spec.inherited
    process.isMain = ResourceName.leaf(key.name) == Replica.processName
    process.userName = spec.userName
    process.keepsDescendants = spec.keepsDescendants
    process.labels = [Label.fingerprint: spec.fingerprint.text]
    process.environment = spec.environment
    process.directory = spec.directory
    process.user = spec.user
    process.group = spec.group
    process.supplementaryGroups = spec.supplementaryGroups
    process.input = spec.stdin.map { .bytes(Array($0.utf8)) } ?? (spec.isInputOpen ? .open : .none)
    process.terminal = spec.hasTerminal ? ProcessConfiguration.Terminal() : nil
    process.limits = CgroupLimits(
      cpuMillicores: spec.limits.cpu, cpuWeight: spec.limits.cpuWeight, memoryBytes: spec.limits.memory,
      swapBytes: spec.limits.swap, processCount: spec.limits.processes)
    process.resourceLimits = [ResourceLimit(.core, both: spec.limits.coreSize)]
    if let count = spec.limits.openFiles { process.resourceLimits.append(ResourceLimit(.openFiles, both: count)) }
    if let size = spec.limits.fileSize { process.resourceLimits.append(ResourceLimit(.fileSize, both: size)) }
    for limit in spec.ulimits {
      process.resourceLimits = process.resourceLimits.filter { $0.resource != limit.resource } + [limit]
    }
    process.capabilities = try Capabilities(listed: spec.capabilities, field: "capabilities")
    process.setuidCapabilities = try Capabilities(listed: spec.setuidCapabilities, field: "setuidCapabilities")
    process.seccomp = spec.seccomp == .default ? .standard : .unconfined
    process.log = ProcessConfiguration.Log(
      sizeMax: UInt64(spec.log.maxSize), filesMax: UInt32(clamping: spec.log.maxFiles))
    process.stopSignal = PosixSignal(rawValue: spec.stop.signal)
    process.stopGracePeriod = spec.stop.gracePeriod
    return process
  }
}

extension Capabilities {
  fileprivate init(listed names: [String], field: String) throws(NodeError) {
    self = []
    for name in names {
      guard let capability = Capabilities(name: name) else {
        throw .invalid(field: field, message: "\(name) is not a known capability (capabilities(7))")
      }
      insert(capability)
    }
  }
}

extension ResourceLimit {
  fileprivate init(_ resource: Resource, both value: Int64) {
    self.init(resource, soft: UInt64(value), hard: UInt64(value))
  }
}

extension ExitReason {
  var cause: ProcessExit.Cause {
    switch self {
    case .code(let code): .exited(code: code)
    case .signal(let signal): .signaled(signal)
    case .outOfMemory(.process(let bytes)): .outOfMemory(.process, bytes: Int64(clamping: bytes))
    case .outOfMemory(.cell(let bytes)): .outOfMemory(.cell, bytes: Int64(clamping: bytes))
    case .outOfMemory(.node): .outOfMemory(.node, bytes: nil)
    case .startFailed: .startFailed(description)
    case .cellLost: .lost
    }
  }
}
