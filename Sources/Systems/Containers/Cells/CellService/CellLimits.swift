import ContainersSchema
import JSON
import Linux
import Model

extension V1.Cell.Spec.Limits {
  /// Rejects what the schema cannot express.
  func check(path: String) throws(APIError) {
    if cpu != nil, cpuQuota != nil || cpuPeriod != nil {
      throw .invalid("\(path).cpuQuota", "cannot be combined with \(path).cpu", accepted: "one of them")
    }
    for (name, list) in [("cpus", cpus), ("memoryNodes", memoryNodes)]
    where list.map(CgroupLimits.isNumberList) == false {
      throw .invalid(
        "\(path).\(name)", "is \"\(list?.prefix(80) ?? "")\"", accepted: "numbers and ranges such as 0-3,6")
    }
    for member in hugePages {
      guard let size = Quantity.parse(member.name, .bytes), CgroupLimits.hugePageName(UInt64(size)) != nil else {
        throw .invalid("\(path).hugePages.\(member.name)", "is not a page size", accepted: "sizes such as 2Mi and 1Gi")
      }
    }
    for (index, device) in io.enumerated() where CgroupLimits.Device(numbers: device.device) == nil {
      throw .invalid(
        "\(path).io[\(index)].device", "is \"\(device.device)\"", accepted: "MAJOR:MINOR such as 8:0, from lsblk")
    }
  }

  /// These limits in the form that the node applies to a control group.
  var cgroupLimits: CgroupLimits {
    var limits = CgroupLimits(
      cpuMillicores: cpu, cpuWeight: cpuWeight, memoryBytes: memory, swapBytes: swap, processCount: processes)
    if let cpuQuota { limits.cpuQuotaMicroseconds = UInt64(cpuQuota) }
    if let cpuPeriod { limits.cpuPeriodMicroseconds = UInt64(cpuPeriod) }
    limits.cpus = cpus
    limits.memoryNodes = memoryNodes
    limits.memoryHigh = memoryHigh.map { UInt64($0) }
    limits.memoryLow = memoryLow.map { UInt64($0) }
    limits.memoryMin = memoryMin.map { UInt64($0) }
    for (name, value) in hugePages {
      guard let size = Quantity.parse(name, .bytes) else { continue }
      limits.hugePages[UInt64(size)] = Quantity.parse(value, .bytes).map { UInt64($0) }
    }
    limits.ioWeight = ioWeight.map { UInt64($0) }
    limits.devices = io.compactMap { device in
      var limit = CgroupLimits.Device(numbers: device.device)
      limit?.readBytesPerSecond = device.readBytes.map { UInt64($0) }
      limit?.writeBytesPerSecond = device.writeBytes.map { UInt64($0) }
      limit?.readsPerSecond = device.reads.map { UInt64($0) }
      limit?.writesPerSecond = device.writes.map { UInt64($0) }
      return limit
    }
    return limits
  }
}
