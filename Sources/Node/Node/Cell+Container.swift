import Async
import CLinux
import Glibc
import Linux
import System

extension ProcessConfiguration {
  /// This configuration with what a container decides for all of its processes.
  func confined(in cell: CellConfiguration) -> ProcessConfiguration {
    var whole = self
    whole.isMain = isMain && cell.isContainer
    if cell.isContainer { whole.noNewPrivileges = !cell.allowsNewPrivileges }
    if whole.noNewPrivileges { whole.setuidCapabilities = [] }
    if cell.exposure.isPrivileged {
      whole.capabilities = cell.capabilities
      whole.areCapabilitiesForRoot = true
      whole.seccomp = .unconfined
    }
    return whole
  }
}

extension CellConfiguration {
  /// The files that Docker adds to an image. Many programs look for /.dockerenv to learn that they are in a container.
  ///
  /// - Parameter directory: where the source of a mount may be created.
  func engineFiles(in directory: String) throws(SystemError) -> [MountStep] {
    guard exposure.hasEngineFiles, root.isImage else { return [] }
    var marker = MountStep(AI_MOUNT_COPY, .create, source: "/dev/null", target: "/.dockerenv")
    if root.mode == .readOnly {
      marker = MountStep(AI_MOUNT_BIND, [.readOnly, .create], source: directory + "/dockerenv", target: marker.target)
      try EtcFiles.write("", to: marker.source)
    }
    let table = MountStep(AI_MOUNT_LINK, source: "/proc/mounts", target: "/etc/mtab")
    let queues = MountStep(
      AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .noExecute, .create], source: "mqueue", target: "/dev/mqueue")
    let steps = [marker, table] + (namespaces.contains(.ipc) ? [queues] : [])
    return steps.filter { step in !mounts.contains { $0.target == step.target } }
  }
}

extension CellDevice {
  /// Those that every cell has of its own.
  private static let own: Set = [
    "console", "full", "mqueue", "null", "ptmx", "pts", "random", "shm", "tty", "urandom", "zero",
  ]

  /// All that the node has at present, for a privileged container.
  public static func ofNode() throws(SystemError) -> [CellDevice] {
    try Files.names(in: "/dev").filter { !own.contains($0) }.flatMap { present(at: "/dev/\($0)") }
  }

  private static func present(at path: String) -> [CellDevice] {
    var status = stat()
    guard lstat(path, &status) == 0 else { return [] }
    let type = status.st_mode & S_IFMT
    if type == S_IFDIR { return ((try? Files.names(in: path)) ?? []).flatMap { present(at: "\(path)/\($0)") } }
    return type == S_IFCHR || type == S_IFBLK ? [CellDevice(source: path, target: path)] : []
  }
}

/// Ending process 1 of a container, for which the kernel drops every signal that it has no handler for.
extension Cell {
  /// Whether the signal would be dropped, although it would end any other process. The process is then stopped, and the
  /// caller must kill it, which is reported as that signal.
  func hold(_ process: String, for signal: PosixSignal) async -> Bool {
    guard processes[process]?.configuration.isMain == true else { return false }
    let answer = try? await request(AI_HOLD) {
      $0.field(AI_TAG_ID, process)
      $0.field(AI_TAG_SIGNAL, numbers: UInt32(bitPattern: signal.rawValue))
    }
    return answer?.reply.number == 1
  }

  /// Gives the signal to the descendants of a held process, such as the server behind a shell, and kills it after their
  /// end. Killing it earlier would kill them.
  func endHeld(_ process: String, run: ProcessState, _ signal: PosixSignal) async {
    guard processes[process]?.state == run else { return }
    // A failure leaves it to the end of the grace period.
    try? await signalAll(process, signal)
    while let known = processes[process], known.state == run, !known.isEnding {
      guard hasDescendants(known) else {
        try? await kill(process)
        return
      }
      await pause(.milliseconds(20))
    }
  }

  private func hasDescendants(_ process: Process) -> Bool {
    if let group = process.group { return group.processes().contains { $0 != process.pid } }
    let threads = "/proc/\(process.pid)/task"
    let children = ((try? Files.names(in: threads)) ?? []).flatMap { thread in
      ((try? Files.text("\(threads)/\(thread)/children")) ?? "").split(separator: " ")
    }
    // It reaps nothing while it is stopped.
    return children.contains { (try? Files.text("/proc/\($0)/status"))?.contains("\nState:\tZ") == false }
  }
}
