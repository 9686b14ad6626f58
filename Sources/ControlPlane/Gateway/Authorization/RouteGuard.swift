import HTTP
import HTTPServer
import JSON
import Model
import Synchronization

/// Puts the checks of access rules and approvals in front of the handler of a route.
///
/// What a route needs follows from its method and pattern, by the table in ``RouteAccess``.
final class RouteGuard: Sendable {
  private typealias Entry = (access: RouteAccess, kind: KindDefinition?)

  private let kinds: KindRegistry
  private let authorizer: Authorizer
  private let specAuthorizer: SpecAuthorizer
  private let approvals: ApprovalGate
  private let lister: ResourceLister
  /// The entries of ``RouteAccess`` that were looked up so far, by method and pattern; `nil` for an unlisted route.
  /// They are kept because a daemon builds several routers from the same routes, and a lookup is slow.
  private let knownEntries = Mutex<[String: Entry?]>([:])

  init(
    kinds: KindRegistry, authorizer: Authorizer, specAuthorizer: SpecAuthorizer, approvals: ApprovalGate,
    lister: ResourceLister
  ) {
    self.kinds = kinds
    self.authorizer = authorizer
    self.specAuthorizer = specAuthorizer
    self.approvals = approvals
    self.lister = lister
  }

  /// Returns the route with all checks. Access rules are checked first, then approvals.
  func protecting(_ route: Route) -> Route { enforcingRules(enforcingApproval(route)) }

  /// Returns the route with a check of callers whom rules limit. They are refused if ``RouteAccess`` does not list it.
  func enforcingRules(_ route: Route) -> Route {
    var route = route
    let name = "\(route.method.name) \(route.pattern)"
    let entry = accessEntry(of: route)
    route.handler = route.handler.wrapped { [self] request, context, next in
      guard let caller = context[CallerKey.self], isLimited(caller) else { return try await next(request, context) }
      guard let entry else {
        throw APIError(
          .forbidden,
          "\(name) is not available to users whose access is limited by policy.access in the daemon's "
            + "configuration, by rules of their own or by the role \(Rights.viewer)")
      }
      let kind = entry.kind ?? kinds[plural: context.parameter("kinds")]
      return try await respond(to: request, context, with: next, needing: entry.access, to: kind, by: caller)
    }
    return route
  }

  /// Returns the route with the approval check, if it runs commands in a workload or controls one.
  private func enforcingApproval(_ route: Route) -> Route {
    guard case (.resource(let action), let kind?)? = accessEntry(of: route),
      action == .exec || action == .control || route.traits.contains(.controlsWorkload)
    else { return route }
    var route = route
    route.handler = route.handler.wrapped { [self] request, context, next in
      let key = try kinds.key(kind: kind.kind, in: context)
      let caller = try context.caller()
      if action == .exec { try await specAuthorizer.requireFormerRights(toEnter: key, by: caller) }
      try await approvals.requireApproval(toAccess: key, by: caller)
      return try await next(request, context)
    }
    return route
  }

  /// Returns what the route needs, or `nil` if ``RouteAccess`` does not list it.
  private func accessEntry(of route: Route) -> Entry? {
    let name = "\(route.method.name) \(route.pattern)"
    return knownEntries.withLock { entries in
      if let known = entries[name] { return known }
      let found = RouteAccess.of(route, kinds.kinds)
      entries.updateValue(found, forKey: name)
      return found
    }
  }

  /// Whether access rules restrict what the caller may do with the resources of the owner for whom they act.
  private func isLimited(_ caller: Caller) -> Bool {
    !caller.isAdministrator && authorizer.rights(of: caller).limits(owner: caller.user)
  }

  /// Authorizes the request of a limited caller and passes it on. A list is answered here instead, without the
  /// resources that the caller may not read.
  private func respond(
    to request: HTTPRequest, _ context: HTTPContext, with next: HTTPHandler, needing access: RouteAccess,
    to kind: KindDefinition?, by caller: Caller
  ) async throws -> HTTPResponse {
    switch access {
    case .free: break
    case .resource(let action):
      // If the kind is unknown, the handler says so.
      if let kind { try authorizer.authorize(action, kind: kind.kind, name: context.parameter("name"), by: caller) }
    case .every(let action): try authorizer.authorize(action, kind: kind?.kind, .every, by: caller)
    case .some(let action): try authorizer.authorize(action, kind: kind?.kind, .some, by: caller)
    case .watched: try authorizeWatch(request, by: caller)
    case .installed: try authorizer.authorize(.apply, kind: kind?.kind, installScope(of: request), by: caller)
    case .declared: return try await next(try await authorizeDocuments(in: request, by: caller), context)
    case .list: if let kind { return try await lister.readablePage(of: kind, .init(request), for: caller) }
    }
    return try await next(request, context)
  }

  /// Refuses a watch unless the caller may read every resource of the kinds that it asks for.
  private func authorizeWatch(_ request: HTTPRequest, by caller: Caller) throws(APIError) {
    let plurals = request.query("kinds").first?.split(separator: ",").map(String.init) ?? []
    if plurals.isEmpty { try authorizer.authorize(.get, kind: nil, .every, by: caller) }
    for plural in plurals {
      guard let kind = kinds[plural: plural] else { continue }
      try authorizer.authorize(.get, kind: kind.kind, .every, by: caller)
    }
  }

  /// Returns the resources that the parameter `install` can stand for.
  private func installScope(of request: HTTPRequest) -> AccessPolicy.Scope {
    guard let name = request.query("install").first else { return .some }
    // An empty name means the one in the app's manifest, which is known only later.
    return name.isEmpty ? .every : .one(name)
  }

  /// Authorizes applying each resource in the body.
  ///
  /// - Returns: a copy of the request, since a body can be read only once.
  private func authorizeDocuments(in request: HTTPRequest, by caller: Caller) async throws -> HTTPRequest {
    let content = try await request.body.collect(upTo: request.documentBytesMax)
    let copy = HTTPRequest(head: request.head, body: HTTPRequestBody(content: content))
    try await copy.withDocuments { [self] documents in
      for document in documents.flatMap({ $0.arrayValue ?? [$0] }) {
        // If a document is not a resource, the handler refuses the whole request and names that document.
        guard let resource = try? Resource(json: document), (try? kinds.require(resource.kind)) != nil else { continue }
        try authorizer.authorize(.apply, kind: resource.kind, name: resource.metadata.name, by: caller)
      }
    }
    return copy
  }
}
