import NodeAPI
import GuestProtocol
import Hypervisors
import JSON
import Linux
import Node

/// Divides the cell that a user asked for among three places: the jail, the hypervisor's devices, and a cell in the guest.
struct Layout {
  /// The hypervisor's own memory, with the code that it has translated.
  private static let overheadBytes: Int64 = 256 << 20
  /// What the file server exports: in the jail, and in the guest.
  static let share = "/share"
  static let guestShare = "/run/mounts/share"

  let record: Wire.Record
  let cell: CellConfiguration
  let driver: any Hypervisor
  private var boot: Wire.Boot { record.boot ?? .init() }
  var sharesRoot: Bool { record.isCell && !cell.root.isImage && !cell.isPod }

  /// Where the jail has ``CellConfiguration/keptDisk``.
  static let keptDisk = "/disks/own"

  // MARK: Jail

  /// What the guest gets of the node's files, with the access that a cell would have.
  var shared: [Mount] {
    // The roots of containers are mounted there when they are created.
    if cell.isPod { return [.memory(target: Self.share, bytes: 65_536)] }
    var mounts = cell.mounts.enumerated().compactMap { index, mount -> Mount? in
      guard case .bind(let source, _, let readOnly, let recursive, let keepsOwners) = mount else { return nil }
      return .bind(
        source: source, target: "\(Self.share)/\(index)", readOnly: readOnly, recursive: recursive,
        keepsOwners: keepsOwners)
    }
    if sharesRoot, let root = cell.root.layers.first {
      mounts.append(
        .bind(
          source: root, target: Self.share + "/root", readOnly: cell.root.mode != .readWrite, recursive: false,
          keepsOwners: root != "/"))
    }
    return mounts
  }

  /// Files of the node that the hypervisor opens.
  var lent: [Mount] {
    [(boot.kernel, "/boot/kernel"), (boot.initrd, "/boot/initrd")].filter { !$0.0.isEmpty }.map {
      .bind(source: $0, target: $1, keepsOwners: true)
    }
      + boot.volumes.enumerated().map {
        .bind(source: $1.source, target: "/disks/\($0)", readOnly: $1.isReadOnly, keepsOwners: true)
      }
  }

  var sourceFields: [String: String] {
    var fields = [boot.kernel: "kernel.path"]
    fields[boot.initrd] = "kernel.initrd"
    for (index, disk) in boot.volumes.enumerated() { fields[disk.source] = "disks[\(index)].source" }
    if sharesRoot, let root = cell.root.layers.first { fields[root] = "root.path" }
    return fields
  }

  var jailLabels: [String: String] { cell.labels.filter { $0.key == VolumeUser.label } }

  /// Processor and disk time are limited outside, where the guest has no say.
  var jailLimits: CgroupLimits {
    var limits = cell.limits
    limits.memoryMax = UInt64(record.memoryBytes + boot.memoryBytes / 128 + Self.overheadBytes)
    (limits.memoryHigh, limits.hugePages, limits.processesMax) = (nil, [:], 512)
    // Half a core more for the devices.
    limits.cpuQuotaMicroseconds =
      limits.cpuQuotaMicroseconds ?? (UInt64(record.cpuCount) * 2 + 1) * limits.cpuPeriodMicroseconds / 2
    return limits
  }

  // MARK: Devices

