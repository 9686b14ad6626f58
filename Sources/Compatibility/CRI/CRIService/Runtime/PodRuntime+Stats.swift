import GRPC
import Linux
import Node
import System

/// Earlier measurements, by sandbox or container.
struct Samples {
  fileprivate var cpu: [String: (time: Int64, used: UInt64, rate: UInt64?)] = [:]
  fileprivate var layers: [String: (started: ContinuousClock.Instant?, usage: CRI.FilesystemUsage)] = [:]
  fileprivate let meter = LayerMeter()

  mutating func forget(_ id: String) { (cpu[id], layers[id]) = (nil, nil) }

  /// Billionths of a core since the last sample that is at least a second old.
  fileprivate mutating func rate(of id: String, used: UInt64, at time: Int64) -> UInt64? {
    guard let last = cpu[id], used >= last.used, time >= last.time else {
      cpu[id] = (time, used, nil)
      return nil
    }
    guard time - last.time >= 1_000_000_000 else { return last.rate }
    let rate = UInt64(Double(used - last.used) / Double(time - last.time) * 1e9)
    cpu[id] = (time, used, rate)
    return rate
  }
}

extension PodRuntime {
  private struct Usage {
    var cpu: CRI.CpuUsage
    var memory: CRI.MemoryUsage?
    var swap: CRI.SwapUsage?
    var tasks: UInt64?
  }

  /// `nil`: the cell is gone.
  private func usage(of id: String, limit: Int64) async -> Usage? {
    if isInMachine(id) { return await usageInMachine(of: id) }
    guard let group = try? await node.controlGroup(cell: id), let stats = try? group.stats(),
      sandboxes[id] != nil || containers[id] != nil
    else { return nil }
    let now = Self.now
    let rate = samples.rate(of: id, used: stats.cpuNanoseconds, at: now)
    var usage = Usage(
      cpu: .init(timestamp: now, usageCoreNanoSeconds: stats.cpuNanoseconds.boxed, usageNanoCores: rate?.boxed),
      tasks: stats.tasks)
    guard let bytes = stats.memoryBytes, let memory = group.memory() else { return usage }
    let workingSet = bytes - min(bytes, memory.inactiveFileBytes)
    usage.memory = .init(
      timestamp: now, workingSetBytes: workingSet.boxed,
      availableBytes: limit > 0 ? (UInt64(limit) - min(UInt64(limit), workingSet)).boxed : nil, usageBytes: bytes.boxed,
      rssBytes: memory.anonymousBytes.boxed, pageFaults: memory.pageFaults.boxed,
      majorPageFaults: memory.majorPageFaults.boxed)
    usage.swap = memory.swapBytes.map { .init(timestamp: now, swapUsageBytes: $0.boxed) }
    return usage
  }

  /// A guest reports fewer figures, and those of the time when it was last asked.
  private func usageInMachine(of id: String) async -> Usage? {
    guard let stats = try? await node.host(of: id).stats(cell: id, process: nil), containers[id] != nil else {
      return nil
    }
    let now = Self.now
    let rate = samples.rate(of: id, used: stats.cpuNanoseconds, at: now)
    return Usage(
      cpu: .init(timestamp: now, usageCoreNanoSeconds: stats.cpuNanoseconds.boxed, usageNanoCores: rate?.boxed),
      memory: stats.memoryBytes.map { .init(timestamp: now, workingSetBytes: $0.boxed, usageBytes: $0.boxed) },
      tasks: stats.tasks)
  }

  func stats(of container: Kept.Container) async -> CRI.ContainerStats {
    let usage = await usage(of: container.id, limit: container.config?.linux?.resources?.memoryLimitInBytes ?? 0)
    return CRI.ContainerStats(
      attributes: .init(
        id: container.id, metadata: container.config?.metadata, labels: container.labels,
        annotations: container.annotations),
      cpu: usage?.cpu, memory: usage?.memory, writableLayer: await layer(of: container.id), swap: usage?.swap)
  }

