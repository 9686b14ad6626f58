import ContainersSchema
import Model
import Store

/// A cache of all routes and of which route holds which host name. It reads only changes from the store.
actor RouteTable {
  private let store: ResourceStore
  private var position: StorePosition?
  private var routes: [ResourceKey: Typed<V1.Route>] = [:]
  private var declared: [ResourceKey: HostClaims.Claim] = [:]
  /// The resolved claims. A change that may affect other routes resets them to `nil`.
  private var claims: HostClaims?
  /// The routes that have changed since the last ``takeChanges()``, or `nil` before the first call.
  private var changed: Set<ResourceKey>?

  init(_ store: ResourceStore) { self.store = store }

  /// Returns the routes and their claims, including every write that the store has acknowledged.
  func current() async throws(StoreError) -> (routes: [ResourceKey: Typed<V1.Route>], claims: HostClaims) {
    if var next = position, let changes = store.recentChanges(after: &next) {
      position = next
      for change in changes where change.resource.kind == V1.Route.kind {
        put(change.type == .deleted ? nil : Typed(change.resource), at: change.resource.key)
      }
    } else {
      let before = store.position
      let listed = try await store.all(V1.Route.self)
      changed?.formUnion(routes.keys)
      position = before
      routes = [:]
      declared = [:]
      claims = nil
      for route in listed { put(route, at: route.key) }
    }
    let resolved = claims ?? HostClaims(declared)
    claims = resolved
    return (routes, resolved)
  }

  /// Returns the same as ``current()``, and the keys of the routes that have changed or been deleted since the last
  /// call.
  func takeChanges() async throws(StoreError) -> (
    routes: [ResourceKey: Typed<V1.Route>], claims: HostClaims, changed: Set<ResourceKey>
  ) {
    let (routes, claims) = try await current()
    return (routes, claims, exchange(&changed, with: []) ?? Set(routes.keys))
  }

  /// Stores a route, or removes it if `route` is `nil`, and updates its claim.
  private func put(_ route: Typed<V1.Route>?, at key: ResourceKey) {
    routes[key] = route
    changed?.insert(key)
    let old = declared[key]
    let new = route.flatMap(HostClaims.Claim.init)
    guard new != old else { return }
    declared[key] = new
    if claims?.replace(old, with: new, of: key) == false { claims = nil }
  }
}
