import Async
import CLinux
import Glibc
import Linux
import System

extension ProcessConfiguration {
  /// Returns this configuration with the settings that the container imposes on all of its processes.
  func confined(in cell: CellConfiguration) -> ProcessConfiguration {
    var result = self
    result.isMain = isMain && cell.isContainer
    if cell.isContainer { result.noNewPrivileges = !cell.allowsNewPrivileges }
    if result.noNewPrivileges { result.setuidCapabilities = [] }
    if cell.exposure.isPrivileged {
      result.capabilities = cell.capabilities
      result.areCapabilitiesForRoot = true
      result.seccomp = .unconfined
    }
    return result
  }
}

extension CellConfiguration {
  /// Returns the mount steps for the files that Docker adds to an image. Many programs look for /.dockerenv to learn
  /// that they are in a container.
  ///
  /// - Parameter directory: The directory in which the source of a mount may be created.
  func engineFiles(in directory: String) throws(SystemError) -> [MountStep] {
    guard exposure.hasEngineFiles, root.isImage else { return [] }
    var marker = MountStep(AI_MOUNT_COPY, .create, source: "/dev/null", target: "/.dockerenv")
    if root.mode == .readOnly {
      marker = MountStep(AI_MOUNT_BIND, [.readOnly, .create], source: directory + "/dockerenv", target: marker.target)
      try EtcFiles.write("", to: marker.source)
    }
    let mountTable = MountStep(AI_MOUNT_LINK, source: "/proc/mounts", target: "/etc/mtab")
    let queues = MountStep(
      AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .noExecute, .create], source: "mqueue", target: "/dev/mqueue")
    let steps = [marker, mountTable] + (namespaces.contains(.ipc) ? [queues] : [])
    return steps.filter { step in !mounts.contains { $0.target == step.target } }
  }
}

extension CellDevice {
  /// The names in /dev that every cell has its own version of.
  private static let standardNames: Set = [
    "console", "full", "mqueue", "null", "ptmx", "pts", "random", "shm", "tty", "urandom", "zero",
  ]

  /// Returns all devices that the node has now, for a privileged container.
  public static func allOnHost() throws(SystemError) -> [CellDevice] {
    try Files.names(in: "/dev").filter { !standardNames.contains($0) }.flatMap { devices(at: "/dev/\($0)") }
  }

  /// Returns the device at a path, or all devices below it if it is a directory.
  private static func devices(at path: String) -> [CellDevice] {
    var status = stat()
    guard lstat(path, &status) == 0 else { return [] }
    let type = status.st_mode & S_IFMT
    if type == S_IFDIR { return ((try? Files.names(in: path)) ?? []).flatMap { devices(at: "\(path)/\($0)") } }
    return type == S_IFCHR || type == S_IFBLK ? [CellDevice(source: path, target: path)] : []
  }
}

/// Ending process 1 of a container. The kernel drops every signal to that process for which it has no handler.
extension Cell {
  /// Stops the process if the kernel would drop a signal that ends any other process, and returns whether it did. The
  /// caller must then kill the process, and its exit is reported as caused by that signal.
  func hold(_ process: String, for signal: PosixSignal) async -> Bool {
    guard processes[process]?.configuration.isMain == true else { return false }
    let response = try? await request(AI_HOLD) {
      $0.field(AI_TAG_ID, process)
      $0.field(AI_TAG_SIGNAL, numbers: UInt32(bitPattern: signal.rawValue))
    }
    return response?.reply.number == 1
  }

  /// Sends the signal to the descendants of a held process, such as the server behind a shell, and kills the process
  /// after they have exited. Killing it earlier would kill them.
  func endHeld(_ process: String, run: ProcessState, _ signal: PosixSignal) async {
    guard processes[process]?.state == run else { return }
    // If this fails, the process is killed at the end of the grace period.
    try? await signalAll(process, signal)
    while let current = processes[process], current.state == run, !current.isEnding {
      guard hasDescendants(current) else {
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
    // Zombies are ignored, because the process reaps nothing while it is stopped.
    return children.contains { (try? Files.text("/proc/\($0)/status"))?.contains("\nState:\tZ") == false }
  }
}
