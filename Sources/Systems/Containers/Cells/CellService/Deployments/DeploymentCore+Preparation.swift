import Control
import Model
import NodeAPI

/// Decides when a new revision may begin to replace replicas, and what runs if it cannot start.
extension DeploymentCore {
  /// How long an update waits for a missing secret or config before it is reported as failed.
  private static var missingValueGrace: Duration { .seconds(10) }
  /// The least time for the first attempt. A rollout's timeout may be far shorter, if it comes from a health check.
  private static var firstAttemptTime: Duration { .seconds(30) }

  /// Follows the preparation of the latest revision. No replica is replaced before that has passed.
  ///
  /// A failure is reported as a rollback at once. The driver goes on trying until the rollout's timeout, or without
  /// limit if the spec does not roll back.
  ///
  /// - Returns: The command that starts the preparation, if the driver is not working on it.
  mutating func advancePreparation(
    _ replicas: [Replica], _ wanted: Int, _ spec: Spec, _ view: WorkloadView, _ plan: inout Plan
  ) -> DeploymentCommand? {
    guard let latest = revisions.latest, latest.preparation == .pending else { return nil }
    let observed = view.observation as? DeploymentObservation
    let outcome = observed?.preparation?.revision == latest.number ? observed?.preparation?.outcome : nil
    let hasFailed = latest.outcome == .rolledBack
    let hasRunningReplicas = replicas.contains { $0.version != latest.version && $0.isRunning }
    let protectsReplicas = hasFailed || (hasRunningReplicas && revisions.lastPrepared != nil)
    // Only the leader's own image store says which digest a tag has, so it must pull before the workers do.
    // A new workload has not been observed yet, and learns from the result of the command whether it is in a cluster.
    let needsDigests = observed?.isInCluster ?? true
    let timeout = hasFailed ? spec.timeout : max(spec.timeout, Self.firstAttemptTime)
    let deadline = max(latest.createdAt, hasFailed ? latest.createdAt : awakeSince ?? view.now) + timeout
    let isOverdue = deadline <= view.now
    if outcome == .passed || (!protectsReplicas && (!needsDigests || isOverdue)) {
      revisions.finishPreparation()
      return nil
    }
    guard wanted > 0 else { return nil }
    if case .failed(let message) = outcome, protectsReplicas {
      revisions.endLatest(.rolledBack, message)
    } else if case .failed = outcome {
      revisions.finishPreparation()
      return nil
    } else if isOverdue, !hasFailed {
      revisions.endLatest(.rolledBack, "its images and volumes were not ready within spec.rollout.timeout")
    }
    if isOverdue, spec.rollsBack {
      revisions.abandonPreparation()
      return nil
    }
    if !isOverdue { plan.wake(at: deadline) }
    guard outcome == nil else { return nil }
    let count = latest.template.replicaVolumes.isEmpty ? 1 : wanted
    let names = (1...count).map { "\(declared.key.name)/v\(latest.number)-\($0)" }
    let request = PreparationRequest(
      revision: latest.number, replicas: names.map { parts(of: $0, on: nil, latest, view) }, wantedCount: wanted,
      protectsReplicas: protectsReplicas)
    return command(.prepare(request), for: latest)
  }

  /// Returns the progress of a change that lacks a secret or config. It goes on as soon as that exists.
  mutating func progress(
    waitingFor missing: ValueReference, _ replicas: [Replica], _ view: WorkloadView, _ plan: inout Plan
  ) -> Progress {
    let waiting = Progress(phase: "Pending", waitingFor: missing)
    let deadline = (missingValueSince ?? view.now) + Self.missingValueGrace
    missingValueSince = missingValueSince ?? view.now
    if let target = revisions.target, replicas.contains(where: \.isRunning) {
      guard view.now < deadline else {
        return Progress(
          phase: "Degraded", reason: "RolledBack",
          message: "the update was not started, and revision \(target.number) keeps running: \(waiting.message)",
          isUpdated: false)
      }
      plan.wake(at: deadline)
    }
    plan.isTransient = true
    return waiting
  }
}
