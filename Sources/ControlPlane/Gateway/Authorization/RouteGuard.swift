import CommonSchema
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Enforces ``Rights`` for every route, before its handler.
extension Gateway {
  /// The route with a check of callers whom rules limit. What it needs is known from its method and pattern, so that a
  /// route without an entry in ``RouteAccess`` is refused to them.
  func limited(_ route: Route) -> Route {
    var route = route
    let name = "\(route.method.name) \(route.pattern)"
    let found = RouteAccess.of(route, kinds.kinds)
    route.handler = route.handler.wrapped { [self] request, context, next in
      guard let caller = context[CallerKey.self], !caller.isAdministrator,
        rights(of: caller).limits(owner: caller.user)
      else { return try await next(request, context) }
      guard let (access, kind) = found else {
        throw APIError(
          .forbidden,
          "\(name) is not available to users whose access is limited by policy.access in the daemon's "
            + "configuration, by rules of their own or by the role \(Rights.viewer)")
      }
      return try await answer(request, context, next, access, kind ?? kinds[plural: context.parameter("kinds")], caller)
    }
    return route
  }

  private func answer(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler, _ access: RouteAccess, _ kind: KindDefinition?,
    _ caller: Caller
  ) async throws -> HTTPResponse {
    switch access {
    case .free: break
    case .resource(let action):
      // Without a kind the handler answers that there is none.
      if let kind { try authorize(action, kind: kind.kind, name: context.parameter("name"), by: caller) }
    case .every(let action): try authorize(action, kind: kind?.kind, .every, by: caller)
    case .some(let action): try authorize(action, kind: kind?.kind, .some, by: caller)
    case .watched:
      let plurals = request.query("kinds").first?.split(separator: ",").map(String.init) ?? []
      if plurals.isEmpty { try authorize(.get, kind: nil, .every, by: caller) }
      for case let kind? in plurals.map({ kinds[plural: $0] }) {
        try authorize(.get, kind: kind.kind, .every, by: caller)
      }
    case .installed:
      // Without a name the app is called as its manifest says, which is known only later.
      let name = request.query("install").first
      let scope: AccessPolicy.Scope = name.map { $0.isEmpty ? .every : .one($0) } ?? .some
      try authorize(.apply, kind: kind?.kind, scope, by: caller)
    case .declared: return try await next(try await authorizeDeclared(request, by: caller), context)
    case .list: if let kind { return try await list(kind, request, by: caller) }
    }
    return try await next(request, context)
  }

  /// - Returns: the request with its content, which can be read only once.
  private func authorizeDeclared(_ request: HTTPRequest, by caller: Caller) async throws -> HTTPRequest {
    let content = try await request.body.collect(upTo: request.documentBytesMax)
    let copy = HTTPRequest(head: request.head, body: HTTPRequestBody(content: content))
    try await copy.withDocuments { [self] documents in
      for document in documents.flatMap({ $0.arrayValue ?? [$0] }) {
        // The handler refuses the whole request because of a document that is not a resource, with its place.
        guard let resource = try? Resource(json: document), (try? kinds.require(resource.kind)) != nil else { continue }
        try authorize(.apply, kind: resource.kind, name: resource.metadata.name, by: caller)
      }
    }
    return copy
  }

  /// A page of the list without the resources that the caller may not read.
  private func list(_ kind: KindDefinition, _ request: HTTPRequest, by caller: Caller) async throws -> HTTPResponse {
    try request.checkQuery(["selector", "limit", "continue"])
    try request.requireAccept("application/json")
    let selector = try request.query("selector").first.map { text throws(APIError) in try LabelSelector(text) }
    let limit = try request.queryInteger("limit", 1...Gateway.pageSizeMax) ?? 500
    var found = try await store.list(
      kind: kind.kind, owner: caller.user, selector: selector, limit: Int(limit),
      continue: request.query("continue").first)
    // The token for the next page names the last resource of this one, so that must be one that the caller may read.
    while let next = found.continue,
      found.items.last.map({ allows(.get, kind: kind.kind, name: $0.metadata.name, by: caller) }) != true
    {
      let more = try await store.list(kind: kind.kind, owner: caller.user, selector: selector, limit: 1, continue: next)
      if !more.items.isEmpty { found.items = found.items.dropLast() + more.items }
      found.continue = more.continue
    }
    let page = found
    return try .json(
      text: try await Share.work(on: page.byteCount) { [self] in
        let rights = rights(of: caller)
        let visible = page.items.filter {
          rights.allows(.get, kind: kind.kind, .one($0.metadata.name), owner: caller.user)
        }
        let items = await controller.withLiveStatus(visible).map { V1.Resource(shown($0).json) }
        return V1.ResourceList(items: items, revision: page.revision, continue: page.continue).json.bytes()
      })
  }
}

extension KindRegistry {
  fileprivate subscript(plural plural: String) -> KindDefinition? { kinds.first { $0.plural == plural } }
}
