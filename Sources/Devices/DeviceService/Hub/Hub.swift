import Control
import DeviceModel
import JSON
import Model

/// The devices of a node.
actor Hub: Driver {
  static let kinds = [
    ControlledKind(DeviceKind.definition, counters: ["lastSeen", "instance"]) { DeviceCore(resource: $0) }
  ]

  private var observations: [WorkloadID: DeviceObservation] = [:]

  func perform(_ command: HubCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    observations[command.workload] = nil
    guard case .apply(let resource) = command else { return .success(nil) }
    observations[command.workload] = DeviceObservation(
      workload: command.workload, generation: resource.metadata.generation)
    return .success(observations[command.workload])
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> { .success(Array(observations.values)) }
  nonisolated func reports() -> AsyncStream<NodeReport> { AsyncStream { _ in } }
}
