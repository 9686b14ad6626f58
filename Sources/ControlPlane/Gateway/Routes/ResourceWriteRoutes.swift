import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Routes that create, replace and delete one resource of any kind. Every key has the owner for whom the caller acts,
/// so nobody can change the resources of others.
struct ResourceWriteRoutes: Sendable {
  let store: ResourceStore
  let kinds: KindRegistry
  let admission: ResourceAdmission
  let writer: ResourceWriter
  let deleter: ResourceDeleter
  let approvals: ApprovalGate
  let relationReader: RelationReader

  var all: [Route] {
    [
      Route(.post, "/v1/{kinds}", create),
      Route(.put, "/v1/{kinds}/{name}", put),
      Route(.delete, "/v1/{kinds}/{name}", delete),
    ]
  }

  @Sendable private func create(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let kind = try kinds.kind(in: context)
    try request.checkQuery(["dryRun"])
    try request.requireAccept("application/json")
    let isDryRun = try request.queryFlag("dryRun")
    let caller = try context.caller()
    let resource = try await request.withDocument { document in
      let resource = try parse(document, as: kind, by: caller)
      if try await store.find(resource.key) != nil { throw StoreError.alreadyExists(resource.key) }
      return try await admit(resource, from: document, kind, previous: nil, by: caller)
    }
    if isDryRun { return .resource(resource) }
    let outcomes = try await writer.commit([.create(resource)], by: caller)
    return .resource(outcomes[0].resource ?? resource, status: .created)
  }

  @Sendable private func put(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let kind = try kinds.kind(in: context)
    let key = try kinds.key(kind: kind.kind, in: context)
    try request.checkQuery(["dryRun"])
    try request.requireAccept("application/json")
    let isDryRun = try request.queryFlag("dryRun")
    let expected = try request.expectedRevision()
    let caller = try context.caller()
    let (resource, mustBeNew) = try await request.withDocument { document in
      let resource = try parse(document, as: kind, by: caller)
      guard resource.metadata.name == key.name else {
        throw APIError.invalid("metadata.name", "is \"\(resource.metadata.name.prefix(80))\"", accepted: key.name)
      }
      let previous = try await store.find(key)
      if expected != nil, previous == nil { throw StoreError.notFound(key) }
      let mustBeNew = try request.requireNoMatch(previous)
      return (try await admit(resource, from: document, kind, previous: previous, by: caller), mustBeNew)
    }
    if isDryRun { return .resource(resource) }
    let write = mustBeNew ? Write.create(resource) : .apply(resource, expected: expected == 0 ? nil : expected)
    do {
      let outcomes = try await writer.commit([write], by: caller)
      try await approvals.supersedeChanges(after: outcomes, by: caller)
      return .resource(outcomes[0].resource ?? resource, status: outcomes[0].action == .created ? .created : .ok)
    } catch {
      if mustBeNew, error as? StoreError == .alreadyExists(key) { throw HTTPFailure.exists(key) }
      throw error
    }
  }

  @Sendable private func delete(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try kinds.key(in: context)
    try request.checkQuery(["purge"])
    try request.requireAccept("application/json")
    let purges = try request.queryFlag("purge")
    let expected = try request.expectedRevision()
    // The revision is checked before anything inside the resource is deleted.
    let stored = try await store.get(key)
    if let expected, expected != 0, expected != stored.metadata.revision {
      throw StoreError.conflict(key, expected: expected, current: stored.metadata.revision)
    }
    let caller = try context.caller()
    do {
      let outcome = try await deleter.delete(key, expected: expected, purges: purges, by: caller)
      var deleted = outcome.resource ?? stored
      if let users = try await relationReader.remainingUsers(ofDeleted: key, for: caller) {
        deleted.status = deleted.status.with(["stillUsedBy": .string(users)])
      }
      return .resource(deleted, status: outcome.action == .removed ? .ok : .accepted)
    } catch StoreError.notFound(let missing) where missing == key && !purges && approvals.hasApprovals(key.owner) {
      // The approver has just carried out the same deletion.
      return .resource(stored, status: .ok)
    }
  }

  /// Runs all checks of the resource that was parsed from `document`. Errors name the fields as the document does.
  private func admit(
    _ resource: Resource, from document: JSON, _ kind: KindDefinition, previous: Resource?, by caller: Caller
  ) async throws -> Resource {
    do {
      return try await admission.admit(resource, kind, previous: previous, by: caller)
    } catch let error as APIError {
      throw error.namingFields(asIn: document, of: kind)
    }
  }

  /// Converts a document to a resource, and refuses one of another kind than the path names.
  private func parse(_ document: JSON, as kind: KindDefinition, by caller: Caller) throws(APIError) -> Resource {
    let resource = try admission.parse(document, by: caller)
    guard resource.kind == kind.kind else {
      throw .invalid("kind", "is \"\(resource.kind.prefix(80))\"", accepted: kind.kind)
    }
    return resource
  }
}
