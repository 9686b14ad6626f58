import Async
import Model
import Synchronization

/// The latest readings of CPU and memory, for readers that must not wait for the control loop.
final class UsageSamples: Sendable {
  /// One reading of the usage of one workload.
  struct Sample {
    var key: ResourceKey
    var usage: WorkloadUsage
    var at: ContinuousClock.Instant
    var cpuMillicores: Int64?

    var isIdle: Bool { cpuMillicores.map { $0 <= UsageSamples.idleMillicoresMax } ?? false }
  }

  /// One sample of each running workload.
  struct Round {
    var at = ContinuousClock.now
    /// The samples, grouped by owner so that the time to read one owner's usage does not depend on the workloads of
    /// others.
    var byOwner: [ExactString: [WorkloadID: Sample]] = [:]

    subscript(owner: String, uid: WorkloadID) -> Sample? { byOwner[ExactString(owner)]?[uid] }
  }

  private static let idleMillicoresMax: Int64 = 50
  /// How long a reader waits for a new round.
  private static let roundTimeout = Duration.milliseconds(100)

  let latest = Monitor(Round())
  /// The queue that schedules the rounds. Every reader and every event of the control loop wakes it.
  let rounds = WorkQueue<Never>()
  let followers = Mutex<[AsyncStream<UsageRound>.Continuation]>([])
  /// The time between rounds while the node is idle. Followers may shorten it.
  let restingInterval = Mutex(Controller.restingUsageInterval)

  /// Returns the latest round. If that is stale because the node was idle, it waits briefly for a new one.
  func current() async -> Round {
    let previous = latest.value
    rounds.wake()
    guard .now - previous.at > Controller.usageInterval * 1.5 else { return previous }
    await latest.wait(atMost: Self.roundTimeout) { $0.at > previous.at }
    return latest.value
  }
}
