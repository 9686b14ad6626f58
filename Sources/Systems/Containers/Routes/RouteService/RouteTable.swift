import ContainersSchema
import Model
import Store

/// All routes, and who has which host. Only what has changed is read from the store.
actor RouteTable {
  private let store: ResourceStore
  private var position: StorePosition?
  private var routes: [ResourceKey: Resource] = [:]
  private var declared: [ResourceKey: HostClaims.Claim] = [:]
  /// `nil` after a change that may affect other routes.
  private var claims: HostClaims?
  /// `nil` until the first ``takeChanges()``.
  private var changed: Set<ResourceKey>?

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
      changed?.formUnion(routes.keys)
      position = before
      routes = [:]
      declared = [:]
      claims = nil
      for route in listed { put(route, at: route.key) }
    }
    let known = claims ?? HostClaims(declared)
    claims = known
    return (routes, known)
  }

  /// - Returns: also the keys of those that have changed or gone since the last call.
  func takeChanges() async throws(StoreError) -> (
    routes: [ResourceKey: Resource], claims: HostClaims, changed: Set<ResourceKey>
  ) {
    let (routes, claims) = try await current()
    return (routes, claims, exchange(&changed, with: []) ?? Set(routes.keys))
  }

  private func put(_ route: Resource?, at key: ResourceKey) {
    routes[key] = route
    changed?.insert(key)
    let (old, new) = (declared[key], route.flatMap(HostClaims.Claim.init))
    guard new != old else { return }
    declared[key] = new
    if claims?.replace(old, with: new, of: key) == false { claims = nil }
  }
}
