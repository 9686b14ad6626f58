import ContainersSchema
import JSON
import Model

/// Who has which host name: the route that declared it first. A value without I/O.
struct HostClaims {
  /// An annotation with the time since which a route has its present host.
  static let since = "aether/host-since"

  private var holders: [String: ResourceKey] = [:]
  /// The routes that came too late, each with the one in its way.
  private(set) var losers: [ResourceKey: ResourceKey] = [:]

  init(_ routes: [Resource]) {
    let claims = routes.filter { !$0.isDeleting }.map { route in
      (
        since: route.metadata.annotations[Self.since].flatMap(Timestamp.init) ?? route.metadata.createdAt,
        key: route.key, host: route.routeSpec.host
      )
    }
    for claim in claims.sorted(by: { ($0.since, $0.key) < ($1.since, $1.key) }) {
      if let holder = obstacle(to: claim.key, claiming: claim.host) {
        losers[claim.key] = holder
      } else {
        holders[claim.host] = claim.key
      }
    }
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
