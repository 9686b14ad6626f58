import Glibc
import System

/// Limits of one control group. nil: no limit.
public struct CgroupLimits: Sendable, Equatable {
  /// Limits of one block device.
  public struct Device: Sendable, Equatable {
    public var major: UInt32
    public var minor: UInt32
    public var readBytesPerSecond: UInt64?
    public var writeBytesPerSecond: UInt64?
    public var readsPerSecond: UInt64?
    public var writesPerSecond: UInt64?

    /// - Parameter numbers: `MAJOR:MINOR`.
    public init?(numbers: String) {
      let parts = numbers.split(separator: ":", omittingEmptySubsequences: false)
      guard parts.count == 2, let major = UInt32(parts[0]), let minor = UInt32(parts[1]) else { return nil }
      self.init(major: major, minor: minor)
    }

    public init(
      major: UInt32, minor: UInt32, readBytesPerSecond: UInt64? = nil, writeBytesPerSecond: UInt64? = nil,
      readsPerSecond: UInt64? = nil, writesPerSecond: UInt64? = nil
    ) {
      self.major = major
      self.minor = minor
      self.readBytesPerSecond = readBytesPerSecond
      self.writeBytesPerSecond = writeBytesPerSecond
      self.readsPerSecond = readsPerSecond
      self.writesPerSecond = writesPerSecond
    }
  }

  /// Relative share of CPU time under contention, 1 to 10000; the kernel's default is 100.
  public var cpuWeight: UInt64?
  /// CPU time in microseconds per period, summed over all cores.
  public var cpuQuotaMicroseconds: UInt64?
  public var cpuPeriodMicroseconds: UInt64 = 100_000
  /// Cores, such as `0-3,6`.
  public var cpus: String?
  /// Memory nodes, such as `0`.
  public var memoryNodes: String?
  /// Maximum memory in bytes; above it the kernel kills a process (OOM).
  public var memoryMax: UInt64?
  /// In bytes; above it processes are throttled and their memory is reclaimed. v2 only.
  public var memoryHigh: UInt64?
  /// Bytes that are reclaimed last. In v1 this sets the soft limit, the closest equivalent.
  public var memoryLow: UInt64?
  /// Bytes that are never reclaimed. v2 only.
  public var memoryMin: UInt64?
  /// Swap in bytes, in addition to memory. nil: none if memory is limited, since swapped memory does not count there.
  public var swapMax: UInt64?
  /// When the kernel kills a process for lack of memory, it kills all of the group. v2 only.
  public var diesTogether = false
  /// Maximum number of processes and threads.
  public var processesMax: UInt64?
  /// Bytes in huge pages, by page size. v2 only.
  public var hugePages: [UInt64: UInt64] = [:]
  /// Relative share of disk time under contention, 1 to 10000; the kernel's default is 100.
  public var ioWeight: UInt64?
  public var devices: [Device] = []

  public init() {}

  public var isEmpty: Bool { self == CgroupLimits() }

  /// The controllers needed for these limits, by their v2 names.
  public var controllers: Set<String> {
    var controllers: Set<String> = []
    if cpuWeight != nil || cpuQuotaMicroseconds != nil || cpuPeriodMicroseconds != 100_000 { controllers.insert("cpu") }
    if cpus != nil || memoryNodes != nil { controllers.insert("cpuset") }
    if memoryMax != nil || memoryHigh != nil || memoryLow != nil || memoryMin != nil || swapMax != nil || diesTogether {
      controllers.insert("memory")
    }
    if processesMax != nil { controllers.insert("pids") }
    if ioWeight != nil || !devices.isEmpty { controllers.insert("io") }
    if !hugePages.isEmpty { controllers.insert("hugetlb") }
    return controllers
  }
}

/// A limit that is not supported on this machine, or a value that is out of range.
public enum CgroupLimitError: Error, Sendable, Equatable, CustomStringConvertible {
  case noController(limit: String, controller: String)
  case onlyUnified(limit: String)
  case outOfRange(limit: String, accepted: String)

