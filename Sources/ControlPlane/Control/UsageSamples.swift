import Async
import Model
import Synchronization

/// The latest readings of CPU and memory, for readers that must not wait for the control loop.
final class UsageSamples: Sendable {
  struct Sample {
    var key: ResourceKey
    var usage: WorkloadUsage
    var at: ContinuousClock.Instant
    var cpuMillicores: Int64?

    var isAtRest: Bool { cpuMillicores.map { $0 <= UsageSamples.restingMillicoresMax } ?? false }
  }

  struct Round {
    var at = ContinuousClock.now
    /// By owner, so that reading one owner's usage does not depend on the workloads of others.
    var byOwner: [ExactString: [WorkloadID: Sample]] = [:]

    subscript(owner: String, uid: WorkloadID) -> Sample? { byOwner[ExactString(owner)]?[uid] }
  }

  private static let restingMillicoresMax: Int64 = 50
  /// How long a reader waits for a new round.
  private static let patience = Duration.milliseconds(100)

  let latest = Monitor(Round())
  /// Woken by every reader, and by every event of the control loop.
  let rounds = WorkQueue<Never>()
  let followers = Mutex<[AsyncStream<UsageRound>.Continuation]>([])
  /// Followers may shorten it.
  let restingInterval = Mutex(Controller.restingUsageInterval)

  /// The latest round; a new one if that is from a time of rest.
  func current() async -> Round {
    let known = latest.value
    rounds.wake()
    guard .now - known.at > Controller.usageInterval * 1.5 else { return known }
    await latest.wait(atMost: Self.patience) { $0.at > known.at }
    return latest.value
  }
}
