import Arguments
import CommonSchema
import JSON
import Model

/// The subcommands of `aether user` for teams, rights and quotas.
extension UserCommands {
  private static let ruleFields = ["actions", "kinds", "names", "owners"]

  static let team = Command(
    "team", "Set a user's team, whose resources the user shares",
    discussion: "A team is an owner of resources. You do not need to create it, and it can be another user.",
    options: [.json], operands: [name, Operand("TEAM", "team name, or none")]
  ) { arguments in
    let team = arguments.operand("TEAM").flatMap { $0 == "none" ? nil : $0 }
    let user = try await APIClient(arguments).call(
      "PUT", path(arguments) + "/team", body: JSON.object([:]).with(["team": team.map { .string($0) }]))
    try Output.write(user, arguments, or: description(V1.User(user)))
    return 0
  }

  static let allow = Command(
    "allow", "Add an access rule to a user",
    discussion: """
      A user without rules has full access to the team's resources. A user with rules can do only what at
      least one of them allows.
      examples:
        aether user allow ci --actions get,apply --kinds processes --names 'shop/*'
        aether user allow ci --reset
      """,
    options: [
      .value("actions", nil, "LIST", AccessAction.allCases.map(\.rawValue).joined(separator: ", "), isRepeatable: true),
      .value("kinds", nil, "LIST", "Resource kinds, such as cells,processes", isRepeatable: true),
      .value("names", nil, "LIST", "Resource names; * matches any text", isRepeatable: true),
      .value(
        "owners", nil, "LIST", "Grant access to these owners' resources; such a rule restricts nothing",
        isRepeatable: true),
      .flag("reset", nil, "Remove the user's existing rules"), .json,
    ], operands: [name]
  ) { arguments in
    var rule: JSONObject = [:]
    for field in ruleFields where arguments.isGiven(field) {
      let words = arguments.all(field).flatMap { $0.split { $0 == "," || $0 == " " } }
      guard !words.isEmpty else { throw UsageError("--\(field) is empty", path: arguments.path) }
      rule[field] = .array(words.map { .string(String($0)) })
    }
    let (client, path) = (try APIClient(arguments), path(arguments) + "/access")
    guard arguments.flag("reset") || !rule.isEmpty else {
      throw UsageError("the rule is missing: --actions, --kinds, --names, --owners; or --reset", path: arguments.path)
    }
    let user =
      arguments.flag("reset")
      ? try await client.call("PUT", path, body: ["access": .array(rule.isEmpty ? [] : [.object(rule)])])
      : try await client.call("POST", path, body: .object(rule))
    try Output.write(user, arguments, or: description(V1.User(user)))
    return 0
  }

  static let quota = Command(
    "quota", "Set quotas of a team or a user",
    discussion: """
      These override the quotas in the daemon's configuration. QUOTA=default removes an override.
        aether user quota shop memory=8Gi cpu=4 processes=100
        aether user quota ada tokens=5M cost=20
      """,
    options: [.json],
    operands: [
      Operand("OWNER", "a team, or a user who has no team", completion: .dynamic("users")),
      Operand("QUOTA", "QUOTA=AMOUNT", .any),
    ]
  ) { arguments in
    var changes: JSONObject = [:]
    for word in arguments.allOperands("QUOTA") {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2 else {
        throw UsageError("\"\(word)\" is not QUOTA=AMOUNT, such as memory=8Gi", path: arguments.path)
      }
      changes[parts[0]] = parts[1] == "default" ? JSON.null : Int64(parts[1]).map { .integer($0) } ?? .string(parts[1])
    }
    let (client, owner) = (try APIClient(arguments), arguments.operand("OWNER") ?? "")
    let theirs = client.acting(for: APIClient.segment(owner))
    let answer =
      changes.isEmpty
      ? try await theirs.call("GET", "/v1/quota") : try await theirs.call("PUT", "/v1/quota", body: .object(changes))
    try Output.write(answer, arguments, or: QuotaCommand.table(answer))
    let users = V1.UserList(try await client.call("GET", "/v1/users")).items
    if let team = users.first(where: { $0.name == owner })?.team, team != owner {
      Output.error("what \(owner) declares for the team counts towards the quotas of \(team)")
    }
    // Teams need not be created, and users of other issuers are not listed, so an unknown name is no error.
    let isListed = users.contains { $0.name == owner || $0.team == owner }
    if !isListed, V1.Caller(try await client.call("GET", "/v1/caller")).owner != owner {
      Output.error("warning: aether user list has no user or team \(owner); check the name")
    }
    return 0
  }

  static let show = Command(
    "show", "Print a user's team, roles and access rules; by default your own", options: [.json],
    operands: [Operand("NAME", "user name; for administrators", .optional, completion: .dynamic("users"))]
  ) { arguments in
    let client = try APIClient(arguments)
    guard let name = arguments.operand("NAME") else {
      let caller = try await client.call("GET", "/v1/caller")
      try Output.write(caller, arguments, or: description(V1.User(caller)))
      return 0
    }
    guard let user = V1.UserList(try await client.call("GET", "/v1/users")).items.first(where: { $0.name == name })
    else { throw APIError(.notFound, "there is no user \(name)") }
    try Output.write(user.json, arguments, or: description(user))
    return 0
  }

  private static func description(_ user: V1.User) -> String {
    var lines = [
      "user:  \(user.name)", "team:  \(user.team ?? "none")",
      "roles: \(user.roles.nonEmpty?.joined(separator: ", ") ?? "none")",
    ]
    for rule in user.access.map(\.json) {
      let parts = ruleFields.filter { rule[$0] != nil }.map { "\($0) \(rule[$0].words.joined(separator: ","))" }
      lines.append("rule:  " + (parts.isEmpty ? "everything" : parts.joined(separator: "; ")))
    }
    return lines.map { Readable.whole($0) + "\n" }.joined()
  }
}