  public var description: String {
    switch self {
    case .noController(let limit, let controller):
      "\(limit): this machine has no \(controller) controller for control groups"
    case .onlyUnified(let limit):
      "\(limit): needs cgroup v2, but this machine uses that controller in cgroup v1"
    case .outOfRange(let limit, let accepted):
      "\(limit): accepted is \(accepted)"
    }
  }
}

/// A write to a file that sets a limit.
public struct CgroupWrite: Sendable, Equatable {
  /// The v2 name of the controller, which determines the hierarchy.
  public var controller: String
  public var file: String
  public var value: String
  /// A missing file is not an error: the kernel lacks that feature, so there is nothing to limit.
  public var mayBeMissing = false

  public init(_ controller: String, _ file: String, _ value: String, mayBeMissing: Bool = false) {
    self.controller = controller
    self.file = file
    self.value = value
    self.mayBeMissing = mayBeMissing
  }
}

extension CgroupLimits {
  /// The writes that set these limits on a machine with that hierarchy, in order.
  public func writes(on hierarchy: CgroupHierarchy) throws(CgroupLimitError) -> [CgroupWrite] {
    try validate()
    var writes: [CgroupWrite] = []
    for controller in CgroupHierarchy.controllers where controllers.contains(controller) {
      if hierarchy.unifiedControllers.contains(controller) {
        writes += unifiedWrites(controller)
      } else if hierarchy.legacy[CgroupHierarchy.legacyName(controller)] != nil {
        writes += try legacyWrites(controller)
      } else {
        throw .noController(limit: firstLimit(of: controller), controller: controller)
      }
    }
    return writes
  }

  private func validate() throws(CgroupLimitError) {
    if let cpuWeight, !(1...10_000).contains(cpuWeight) {
      throw .outOfRange(limit: "cpuWeight", accepted: "1 to 10000")
    }
    if let ioWeight, !(1...10_000).contains(ioWeight) { throw .outOfRange(limit: "ioWeight", accepted: "1 to 10000") }
    if !(1_000...1_000_000).contains(cpuPeriodMicroseconds) {
      throw .outOfRange(limit: "cpuPeriod", accepted: "1000 to 1000000 microseconds")
    }
    if let cpuQuotaMicroseconds, cpuQuotaMicroseconds < 1_000 {
      throw .outOfRange(limit: "cpu", accepted: "at least 1000 microseconds per period")
    }
    for (name, list) in [("cpus", cpus), ("memoryNodes", memoryNodes)] {
      guard let list, !CgroupLimits.isNumberList(list) else { continue }
      throw .outOfRange(limit: name, accepted: "numbers and ranges such as 0-3,6")
    }
    let sizes = [memoryMax, memoryHigh, memoryLow, memoryMin, swapMax]
    if sizes.contains(where: { $0 ?? 0 > UInt64(Int64.max) }) {
      throw .outOfRange(limit: "memory", accepted: "at most \(Int64.max) bytes")
    }
  }

  /// `1`, `0-3`, `1,2-5,6`.
  public static func isNumberList(_ text: String) -> Bool {
    let parts = text.split(separator: ",", omittingEmptySubsequences: false)
    return parts.allSatisfy { part in
      let ends = part.split(separator: "-", omittingEmptySubsequences: false)
      guard (1...2).contains(ends.count), ends.allSatisfy({ UInt16($0) != nil && $0.first?.isNumber == true }) else {
        return false
      }
      return ends.count == 1 || (UInt16(ends[0]) ?? 0) <= (UInt16(ends[1]) ?? 0)
    }
  }

  /// The size as in the kernel's file names, such as 2MB; nil if it is not a page size.
  public static func hugePageName(_ size: UInt64) -> String? {
    guard size >= 1 << 12, size.nonzeroBitCount == 1 else { return nil }
    return size >= 1 << 30 ? "\(size >> 30)GB" : size >= 1 << 20 ? "\(size >> 20)MB" : "\(size >> 10)KB"
  }

