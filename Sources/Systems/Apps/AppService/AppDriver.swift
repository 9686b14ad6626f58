import Control
import Model
import Wiring

/// Connects the control loop to the apps of this node.
public struct AppDriver: Driver {
  private let apps: NodeApps

  public init(_ apps: NodeApps) { self.apps = apps }

  public static let kinds = [
    ControlledKind(
      AppKind.definition, counters: PlacementObservation.counters.union(["restarts", "crashes"]), listsData: true
    ) {
      PlaceableCore<AppControlCore>(resource: $0)
    }
  ]

  public func perform(_ command: AppCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    switch command {
    case .applyApp(let id, let key, let spec): await apps.apply(spec, id, key).map { $0 }
    case .removeApp(let id): await apps.remove(id).map { $0 }
    case .setAppAside(let id): await apps.setAside(id).map { $0 }
    }
  }

  public func list() async -> Result<[any WorkloadObservation], NodeFailure> { .success(await apps.list()) }

  public func reports() -> AsyncStream<NodeReport> {
    let apps = apps
    return AsyncStream { continuation in
      let task = Task {
        for await report in await apps.reports() {
          switch report {
          case .changed(let app): continuation.yield(.observed(app))
          case .removed(let id): continuation.yield(.vanished(id))
          }
        }
        continuation.finish()
      }
      continuation.onTermination = { _ in task.cancel() }
    }
  }

  public func usage(of workload: WorkloadID, in host: WorkloadID?) async -> WorkloadUsage? {
    await apps.usage(of: workload)
  }
}
