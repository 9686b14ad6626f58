import System
import CLinux

/// Starts the supervisor of a cell.
public enum InitLauncher {
  /// Starts `executable` in new namespaces and in a cgroup v2. Returns when the program runs.
  ///
  /// - Parameters:
  ///   - control: the supervisor's end of its control socket; the caller must close it.
  ///   - name: name of the cell, shown by ps(1).
  ///   - group: directory of the cgroup v2; nil: the caller's group.
  ///   - pidsOf: a process whose pid namespace it starts in.
  public static func start(
    executable: borrowing FileDescriptor, control: Int32, name: String, namespaces: Namespaces, group: Int32?,
    pidsOf: Int32? = nil
  ) throws(SystemError) -> (pid: Int32, pidfd: Int32) {
    if let pidsOf {
      let own = try FileDescriptor.open("/proc/self/ns/pid")
      let other = try FileDescriptor.open("/proc/\(pidsOf)/ns/pid")
      _ = try check(clinux_use_pid_namespace(other.raw), "setns", "pid")
      defer { precondition(clinux_use_pid_namespace(own.raw) == 0, "a thread is left in the pid namespace of a cell") }
      return try start(executable: executable, control: control, name: name, namespaces: namespaces, group: group)
    }
    var pidfd: Int32 = -1
    let pid = clinux_spawn_init(executable.raw, control, name, namespaces.rawValue, group ?? -1, &pidfd)
    if pid < 0 { throw SystemError("clone3", "aether-init", errno: -pid) }
    return (pid, pidfd)
  }

  /// Keeps joining v1 groups fast while the descriptor is open (this applies to the whole kernel): otherwise each join
  /// waits for an RCU grace period of several milliseconds on an idle machine.
  public static func favorDynamicGroups(name: String) throws(SystemError) -> FileDescriptor {
    FileDescriptor(owning: try check(clinux_favor_dynamic_groups(name), "mount", "cgroup name=\(name)"))
  }
}
