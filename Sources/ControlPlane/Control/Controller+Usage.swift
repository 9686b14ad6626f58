import Async
import CommonSchema
import JSON
import Model

/// The resource usage of workloads, and other parts of their status that change too often to be stored.
extension Controller {
  public typealias Usage = (key: ResourceKey, usage: WorkloadUsage, cpuMillicores: Int64?)

  /// The time between two readings of CPU and memory, unless the node is idle.
  public static let usageInterval = Duration.seconds(2)
  /// The time between two readings while all workloads are idle and nobody asks for their usage.
  public static let restingUsageInterval = Duration.seconds(10)

  /// Reads the usage of all workloads periodically, until the task is cancelled.
  func sampleUsage() async {
    usage.rounds.wake()
    await usage.rounds.run(pause: Self.usageInterval) { _ in
      let round = await readUsage(after: usage.latest.value)
      usage.latest.update { $0 = round }
      publish(round)
      let isIdle = round.byOwner.values.joined().allSatisfy(\.value.isIdle)
      return isIdle ? usage.restingInterval.withLock { $0 } : .zero
    }
  }

  /// Reads the usage of every running workload. CPU rates are computed from the previous round.
  private func readUsage(after previous: UsageSamples.Round) async -> UsageSamples.Round {
    var round = UsageSamples.Round()
    for (workload, host, key) in core.runningWorkloads {
      guard let current = await byKind[key.kind]?.usage(of: workload, in: host) else { continue }
      var sample = UsageSamples.Sample(key: key, usage: current, at: .now)
      if let earlier = previous[key.owner, workload], current.cpuNanoseconds >= earlier.usage.cpuNanoseconds,
        case let nanoseconds = (sample.at - earlier.at) / .nanoseconds(1), nanoseconds > 0
      {
        sample.cpuMillicores = Int64(Double(current.cpuNanoseconds - earlier.usage.cpuNanoseconds) * 1000 / nanoseconds)
      }
      round.byOwner[ExactString(key.owner), default: [:]][workload] = sample
    }
    round.at = .now
    return round
  }

  /// Returns a stream with the usage of all workloads on this node, each time it is read. A slow reader gets only the
  /// newest round.
  ///
  /// - Parameter interval: The longest time between two rounds that the reader accepts.
  public nonisolated func usageRounds(atLeastEvery interval: Duration? = nil) -> AsyncStream<UsageRound> {
    let (stream, follower) = AsyncStream.makeStream(of: UsageRound.self, bufferingPolicy: .bufferingNewest(1))
    usage.followers.withLock { $0.append(follower) }
    if let interval { usage.restingInterval.withLock { $0 = min($0, interval) } }
    usage.rounds.wake()
    return stream
  }

  /// Sends a round of samples to every stream that ``usageRounds(atLeastEvery:)`` has returned.
  private func publish(_ samples: UsageSamples.Round) {
    var round = UsageRound(at: .now())
    for (uid, sample) in samples.byOwner.values.joined() {
      guard let entry = core.entries[uid], let resource = entry.resource else { continue }
      round.readings[uid] = UsageRound.Reading(
        key: sample.key, annotations: resource.metadata.annotations, host: entry.observation?.host,
        usage: sample.usage, at: sample.at)
    }
    for follower in usage.followers.withLock({ $0 }) { follower.yield(round) }
  }

  /// Returns the current usage of every running workload of an owner, on all nodes.
  public func usage(owner: String) async -> [Usage] {
    await localUsage(owner: owner) + (membership.others?.usage(owner: owner) ?? [])
  }

  /// Returns the current usage of every running workload of an owner on this node.
  public func localUsage(owner: String) async -> [Usage] {
    // An ended workload may still have pages in the kernel's cache; they do not count as usage.
    (await usage.current().byOwner[ExactString(owner)] ?? [:]).compactMap { uid, sample in currentUsage(uid, sample) }
      .filter { $0.usage.taskCount > 0 }
  }

  /// Returns all resources of these kinds as they are stored, with the usage of those that are running.
  public func resourcesWithUsage(of kinds: Set<String>) -> [(resource: Resource, usage: WorkloadUsage?)] {
    let round = usage.latest.value
    return core.uids.compactMap { key, uid in
      guard kinds.contains(key.kind), let resource = core.entries[uid]?.resource else { return nil }
      return (resource, round[key.owner, uid].flatMap { currentUsage(uid, $0) }?.usage)
    }
  }

  /// Adds the fields that change too often to be stored, such as `status.usage`, to resources on any node.
  public nonisolated func withLiveStatus(_ resources: [Resource]) async -> [Resource] {
    let local = await withLocalStatus(resources)
    return await membership.others?.withLiveStatus(local) ?? local
  }

  /// Adds the fields that change too often to be stored to the resources on this node. It does not wait for the control
  /// loop, which may be busy with many resources.
  public nonisolated func withLocalStatus(_ resources: [Resource]) async -> [Resource] {
    var live: [WorkloadID: JSONObject] = [:]
    for (kind, group) in Dictionary(grouping: resources.filter(isResponsible), by: \.kind) {
      guard let driver = byKind[kind] else { continue }
      live.merge(await driver.liveStatus(of: group.map(\.metadata.uid))) { $1 }
    }
    var round = usage.latest.value
    if resources.contains(where: { round[$0.metadata.owner, $0.metadata.uid] != nil }) { round = await usage.current() }
    var result = resources
    for (index, resource) in resources.enumerated() {
      let uid = resource.metadata.uid
      guard resource.status.objectValue != nil else { continue }
      var status = resource.commonStatus
      if let use = round[resource.metadata.owner, uid], use.usage.taskCount > 0 {
        status.usage = .init(
          memory: Int64(clamping: use.usage.memoryBytes), cpu: use.cpuMillicores,
          pressure: use.usage.pressure.isEmpty ? nil : Members(object: use.usage.pressure))
      }
      result[index].commonStatus = status
      if let fields = live[uid] { result[index].addLiveStatus(fields) }
    }
    return result
  }

  /// Returns the usage in a sample with its memory limit, or `nil` if the resource has since been deleted or replaced.
  private func currentUsage(_ uid: WorkloadID, _ sample: UsageSamples.Sample) -> Usage? {
    guard core.uids[sample.key] == uid else { return nil }
    var reported = sample.usage
    reported.memoryLimitBytes = core.entries[uid]?.summary?.memoryLimit.map { UInt64(clamping: $0) }
    return (sample.key, reported, sample.cpuMillicores)
  }
}

extension ControlCore {
  /// The resources that are running on the node, each with the workload that contains it.
  var runningWorkloads: [(workload: WorkloadID, host: WorkloadID?, key: ResourceKey)] {
    entries.compactMap { uid, entry in
      guard let key = entry.resource?.key, let observation = entry.observation, observation.isRunning else {
        return nil
      }
      return (uid, observation.host, key)
    }
  }
}
