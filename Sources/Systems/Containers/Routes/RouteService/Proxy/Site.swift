import Net
import Node
import Synchronization

/// One version of a route, as the proxy's threads see it.
final class Site: Sendable {
  let plan: SitePlan
  let spec: RouteSpec
  let table: PathTable
  /// The backends, one for each of `spec.endpoints`.
  let backends: [Backend]
  let figures: RouteFigures
  let context: TLSContext?
  let passwords: PasswordCheck?

  /// Builds a site. It keeps the metrics of the earlier version, and its TLS context, password cache and backends if
  /// their settings are unchanged.
  init(_ plan: SitePlan, after earlier: Site?) {
    self.plan = plan
    spec = plan.spec
    figures = earlier?.figures ?? RouteFigures()
    table = PathTable(spec.paths.map(\.rule))
    // The daemon has tried the pair.
    context = earlier?.plan.identity == plan.identity ? earlier?.context : try? plan.identity?.context()
    passwords = earlier?.plan.users == plan.users ? earlier?.passwords : plan.users.map(PasswordCheck.init)
    // Requests that wait for a replica see the new ones.
    backends =
      if let earlier, earlier.spec == plan.spec { earlier.backends } else {
        plan.spec.endpoints.map { Backend(port: $0.port) }
      }
    for (backend, cells) in zip(backends, plan.cells) { backend.cells = cells }
  }
}

/// The cells behind one endpoint, which get requests in turn.
final class Backend: Sendable {
  let port: UInt16
  private let state = Mutex<(cells: [String], next: Int)>(([], 0))

  init(port: UInt16) { self.port = port }

  /// The IDs of the cells on their node, whether they are ready or not.
  var cells: [String] {
    get { state.withLock { $0.cells } }
    set { state.withLock { $0.cells = newValue } }
  }

  /// Picks the next ready cell in round-robin order, and counts a request to it. Returns `nil` if there is none.
  func admit(to targets: Targets, except avoided: [String]) -> Targets.Client? {
    state.withLock { state in
      for offset in state.cells.indices {
        let index = (state.next + offset) % state.cells.count
        guard !avoided.contains(state.cells[index]), let client = targets.clients.admit(to: state.cells[index]) else {
          continue
        }
        state.next = index + 1
        return client
      }
      return nil
    }
  }
}
