import CommonSchema
import Model

/// A value that changes whenever a run of a process starts or ends.
public struct ProcessRunMark: Equatable, Sendable {
  private let times: V1.Process.Status
  /// The UID of the Kubernetes pod. Kubernetes gives times in whole seconds, so only the pod tells two quick runs
  /// apart.
  private let pod: String?

  public init(_ process: V1.Resource) {
    times = Fetched<V1.Process>(answer: process).status.only(.startedAt, .finishedAt)
    pod = process.commonStatus.kubernetes?.uid
  }
}
