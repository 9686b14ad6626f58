import CommonSchema
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Answers the verbs for which a kind has no handler, by forwarding them to the parts of the workload.
///
/// The caller must be allowed to read the workload. The routes of the parts make all further checks, as if they had
/// been called directly.
struct PartRoutes: Sendable {
  let store: ResourceStore
  let kinds: KindRegistry
  let controller: Controller
  let authorizer: Authorizer
  let catalog: WorkloadCatalog
  /// The routes of the kinds that have handlers, with their checks but without middleware.
  let partRouter: Router

  var all: [Route] {
    [
      Route(.get, "/v1/{kinds}/{name}/logs") { try await forward(.logs, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/exec") { try await forward(.exec, $0, $1) },
      Route(.post, "/v1/{kinds}/{name}/exec") { try await forward(.exec, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/files") { try await forward(.copy, $0, $1) },
      Route(.put, "/v1/{kinds}/{name}/files") { try await forward(.copy, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/port-forward") { try await forward(.ports, $0, $1) },
      Route(.post, "/v1/{kinds}/{name}/control", control),
      Route(.post, "/v1/{kinds}/{name}/scale") { try await forward(.scale, $0, $1) },
      Route(.get, "/v1/{kinds}/{name}/usage", usage),
    ]
  }

  /// Forwards a request to the only part, or merges the logs of several parts.
  private func forward(_ verb: Verb, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (resource, parts) = try await findParts(verb, request, context)
    switch parts {
    case .one(let part): return try await send(request, verb, to: part, context)
    case .all(let initialParts):
      let log = MergedLog(request: request, store: store, workload: resource) {
        try await findParts(verb, request, context).parts.resources
      } openLog: { part, request in
        try await send(request, verb, to: part, context)
      }
      return try await log.response(beginningWith: initialParts)
    }
  }

  /// Sends an action to each part in turn, once the caller is authorized for all. It stops at the first failure.
  @Sendable private func control(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let document = try await request.document()
    // Further actions, such as reload, go to the same parts as a restart.
    let verb = [Verb.start, .stop].first { $0.rawValue == document["action"].text } ?? .restart
    let (resource, parts) = try await findParts(verb, request, context)
    for part in parts.resources {
      try authorizer.authorize(verb.action, kind: part.kind, name: part.metadata.name, by: context.caller())
    }
    let content = document.bytes()
    var head = request.head
    head.headers.set("content-type", "application/json")
    head.headers.set("content-length", String(content.count))
    for part in parts.resources {
      let copy = HTTPRequest(head: head, body: HTTPRequestBody(content: content))
      let response = try await send(copy, verb, to: part, context)
      guard response.status.isSuccess else { return response }
    }
    return .resource(resource)
  }

  /// Responds with the sum of the CPU and memory usage of the parts.
  @Sendable private func usage(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["container"])
    try request.requireAccept("application/json")
    let (resource, parts) = try await findParts(.usage, request, context)
    let keys = Set(parts.resources.map(\.key))
    let samples = await controller.usage(owner: resource.metadata.owner).filter { keys.contains($0.key) }
    return .json(
      V1.WorkloadUsage(
        cpuMillicores: samples.reduce(0) { $0 + ($1.cpuMillicores ?? 0) },
        memoryBytes: samples.reduce(0) { $0 + Int64(clamping: $1.usage.memoryBytes) },
        parts: Int64(keys.count), measured: Int64(samples.count)
      ).json)
  }

  /// Returns the workload that the path names, and its parts for a verb.
  private func findParts(_ verb: Verb, _ request: HTTPRequest, _ context: HTTPContext) async throws -> (
    resource: Resource, parts: Workload.Parts
  ) {
    let kind = try kinds.kind(in: context)
    let workload = try catalog.require(verb, of: kind)
    let key = try kinds.key(kind: kind.kind, in: context)
    try authorizer.authorize(.get, kind: key.kind, name: key.name, by: context.caller())
    let resource = try await store.get(key)
    let container = request.query("container").first
    guard container == nil || workload.hasContainers, let parts = try await workload.parts(resource, verb, container)
    else { throw APIError.invalid("container", "is not a container of \(kind.singular) \(key.name)") }
    return (resource, parts)
  }

  /// Sends a request to a part's own route for the verb.
  private func send(_ request: HTTPRequest, _ verb: Verb, to part: Resource, _ context: HTTPContext) async throws
    -> HTTPResponse
  {
    var request = request.without(["container"])
    request.head.path = try catalog.path(of: verb, for: part)
    return try await partRouter.respond(to: request, within: context)
  }
}

extension HTTPRequest {
  /// Returns the request without these query parameters.
  func without(_ parameters: Set<String>) -> HTTPRequest {
    var request = self
    let kept = head.query?.split(separator: "&").filter { pair in
      !parameters.contains(PercentCoding.decode(pair.prefix { $0 != "=" }) ?? "")
    }
    request.head.query = kept?.joined(separator: "&").nonEmpty
    return request
  }
}
