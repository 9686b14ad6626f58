import Async
import Synchronization

/// Schedules the rounds of a swarm's worker. In a round, ``LocalSwarm`` starts the work that the swarm's state calls for.
final class Rounds: Sendable {
  private let wakeups = WorkQueue<Never>()
  private let followUpFlag = Atomic(false)
  private let stoppedFlag = Atomic(false)

  /// Whether the swarm has been shut down permanently, because it was deleted or the daemon stops.
  var isStopped: Bool { stoppedFlag.load(ordering: .sequentiallyConsistent) }

  /// Whether something has changed since the current round began, or has failed to, so that another must follow soon.
  var needsFollowUp: Bool { followUpFlag.load(ordering: .sequentiallyConsistent) }

  /// Starts a round now, or after the current one.
  @Sendable func wake() { wakeups.wake() }

  func requestFollowUp() { followUpFlag.store(true, ordering: .sequentiallyConsistent) }

  func clearFollowUp() { followUpFlag.store(false, ordering: .sequentiallyConsistent) }

  /// Runs rounds until ``stop()`` is called.
  ///
  /// - Parameter round: returns the time after which the next round is due even if nothing wakes the worker.
  func run(_ round: @Sendable () async -> Duration?) async {
    await wakeups.run { _ in await round() }
  }

  /// Ends ``run(_:)`` after the round that is pending.
  func stop() {
    stoppedFlag.store(true, ordering: .sequentiallyConsistent)
    wakeups.finish()
  }
}
