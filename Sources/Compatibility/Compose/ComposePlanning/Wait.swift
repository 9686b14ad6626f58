import CommonSchema
import ComposeTranslation
import ContainersSchema
import Model

/// Something that a service is waited for.
package struct Wait: Sendable {
  /// How long a pod may take to begin running, after its old replicas have had their time to end.
  private static let startTime = Duration.seconds(120)

  /// The kind of state that the service is in. The time limit begins again when it changes.
  package private(set) var stage = ""
  package private(set) var verdict: Pod.Verdict
  private let pod: Pod?

  /// - Parameter mayEnd: a service that has completed counts as healthy.
  package init(for service: String, in pod: Pod?, toBe condition: Dependency.Condition, mayEnd: Bool) {
    self.pod = pod
    verdict = pod?.verdict(service, condition, mayEnd: mayEnd) ?? .failed("is not there", process: nil)
    guard let pod, case .waiting(_, let isChecked, let process) = verdict else { return }
    let processes = Names.hash(pod.processes.map(\.name).joined(separator: " "))
    stage = isChecked ? "checked" : process == nil ? "starting-\(processes)" : "running"
  }

  /// Gives up if the stage has taken too long, or if the pod cannot start.
  package mutating func judge(after waited: Duration, _ api: some ProjectAPI) async throws {
    guard let pod, case .waiting(let state, let isChecked, let process) = verdict else { return }
    if isChecked ? waited > pod.patience : process == nil && waited > Self.startTime + pod.gracePeriod {
      verdict = .failed(state, process: process)
    } else if process == nil, waited > .milliseconds(500) {
      let failed = try await api.list(V1.Cell.kind).first {
        $0.name.hasPrefix("\(pod.name)/v\(pod.revision)-") && $0.phase == "Failed"
      }
      if let failed { verdict = .failed("cannot be started: \(failed.message)", process: nil) }
    }
  }
}
