import System

/// The background jobs of a swarm. At most one job runs for each activity.
///
/// The synchronous methods must be called on the swarm's queue, so that a round starts all its jobs in one step.
actor Jobs {
  typealias Work = @Sendable () async throws -> Void

  /// How long a job that has failed waits before it can be started again.
  private static let retryDelay = Duration.seconds(5)

  private let queue: QueueExecutor
  private let rounds: Rounds
  private let problems: Problems
  private var tasks: [Activity: Task<Void, Never>] = [:]

  nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

  init(queue: QueueExecutor, rounds: Rounds, problems: Problems) {
    self.queue = queue
    self.rounds = rounds
    self.problems = problems
  }

  nonisolated func isRunning(_ activity: Activity) -> Bool { assumeIsolated { $0.tasks[activity] != nil } }

  /// Starts a job unless one is running for the activity. Its failure is reported as a problem of the activity.
  nonisolated func start(_ activity: Activity, _ work: @escaping Work) {
    assumeIsolated { $0.startTask(activity, work) }
  }

  /// Starts a job if it is needed. Otherwise, forgets its last failure once it has ended.
  nonisolated func start(_ activity: Activity, if isNeeded: Bool, _ work: @escaping Work) {
    if isNeeded {
      start(activity, work)
    } else if !isRunning(activity) {
      problems.clear(activity)
    }
  }

  nonisolated func cancelAll() {
    assumeIsolated { jobs in
      for task in jobs.tasks.values { task.cancel() }
    }
  }

  /// Waits for the jobs that are running now.
  func waitForAll() async {
    for task in tasks.values { await task.value }
  }

  private func startTask(_ activity: Activity, _ work: @escaping Work) {
    guard tasks[activity] == nil, !rounds.isStopped else { return }
    tasks[activity] = Task {
      do {
        try await work()
        problems.clear(activity)
      } catch {
        if !Task.isCancelled { problems.report(activity, error) }
        try? await Task.sleep(for: Self.retryDelay)
      }
      tasks[activity] = nil
      rounds.wake()
    }
  }
}
