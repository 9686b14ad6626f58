import CommonSchema
import HTTP
import HTTPServer
import JSON
import Model

/// The verbs of the kinds that have no handler for them. A caller needs the right to read the workload; what else is
/// needed, the routes of its parts decide, as if they had been called directly.
struct PartRoutes: Sendable {
  let gateway: Gateway
  /// The routes of kinds with handlers, with their checks and without middleware.
  let inner: Router

  var all: [Route] {
    [
      Route(.get, "/v1/{kinds}/{name}/logs") { try await pass(.logs, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/exec") { try await pass(.exec, $0, $1) },
      Route(.post, "/v1/{kinds}/{name}/exec") { try await pass(.exec, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/files") { try await pass(.copy, $0, $1) },
      Route(.put, "/v1/{kinds}/{name}/files") { try await pass(.copy, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/port-forward") { try await pass(.ports, $0, $1) },
      Route(.post, "/v1/{kinds}/{name}/control", control),
      Route(.post, "/v1/{kinds}/{name}/scale") { try await pass(.scale, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/usage", usage),
    ]
  }

  private func pass(_ verb: Verb, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (resource, parts) = try await find(verb, request, context)
    switch parts {
    case .one(let part): return try await send(request, verb, to: part, context)
    case .all(let first):
      let log = MergedLog(request: request, store: gateway.store, whole: resource) {
        try await find(verb, request, context).parts.resources
      } open: { part, request in
        try await send(request, verb, to: part, context)
      }
      return try await log.response(beginningWith: first)
    }
  }

  @Sendable private func control(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let document = try await request.document()
    // Further actions, such as reload, go to the same parts.
    let verb = [Verb.start, .stop].first { $0.rawValue == document["action"].text } ?? .restart
    let (resource, parts) = try await find(verb, request, context)
    for part in parts.resources {
      try gateway.authorize(verb.action, kind: part.kind, name: part.metadata.name, by: context.caller())
    }
    var head = request.head
    head.headers.set("content-type", "application/json")
    head.headers.set("content-length", String(document.bytes().count))
    for part in parts.resources {
      let copy = HTTPRequest(head: head, body: HTTPRequestBody(content: document.bytes()))
      let response = try await send(copy, verb, to: part, context)
      guard response.status.isSuccess else { return response }
    }
    return .resource(resource)
  }

  @Sendable private func usage(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["container"])
    try request.requireAccept("application/json")
    let (resource, parts) = try await find(.usage, request, context)
    let keys = Set(parts.resources.map(\.key))
    let samples = await gateway.controller.usage(owner: resource.metadata.owner).filter { keys.contains($0.key) }
    return .json(
      V1.WorkloadUsage(
        cpuMillicores: samples.reduce(0) { $0 + ($1.cpuMillicores ?? 0) },
        memoryBytes: samples.reduce(0) { $0 + Int64(clamping: $1.usage.memoryBytes) },
        parts: Int64(keys.count), measured: Int64(samples.count)
      ).json)
  }

  private func find(_ verb: Verb, _ request: HTTPRequest, _ context: HTTPContext) async throws -> (
    resource: Resource, parts: Workload.Parts
  ) {
    let kind = try gateway.kind(context)
    let workload = try gateway.workload(kind, for: verb)
    let key = try gateway.key(kind: kind.kind, context)
    try gateway.authorize(.get, kind: key.kind, name: key.name, by: context.caller())
    let resource = try await gateway.find(key)
    let container = request.query("container").first
    guard container == nil || workload.hasContainers, let parts = try await workload.parts(resource, verb, container)
    else { throw APIError.invalid("container", "is not a container of \(kind.singular) \(key.name)") }
    return (resource, parts)
  }

  private func send(_ request: HTTPRequest, _ verb: Verb, to part: Resource, _ context: HTTPContext) async throws
    -> HTTPResponse
  {
    var request = request.without(["container"])
    request.head.path = try gateway.route(of: verb, part)
    return try await inner.respond(to: request, within: context)
  }
}

extension HTTPRequest {
  func without(_ parameters: Set<String>) -> HTTPRequest {
    var request = self
    let kept = head.query?.split(separator: "&").filter { pair in
      !parameters.contains(PercentCoding.decode(pair.prefix { $0 != "=" }) ?? "")
    }
    request.head.query = kept?.joined(separator: "&").nonEmpty
    return request
  }
}
