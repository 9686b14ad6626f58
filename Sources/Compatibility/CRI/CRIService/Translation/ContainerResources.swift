import GRPC
import Linux

/// The limits of a container. Zero means that there is none. No I/O.
struct ContainerResources: Sendable {
  private(set) var limits = CgroupLimits()
  private(set) var diesTogether = false
  /// More than any machine has, and small enough to be added up.
  private static let bytesMax: UInt64 = 1 << 60

  init(_ resources: CRI.LinuxContainerResources, on node: NodeTraits) throws(GRPCError) {
    guard (-1000...1000).contains(resources.oomScoreAdj) else {
      throw .invalid("oom_score_adj", "expected -1000 to 1000")
    }
    guard resources.cpuPeriod == 0 || (1000...1_000_000).contains(resources.cpuPeriod),
      resources.cpuQuota <= 0 || (1000...1 << 40).contains(resources.cpuQuota)
    else { throw .invalid("cpu_quota", "expected at least 1000 microseconds, of a period up to 1000000") }
    for list in [resources.cpusetCpus, resources.cpusetMems] where !list.isEmpty && !CgroupLimits.isNumberList(list) {
      throw .invalid("cpuset", "expected numbers and ranges such as 0-3,6")
    }
    // One core, 1024 shares, weighs as much as a group without a weight.
    if resources.cpuShares > 0 { limits.cpuWeight = UInt64(max(1, min(resources.cpuShares, 102_400) * 100 / 1024)) }
    if resources.cpuPeriod > 0 { limits.cpuPeriodMicroseconds = UInt64(resources.cpuPeriod) }
    if resources.cpuQuota > 0 { limits.cpuQuotaMicroseconds = UInt64(resources.cpuQuota) }
    if !resources.cpusetCpus.isEmpty { limits.cpus = resources.cpusetCpus }
    if !resources.cpusetMems.isEmpty { limits.memoryNodes = resources.cpusetMems }
    if resources.memoryLimitInBytes > 0 {
      let (memory, sum) = (resources.memoryLimitInBytes, resources.memorySwapLimitInBytes)
      guard sum <= 0 || sum >= memory else { throw .invalid("memory_swap_limit_in_bytes", "is below the memory limit") }
      limits.memoryMax = min(UInt64(memory), Self.bytesMax)
      if sum != 0 { limits.swapMax = sum < 0 ? Self.bytesMax : min(UInt64(sum - memory), Self.bytesMax) }
    }
    // A kubelet gives every container a limit of 0 for each size of page.
    for pages in resources.hugepageLimits where node.hasHugePages || pages.limit > 0 {
      guard
        let size = (12...40).map({ UInt64(1) << $0 }).first(where: { CgroupLimits.hugePageName($0) == pages.pageSize })
      else { throw .invalid("hugepage_limits.page_size", "expected sizes such as 2MB and 1GB") }
      limits.hugePages[size] = min(pages.limit, Self.bytesMax)
    }
    for (file, value) in resources.unified { try set(file, to: value) }
  }

  private mutating func set(_ file: String, to text: String) throws(GRPCError) {
    let field = "unified.\(file.prefix(100))"
    guard let value = text == "max" ? Self.bytesMax : UInt64(text).map({ min($0, Self.bytesMax) }) else {
      throw .invalid(field, "expected a number or max")
    }
    switch file {
    case "memory.min": limits.memoryMin = value
    case "memory.low": limits.memoryLow = value
    case "memory.high": limits.memoryHigh = value
    case "memory.max": limits.memoryMax = value
    case "memory.swap.max": limits.swapMax = value
    case "memory.oom.group": diesTogether = value != 0
    case "pids.max": limits.processesMax = min(value, 4_194_304)
    default: throw .invalid(field, "expected memory.{min,low,high,max,swap.max,oom.group} and pids.max")
    }
  }
}

extension CRI.LinuxContainerResources {
  /// An update leaves alone what it does not mention.
  func updated(by change: Self) -> Self {
    var updated = self
    let numbers: [WritableKeyPath<Self, Int64>] = [
      \.cpuPeriod, \.cpuQuota, \.cpuShares, \.memoryLimitInBytes, \.memorySwapLimitInBytes,
    ]
    for number in numbers where change[keyPath: number] != 0 { updated[keyPath: number] = change[keyPath: number] }
    // As much swap as before.
    if change.memorySwapLimitInBytes == 0, memoryLimitInBytes > 0, memorySwapLimitInBytes >= memoryLimitInBytes {
      let sum = updated.memoryLimitInBytes.addingReportingOverflow(memorySwapLimitInBytes - memoryLimitInBytes)
      updated.memorySwapLimitInBytes = sum.overflow ? -1 : sum.partialValue
    }
    if !change.cpusetCpus.isEmpty { updated.cpusetCpus = change.cpusetCpus }
    if !change.cpusetMems.isEmpty { updated.cpusetMems = change.cpusetMems }
    if !change.hugepageLimits.isEmpty { updated.hugepageLimits = change.hugepageLimits }
    updated.unified.merge(change.unified) { $1 }
    return updated
  }
}