  private func firstLimit(of controller: String) -> String {
    switch controller {
    case "cpu": cpuQuotaMicroseconds != nil ? "cpu" : "cpuWeight"
    case "cpuset": "cpus"
    case "memory": "memory"
    case "pids": "processes"
    case "hugetlb": "hugePages"
    default: "io"
    }
  }

  /// nil: neither quota nor period is set.
  private func quota(unlimited: String) -> String? {
    guard let quota = cpuQuotaMicroseconds else { return cpuPeriodMicroseconds == 100_000 ? nil : unlimited }
    return quota == CgroupLimits.unlimited ? unlimited : "\(quota)"
  }

  /// Stands for a limit that an update removes.
  private static let unlimited: UInt64 = 1 << 62

  private func unifiedWrites(_ controller: String) -> [CgroupWrite] {
    var writes: [CgroupWrite] = []
    func add(_ file: String, _ value: UInt64?) {
      if let value {
        writes.append(CgroupWrite(controller, file, value == CgroupLimits.unlimited ? "max" : "\(value)"))
      }
    }
    switch controller {
    case "cpu":
      add("cpu.weight", cpuWeight)
      if let quota = quota(unlimited: "max") {
        writes.append(CgroupWrite(controller, "cpu.max", "\(quota) \(cpuPeriodMicroseconds)"))
      }
    case "cpuset":
      if let cpus { writes.append(CgroupWrite(controller, "cpuset.cpus", cpus)) }
      if let memoryNodes { writes.append(CgroupWrite(controller, "cpuset.mems", memoryNodes)) }
    case "memory":
      add("memory.min", memoryMin)
      add("memory.low", memoryLow)
      add("memory.high", memoryHigh)
      add("memory.max", memoryMax)
      add("memory.oom.group", diesTogether ? 1 : nil)
      if let swap = swapMax ?? (memoryMax == nil ? nil : 0) {
        writes.append(CgroupWrite(controller, "memory.swap.max", "\(swap)", mayBeMissing: swap == 0))
      }
    case "pids": add("pids.max", processesMax)
    case "hugetlb":
      for (size, bytes) in hugePages.sorted(by: { $0.key < $1.key }) {
        if let name = CgroupLimits.hugePageName(size) { add("hugetlb.\(name).max", bytes) }
      }
    default:
      if let ioWeight { writes.append(CgroupWrite(controller, "io.weight", "default \(ioWeight)")) }
      for device in devices {
        var line = "\(device.major):\(device.minor)"
        let values = [
          ("rbps", device.readBytesPerSecond), ("wbps", device.writeBytesPerSecond),
          ("riops", device.readsPerSecond), ("wiops", device.writesPerSecond),
        ]
        for (name, value) in values { if let value { line += " \(name)=\(value == .max ? "max" : "\(value)")" } }
        writes.append(CgroupWrite(controller, "io.max", line))
      }
    }
    return writes
  }

