import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Routes that read resources of any kind. Every key has the owner for whom the caller acts, so nobody can read the
/// resources of others.
struct ResourceReadRoutes: Sendable {
  let store: ResourceStore
  let kinds: KindRegistry
  let controller: Controller
  let lister: ResourceLister
  let relationReader: RelationReader
  let approvals: ApprovalGate

  var all: [Route] {
    [
      Route(.get, "/v1/{kinds}", list),
      Route(.get, "/v1/{kinds}/{name}", get),
      Route(.get, "/v1/{kinds}/{name}/events", listEvents),
      Route(.get, "/v1/{kinds}/{name}/relations", relations),
    ]
  }

  /// Responds with the recent events of a resource.
  func events(of key: ResourceKey, _ request: HTTPRequest) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    _ = try await store.get(key)
    let events = await controller.events(of: key).map { record -> JSON in
      [
        "time": .string(record.at.description), "warning": .bool(record.isWarning), "reason": .string(record.reason),
        "message": .string(record.message),
      ]
    }
    return .json(["items": .array(events)])
  }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let kind = try kinds.kind(in: context)
    let query = try ResourceLister.Query(request)
    return try await lister.page(of: kind, query, for: context.caller())
  }

  @Sendable private func get(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try kinds.key(in: context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let stored = try await store.get(key)
    var resource = kinds.withImpliedStatus(await controller.withLiveStatus([stored])[0])
    if let notice = try await protectionNotice(for: stored) {
      resource.status = resource.status.with(["notice": .string(notice)])
    }
    return .resource(resource)
  }

  /// Returns a notice for a secret or config that is guarded although it names no approver.
  private func protectionNotice(for resource: Resource) async throws -> String? {
    guard kinds.isValue(resource.kind), resource.metadata.approval == nil,
      approvals.hasApprovals(resource.metadata.owner),
      let required = try await approvals.approval(toChangeValue: resource.key)
    else { return nil }
    let cause = required.reason == nil ? "policy.approvals says so" : "protected work uses it"
    return "\(required.approval) protects it, since \(cause)"
  }

  @Sendable private func listEvents(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try await events(of: kinds.key(in: context), request)
  }

  @Sendable private func relations(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try kinds.key(in: context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    return .json(try await relationReader.relations(of: key, for: context.caller()).json)
  }
}
