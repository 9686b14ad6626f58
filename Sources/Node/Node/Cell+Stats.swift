import Glibc
import Linux
import System

/// Measures the resource usage of a cell and its processes. Memory is what the kernel charges to their control groups,
/// so a cell's memory includes that of its processes.
extension Cell {
  /// Returns the resource usage of a running process, or of the whole cell if `process` is `nil`.
  func stats(process: String?) throws(NodeError) -> NodeStats {
    guard let process else {
      var stats = try stats(of: group)
      stats.traffic = traffic()
      return stats
    }
    guard let found = processes[process] else { throw .noSuchProcess(process) }
    guard found.state.isRunning else { throw .notRunning(process) }
    return try stats(of: found.group)
  }

  private func stats(of group: Cgroup?) throws(NodeError) -> NodeStats {
    guard let group else { throw .unavailable(feature: "stats", reason: context.groupsReason) }
    do throws(SystemError) {
      var stats = try group.stats()
      if stats.memoryBytes == nil { stats.memoryBytes = anonymousBytes(of: group.processes()) }
      return stats
    } catch {
      throw NodeError(error, step: "stats")
    }
  }

  /// Returns the anonymous memory of the processes, for a group without the memory controller. Mapped files are left
  /// out, since other cells share their pages.
  private func anonymousBytes(of pids: [Int32]) -> UInt64 {
    pids.reduce(0) { sum, pid in
      let pages = ((try? Files.text("/proc/\(pid)/statm")) ?? "").split(separator: " ").compactMap { UInt64($0) }
      guard pages.count > 2 else { return sum }
      let residentPages = pages[1]
      let sharedPages = pages[2]
      return sum + (residentPages - min(residentPages, sharedPages)) * UInt64(getpagesize())
    }
  }

  /// Returns the cell's network traffic, or `nil` if it is not running or uses the network of the node or of its pod.
  private func traffic() -> NetworkTraffic? {
    guard life == .running, configuration.namespaces.subtracting(configuration.podNamespaces).contains(.network)
    else { return nil }
    let interfaces = NetworkTraffic.interfaces(of: "/proc/\(supervisorPid)")
    guard configuration.role == .jail else { return NetworkTraffic(interfaces) }
    // The directions are swapped, because the guest receives what the jail sends on this link.
    let tap = interfaces.first { $0.name == GuestLink.tap }
    return NetworkTraffic(receivedBytes: tap?.sentBytes, sentBytes: tap?.receivedBytes)
  }
}
