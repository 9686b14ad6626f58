import ContainersSchema
import JSON
import Model

/// Decides which route holds each host name: the one that declared it first. It does no I/O.
struct HostClaims {
  /// An annotation with the time since which a route has its present host.
  static let since = "aether/host-since"

  /// The host name that a route declares, and since when it does.
  struct Claim: Equatable {
    var host: String
    var since: Timestamp

    /// Returns `nil` for a route that is being deleted.
    init?(_ route: Typed<V1.Route>) {
      guard !route.isDeleting else { return nil }
      host = route.spec.host
      since = route.metadata.annotations[HostClaims.since].flatMap(Timestamp.init) ?? route.metadata.createdAt
    }
  }

  private var holders: [String: ResourceKey] = [:]
  /// The routes whose host name was already taken, each with the route that holds it.
  private(set) var losers: [ResourceKey: ResourceKey] = [:]

  /// The last claim that was decided.
  private var latest: (since: Timestamp, route: ResourceKey)?

  init(_ claims: [ResourceKey: Claim]) {
    for (route, claim) in claims.sorted(by: { ($0.value.since, $0.key) < ($1.value.since, $1.key) }) {
      append(claim, of: route)
    }
  }

  /// Decides a claim that is later than all claims so far.
  private mutating func append(_ claim: Claim, of route: ResourceKey) {
    assert(latest.map { $0 <= (claim.since, route) } ?? true, "claims are decided in the order of their times")
    latest = (claim.since, route)
    if let holder = obstacle(to: route, claiming: claim.host) {
      losers[route] = holder
    } else {
      holders[claim.host] = route
    }
  }

  /// Replaces or removes the claim of one route.
  ///
  /// - Returns: `false` if that may affect other routes. This value must then be rebuilt from all claims.
  mutating func replace(_ old: Claim?, with new: Claim?, of route: ResourceKey) -> Bool {
    guard losers.isEmpty else { return false }
    if let old { holders[old.host] = nil }
    guard let new else { return true }
    if let latest, (new.since, route) < latest { return false }
    append(new, of: route)
    return true
  }

  /// Returns the route that keeps `route` from claiming a host name, if there is one.
  ///
  /// A name cannot be taken out of another owner's wildcard. A wildcard that comes later leaves the name to its holder.
  func obstacle(to route: ResourceKey, claiming host: String) -> ResourceKey? {
    if let holder = holders[host] { return holder == route ? nil : holder }
    guard let holder = HostPattern.wildcard(of: host).flatMap({ holders[$0] }) else { return nil }
    return holder.owner.isExactly(route.owner) ? nil : holder
  }

  /// Returns the message for a host name that is taken. It does not name the routes of other owners.
  static func refusal(of host: String, heldBy holder: ResourceKey, to owner: String) -> String {
    holder.owner.isExactly(owner)
      ? "\(host) is the host of the route \(holder.name); add the paths there"
      : "\(host) belongs to another owner, who declared it first"
  }
}
