import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// Teams, access rules and quotas that administrators set while the daemon runs.
extension Gateway {
  var teamRoutes: [Route] {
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
    let user = access.users.user(named: caller.account)
    let roles = caller.roles.union(user?.roles.filter { $0 == Rights.viewer } ?? [])
    let answer: JSON = [
      "name": .string(caller.account), "owner": .string(caller.user),
      "roles": .array(roles.sorted().map { .string($0) }), "access": .array(user?.access ?? []),
    ]
    return .json(answer.with(["team": user?.team.map { .string($0) }]))
  }

  @Sendable private func setTeam(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try requireAdministrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let (name, team) = (context.parameter("name"), try reader.optionalString("team"))
    try reader.refuseUnknown()
    if let user = access.users.user(named: name) { try check(team: team, user.roles) }
    return try await changed(name) { (list) throws(IdentityError) in try list.setTeam(team, of: name) }
  }

  /// What an administrator has declared may have any right to the machine, and so has whoever runs commands in it.
  func check(team: String?, _ roles: [String]) throws(APIError) {
    guard let team, access.accounts.isAdministrator(named: team), !roles.contains(Caller.administrator),
      !isViewer(roles)
    else { return }
    throw APIError(
      .failedPrecondition,
      "\(team) is an account that administers this host's daemon, so members of that team need the role "
        + "\(Caller.administrator) or \(Rights.viewer); or choose another team, and apply with --owner TEAM",
      field: "team")
  }

  @Sendable private func addRule(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try requireAdministrator(request, context)
    let (name, rule) = (context.parameter("name"), try checked(rule: try await request.document()))
    return try await changed(name) { (list) throws(IdentityError) in
      let rules = try list.user(name).access
      try list.setAccess(rules.contains(rule) ? rules : rules + [rule], of: name)
    }
  }

  @Sendable private func replaceRules(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try requireAdministrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    _ = try reader.required("access")
    let (name, rules) = (context.parameter("name"), try reader.array("access").map { try checked(rule: $0) })
    try reader.refuseUnknown()
    return try await changed(name) { (list) throws(IdentityError) in try list.setAccess(rules, of: name) }
  }

  /// - Returns: the rule with its kinds written as `Cell`.
  private func checked(rule: JSON) throws(APIError) -> JSON {
    var reader = try FieldReader(rule, path: "")
    var checked: JSONObject = [:]
    for field in ["actions", "kinds", "names", "owners"] where reader.optional(field) != nil {
      let words = try reader.stringArray(field).map { word throws(APIError) -> JSON in
        let found =
          field == "kinds" ? kinds[word]?.kind : field == "actions" ? AccessAction(rawValue: word)?.rawValue : word
        if let found { return .string(found) }
        let known = field == "kinds" ? kinds.kinds.map(\.plural) : AccessAction.allCases.map(\.rawValue)
        throw .invalid(field, "has \"\(word.prefix(80))\"", accepted: known.joined(separator: ", "))
      }
      checked[field] = .array(words)
    }
    try reader.refuseUnknown()
    return .object(checked)
  }

  private func changed(
    _ name: String, _ body: @escaping @Sendable (inout UserList) throws(IdentityError) -> Void
  ) async throws(APIError) -> HTTPResponse {
    let user = try await change(access.users) { (list) throws(IdentityError) in
      try body(&list)
      return try list.user(name)
    }
    return .json(user.json)
  }
}
