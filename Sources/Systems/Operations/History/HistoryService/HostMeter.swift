import Glibc
import Linux
import System

/// Makes samples of the host from two consecutive readings of the kernel's counters.
struct HostMeter {
  private struct Reading {
    /// The wall-clock time in milliseconds since 1970.
    var at: Int64
    var instant = ContinuousClock.now
    /// The processor time since boot, in clock ticks.
    var ticks: (busy: UInt64, all: UInt64)?
    /// The measures that are read directly and not as a rate.
    var gauges: [Measure: Double] = [:]
    /// The byte counters by disk or interface. They are kept apart, since disks and interfaces come and go.
    var counters: [Measure: [String: UInt64]] = [:]
  }

  private let stateFolder: String
  /// The longest gap between two readings that still gives a sample.
  private let pauseMillisecondsMax: Int64
  private let root: String
  private var previous: Reading?
  /// The host's total processor time, memory and disk space, as of the last reading.
  private(set) var capacity: [Measure: Int64] = [:]

  /// - Parameter root: A prefix for `/proc` and `/sys`, for tests.
  init(stateFolder: String, intervalMilliseconds: Int64, root: String = "") {
    self.stateFolder = stateFolder
    self.root = root
    pauseMillisecondsMax = intervalMilliseconds + WorkloadMeter.pauseMillisecondsMax
  }

  /// Takes a reading and returns the usage since the previous one, or `nil` if there is no usable one. It blocks while
  /// it reads.
  mutating func sample(at time: Int64) -> Sample? {
    var current = Reading(at: time)
    readProcessors(into: &current)
    readMemory(into: &current)
    readDiskSpace(into: &current)
    readDisks(into: &current)
    readNetwork(into: &current)
    guard let before = exchange(&previous, with: current), before.instant < current.instant,
      let span = Sample.span(from: before.at, to: time, atMost: pauseMillisecondsMax)
    else { return nil }
    var values = current.gauges
    if let new = current.ticks, let old = before.ticks, new.all > old.all, new.busy >= old.busy,
      let all = capacity[.cpu]
    {
      values[.cpu] = Double(all) * min(1, Double(new.busy - old.busy) / Double(new.all - old.all))
    }
    let seconds = (current.instant - before.instant) / .seconds(1)
    for (measure, counters) in current.counters {
      for (name, count) in counters {
        guard let earlier = before.counters[measure]?[name], count >= earlier else { continue }
        values[measure, default: 0] += Double(count - earlier) / seconds
      }
    }
    return Sample(span, values)
  }

  /// Returns the lines of a file in `/proc`, each split into at most 16 fields.
  private func rows(of file: String) -> [[String]] {
    let text = (try? Files.read("\(root)/proc/\(file)", limit: 16 << 20)) ?? []
    return text.split(separator: UInt8(ascii: "\n")).map { line in
      line.split(maxSplits: 16) { $0 <= UInt8(ascii: " ") }.prefix(16).map { String(decoding: $0, as: UTF8.self) }
    }
  }

  /// Reads the processor ticks, whose columns are user, nice, system, idle, iowait, irq, softirq and steal
  /// (proc_stat(5)).
  private mutating func readProcessors(into reading: inout Reading) {
    let rows = rows(of: "stat").filter { $0.first?.hasPrefix("cpu") == true }
    guard let ticks = rows.first?.dropFirst().prefix(8).compactMap({ UInt64($0) }), ticks.count == 8 else { return }
    let all = ticks.reduce(0, &+)
    let idle = ticks[3]
    let ioWait = ticks[4]
    let steal = ticks[7]
    reading.ticks = (busy: all &- idle &- ioWait &- steal, all: all)
    capacity[.cpu] = Int64(rows.count - 1) * 1000
  }

  private mutating func readMemory(into reading: inout Reading) {
    let rows = rows(of: "meminfo")
    func bytes(_ name: String) -> Int64? {
      rows.first { $0.count > 1 && $0[0] == name }.flatMap { Int64($0[1]) }.map { $0 << 10 }
    }
    guard let total = bytes("MemTotal:"), let available = bytes("MemAvailable:") else { return }
    reading.gauges[.memory] = Double(max(0, total - available))
    capacity[.memory] = total
  }

  /// Reads the space on the disk of the state folder. As in `df`, blocks that are reserved for root count neither as
  /// used nor as available.
  private mutating func readDiskSpace(into reading: inout Reading) {
    var status = statvfs()
    guard statvfs(stateFolder, &status) == 0, status.f_blocks > 0, status.f_blocks >= status.f_bfree else { return }
    let used = Double(status.f_blocks - status.f_bfree) * Double(status.f_frsize)
    reading.gauges[.diskSpace] = used
    capacity[.diskSpace] = Sample.rounded(used + Double(status.f_bavail) * Double(status.f_frsize))
  }

  /// Reads the traffic of physical disks. Partitions, RAID and loop devices have no `device` entry and are skipped,
  /// since a disk counts their traffic too. Sectors are 512 bytes on every disk (the kernel's
  /// Documentation/block/stat.rst).
  private func readDisks(into reading: inout Reading) {
    for row in rows(of: "diskstats") where row.count > 9 && Files.exists("\(root)/sys/block/\(row[2])/device") {
      reading.counters[.diskRead, default: [:]][row[2]] = UInt64(row[5]).map { $0 &* 512 }
      reading.counters[.diskWritten, default: [:]][row[2]] = UInt64(row[9]).map { $0 &* 512 }
    }
  }

  /// Reads the traffic of physical interfaces, which bridges, tunnels and the links of cells would only repeat. A host
  /// that is itself a container has none, so there the interfaces with a default route count.
  private func readNetwork(into reading: inout Reading) {
    let all = NetworkTraffic.interfaces(of: "\(root)/proc/self")
    var uplinks = all.filter { Files.exists("\(root)/sys/class/net/\($0.name)/device") }
    if uplinks.isEmpty {
      // The eighth column is the netmask, which is zero for a default route.
      let names = rows(of: "self/net/route").filter { $0.count > 7 && $0[7] == "00000000" }.map { $0[0] }
      uplinks = all.filter { names.contains($0.name) }
    }
    for uplink in uplinks {
      reading.counters[.networkReceived, default: [:]][uplink.name] = uplink.receivedBytes
      reading.counters[.networkSent, default: [:]][uplink.name] = uplink.sentBytes
    }
  }
}