  /// Of those that run.
  func stats(_ filter: CRI.ContainerStatsFilter) async -> [CRI.ContainerStats] {
    let running = CRI.ContainerFilter(
      id: filter.id, state: .init(state: .containerRunning), podSandboxId: filter.podSandboxId,
      labelSelector: filter.labelSelector)
    var all: [CRI.ContainerStats] = []
    for container in list(running) { all.append(await stats(of: container)) }
    return all.filter { $0.cpu != nil }
  }

  func stats(of sandbox: Kept.Sandbox) async -> CRI.PodSandboxStats {
    let usage = await usage(of: sandbox.id, limit: sandbox.config?.linux?.resources?.memoryLimitInBytes ?? 0)
    var linux = CRI.LinuxPodSandboxStats(cpu: usage?.cpu, memory: usage?.memory)
    linux.process = usage?.tasks.map { .init(timestamp: Self.now, processCount: $0.boxed) }
    linux.containers = await stats(CRI.ContainerStatsFilter(podSandboxId: sandbox.id))
    if sandbox.config?.hasNodeNetwork == false, let pid = try? await node.status(cell: sandbox.id).supervisorPid,
      let table = try? Files.text("/proc/\(pid)/net/dev")
    {
      linux.network = CRI.NetworkUsage(table: table, at: Self.now)
    }
    return CRI.PodSandboxStats(
      attributes: .init(
        id: sandbox.id, metadata: sandbox.config?.metadata, labels: sandbox.labels, annotations: sandbox.annotations),
      linux: linux)
  }

  /// Of those that are ready.
  func stats(_ filter: CRI.PodSandboxStatsFilter) async -> [CRI.PodSandboxStats] {
    let ready = CRI.PodSandboxFilter(
      id: filter.id, state: .init(state: .sandboxReady), labelSelector: filter.labelSelector)
    var all: [CRI.PodSandboxStats] = []
    for sandbox in list(ready) { all.append(await stats(of: sandbox)) }
    return all.filter { $0.linux?.cpu != nil }
  }

  /// Counting may take long, so only the first call waits for it. Later ones get the last result, and renew one that
  /// is older than ten seconds.
  private func layer(of id: String) async -> CRI.FilesystemUsage? {
    guard let known = samples.layers[id] else { return await measureLayer(of: id) }
    if let started = known.started, started.duration(to: .now) > .seconds(10) {
      samples.layers[id]?.started = nil
      Task { await measureLayer(of: id) }
    }
    return known.usage
  }

  @discardableResult
  private func measureLayer(of id: String) async -> CRI.FilesystemUsage? {
    let (started, store) = (ContinuousClock.now, images.store)
    let size = await samples.meter.measure(store.snapshotPath(of: holder(id)) + "/upper")
    let usage = CRI.FilesystemUsage(
      timestamp: Self.now, fsId: .init(mountpoint: store.path), usedBytes: size.bytes.boxed,
      inodesUsed: size.files.boxed)
    if containers[id] != nil { samples.layers[id] = (started, usage) }
    return usage
  }
}

extension UInt64 {
  var boxed: CRI.UInt64Value { CRI.UInt64Value(value: self) }
}

extension CRI.NetworkUsage {
  /// - Parameter table: /proc/net/dev: two lines of titles, then a name, 8 numbers for receiving and 8 for sending.
  fileprivate init(table: String, at time: Int64) {
    let all = table.split(separator: "\n").dropFirst(2).compactMap { line -> CRI.NetworkInterfaceUsage? in
      let words = line.split { $0 == " " || $0 == ":" }
      let numbers = words.dropFirst().compactMap { UInt64($0)?.boxed }
      guard numbers.count >= 16, words[0] != "lo" else { return nil }
      return .init(
        name: String(words[0]), rxBytes: numbers[0], rxErrors: numbers[2], txBytes: numbers[8], txErrors: numbers[10])
    }
    self.init(
      timestamp: time, defaultInterface: all.first { $0.name == CNINetwork.interface },
      interfaces: all.filter { $0.name != CNINetwork.interface })
  }
}
