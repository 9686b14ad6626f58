import CAgent
import Glibc
import JSON
import Synchronization
import System

/// `/metrics`, from proc(5). In a cell these are the node's figures.
final class Metrics: Sendable {
  /// The processors' time at the previous request.
  private let earlier = Mutex((all: 0, idle: 0))

  func read(disk path: String) throws -> JSON {
    func rows(_ path: String) throws -> [String: [Int]] {
      try Files.read(path).split(separator: 10).map { $0.split(separator: 32).map(\.text) }.reduce(into: [:]) {
        $0[$1.first ?? ""] = $1.compactMap { Int($0) }
      }
    }
    let (memory, times) = (
      try rows("/proc/meminfo").compactMapValues { $0.first.map { $0 << 10 } }, try rows("/proc/stat")
    )
    let ticks = (times["cpu"] ?? []).prefix(8)
    let now = (all: ticks.reduce(0, +), idle: ticks.dropFirst(3).prefix(2).reduce(0, +))
    let before = earlier.withLock { exchange(&$0, with: now) }
    let (all, idle) = (now.all - before.all, now.idle - before.idle)
    var disk = statvfs()
    if statvfs(path, &disk) != 0 { throw SystemError("statvfs", path, errno: errno) }
    let total = memory["MemTotal:"] ?? 0
    let used = total - (memory["MemAvailable:"] ?? 0)
    return [
      "ts": .whole(time(nil)), "cpu_count": .whole(times.keys.count { $0.hasPrefix("cpu") } - 1),
      "cpu_used_pct": .number(all > 0 ? Double(min(max(0, all - idle), all) * 10_000 / all) / 100 : 0),
      "mem_total": .whole(total), "mem_used": .whole(used), "mem_cache": .whole(memory["Cached:"] ?? 0),
      "mem_total_mib": .whole(total >> 20), "mem_used_mib": .whole(used >> 20),
      "disk_total": .whole(disk.f_blocks * disk.f_frsize),
      "disk_used": .whole((disk.f_blocks - disk.f_bfree) * disk.f_frsize),
    ]
  }
}