  private func legacyWrites(_ controller: String) throws(CgroupLimitError) -> [CgroupWrite] {
    var writes: [CgroupWrite] = []
    func add(_ file: String, _ value: UInt64?) {
      if let value { writes.append(CgroupWrite(controller, file, "\(value)")) }
    }
    switch controller {
    case "cpu":
      // 100 in v2 is 1024 in v1; v1 accepts 2 to 262144.
      add("cpu.shares", cpuWeight.map { max(2, $0 * 1024 / 100) })
      if let quota = quota(unlimited: "-1") {
        add("cpu.cfs_period_us", cpuPeriodMicroseconds)
        writes.append(CgroupWrite(controller, "cpu.cfs_quota_us", quota))
      }
    case "cpuset":
      if let cpus { writes.append(CgroupWrite(controller, "cpuset.cpus", cpus)) }
      if let memoryNodes { writes.append(CgroupWrite(controller, "cpuset.mems", memoryNodes)) }
    case "memory":
      if memoryHigh != nil { throw .onlyUnified(limit: "memoryHigh") }
      if memoryMin != nil { throw .onlyUnified(limit: "memoryMin") }
      if diesTogether { throw .onlyUnified(limit: "oomGroup") }
      add("memory.soft_limit_in_bytes", memoryLow)
      if let memoryMax {
        let swap = swapMax ?? 0
        func addSum(_ value: String) {
          writes.append(CgroupWrite(controller, "memory.memsw.limit_in_bytes", value, mayBeMissing: swap == 0))
        }
        // The sum of memory and swap must never be below the limit of memory, so it is removed before that changes.
        addSum("-1")
        add("memory.limit_in_bytes", memoryMax)
        // One page more, so that the kernel counts failures of the memory limit alone (`memoryLimitWasReached`).
        addSum("\(memoryMax + swap + UInt64(sysconf(Int32(_SC_PAGESIZE))))")
      } else if swapMax != nil {
        throw .outOfRange(limit: "swap", accepted: "a limit only together with memory")
      }
    case "pids": add("pids.max", processesMax)
    default:
      // The weight of the BFQ scheduler, 1 to 1000, if it is in use.
      add("blkio.bfq.weight", ioWeight.map { max(1, $0 / 10) })
      for device in devices {
        let values = [
          ("read_bps", device.readBytesPerSecond), ("write_bps", device.writeBytesPerSecond),
          ("read_iops", device.readsPerSecond), ("write_iops", device.writesPerSecond),
        ]
        for (name, value) in values {
          guard let value else { continue }
          writes.append(
            CgroupWrite(
              controller, "blkio.throttle.\(name)_device",
              "\(device.major):\(device.minor) \(value == .max ? 0 : value)"))
        }
      }
    }
    return writes
  }
}

extension CgroupLimits.Device {
  fileprivate var withoutLimits: CgroupLimits.Device {
    CgroupLimits.Device(
      major: major, minor: minor, readBytesPerSecond: .max, writeBytesPerSecond: .max, readsPerSecond: .max,
      writesPerSecond: .max)
  }
}

extension CgroupLimits {
  /// All cores or memory nodes of this machine.
  static func everything(_ file: String) -> String {
    (try? Files.text("/sys/devices/system/\(file)")) ?? "0"
  }

  /// These limits as an update of `earlier`: limits that were removed are set to their unlimited values.
  public func replacing(_ earlier: CgroupLimits) -> CgroupLimits {
    var limits = self
    if memoryMax == nil, earlier.memoryMax != nil { limits.memoryMax = Self.unlimited }
    if swapMax == nil, memoryMax == nil, earlier.memoryMax != nil || earlier.swapMax != nil {
      limits.swapMax = Self.unlimited
    }
    if processesMax == nil, earlier.processesMax != nil { limits.processesMax = 4_194_304 }
    if cpuWeight == nil, earlier.cpuWeight != nil { limits.cpuWeight = 100 }
    if ioWeight == nil, earlier.ioWeight != nil { limits.ioWeight = 100 }
    if memoryHigh == nil, earlier.memoryHigh != nil { limits.memoryHigh = Self.unlimited }
    if memoryLow == nil, earlier.memoryLow != nil { limits.memoryLow = 0 }
    if memoryMin == nil, earlier.memoryMin != nil { limits.memoryMin = 0 }
    if cpus == nil, earlier.cpus != nil { limits.cpus = CgroupLimits.everything("cpu/online") }
    if memoryNodes == nil, earlier.memoryNodes != nil { limits.memoryNodes = CgroupLimits.everything("node/online") }
    limits.hugePages = earlier.hugePages.mapValues { _ in Self.unlimited }.merging(hugePages) { $1 }
    limits.devices = earlier.devices.map(\.withoutLimits) + devices
    if cpuQuotaMicroseconds == nil, earlier.quota(unlimited: "") != nil { limits.cpuQuotaMicroseconds = Self.unlimited }
    return limits
  }
}
