import JSON
import Linux
import Model

/// The limits of a cell. `nil`: no limit.
public struct CellLimits: Sendable, Equatable {
  public struct Device: Sendable, Equatable {
    /// MAJOR:MINOR.
    public var numbers: String
    public var readBytes: Int64?
    public var writeBytes: Int64?
    public var reads: Int64?
    public var writes: Int64?
  }

  /// Thousandths of a core.
  public var cpuMillicores: Int64?
  /// Microseconds per period; instead of ``cpuMillicores``.
  public var cpuQuota: Int64?
  public var cpuPeriod: Int64?
  public var cpuWeight: Int64?
  public var cpus: String?
  public var memoryNodes: String?
  public var memoryBytes: Int64?
  public var memoryHigh: Int64?
  public var memoryLow: Int64?
  public var memoryMin: Int64?
  /// In addition to memory.
  public var swapBytes: Int64?
  /// Maximum number of processes and threads.
  public var processCount: Int64?
  /// Bytes by page size.
  public var hugePages: [Int64: Int64] = [:]
  public var ioWeight: Int64?
  public var devices: [Device] = []

  /// - Parameter json: valid according to the schema.
  init(_ json: JSON) {
    cpuMillicores = json.quantity("cpu", .cpu)
    cpuQuota = json["cpuQuota"]?.integerValue
    cpuPeriod = json["cpuPeriod"]?.integerValue
    cpuWeight = json["cpuWeight"]?.integerValue
    cpus = json["cpus"]?.stringValue
    memoryNodes = json["memoryNodes"]?.stringValue
    memoryBytes = json.quantity("memory", .bytes)
    memoryHigh = json.quantity("memoryHigh", .bytes)
    memoryLow = json.quantity("memoryLow", .bytes)
    memoryMin = json.quantity("memoryMin", .bytes)
    swapBytes = json.quantity("swap", .bytes)
    processCount = json["processes"]?.integerValue
    for member in json["hugePages"]?.objectValue?.members ?? [] {
      guard let size = Quantity.parse(member.name, .bytes) else { continue }
      hugePages[size] = Quantity.parse(member.value, .bytes)
    }
    ioWeight = json["ioWeight"]?.integerValue
    devices = (json["io"]?.arrayValue ?? []).map { device in
      Device(
        numbers: device["device"]?.stringValue ?? "", readBytes: device.quantity("readBytes", .bytes),
        writeBytes: device.quantity("writeBytes", .bytes), reads: device["reads"]?.integerValue,
        writes: device["writes"]?.integerValue)
    }
  }

  /// Rejects what the schema cannot express.
  func check(_ json: JSON?, path: String) throws(APIError) {
    if cpuMillicores != nil, cpuQuota != nil || cpuPeriod != nil {
      throw .invalid("\(path).cpuQuota", "cannot be combined with \(path).cpu", accepted: "one of them")
    }
    for (name, list) in [("cpus", cpus), ("memoryNodes", memoryNodes)]
    where list.map(CgroupLimits.isNumberList) == false {
      throw .invalid(
        "\(path).\(name)", "is \"\(list?.prefix(80) ?? "")\"", accepted: "numbers and ranges such as 0-3,6")
    }
    for member in json?["hugePages"]?.objectValue?.members ?? [] {
      guard let size = Quantity.parse(member.name, .bytes), CgroupLimits.hugePageName(UInt64(size)) != nil else {
        throw .invalid("\(path).hugePages.\(member.name)", "is not a page size", accepted: "sizes such as 2Mi and 1Gi")
      }
    }
    for (index, device) in devices.enumerated() where CgroupLimits.Device(numbers: device.numbers) == nil {
      throw .invalid(
        "\(path).io[\(index)].device", "is \"\(device.numbers)\"", accepted: "MAJOR:MINOR such as 8:0, from lsblk")
    }
  }

  /// The node's type.
  var cgroupLimits: CgroupLimits {
    var limits = CgroupLimits(
      cpuMillicores: cpuMillicores, cpuWeight: cpuWeight, memoryBytes: memoryBytes, swapBytes: swapBytes,
      processCount: processCount)
    if let cpuQuota { limits.cpuQuotaMicroseconds = UInt64(cpuQuota) }
    if let cpuPeriod { limits.cpuPeriodMicroseconds = UInt64(cpuPeriod) }
    limits.cpus = cpus
    limits.memoryNodes = memoryNodes
    limits.memoryHigh = memoryHigh.map { UInt64($0) }
    limits.memoryLow = memoryLow.map { UInt64($0) }
    limits.memoryMin = memoryMin.map { UInt64($0) }
    limits.hugePages = Dictionary(uniqueKeysWithValues: hugePages.map { (UInt64($0), UInt64($1)) })
    limits.ioWeight = ioWeight.map { UInt64($0) }
    limits.devices = devices.compactMap { device in
      var limit = CgroupLimits.Device(numbers: device.numbers)
      limit?.readBytesPerSecond = device.readBytes.map { UInt64($0) }
      limit?.writeBytesPerSecond = device.writeBytes.map { UInt64($0) }
      limit?.readsPerSecond = device.reads.map { UInt64($0) }
      limit?.writesPerSecond = device.writes.map { UInt64($0) }
      return limit
    }
    return limits
  }
}
