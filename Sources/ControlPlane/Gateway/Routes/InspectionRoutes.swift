import HTTP
import HTTPServer
import JSON
import Model

/// Routes that show what the caller may do, what was done, and how the daemon is configured.
struct InspectionRoutes: Sendable {
  let kinds: KindRegistry
  let authorizer: Authorizer
  let audit: AuditLog
  /// The daemon's configuration.
  let settings: JSON

  var all: [Route] {
    [
      Route(.get, "/v1/caller/rights", listRights),
      Route(.get, "/v1/audit", searchAudit),
      Route(.get, "/v1/settings") { request, context in
        try request.checkAdministrative(context)
        return .json(Self.withoutSecrets(settings))
      },
    ]
  }

  @Sendable private func listRights(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["name"])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    let scope: AccessPolicy.Scope = try request.queryText("name", bytesMax: 2048).map { .one($0) } ?? .some
    let rights = authorizer.rights(of: caller)
    var answer: JSONObject = [:]
    for kind in kinds.kinds.map(\.kind) {
      let allowed = AccessAction.allCases.filter {
        caller.isAdministrator || rights.allows($0, kind: kind, scope, owner: caller.user)
      }
      answer[kind] = .array(allowed.map { .string($0.rawValue) })
    }
    return .json(.object(answer))
  }

  @Sendable private func searchAudit(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["limit", "before", "user", "contains", "strangers"])
    try request.requireAccept("application/json")
    try context.caller().requireAdministrator()
    let before = try request.query("before").first.map { text throws(APIError) in
      guard let position = AuditSearch.Position(text) else {
        throw .invalid("before", "is \"\(text.prefix(80))\"", accepted: "continue of the previous page")
      }
      return position
    }
    let search = AuditSearch(
      limit: Int(try request.queryInteger("limit", 1...ResourceLister.pageSizeMax) ?? 100), before: before,
      user: try request.queryText("user", bytesMax: 512),
      contains: try request.queryText("contains", bytesMax: 256) ?? "")
    let ofStrangers = try request.queryFlag("strangers")
    return try .json(
      text: try await Share.work(on: search.bytesMax) { [audit] in
        let (items, next) = try audit.page(search, ofStrangers: ofStrangers)
        return (["items": .array(items)] as JSON).with(["continue": next.map { .string($0.description) }]).bytes()
      })
  }

  /// Settings name files and secrets instead of holding passwords, but a URL can have one before its host or as a query.
  private static func withoutSecrets(_ value: JSON) -> JSON {
    switch value {
    case .object(let object):
      return .object(JSONObject(uniqueMembers: object.members.map { .init($0.name, withoutSecrets($0.value)) }))
    case .array(let items): return .array(items.map(withoutSecrets))
    case .string(let text):
      guard let scheme = text.firstRange(of: "://") else { return value }
      var rest = text[scheme.upperBound...]
      if let end = rest.lastIndex(of: "@") { rest = "…" + rest[end...] }
      if let query = rest.firstIndex(of: "?") { rest = rest[...query] + "…" }
      return .string(String(text[..<scheme.upperBound] + rest))
    default: return value
    }
  }
}

extension HTTPRequest {
  /// An empty parameter counts as none.
  fileprivate func queryText(_ name: String, bytesMax: Int) throws(APIError) -> String? {
    guard let text = query(name).first, !text.isEmpty else { return nil }
    guard text.utf8.count <= bytesMax else { throw .invalid(name, "is too long", accepted: "up to \(bytesMax) bytes") }
    return text
  }
}
