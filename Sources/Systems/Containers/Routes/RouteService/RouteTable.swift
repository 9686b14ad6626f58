import ContainersSchema
import Model
import Store

/// All routes, and who has which host. Only what has changed is read from the store.
actor RouteTable {
  private let store: ResourceStore
  private var position: StorePosition?
  private var routes: [ResourceKey: Resource] = [:]
  private var declared: [ResourceKey: HostClaims.Claim] = [:]
  /// `nil` after a change of ``declared``.
  private var claims: HostClaims?

  init(_ store: ResourceStore) { self.store = store }

  /// With every write that has been answered.
  func current() async throws(StoreError) -> (routes: [ResourceKey: Resource], claims: HostClaims) {
    if var next = position, let changes = store.recentChanges(after: &next) {
      position = next
      for change in changes where change.resource.kind == V1.Route.kind {
        put(change.type == .deleted ? nil : change.resource, at: change.resource.key)
      }
    } else {
      let before = store.position
      let listed = try await store.all(kind: V1.Route.kind)
      (position, routes, declared, claims) = (before, [:], [:], nil)
      for route in listed { put(route, at: route.key) }
    }
    let known = claims ?? HostClaims(declared)
    claims = known
    return (routes, known)
  }

  private func put(_ route: Resource?, at key: ResourceKey) {
    routes[key] = route
    let claim = route.flatMap(HostClaims.Claim.init)
    guard claim != declared[key] else { return }
    declared[key] = claim
    claims = nil
  }
}
