import HTTP
import HTTPServer
import Identity
import Model

/// Refuses names and teams that would give a user the resources of an account that administers the daemon.
struct UserValidator: Sendable {
  let accounts: LocalAccounts
  let authorizer: Authorizer

  /// Requires the role `admin` of a user who has the name of a local administrator, and so owns the same resources.
  ///
  /// - Parameter field: the field of the request that the error names.
  func validate(name: String, roles: some Collection<String>, field: String = "roles") throws(APIError) {
    guard !roles.contains(Caller.administrator), accounts.isAdministrator(named: name) else { return }
    throw APIError(
      .failedPrecondition,
      "\(name) is an account that administers this host's daemon; a user with this name owns its "
        + "resources, and so needs the role \(Caller.administrator)", field: field)
  }

  /// Requires the role `admin` or `viewer` of a member of a local administrator's team.
  ///
  /// What an administrator has declared may have any permission on the host, and so has whoever runs commands in it.
  func validate(team: String?, roles: [String]) throws(APIError) {
    guard let team, accounts.isAdministrator(named: team) else { return }
    guard !roles.contains(Caller.administrator), !authorizer.isViewer(roles) else { return }
    throw APIError(
      .failedPrecondition,
      "\(team) is an account that administers this host's daemon, so members of that team need the role "
        + "\(Caller.administrator) or \(Rights.viewer); or choose another team, and apply with --owner TEAM",
      field: "team")
  }
}

extension HTTPRequest {
  /// Checks a request to a route that answers with JSON and is only for administrators.
  ///
  /// - Parameter query: the names of its query parameters.
  func checkAdministrative(_ context: HTTPContext, query: Set<String> = []) throws(APIError) {
    try checkQuery(query)
    try requireAccept("application/json")
    try context.caller().requireAdministrator()
  }
}

extension UserIssuer {
  /// Changes the list of users, and reports a failure as an error of the API.
  func update<Value: Sendable>(
    _ body: @escaping @Sendable (inout UserList) throws(IdentityError) -> Value
  ) async throws(APIError) -> Value {
    do { return try await change(body) } catch { throw APIError(error) }
  }
}
