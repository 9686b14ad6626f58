import ContainersSchema
import JSON
import Model

/// Who has which host name: the route that declared it first. A value without I/O.
struct HostClaims {
  /// An annotation with the time since which a route has its present host.
  static let since = "aether/host-since"

  struct Claim: Equatable {
    var host: String
    var since: Timestamp

    /// `nil` for a route that is being deleted.
    init?(_ route: Typed<V1.Route>) {
      guard !route.isDeleting else { return nil }
      host = route.spec.host
      since = route.metadata.annotations[HostClaims.since].flatMap(Timestamp.init) ?? route.metadata.createdAt
    }
  }

  private var holders: [String: ResourceKey] = [:]
  /// The routes that came too late, each with the one in its way.
  private(set) var losers: [ResourceKey: ResourceKey] = [:]

  private var latest: (since: Timestamp, route: ResourceKey)?

  init(_ claims: [ResourceKey: Claim]) {
    for (route, claim) in claims.sorted(by: { ($0.value.since, $0.key) < ($1.value.since, $1.key) }) {
      append(claim, of: route)
    }
  }

  private mutating func append(_ claim: Claim, of route: ResourceKey) {
    assert(latest.map { $0 <= (claim.since, route) } ?? true, "claims are decided in the order of their times")
    latest = (claim.since, route)
    if let holder = obstacle(to: route, claiming: claim.host) {
      losers[route] = holder
    } else {
      holders[claim.host] = route
    }
  }

  /// - Returns: false if that may affect other routes. It must then be made anew from all claims.
  mutating func replace(_ old: Claim?, with new: Claim?, of route: ResourceKey) -> Bool {
    guard losers.isEmpty else { return false }
    if let old { holders[old.host] = nil }
    guard let new else { return true }
    if let latest, (new.since, route) < latest { return false }
    append(new, of: route)
    return true
  }

  /// A name is not taken out of another owner's wildcard. A wildcard that comes later leaves the name to its holder.
  func obstacle(to route: ResourceKey, claiming host: String) -> ResourceKey? {
    if let holder = holders[host] { return holder == route ? nil : holder }
    guard let holder = HostPattern.wildcard(of: host).flatMap({ holders[$0] }) else { return nil }
    return holder.owner.isExactly(route.owner) ? nil : holder
  }

  /// Does not name the routes of other owners.
  static func refusal(of host: String, heldBy holder: ResourceKey, to owner: String) -> String {
    holder.owner.isExactly(owner)
      ? "\(host) is the host of the route \(holder.name); add the paths there"
      : "\(host) belongs to another owner, who declared it first"
  }
}
