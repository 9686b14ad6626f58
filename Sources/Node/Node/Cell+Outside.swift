import CLinux
import Glibc
import Linux
import System

/// Control groups and logs in places that somebody else has chosen, as a kubelet does.
extension Cell {
  nonisolated var groups: CgroupDriver? {
    guard let own = context.groups, let parent = configuration.groupParent else { return context.groups }
    return CgroupDriver(hierarchy: own.hierarchy, parent: parent)
  }

  func prepareGroupParent() throws(SystemError) {
    guard let hierarchy = context.groups?.hierarchy, let parts = configuration.groupParent?.split(separator: "/")
    else { return }
    for last in parts.indices {
      try CgroupDriver(hierarchy: hierarchy, parent: parts[...last].joined(separator: "/")).prepare()
    }
  }

  /// A process in the pid namespace of the cell's processes.
  func holderOfPids() throws(NodeError) -> Int32 {
    guard life == .running else { throw .notRunning(id) }
    return processes.values.first { $0.configuration.isMain }?.state.pid ?? supervisorPid
  }

  /// Readers find the file through a link in the usual place.
  func openLog(_ path: String, of process: String) throws(SystemError) -> FileDescriptor {
    let file = try FileDescriptor.open(path, O_RDWR | O_APPEND | O_CREAT | O_NOCTTY | O_NONBLOCK, mode: 0o640)
    let link = LogFiles.path(process, 0, in: context.directories.logs(id))
    unlink(link + ".new")
    guard symlink(path, link + ".new") == 0, rename(link + ".new", link) == 0 else {
      throw SystemError("symlink", link, errno: errno)
    }
    return file
  }

  fileprivate func reopenLog(of process: String, at path: String) async throws(NodeError) {
    let file: Int32
    do throws(SystemError) { file = try openLog(path, of: process).release() } catch {
      throw NodeError(error, step: "open log")
    }
    defer { close(file) }
    _ = try await request(AI_REOPEN_LOG, descriptors: [file]) {
      $0.field(AI_TAG_ID, process)
      $0.field(AI_TAG_FD_ROLES, [UInt8(AI_FD_LOG_FILE.rawValue)])
    }
  }
}

extension NodeRuntime {
  /// Continues the log of a process in a new ``ProcessConfiguration/logFile``.
  public func reopenLog(cell id: String, process: String, at path: String) async throws(NodeError) {
    try await cell(id).reopenLog(of: process, at: path)
  }

  public func controlGroup(cell id: String) async throws(NodeError) -> Cgroup? { try await cell(id).group }
}
