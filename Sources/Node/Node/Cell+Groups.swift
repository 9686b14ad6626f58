import CLinux
import Linux
import System

/// How programs learn the limits of their cell.
///
/// Scripts read the top of /sys/fs/cgroup, which is the group of the cell. The JVM, Go and Node.js read the group of
/// their process, and most versions look no further up. So a group without a memory or CPU limit of its own gets a copy
/// of the one above it, which binds no tighter.
extension Cell {
  /// Its own limits, and the copies.
  var shownLimits: CgroupLimits { limits.adding(limits.copies(of: outerLimits)) }

  /// What its processes and inner cells get copies of. A hypervisor reads none.
  var passedLimits: CgroupLimits { configuration.role == .jail ? CgroupLimits() : shownLimits }

  /// The JVM reads no limit of cgroup v1 unless all of these are mounted, and only a group of the cell's own may be, since
  /// the daemon's contains other cells. Each delays the start, so a cell goes without them unless a limit is likely.
  var legacyControllers: Set<String> {
    let isLimited = !shownLimits.isEmpty || !configuration.podNamespaces.isEmpty
    return configuration.showsGroups && isLimited ? ["cpu", "cpuacct", "cpuset", "memory", "pids"] : []
  }

  func setOuterLimits(_ outer: CgroupLimits) { outerLimits = outer }

  /// Makes the process limit of a container's command that of the whole container, as in Docker. It counts the
  /// supervisor too, so a limit of 1 stays with the command.
  func showProcessLimit(of command: ProcessConfiguration, isTethered: Bool) {
    let count = command.limits.processesMax.flatMap { $0 > 1 ? $0 : nil }
    // An earlier run of a declared command may have had one.
    guard command.isMain, limits.processesMax == nil, count != nil || !isTethered, let group else { return }
    let directory = group.legacyDirectory("pids") ?? group.unifiedDirectory
    // Without that file there is nothing to show, and the command has its limit anyway.
    try? Files.write(count.map { String($0) } ?? "max", to: directory + "/pids.max")
  }

  /// Before limits change: cgroup v1 refuses a CPU limit that is below one further down.
  func removeCopiedLimits() {
    for process in processes.values { removeCopiedLimits(of: process) }
    try? group?.update(limits.copies(of: outerLimits).lifted)
  }

  /// Also when a process has ended, since nothing would update them. Its group stays as long as a descendant runs.
  func removeCopiedLimits(of process: Process) {
    try? process.group?.update(process.configuration.limits.copies(of: passedLimits).lifted)
  }

  /// Before its group is removed, which the kernel keeps for a moment.
  func removeCopiedCPULimit(of process: Process) {
    var outer = passedLimits
    outer.memoryMax = nil
    try? process.group?.update(process.configuration.limits.copies(of: outer).lifted)
  }

  /// After limits have changed. A copy that cannot be written leaves the limit itself in effect.
  func copyLimits(of outer: CgroupLimits?) {
    if let outer { outerLimits = outer }
    guard life == .running else { return }
    group = group?.updated(with: limits.copies(of: outerLimits))
    for (id, process) in processes {
      processes[id]?.group = process.group?.updated(with: process.configuration.limits.copies(of: passedLimits))
    }
  }
}

extension CgroupDriver {
  /// Lets the kernel fill in the lists of a new v1 cpuset. If it does not, ``make`` copies them file by file.
  func cloneCpusets() {
    guard let mount = hierarchy.legacy["cpuset"] else { return }
    try? Files.write("1", to: "\(mount)/\(parent)/cgroup.clone_children")
  }
}

extension Cgroup {
  fileprivate func updated(with limits: CgroupLimits) -> Cgroup {
    let group = (try? extended(to: limits.controllers)) ?? self
    try? group.update(limits)
    return group
  }
}

extension CgroupLimits {
  /// The memory and CPU limits of `outer` that these lack.
  func copies(of outer: CgroupLimits) -> CgroupLimits {
    var copies = CgroupLimits()
    if memoryMax == nil, swapMax == nil, outer.memoryMax != nil {
      copies.memoryMax = outer.memoryMax
      copies.swapMax = outer.swapMax
      copies.diesTogether = outer.diesTogether
    }
    if cpuQuotaMicroseconds == nil, outer.cpuQuotaMicroseconds != nil {
      copies.cpuQuotaMicroseconds = outer.cpuQuotaMicroseconds
      copies.cpuPeriodMicroseconds = outer.cpuPeriodMicroseconds
    }
    return copies
  }

  func adding(_ copies: CgroupLimits) -> CgroupLimits {
    var all = self
    if copies.memoryMax != nil {
      all.memoryMax = copies.memoryMax
      all.swapMax = copies.swapMax
      all.diesTogether = diesTogether || copies.diesTogether
    }
    if copies.cpuQuotaMicroseconds != nil {
      all.cpuQuotaMicroseconds = copies.cpuQuotaMicroseconds
      all.cpuPeriodMicroseconds = copies.cpuPeriodMicroseconds
    }
    return all
  }

  /// The update that removes these limits.
  fileprivate var lifted: CgroupLimits {
    var none = CgroupLimits()
    none.cpuPeriodMicroseconds = cpuPeriodMicroseconds
    return none.replacing(self)
  }
}

extension CellConfiguration {
  /// Whether /sys/fs/cgroup has its control groups.
  var showsGroups: Bool {
    namespaces.isSuperset(of: [.mount, .cgroup]) && role != .jail && root != .empty && !root.isShared
  }
}

extension MountPlan {
  /// /sys/fs/cgroup, with nothing but the groups of the cell.
  static func groups(_ group: Cgroup, isWritable: Bool) -> [MountStep] {
    let top = "/sys/fs/cgroup"
    let closed: MountStep.Attributes = [.noSetUser, .noDevices, .noExecute]
    let access: MountStep.Attributes = isWritable ? [] : .readOnly
    if group.driver.needsLeaf {
      return [MountStep(AI_MOUNT_FILE_SYSTEM, [closed, access], source: "cgroup2", target: top)]
    }
    var steps = [MountStep(AI_MOUNT_FILE_SYSTEM, closed, source: "tmpfs", target: top, options: "mode=755,size=4k")]
    var names: Set<Substring> = []
    for controller in group.legacy.sorted() {
      guard let directory = group.legacyDirectory(controller),
        let name = group.driver.hierarchy.legacy[controller]?.split(separator: "/").last, names.insert(name).inserted
      else { continue }
      steps.append(MountStep(AI_MOUNT_BIND, [closed, access, .create], source: directory, target: "\(top)/\(name)"))
      // Such as cpu and cpuacct for cpu,cpuacct.
      for alias in name.split(separator: ",") where alias != name {
        steps.append(MountStep(AI_MOUNT_LINK, source: String(name), target: "\(top)/\(alias)"))
      }
    }
    return isWritable ? steps : steps + [MountStep(AI_MOUNT_READ_ONLY, target: top, options: AI_BIND_TOP_ONLY)]
  }
}
