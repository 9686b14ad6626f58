import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// Routes for the teams and access rules that administrators set while the daemon runs.
struct TeamRoutes: Sendable {
  let users: UserIssuer
  let kinds: KindRegistry
  let validator: UserValidator

  var all: [Route] {
    [
      Route(.get, "/v1/caller", describeCaller),
      Route(.put, "/v1/users/{name}/team", setTeam),
      Route(.post, "/v1/users/{name}/access", addRule),
      Route(.put, "/v1/users/{name}/access", replaceRules),
    ]
  }

  @Sendable private func describeCaller(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    let user = users.user(named: caller.account)
    let roles = caller.roles.union(user?.roles.filter { $0 == Rights.viewer } ?? [])
    let answer: JSON = [
      "name": .string(caller.account), "owner": .string(caller.user),
      "roles": .array(roles.sorted().map { .string($0) }), "access": .array(user?.access ?? []),
    ]
    return .json(answer.with(["team": user?.team.map { .string($0) }]))
  }

  @Sendable private func setTeam(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    var reader = try FieldReader(try await request.document(), path: "")
    let name = context.parameter("name")
    let team = try reader.optionalString("team")
    try reader.refuseUnknown()
    if let user = users.user(named: name) { try validator.validate(team: team, roles: user.roles) }
    return try await updateUser(name) { (list) throws(IdentityError) in try list.setTeam(team, of: name) }
  }

  @Sendable private func addRule(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    let name = context.parameter("name")
    let rule = try parseRule(try await request.document())
    return try await updateUser(name) { (list) throws(IdentityError) in
      let rules = try list.user(name).access
      try list.setAccess(rules.contains(rule) ? rules : rules + [rule], of: name)
    }
  }

  @Sendable private func replaceRules(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    var reader = try FieldReader(try await request.document(), path: "")
    _ = try reader.required("access")
    let name = context.parameter("name")
    let rules = try reader.array("access").map { try parseRule($0) }
    try reader.refuseUnknown()
    return try await updateUser(name) { (list) throws(IdentityError) in try list.setAccess(rules, of: name) }
  }

  /// Validates an access rule, and returns it with its kinds written as in `Cell`.
  private func parseRule(_ rule: JSON) throws(APIError) -> JSON {
    var reader = try FieldReader(rule, path: "")
    var parsed: JSONObject = [:]
    for field in ["actions", "kinds", "names", "owners"] where reader.optional(field) != nil {
      let items = try reader.stringArray(field).map { item throws(APIError) in
        JSON.string(try canonical(item, in: field))
      }
      parsed[field] = .array(items)
    }
    try reader.refuseUnknown()
    return .object(parsed)
  }

  /// Returns an item of a rule as it is stored, and refuses an unknown kind or action.
  private func canonical(_ item: String, in field: String) throws(APIError) -> String {
    let accepted: [String]
    switch field {
    case "kinds":
      if let kind = kinds[item] { return kind.kind }
      accepted = kinds.kinds.map(\.plural)
    case "actions":
      if let action = AccessAction(rawValue: item) { return action.rawValue }
      accepted = AccessAction.allCases.map(\.rawValue)
    default: return item
    }
    throw .invalid(field, "has \"\(item.prefix(80))\"", accepted: accepted.joined(separator: ", "))
  }

  /// Changes the list of users, and responds with one of them.
  private func updateUser(
    _ name: String, _ body: @escaping @Sendable (inout UserList) throws(IdentityError) -> Void
  ) async throws(APIError) -> HTTPResponse {
    let user = try await users.update { (list) throws(IdentityError) in
      try body(&list)
      return try list.user(name)
    }
    return .json(user.json)
  }
}
