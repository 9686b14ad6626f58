import HTTPServer
import Model

/// What a route does with resources, for callers whom `policy.access` limits.
enum RouteAccess: Sendable, Equatable {
  /// The handler decides.
  case free
  /// One resource, which the path names.
  case resource(AccessAction)
  /// A list, from which the others are left out.
  case list
  /// The resources that the body declares.
  case declared
  /// All resources of the kind, or of all kinds.
  case every(AccessAction)
  /// All resources of the kinds in the parameter `kinds`.
  case watched
  /// Any resource of the kind: what it is for is known later.
  case some(AccessAction)
  /// The resource in the parameter `install`, if there is one.
  case installed

  /// By method and pattern. `{kinds}` stands for a kind's plural, `{kind}` for its singular.
  ///
  /// A route that is not listed is refused to callers whom rules limit.
  private static let table: [String: RouteAccess] = [
    "GET /healthz": .free, "GET /readyz": .free, "GET /metrics": .free, "GET /.well-known/jwks.json": .free,
    "GET /v1/openapi.yaml": .free, "POST /v1/dev/token": .free, "GET /v1/version": .free, "GET /v1/kinds": .free,
    "GET /v1/caller": .free, "GET /v1/caller/rights": .free, "POST /v1/console/tickets": .free,
    "GET /v1/console/sessions": .free, "DELETE /v1/console/sessions/{id}": .free,
    "GET /v1/account": .free, "PUT /v1/account/password": .free, "POST /v1/account/tokens": .free,
    "POST /v1/account/totp-keys": .free, "PUT /v1/account/totp": .free, "POST /v1/account/totp-removal": .free,
    "GET /v1/quota": .free, "GET /v1/identities/daemon": .free, "GET /v1/identities/certificates/{name}": .free,
    "GET /v1/images": .free, "POST /v1/images": .free, "GET /v1/images/{name}": .free,
    "DELETE /v1/images/{name}": .free, "GET /v1/images/{name}/archive": .free,
    "GET /v1/images/{name}/configuration": .free, "GET /v1/images/{name}/history": .free,
    "POST /v1/images/{name}/tags": .free, "POST /v1/image-pushes": .free,
    "POST /v1/image-pulls": .free, "POST /v1/image-builds": .free, "GET /v1/runs": .free, "GET /v1/events": .free,
    "GET /v1/workloads": .free, "GET /v1/workloads/{name}": .free, "GET /v1/services": .free, "GET /v1/cluster": .free,
    "GET /v1/other-owners": .free, "GET /v1/connections": .free, "DELETE /v1/connections/{id}": .free,
    "POST /v1/compose/plans": .free, "GET /v1/compose/projects/{project}/services/{service}": .free,
    "POST /v1/compose/runs": .free, "GET /v1/compose/projects/{project}/sources/{source}": .free,
    "GET /v1/compose/projects/{project}/runs/{run}": .free, "DELETE /v1/compose/projects/{project}/runs/{run}": .free,
    "PUT /v1/compose/projects/{project}/git": .free, "DELETE /v1/compose/projects/{project}/git": .free,
    "PUT /v1/compose/projects/{project}/image-updates": .free, "POST /v1/compose/hooks/{owner}/{project}": .free,
    "DELETE /v1/compose/projects/{project}/image-updates": .free, "GET /v1/image-updates": .free,
    "GET /v1/trash": .free, "POST /v1/trash/{id}/restore": .free, "DELETE /v1/trash/{id}": .free,
    "GET /v1/live": .free, "POST /mcp": .free, "GET /mcp": .free, "DELETE /mcp": .free,
    "GET /v1/spending": .free, "GET /v1/identities/workload-keys": .free,
    "GET /v1/stats": .every(.get), "GET /v1/watch": .watched, "POST /v1/apply": .declared,

    "GET /v1/{kinds}": .list, "POST /v1/{kinds}": .declared, "GET /v1/{kinds}/{name}": .resource(.get),
    "PUT /v1/{kinds}/{name}": .resource(.apply), "DELETE /v1/{kinds}/{name}": .resource(.delete),

    "GET /v1/{kinds}/{name}/events": .resource(.get), "GET /v1/{kinds}/{name}/state": .resource(.get),
    "GET /v1/{kinds}/{name}/stats": .resource(.get), "GET /v1/{kinds}/{name}/relations": .resource(.get),
    "GET /v1/{kinds}/{name}/logs": .resource(.logs), "GET /v1/{kinds}/{name}/trace": .resource(.logs),
    "GET /v1/{kinds}/{name}/traces": .resource(.logs), "GET /v1/{kinds}/{name}/crashes": .resource(.logs),
    "GET /v1/{kinds}/{name}/audit": .resource(.logs), "GET /v1/{kinds}/{name}/screen": .resource(.logs),
    "GET /v1/{kinds}/{name}/frames": .resource(.logs),
    "GET /v1/{kinds}/{name}/exec": .resource(.exec), "POST /v1/{kinds}/{name}/exec": .resource(.exec),
    "GET /v1/{kinds}/{name}/console": .resource(.exec), "GET /v1/{kinds}/{name}/api": .resource(.exec),
    "GET /v1/{kinds}/{name}/files": .resource(.exec), "PUT /v1/{kinds}/{name}/files": .resource(.exec),
    "GET /v1/{kinds}/{name}/port-forward": .resource(.exec),
    "POST /v1/{kinds}/{name}/control": .resource(.control), "POST /v1/{kinds}/{name}/scale": .resource(.apply),
    "POST /v1/{kinds}/{name}/commands": .resource(.send), "POST /v1/{kinds}/{name}/inputs": .resource(.send),
    "POST /v1/{kinds}/{name}/buttons": .resource(.send),
    "POST /v1/{kinds}/{name}/variables": .resource(.send), "POST /v1/{kinds}/{name}/values": .resource(.send),
    "POST /v1/{kinds}/{name}/capabilities": .resource(.apply), "POST /v1/{kinds}/{name}/join": .resource(.apply),
    "GET /v1/{kinds}/{name}/initiatives": .resource(.get), "POST /v1/{kinds}/{name}/initiatives": .resource(.send),
    "GET /v1/{kinds}/{name}/initiatives/{id}": .resource(.get),
    "GET /v1/{kinds}/{name}/initiatives/{id}/receipt": .resource(.get),
    "POST /v1/{kinds}/{name}/initiatives/{id}/ballots": .resource(.send),
    "DELETE /v1/{kinds}/{name}/initiatives/{id}": .resource(.send),
    "GET /v1/{kinds}/{name}/tasks": .resource(.get), "GET /v1/{kinds}/{name}/discoveries": .resource(.get),
    "POST /v1/{kinds}/{name}/discoveries": .resource(.send),
    "GET /v1/{kinds}/{name}/agents": .resource(.get), "GET /v1/{kinds}/{name}/messages": .resource(.logs),
    "GET /v1/{kinds}/{name}/metrics": .resource(.get), "GET /v1/{kinds}/{name}/commands": .resource(.get),
    "GET /v1/{kinds}/{name}/devices": .resource(.get), "GET /v1/{kinds}/{name}/timeline": .resource(.logs),
    "GET /v1/{kinds}/{name}/placements": .resource(.get),
    "GET /v1/{kinds}/{name}/history": .resource(.get), "GET /v1/host/history": .free,
    "POST /v1/{kinds}/{name}/shell": .resource(.exec), "POST /v1/{kinds}/{name}/rewind": .resource(.control),

    "POST /v1/{kind}-tokens": .every(.apply), "GET /v1/{kind}-tokens": .every(.apply),
    "DELETE /v1/{kind}-tokens/{id}": .every(.apply), "GET /v1/{kind}-discoveries": .every(.get),
    "GET /v1/{kind}-connections": .every(.get), "GET /v1/{kind}-timeline": .every(.logs),
    "POST /v1/{kind}-rewinds": .every(.control), "GET /v1/{kind}-metrics": .every(.get),
    "GET /v1/{kind}-events": .every(.get),
    "GET /v1/{kind}-artifacts": .some(.apply), "POST /v1/{kind}-artifacts": .some(.apply),
    "POST /v1/{kind}-uploads": .some(.apply), "GET /v1/{kind}-uploads/{id}": .some(.apply),
    "PUT /v1/{kind}-uploads/{id}": .some(.apply), "DELETE /v1/{kind}-uploads/{id}": .some(.apply),
    "POST /v1/{kind}-uploads/{id}/commit": .installed,
  ]

  /// - Returns: `nil` for a route that is not listed; the kind if the pattern names one.
  static func of(_ route: Route, _ kinds: [KindDefinition]) -> (access: RouteAccess, kind: KindDefinition?)? {
    if let access = table["\(route.method.name) \(route.pattern)"] { return (access, nil) }
    var segments = route.pattern.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    guard segments.count > 2 else { return nil }
    let word = segments[2]
    // Other systems' APIs name resources in their own ways.
    let isForeign = segments[1] == "e2b" || word == "sessions" || word == "openai"
    if isForeign || kinds.contains(where: { $0.plural == word && $0.lendsPath }) {
      return (.free, nil)
    }
    for kind in kinds {
      if word == kind.plural {
        segments[2] = "{kinds}"
      } else if word.hasPrefix(kind.singular + "-") {
        segments[2] = "{kind}" + word.dropFirst(kind.singular.count)
      } else {
        continue
      }
      return table["\(route.method.name) \(segments.joined(separator: "/"))"].map { ($0, kind) }
    }
    return nil
  }
}
