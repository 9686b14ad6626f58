import CommonSchema
import ComposeTranslation
import ContainersSchema
import Model

/// The state of a wait for a service to meet a condition, such as being healthy.
package struct Wait: Sendable {
  /// How long a pod may take to start running, in addition to the grace period of its old replicas.
  private static let startTimeout = Duration.seconds(120)

  /// Identifies how far the service has got. The timeout starts again when it changes.
  package private(set) var stage = ""
  package private(set) var verdict: Pod.Verdict
  private let pod: Pod?

  /// Evaluates the condition for the current state of the pod.
  ///
  /// - Parameter mayEnd: Whether a service that has completed counts as healthy.
  package init(for service: String, in pod: Pod?, toBe condition: Dependency.Condition, mayEnd: Bool) {
    self.pod = pod
    verdict = pod?.verdict(service, condition, mayEnd: mayEnd) ?? .failed("is not there", process: nil)
    guard let pod, case .waiting(_, let isChecked, let process) = verdict else { return }
    if isChecked {
      stage = "checked"
    } else if process == nil {
      let processesHash = Names.hash(pod.processes.map(\.name).joined(separator: " "))
      stage = "starting-\(processesHash)"
    } else {
      stage = "running"
    }
  }

  /// Sets the verdict to failed if the current stage has taken too long, or if the pod cannot start.
  ///
  /// - Parameter cells: Returns the project's cells.
  package mutating func checkForFailure(after waited: Duration, cells: () async throws -> [V1.Resource]) async throws {
    guard let pod, case .waiting(let state, let isChecked, let process) = verdict else { return }
    let hasTimedOut: Bool
    if isChecked {
      hasTimedOut = waited > pod.patience
    } else {
      hasTimedOut = process == nil && waited > Self.startTimeout + pod.gracePeriod
    }
    if hasTimedOut {
      verdict = .failed(state, process: process)
    } else if process == nil, waited > .milliseconds(500) {
      let failed = try await cells().first {
        $0.name.hasPrefix("\(pod.name)/v\(pod.revision)-") && $0.phase == "Failed"
      }
      if let failed { verdict = .failed("cannot be started: \(failed.message)", process: nil) }
    }
  }
}
