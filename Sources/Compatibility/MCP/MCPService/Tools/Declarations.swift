import Async
import CommonSchema
import HTTPServer
import JSON
import Model
import Store
import Synchronization

/// The tools for resources of every kind.
extension API {
  static let pageSize = 100
  private static let eventsMax = 20
  private static let logBytesMax = 64 << 10
  private static let removalTime = Duration.seconds(120)

  func get(_ arguments: JSON) async throws -> JSON {
    if arguments["name"] != .none {
      guard arguments["selector"] == .none, arguments["cursor"] == .none else {
        throw APIError.invalid("arguments.name", "excludes selector and cursor, which are for lists")
      }
      let path = try await target(arguments, for: .events).resource
      let (resource, events) = (try await call(.get, path), V1.EventList(try await call(.get, path + "/events")).items)
      return ["resource": resource, "events": Array(events.suffix(API.eventsMax)).json]
    }
    guard arguments["kind"] != .none else { return try await listWorkloads(arguments) }
    let page = try await page(
      of: kind(arguments["kind"].text), selector: arguments["selector"]?.stringValue,
      from: arguments["cursor"]?.stringValue)
    let items = page.items.map { item in
      JSON.null.with([
        "name": item.metadata[.name], "phase": item.commonStatus[.phase], "message": item.commonStatus[.message],
        "labels": item.metadata[.labels], "createdAt": item.metadata[.createdAt],
      ])
    }
    return JSON.null.with(["items": .array(items), "nextCursor": page[.continue]])
  }

  func page(of kind: KindDefinition, selector: String? = nil, from token: String?) async throws -> V1.ResourceList {
    let query = [("limit", String(API.pageSize)), ("selector", selector), ("continue", token)]
    return .init(try await call(.get, kind.collection, query.compactMap { name, value in value.map { (name, $0) } }))
  }

  func delete(_ arguments: JSON) async throws -> JSON { ["gone": .bool(try await remove(target(arguments)))] }

  /// - Returns: whether the resource was seen to be gone.
  func remove(_ target: Target) async throws -> Bool {
    let deleted = V1.Resource(try await call(.delete, target.resource))
    progress.set("deleting \(target)")
    let filter = ChangeFilter(kind: deleted.kind, owner: deleted.metadata.owner, name: deleted.metadata.name)
    do {
      let replaced: Void? = try await withTimeout(API.removalTime) {
        try await store.wait(on: filter) {
          V1.Resource(try await call(.get, target.resource)).metadata.uid != deleted.metadata.uid
        }
      }
      return replaced != nil
    } catch let error as APIError { return error.code == .notFound }
  }

  func apply(_ arguments: JSON) async throws -> JSON {
    let isDryRun = arguments["dryRun"] == true
    let answer = try await send(
      .post, "/v1/apply", [("dryRun", String(isDryRun))], content: Array(arguments["yaml"].text.utf8),
      type: "application/yaml"
    ).json()
    let results = V1.ApplyResults(answer).results.map { result in
      result.json.with([
        "kind": result.resource[.kind], "name": result.resource.metadata[.name], "resource": .none,
        "action": isDryRun ? .none : result[.action],
      ])
    }
    return ["results": .array(results)]
  }

  func explain(_ arguments: JSON) throws(APIError) -> JSON {
    guard let name = arguments["kind"]?.stringValue else {
      guard arguments["field"] == .none else { throw .invalid("arguments.field", "needs kind") }
      return ["kinds": .array(kinds.kinds.map { ["kind": .string($0.kind), "summary": .string($0.summary)] })]
    }
    let (kind, path) = (try kind(name), arguments["field"].text.split(separator: "."))
    var schema = kind.schemaJSON
    for field in path.dropFirst(path.first == "spec" ? 1 : 0) {
      let inner = schema["items"] ?? schema
      let fields = ([inner] + inner["oneOf"].items).flatMap { $0["properties"]?.objectValue?.members ?? [] }
      guard let found = fields.first(where: { $0.name == field }) else {
        throw .invalid(
          "arguments.field", "has \"\(field.prefix(80))\"",
          accepted: fields.isEmpty ? "nothing below that field" : fields.map(\.name).joined(separator: ", "))
      }
      schema = found.value
    }
    return ["kind": .string(kind.kind), "summary": .string(kind.summary), "schema": schema]
  }

  func readLogs(_ arguments: JSON) async throws -> JSON {
    let target = try await target(arguments, for: .logs)
    return [
      "log": .string(
        try await log(of: target, lines: arguments["lines"].whole, isPrevious: arguments["previous"] == true))
    ]
  }

  func log(of target: Target, lines: Int64, isPrevious: Bool = false) async throws -> String {
    let log = Mutex(Excerpt(head: 0, tail: API.logBytesMax))
    let query = [("tail", String(lines)), ("timestamps", "true")] + (isPrevious ? [("previous", "true")] : [])
    try await send(.get, route(of: .logs, target), query, accept: "text/plain").read { piece in
      log.withLock { $0.append(piece) }
    }
    return log.withLock { $0.text }
  }
}
