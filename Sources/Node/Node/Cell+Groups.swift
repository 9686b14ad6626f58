import CLinux
import Linux
import System

/// Lets programs read the limits of their cell.
///
/// Scripts read the top of /sys/fs/cgroup, which is the group of the cell. The JVM, Go and Node.js read the group of
/// their process, and most versions look no further up. A group without a memory or CPU limit of its own therefore gets
/// a copy of its parent's, which restricts nothing further.
extension Cell {
  /// The limits that programs see at the top of /sys/fs/cgroup: the cell's own, and the copies of outer limits.
  var visibleLimits: CgroupLimits { limits.adding(limits.copies(of: outerLimits)) }

  /// The limits that the cell's processes and inner cells get copies of. A jail passes on none, since a hypervisor does
  /// not read them.
  var inheritableLimits: CgroupLimits { configuration.role == .jail ? CgroupLimits() : visibleLimits }

  /// The cgroup v1 controllers in which the cell gets a group of its own.
  ///
  /// The JVM reads no v1 limit unless all of these are mounted, and only the cell's own groups may be mounted, since
  /// the daemon's contain other cells. Each controller delays the start, so a cell gets them only if a limit is likely.
  var legacyControllers: Set<String> {
    let isLimited = !visibleLimits.isEmpty || !configuration.podNamespaces.isEmpty
    return configuration.showsGroups && isLimited ? ["cpu", "cpuacct", "cpuset", "memory", "pids"] : []
  }

  func setOuterLimits(_ outer: CgroupLimits) { outerLimits = outer }

  /// Applies the process limit of a container's command to the whole container, as Docker does. The container's limit
  /// counts the supervisor too, so a limit of 1 applies only to the command.
  func showProcessLimit(of command: ProcessConfiguration, isTethered: Bool) {
    let count = command.limits.processesMax.flatMap { $0 > 1 ? $0 : nil }
    // A declared command without a limit resets it, since an earlier run may have had one.
    guard command.isMain, limits.processesMax == nil, count != nil || !isTethered, let group else { return }
    let directory = group.legacyDirectory("pids") ?? group.unifiedDirectory
    // A failure is harmless: without that file there is nothing to show, and the command has its own limit anyway.
    try? Files.write(count.map { String($0) } ?? "max", to: directory + "/pids.max")
  }

  /// Removes the copied limits before the limits change, because cgroup v1 refuses a CPU limit that is below that of a
  /// child group.
  func removeCopiedLimits() {
    for process in processes.values { removeCopiedLimits(of: process) }
    try? group?.update(limits.copies(of: outerLimits).removalUpdate)
  }

  /// Removes the copied limits of a process. This is also needed when the process has ended, since nothing would update
  /// them, and its group stays as long as a descendant runs.
  func removeCopiedLimits(of process: Process) {
    try? process.group?.update(process.configuration.limits.copies(of: inheritableLimits).removalUpdate)
  }

  /// Removes the copied CPU limit of a process before its group is removed, because the kernel keeps a removed group
  /// for a moment.
  func removeCopiedCPULimit(of process: Process) {
    var outer = inheritableLimits
    outer.memoryMax = nil
    try? process.group?.update(process.configuration.limits.copies(of: outer).removalUpdate)
  }

  /// Writes the copies again after limits have changed. If a copy cannot be written, the original limit is still in
  /// effect.
  func copyLimits(of outer: CgroupLimits?) {
    if let outer { outerLimits = outer }
    guard life == .running else { return }
    group = group?.updated(with: limits.copies(of: outerLimits))
    for (id, process) in processes {
      processes[id]?.group = process.group?.updated(with: process.configuration.limits.copies(of: inheritableLimits))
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
  /// Adds the controllers that the limits need and writes the limits, as far as that is possible.
  fileprivate func updated(with limits: CgroupLimits) -> Cgroup {
    let group = (try? extended(to: limits.controllers)) ?? self
    try? group.update(limits)
    return group
  }
}

extension CgroupLimits {
  /// Returns the memory and CPU limits of `outer` that these limits lack.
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

  /// Returns these limits combined with the result of ``copies(of:)``.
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
  fileprivate var removalUpdate: CgroupLimits {
    var none = CgroupLimits()
    none.cpuPeriodMicroseconds = cpuPeriodMicroseconds
    return none.replacing(self)
  }
}

extension CellConfiguration {
  /// Whether the cell's control groups are mounted at /sys/fs/cgroup.
  var showsGroups: Bool {
    namespaces.isSuperset(of: [.mount, .cgroup]) && role != .jail && root != .empty && !root.isShared
  }
}

extension MountPlan {
  /// Returns the steps that mount /sys/fs/cgroup with only the groups of the cell.
  static func groups(_ group: Cgroup, isWritable: Bool) -> [MountStep] {
    let top = "/sys/fs/cgroup"
    let restrictions: MountStep.Attributes = [.noSetUser, .noDevices, .noExecute]
    let access: MountStep.Attributes = isWritable ? [] : .readOnly
    if group.driver.needsLeaf {
      return [MountStep(AI_MOUNT_FILE_SYSTEM, [restrictions, access], source: "cgroup2", target: top)]
    }
    var steps = [
      MountStep(AI_MOUNT_FILE_SYSTEM, restrictions, source: "tmpfs", target: top, options: "mode=755,size=4k")
    ]
    var names: Set<Substring> = []
    for controller in group.legacy.sorted() {
      guard let directory = group.legacyDirectory(controller),
        let name = group.driver.hierarchy.legacy[controller]?.split(separator: "/").last, names.insert(name).inserted
      else { continue }
      steps.append(
        MountStep(AI_MOUNT_BIND, [restrictions, access, .create], source: directory, target: "\(top)/\(name)"))
      // A hierarchy such as cpu,cpuacct gets a link for each of its controllers.
      for alias in name.split(separator: ",") where alias != name {
        steps.append(MountStep(AI_MOUNT_LINK, source: String(name), target: "\(top)/\(alias)"))
      }
    }
    return isWritable ? steps : steps + [MountStep(AI_MOUNT_READ_ONLY, target: top, options: AI_BIND_TOP_ONLY)]
  }
}
