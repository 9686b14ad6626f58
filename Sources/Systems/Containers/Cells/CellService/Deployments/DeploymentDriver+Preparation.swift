import Async
import ContainersSchema
import Control
import Model
import Store

/// How far the driver has come with preparing a revision.
struct PreparationState: Sendable, Equatable {
  enum Outcome: Sendable, Equatable {
    case running
    case passed
    /// The last attempt has failed for this reason, and another one follows.
    case failed(String)
  }

  var revision: Int64
  var outcome = Outcome.running
}

/// Prepares revisions in the background. A pull may take minutes, and a workload has only one command at a time.
extension DeploymentDriver {
  private static let retryBackoff = Backoff(first: .seconds(1), last: .seconds(30))
  /// The minimum time between two attempts.
  private static let retryPause = Duration.milliseconds(200)

  /// Starts to prepare a revision, and cancels the preparation of an earlier one.
  func beginPreparation(_ request: PreparationRequest, _ command: DeploymentCommand) {
    activities.withLock { activities in
      guard activities[command.workload].preparation?.revision != request.revision else { return }
      activities[command.workload].task?.cancel()
      activities[command.workload].preparation = PreparationState(revision: request.revision)
      activities[command.workload].task = Task { await prepare(request, command) }
    }
  }

  /// Repeats the checks until they pass, or the revision no longer waits for them.
  private func prepare(_ request: PreparationRequest, _ command: DeploymentCommand) async {
    var backoff = Self.retryBackoff
    repeat {
      let startRevision = store.revision
      let outcome = await attempt(request, command)
      activities.withLock { activities in
        guard activities[command.workload].preparation?.revision == request.revision else { return }
        activities[command.workload].preparation?.outcome = outcome
      }
      await report(command.key)
      if outcome == .passed { return }
      // A missing volume is often declared right after the failure.
      let volumes = ChangeFilter(kind: V1.Volume.kind, owner: command.key.owner)
      _ = try? await withTimeout(backoff.next()) { [store] in try await store.nextChange(after: startRevision, volumes)
      }
      guard (try? await Task.sleep(for: Self.retryPause)) != nil else { return }
    } while await isAwaited(request.revision, of: command)
  }

  private func attempt(_ request: PreparationRequest, _ command: DeploymentCommand) async -> PreparationState.Outcome {
    do {
      try await checks?.run(request, command, pins: pins[command.key.kind], servingGateway())
      return .passed
    } catch let obstacle as UpdateChecks.Obstacle {
      return .failed(obstacle.message)
    } catch {
      let cause = APIError(wrapping: error)
      // A node that does not answer, as after a change of the leader, says nothing about the revision.
      return cause.code == .unavailable ? .running : .failed(cause.message)
    }
  }

  /// Returns whether a revision still waits for its preparation. It is `true` if that cannot be determined yet.
  private func isAwaited(_ revision: Int64, of command: DeploymentCommand) async -> Bool {
    let found: Resource?
    do { found = try await store.find(command.key) } catch { return true }
    guard let workload = found.flatMap(ReplicatedWorkload.init(_:)), workload.metadata.uid == command.workload else {
      return false
    }
    guard let latest = workload.status.history.last, latest.revision >= revision else { return true }
    return latest.revision == revision && latest.preparation == .pending
  }
}
