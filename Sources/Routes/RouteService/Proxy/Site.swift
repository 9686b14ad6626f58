import Model
import Synchronization

/// One generation of a route, as the proxy's threads see it.
final class Site: Sendable {
  let key: ResourceKey
  let generation: Int64
  let spec: RouteSpec
  let table: PathTable
  /// One for each of `spec.paths`.
  let backends: [Backend]
  let figures: RouteFigures
  private let served = Mutex<ServedCertificate?>(nil)

  init(_ route: Resource, _ spec: RouteSpec, figures: RouteFigures) {
    (key, generation) = (route.key, route.metadata.generation)
    self.spec = spec
    self.figures = figures
    table = PathTable(spec.paths.map(\.rule))
    backends = spec.paths.map { Backend(port: $0.port) }
  }

  var certificate: ServedCertificate? {
    get { served.withLock { $0 } }
    set { served.withLock { $0 = newValue } }
  }
}

/// The cells behind one path, which get requests in turn.
final class Backend: Sendable {
  let port: UInt16
  private let state = Mutex<(cells: [String], next: Int)>(([], 0))

  init(port: UInt16) { self.port = port }

  /// Their ids on the node, whether they are ready or not.
  var cells: [String] {
    get { state.withLock { $0.cells } }
    set { state.withLock { $0.cells = newValue } }
  }

  /// Enters the next cell that serves.
  func admit(to targets: Targets, except avoided: [String]) -> Targets.Client? {
    state.withLock { state in
      for offset in state.cells.indices {
        let index = (state.next + offset) % state.cells.count
        guard !avoided.contains(state.cells[index]), let client = targets.admit(to: state.cells[index]) else {
          continue
        }
        state.next = index + 1
        return client
      }
      return nil
    }
  }
}
