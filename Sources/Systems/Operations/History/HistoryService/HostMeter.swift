import Glibc
import Linux
import System

/// Makes samples of the host from two readings of the kernel's counters in a row.
struct HostMeter {
  private struct Reading {
    var at: Int64
    var instant = ContinuousClock.now
    var ticks: (busy: UInt64, all: UInt64)?
    var amounts: [Measure: Double] = [:]
    /// Bytes by disk or interface, since those come and go.
    var counters: [Measure: [String: UInt64]] = [:]
  }

  private let stateFolder: String
  private let pauseMillisecondsMax: Int64
  private let root: String
  private var previous: Reading?
  /// As of the last reading.
  private(set) var capacity: [Measure: Int64] = [:]

  /// - Parameter root: prefix of `/proc` and `/sys`, for tests.
  init(stateFolder: String, intervalMilliseconds: Int64, root: String = "") {
    self.stateFolder = stateFolder
    self.root = root
    pauseMillisecondsMax = intervalMilliseconds + WorkloadMeter.pauseMillisecondsMax
  }

  /// Blocks while it reads.
  mutating func sample(at time: Int64) -> Sample? {
    var now = Reading(at: time)
    readProcessors(into: &now)
    readMemory(into: &now)
    readDiskSpace(into: &now)
    readDisks(into: &now)
    readNetwork(into: &now)
    guard let before = exchange(&previous, with: now), before.instant < now.instant,
      let span = Sample.span(from: before.at, to: time, atMost: pauseMillisecondsMax)
    else { return nil }
    var values = now.amounts
    if let new = now.ticks, let old = before.ticks, new.all > old.all, new.busy >= old.busy, let all = capacity[.cpu] {
      values[.cpu] = Double(all) * min(1, Double(new.busy - old.busy) / Double(new.all - old.all))
    }
    let seconds = (now.instant - before.instant) / .seconds(1)
    for (measure, counters) in now.counters {
      for (name, count) in counters {
        guard let earlier = before.counters[measure]?[name], count >= earlier else { continue }
        values[measure, default: 0] += Double(count - earlier) / seconds
      }
    }
    return Sample(span, values)
  }

  private func rows(of file: String) -> [[String]] {
    let text = (try? Files.read("\(root)/proc/\(file)", limit: 16 << 20)) ?? []
    return text.split(separator: UInt8(ascii: "\n")).map { line in
      line.split(maxSplits: 16) { $0 <= UInt8(ascii: " ") }.prefix(16).map { String(decoding: $0, as: UTF8.self) }
    }
  }

  /// The ticks are user, nice, system, idle, iowait, irq, softirq and steal (proc_stat(5)).
  private mutating func readProcessors(into reading: inout Reading) {
    let rows = rows(of: "stat").filter { $0.first?.hasPrefix("cpu") == true }
    guard let ticks = rows.first?.dropFirst().prefix(8).compactMap({ UInt64($0) }), ticks.count == 8 else { return }
    let all = ticks.reduce(0, &+)
    reading.ticks = (busy: all &- ticks[3] &- ticks[4] &- ticks[7], all: all)
    capacity[.cpu] = Int64(rows.count - 1) * 1000
  }

  private mutating func readMemory(into reading: inout Reading) {
    let rows = rows(of: "meminfo")
    func bytes(_ name: String) -> Int64? {
      rows.first { $0.count > 1 && $0[0] == name }.flatMap { Int64($0[1]) }.map { $0 << 10 }
    }
    guard let total = bytes("MemTotal:"), let available = bytes("MemAvailable:") else { return }
    reading.amounts[.memory] = Double(max(0, total - available))
    capacity[.memory] = total
  }

  /// Like `df`, it counts the blocks that are reserved for root neither as used nor as available.
  private mutating func readDiskSpace(into reading: inout Reading) {
    var status = statvfs()
    guard statvfs(stateFolder, &status) == 0, status.f_blocks > 0, status.f_blocks >= status.f_bfree else { return }
    let used = Double(status.f_blocks - status.f_bfree) * Double(status.f_frsize)
    reading.amounts[.diskSpace] = used
    capacity[.diskSpace] = Sample.rounded(used + Double(status.f_bavail) * Double(status.f_frsize))
  }

  /// Partitions, RAID and loop devices have no `device`; what they carry, a disk counts as well. Sectors are 512 bytes
  /// on every disk (the kernel's Documentation/block/stat.rst).
  private func readDisks(into reading: inout Reading) {
    for row in rows(of: "diskstats") where row.count > 9 && Files.exists("\(root)/sys/block/\(row[2])/device") {
      reading.counters[.diskRead, default: [:]][row[2]] = UInt64(row[5]).map { $0 &* 512 }
      reading.counters[.diskWritten, default: [:]][row[2]] = UInt64(row[9]).map { $0 &* 512 }
    }
  }

  /// Bridges, tunnels and the links of cells repeat what the hardware carries. A host that is itself a container has no
  /// hardware, so there the interfaces with a default route count.
  private func readNetwork(into reading: inout Reading) {
    let all = NetworkTraffic.interfaces(of: "\(root)/proc/self")
    var uplinks = all.filter { Files.exists("\(root)/sys/class/net/\($0.name)/device") }
    if uplinks.isEmpty {
      let names = rows(of: "self/net/route").filter { $0.count > 7 && $0[7] == "00000000" }.map { $0[0] }
      uplinks = all.filter { names.contains($0.name) }
    }
    for uplink in uplinks {
      reading.counters[.networkReceived, default: [:]][uplink.name] = uplink.receivedBytes
      reading.counters[.networkSent, default: [:]][uplink.name] = uplink.sentBytes
    }
  }
}
