import System
import CLinux
import Glibc
import Linux

/// One step of the supervisor when it builds the root of its cell.
struct MountStep: Equatable {
  /// `MOUNT_ATTR_*` of <linux/mount.h> and the flags of the supervisor protocol.
  struct Attributes: OptionSet {
    var rawValue: UInt32

    static let readOnly = Attributes(rawValue: 0x1)
    static let noSetUser = Attributes(rawValue: 0x2)
    static let noDevices = Attributes(rawValue: 0x4)
    static let noExecute = Attributes(rawValue: 0x8)
    static let recursive = Attributes(rawValue: AI_MOUNT_RECURSIVE)
    static let create = Attributes(rawValue: AI_MOUNT_CREATE)
    static let owners = Attributes(rawValue: AI_MOUNT_OWNERS)
    static let publicOnly = Attributes(rawValue: AI_MOUNT_PUBLIC)
    static let noLink = Attributes(rawValue: AI_MOUNT_NO_LINK)
    static let keep = Attributes(rawValue: AI_MOUNT_KEEP)
  }

  /// An option for a source whose links were resolved and checked. A later link could lead anywhere.
  static let noSymlinks = ",nosymlinks"

  var operation: ai_mount_op
  var attributes: Attributes
  var source: String
  var target: String
  var options: String

  init(
    _ operation: ai_mount_op, _ attributes: Attributes = [], source: String = "", target: String = "",
    options: String = ""
  ) {
    self.operation = operation
    self.attributes = attributes
    self.source = source
    self.target = target
    self.options = options
  }

  /// An empty file system in memory, in which everybody may write.
  init(memory bytes: UInt64, at target: String, mode: String = "1777") {
    self.init(
      AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .create], source: "tmpfs", target: target,
      options: "mode=\(mode),size=\(bytes)")
  }

  static func == (left: MountStep, right: MountStep) -> Bool {
    left.operation.rawValue == right.operation.rawValue && left.attributes == right.attributes
      && left.source == right.source && left.target == right.target && left.options == right.options
  }
}

/// The mounts of a cell, as data.
struct MountPlan {
  /// Paths of the node that no cell can see.
  struct Hidden: Sendable, Equatable {
    /// Directories of the daemon, none nested in another.
    var daemon: [String]
    /// Kernel files that would reveal or change the state of the machine: the same ones that runc and Docker mask.
    var kernel = [
      "/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats",
      "/proc/sched_debug", "/proc/scsi", "/proc/timer_list", "/proc/timer_stats", "/sys/devices/virtual/powercap",
      "/sys/firmware",
    ]

    /// - Parameter daemon: its directories; symbolic links are resolved.
    init(daemon: [String]) {
      let all = Set(daemon + daemon.map { Files.resolved($0) })
      self.daemon = all.filter { path in !all.contains { $0 != path && path.isWithin($0) } }.sorted()
      let processors = "/sys/devices/system/cpu"
      kernel += ((try? Files.names(in: processors)) ?? []).map { "\(processors)/\($0)/thermal_throttle" }
        .filter { Files.exists($0) }.sorted()
    }
  }

  static let readOnly = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"]
  /// Directories in the node's own root that are private to its users.
  static let hiddenOfHost = ["/home", "/root"]
  /// Keys of the node that other programs keep. Aurae's scripts put the key of the authority there.
  static let keysOfHost = ["/etc/aurae/pki"]

  var hidden: Hidden
  /// The supervisor stays outside of the cell's user namespace, if the cell has one.
  var isPrivileged = true
  /// The cell's control group.
  var group: Cgroup?
  /// The cell's own files in /etc.
  var files: [MountStep] = []
  /// Those of a pod.
  var emptyDirs: [MountStep] = []