  var hardware: Hardware {
    var hardware = Hardware(
      memoryBytes: boot.memoryBytes, cpuCount: Int(boot.cpuCount), kernel: "/boot/kernel", tap: GuestLink.tap,
      hardwareAddress: GuestLink.hardwareAddress)
    hardware.usesKVM = boot.usesKvm
    hardware.isForeign = record.isForeign
    hardware.sharesFolder = !shared.isEmpty
    // Emulation is not in real time, so the kernel's own measurements of its timers would fail.
    hardware.kernelArguments =
      ["console=ttyS0", "panic=-1", "reboot=t"]
      + (boot.usesKvm
        ? [] : ["no_timer_check", "tsc=reliable", "tsc_early_khz=\(MachineOptions.cyclesPerMillisecond)"])
    if record.isForeign {
      hardware.initrd = boot.initrd.isEmpty ? nil : "/boot/initrd"
    } else {
      hardware.kernel = Jailed.files + "/vmlinux"
      hardware.initrd = Jailed.files + "/initrd"
      hardware.kernelArguments +=
        ["quiet", "cryptomgr.notests", "audit=0", "apparmor=0", "iomem=relaxed"] + Self.omissions
        + (boot.usesKvm ? [] : ["mitigations=off"])
      // Otherwise the guest idles for several ticks whenever a driver, a mount or a control group waits for RCU.
      hardware.kernelArguments.append("rcupdate.rcu_expedited=1")
      // With one processor the kernel would patch out 9,000 LOCK prefixes, which the emulator then ignores anyway.
      if !boot.usesKvm { hardware.kernelArguments.append("noreplace-smp") }
      // Sandboxes are killed and booted again by their system. See guest-init/init.c.
      if record.isSandbox { hardware.kernelArguments.append("aether_journal=data") }
      if record.isGrowing { hardware.kernelArguments.append("aether_grow=yes") }
      hardware.disks = ownDisks
      // A machine that is never saved keeps its memory, with a cell's secrets, off the disk.
      if driver.features.contains(.memoryFile), !record.isCell, shared.isEmpty || boot.hibernatesWithVolumes {
        hardware.memory = record.sharesMemory ? .sharedFile : .ownFile
      }
    }
    hardware.kernelArguments += boot.arguments
    hardware.disks += boot.volumes.enumerated().map { .init("/disks/\($0)", isReadOnly: $1.isReadOnly) }
    return hardware
  }

  /// Work that the guest's kernel leaves out: the security modules that need a policy, of which it has none; self-tests of
  /// algorithms; a symbol look-up for each function that ftrace could list; the files of /sys/kernel/slab.
  private static let omissions = [
    "lsm=landlock,lockdown,yama,integrity,bpf",
    "initcall_blacklist=crypto_kdf108_init,blake2s_mod_init,ftrace_check_for_weak_functions,slab_sysfs_init",
  ]

  private var ownDisks: [Hardware.Disk] {
    [
      .init(Jailed.files + "/root.img", isReadOnly: true),
      .init(
        cell.keptDisk == nil ? "\(Jailed.files)/\(Folder.disk(record.topDisk))" : Self.keptDisk, isReadOnly: false,
        isOverlay: record.topDisk > 0),
    ]
      + (record.layerCount > 0 ? [.init("\(Jailed.files)/\(Folder.image)", isReadOnly: true)] : [])
  }

  // MARK: Guest

  var guestCell: Wire.CellRequest {
    var request = Wire.CellRequest(
      directories: cell.defaults.directories, domainname: cell.domainname, ownsKernel: !record.isCell,
      sharedMemoryBytes: cell.sharedMemoryBytes)
    // A machine or a sandbox can be given an identity while it runs.
    request.mountsWorkloadSocket = !record.isCell || cell.workloadSocketDirectory != nil
    request.emptyDirs = cell.emptyDirs.map {
      if case .memory(let bytes) = $0.medium { .init(name: $0.name, memoryBytes: bytes) } else { .init(name: $0.name) }
    }
    var inner = CellConfiguration(id: InGuest.cell, name: cell.name)
    (inner.role, inner.defaults, inner.root, inner.capabilities) = (.machineWork, cell.defaults, cell.root, .all)
    inner.namespaces = record.isCell ? [.mount, .pid, .ipc, .uts, .cgroup] : [.mount, .pid]
    (inner.hostname, inner.isPod, inner.containers, inner.sysctls) = (
      cell.hostname, cell.isPod, cell.containers, cell.sysctls
    )
    inner.allowsNewPrivileges = !record.isCell || cell.allowsNewPrivileges
    inner.isContainer = cell.isContainer
    inner.hasInit = cell.hasInit
    (inner.limits.memoryMax, inner.limits.memoryHigh) = (cell.limits.memoryMax, cell.limits.memoryHigh)
    (inner.limits.processesMax, inner.limits.hugePages) = (cell.limits.processesMax, cell.limits.hugePages)
    if !shared.isEmpty {
      request.fileSystems.append(.init(source: Jailed.shareTag, target: Self.guestShare, format: "virtiofs"))
    }
    if cell.root.isImage {
      request.fileSystems.append(
        .init(source: "/dev/vdc", target: "/run/mounts/image", format: "ext4", isReadOnly: true))
      inner.root.layers = (0..<record.layerCount).map { "/run/mounts/image/\($0)" }
    } else if sharesRoot {
      inner.root.layers = [Self.guestShare + "/root"]
    }
    if case .overlay = cell.root.mode { inner.root.mode = .overlay(upper: "/var/root") }
    if sharesRoot, cell.root.layers == ["/"] {
      inner.mounts = ["/run", "/tmp"].map { .memory(target: $0, bytes: UInt64(boot.memoryBytes / 2)) }
    }
    for (index, volume) in boot.volumes.enumerated() where !volume.target.isEmpty {
      let (letter, path) = (Unicode.Scalar(UInt8(ascii: "a") + UInt8(ownDisks.count + index)), "/run/mounts/\(index)")
      request.fileSystems.append(
        .init(source: "/dev/vd\(letter)", target: path, format: volume.format, isReadOnly: volume.isReadOnly))
      if volume.target == "/" {
        inner.root = .directory(path, volume.isReadOnly ? .readOnly : .readWrite)
      } else {
        inner.mounts.append(.bind(source: path, target: volume.target, readOnly: volume.isReadOnly))
      }
    }
    if !cell.isPod { inner.mounts += Self.etcFiles(of: cell) }
    if record.isSandbox {
      inner.mounts.append(.bind(source: "/usr/lib/aether/aether-agent", target: Sandbox.runtime))
    } else if !record.isCell {
      inner.mounts.append(.bind(source: InGuest.identity, target: InGuest.identity))
    }
    inner.mounts += cell.mounts.enumerated().map { index, mount in
      guard case .bind(_, let target, let readOnly, _, _) = mount else { return mount }
      return .bind(source: "\(Self.guestShare)/\(index)", target: target, readOnly: readOnly)
    }
    request.configuration = inner.json.bytes()
    return request
  }

  static func etcFiles(of cell: CellConfiguration) -> [Mount] {
    InGuest.etcFiles.map {
      .bind(source: "\(InGuest.etc)/\($0)", target: "/etc/" + $0, readOnly: cell.root.mode == .readOnly)
    }
  }
}

extension CellConfiguration {
  /// The disk of a cell whose files outlast its machine. It is where other cells have their writable layer.
  var keptDisk: String? {
    if root.isDurable, role == .declared, case .overlay(let folder?) = root.mode { folder + "/disk" } else { nil }
  }
}

extension Wire.Record {
  /// It boots a kernel of its user's, without aetherd.
  public var isForeign: Bool { boot?.kernel.isEmpty == false }
  var isSandbox: Bool { workload.hasPrefix(Sandbox.prefix) }
  /// Its hypervisor runs.
  public var isUp: Bool { state == .running || state == .paused }

  mutating func setStopped() {
    (state, sharesMemory, processes, containers, unsyncedIn) = (.stopped, false, [:], [:], "")
    keepsHypervisor = false
    lostVolume = ""
    identityVersion = ""
  }

  func cellConfiguration(of container: String = "") throws(NodeError) -> CellConfiguration {
    guard let bytes = container.isEmpty ? cell : containers[container]?.cell else { throw .noSuchCell(container) }
    guard let configuration = CellConfiguration(bytes: bytes) else {
      throw .supervisor("the record of the machine is damaged")
    }
    return configuration
  }

  mutating func changeCell(_ change: (inout CellConfiguration) -> Void) throws(NodeError) {
    var configuration = try cellConfiguration()
    change(&configuration)
    cell = configuration.json.bytes()
  }
}

extension Wire.Process {
  /// The id of the cell that it runs in, in the machine with that id.
  func cell(of machine: String) -> String { container.isEmpty ? machine : container }

  public var state: ProcessState {
    guard let report else { return .starting }
    // It has no pid on the node.
    return report.exit.map { .exited($0.exitReason, startedAt: startedAt, at: endedAt) }
      ?? .running(pid: 0, startedAt: startedAt)
  }

  public var status: ProcessStatus? {
    ProcessConfiguration(bytes: configuration).map {
      ProcessStatus(
        configuration: $0, state: state, pid: 0, innerPid: report?.pid ?? 0, usage: nil,
        logBytesDropped: report?.droppedBytes ?? 0)
    }
  }
}