  /// The steps for a cell with a mount namespace, starting with the root.
  func steps(_ cell: CellConfiguration) -> [MountStep] {
    let devices = MountPlan.devices(cell) + sharedMemory(cell)
    if cell.root == .empty {
      return [MountStep(AI_MOUNT_FILE_SYSTEM, source: "tmpfs", options: "mode=755,size=64k")] + devices + emptyDirs
    }
    let isHost = cell.root.layers.contains("/")
    let isReadOnly = cell.root.mode == .readOnly
    var steps = rootSteps(cell.root)
    // The root of a jail is empty, so it can do without idmapped mounts.
    for index in steps.indices where cell.role == .jail { steps[index].attributes.remove(.owners) }
    for index in steps.indices where !cell.root.isImage && steps[index].operation != AI_MOUNT_ROOT_OVERLAY {
      steps[index].options += MountStep.noSymlinks
    }
    // Mounting a new proc or sysfs in a user namespace requires a pid or network namespace that this user namespace
    // owns.
    let ownProc = isPrivileged || cell.namespaces.contains(.pid)
    let ownSys = isPrivileged || cell.namespaces.contains(.network)
    steps.append(
      ownProc
        ? MountStep(
          AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .noExecute, .create], source: "proc", target: "/proc")
        : MountStep(AI_MOUNT_BIND, [.recursive, .readOnly, .create], source: "/proc", target: "/proc"))
    if cell.root.isShared { return steps + masks(cell) + files + declared(cell) + workloadSocket(cell) }
    steps.append(
      ownSys
        ? MountStep(
          AI_MOUNT_FILE_SYSTEM,
          [cell.exposure.isPrivileged ? [] : .readOnly, .noSetUser, .noDevices, .noExecute, .create],
          source: "sysfs", target: "/sys")
        : MountStep(AI_MOUNT_BIND, [.recursive, .readOnly, .create], source: "/sys", target: "/sys"))
    if ownSys, cell.showsGroups, let group { steps += MountPlan.groups(group, isWritable: cell.exposure.isPrivileged) }
    steps += devices
    if cell.ownsKernel {
      steps += ["/sys", "/dev"].map { MountStep(AI_MOUNT_BIND, .recursive, source: $0, target: $0) }
    }
    // A later mount could change where a link leads, and the masks would then miss.
    for index in steps.indices where cell.root.isImage && ["/proc", "/sys", "/dev"].contains(steps[index].target) {
      steps[index].attributes.insert(.noLink)
    }
    if isHost || isReadOnly && cell.exposure.hasScratch {
      // Also hides the sockets of the node's daemons: a read-only mount would not prevent connections to them.
      for (path, mode) in [("/run", "755"), ("/tmp", "1777")] {
        steps.append(
          MountStep(
            AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .create], source: "tmpfs", target: path,
            options: "mode=\(mode),size=50%"))
      }
    }
    steps += masks(cell)
    steps += files
    steps += cell.defaults.directories.map { MountStep(AI_MOUNT_DIRECTORY, .create, target: $0) }
    steps += cell.driverFiles.steps(for: cell.root)
    steps += cell.provided.flatMap { cell.exposure.adjust(self.steps($0, in: cell)) } + declared(cell)
    steps += workloadSocket(cell)
    if cell.allowsNesting || cell.ownsKernel || cell.exposure.isPrivileged { return steps }
    steps += (cell.exposure.masked ?? hidden.kernel).map { MountStep(AI_MOUNT_MASK, target: $0) }
    let readOnly = cell.exposure.readOnly ?? MountPlan.readOnly
    if ownProc { steps += readOnly.map { MountStep(AI_MOUNT_READ_ONLY, target: $0) } }
    return steps
  }

  /// The mount of the Workload API's socket. It comes last, so that a declared mount at /run does not hide it.
  private func workloadSocket(_ cell: CellConfiguration) -> [MountStep] {
    guard let directory = cell.workloadSocketDirectory else { return [] }
    return steps(.bind(source: directory, target: WorkloadSocket.directory), in: cell)
  }

  /// What replaces the usual /dev/shm.
  private func sharedMemory(_ cell: CellConfiguration) -> [MountStep] {
    if cell.hasPodMounts { return [MountStep(AI_MOUNT_OF_POD, source: "/dev/shm", target: "/dev/shm")] }
    guard let bytes = cell.sharedMemoryBytes else { return [] }
    var step = MountStep(memory: bytes, at: "/dev/shm")
    step.attributes.insert(.noExecute)
    return [step]
  }

  /// Files of a separate root keep their owners, including user 0 of the cell. Nobody in the cell owns the node's root:
  /// the cell sees it like an unprivileged account. In overlay mode the files appear to belong to the cell, so that it
  /// can change them, but only those that an unprivileged account may read are readable.
  private func rootSteps(_ root: RootFileSystem) -> [MountStep] {
    // The kernel refuses to bind a mount without its submounts in a user namespace, since they may hide something.
    let recursive: MountStep.Attributes = isPrivileged ? [] : .recursive
    let first = root.layers.first ?? "/"
    let owners: MountStep.Attributes = first == "/" ? [] : .owners
    let layers = root.layers.map {
      MountStep(AI_MOUNT_LAYER, $0 == "/" ? [.owners, .publicOnly] : .owners, source: $0)
    }
    switch root.mode {
    case .readOnly where root.isImage: return layers + [MountStep(AI_MOUNT_ROOT_OVERLAY, [.noDevices, .readOnly])]
    case .readWrite where root.isShared: return [MountStep(AI_MOUNT_ROOT_BIND, .recursive, source: first)]
    case .readOnly: return [MountStep(AI_MOUNT_ROOT_BIND, [.readOnly, .noDevices, recursive, owners], source: first)]
    case .readWrite: return [MountStep(AI_MOUNT_ROOT_BIND, [.noDevices, recursive, owners], source: first)]
    case .overlay(let upper):
      // What a cell writes over an image does not outlive it, so nothing needs to wait for the disk.
      let options = (root.isDurable ? [] : ["volatile"]) + (isPrivileged ? ["redirect_dir=on"] : [])
      return layers + [
        MountStep(
          AI_MOUNT_ROOT_OVERLAY, .noDevices, source: upper ?? "",
          options: root.isImage ? options.joined(separator: ",") : "")
      ]
    }
  }

  /// Masks are empty and read-only; where the cell has a mount below a masked directory, a small writable tmpfs is
  /// used.
  private func masks(_ cell: CellConfiguration) -> [MountStep] {
    let ofHost = MountPlan.keysOfHost + (cell.root.isShared || cell.ownsKernel ? [] : MountPlan.hiddenOfHost)
    let paths = cell.root.layers.flatMap { layer in
      (layer == "/" ? ofHost : []) + hidden.daemon.compactMap { $0.relative(to: layer) }
    }
    return paths.map { path in
      cell.mounts.contains { $0.target.isWithin(path) }
        ? MountStep(
          AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .create], source: "tmpfs", target: path,
          options: "mode=755,size=64k")
        : MountStep(AI_MOUNT_MASK, target: path)
    }
  }

  /// A mount comes before those inside it, which it would hide.
  private func declared(_ cell: CellConfiguration) -> [MountStep] {
    var ordered: [Mount] = []
    for mount in cell.mounts {
      let parts = mount.target.split(separator: "/")
      let inner = ordered.firstIndex {
        let others = $0.target.split(separator: "/")
        return others.count > parts.count && others.starts(with: parts)
      }
      ordered.insert(mount, at: inner ?? ordered.count)
    }
    return ordered.flatMap { mount in
      var steps = cell.exposure.adjust(self.steps(mount, in: cell))
      if case .bind = mount { steps[0].options += MountStep.noSymlinks }
      if cell.mayLoseOwners(mount) { steps[0].options += "," + AI_BIND_ANY_OWNERS }
      return steps
    }
  }

  private func steps(_ mount: Mount, in cell: CellConfiguration) -> [MountStep] {
    switch mount {
    case .bind(let source, let target, let readOnly, let recursive, let keepsOwners):
      var attributes: MountStep.Attributes = [.noSetUser, .noDevices, .create]
      if readOnly { attributes.insert(.readOnly) }
      if recursive { attributes.insert(.recursive) }
      if keepsOwners ?? !readOnly { attributes.insert(.owners) }
      // A bind mount that contains the daemon's directories shows everything but them.
      // The node's root without the mounts below it is the root of a guest's cell, and hides as much as that of others.
      let ofHost = source == "/" && !recursive ? MountPlan.keysOfHost + MountPlan.hiddenOfHost + ["/run", "/tmp"] : []
      let inside = (hidden.daemon + ofHost).compactMap { $0.relative(to: source) }.map {
        MountStep(AI_MOUNT_MASK, target: target + $0)
      }
      return [MountStep(AI_MOUNT_BIND, attributes, source: source, target: target)] + inside
    case .memory(let target, let bytes, let access):
      var step = MountStep(memory: bytes, at: target, mode: String(access.permissions, radix: 8))
      if !access.allowsPrograms { step.attributes.insert(.noExecute) }
      // A privileged supervisor mounts from outside of the cell's user namespace.
      if access.user != 0 { step.options += ",uid=\(cell.userMap.outside(access.user) ?? access.user)" }
      if access.group != 0 { step.options += ",gid=\(cell.groupMap.outside(access.group) ?? access.group)" }
      return [step]
    case .emptyDir(let name, let target, let readOnly):
      return [
        MountStep(
          AI_MOUNT_OF_POD, readOnly ? [.create, .readOnly] : .create, source: EmptyDir.mountPoint(name), target: target)
      ]
    }
  }
}

extension String {
  /// Whether this absolute path is `directory` or lies in it.
  func isWithin(_ directory: String) -> Bool { directory == "/" || self == directory || hasPrefix(directory + "/") }

  /// The path relative to `directory`; nil when it does not lie in it.
  fileprivate func relative(to directory: String) -> String? {
    guard isWithin(directory) else { return nil }
    return directory == "/" ? self : String(dropFirst(directory.count))
  }
}
