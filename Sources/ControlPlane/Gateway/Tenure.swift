import HTTPServer
import Identity
import Model

/// Of the user from whom a request's credential is derived. The gateway refuses or ends the request when that is over.
public enum TenureKey: HTTPContextKey { public typealias Value = String }
/// Marks a request that another daemon of the cluster has passed on.
public enum RelayMark: HTTPContextKey { public typealias Value = Bool }

/// What a user derives ends with the user's rights: see ``UserList/User/tenure``.
extension Gateway {
  /// `nil` for those who are not in the daemon's list of users.
  public func tenure(of caller: Caller) -> String? {
    caller.grant.map(\.tenure) ?? access.users.user(named: caller.account)?.tenure
  }

  /// Of all users who may have derived something from a resource of this owner.
  public func tenures(reaching owner: String) -> [String] {
    access.users.users.filter { (try? caller(access.caller(owning: $0.name), actingFor: owner)) != nil }.map(\.tenure)
  }

  /// Whether the leader, which has the users, has passed the request on.
  public func isVouchedFor(_ context: HTTPContext) -> Bool { context[RelayMark.self] == true && !membership.isLeader }
}

extension Access {
  /// `nil`: the tenure is over.
  public func holder(ofTenure tenure: String) -> String? { users.user(withTenure: tenure)?.name }

  /// - Parameter tenure: `nil`: of something that no user of the daemon's list has derived.
  public func lasts(_ tenure: String?) -> Bool { tenure.map { holder(ofTenure: $0) != nil } ?? true }

  /// The roles that a user of the daemon's list has now; `nil` for others.
  public func roles(ofUser name: String) -> Set<String>? { users.user(named: name).map { Set($0.roles) } }

  /// An owner with the roles of this moment, for work that acts without a request.
  public func caller(owning name: String) -> Caller {
    let roles =
      roles(ofUser: name) ?? (accounts.isAdministrator(named: name) ? [Caller.administrator] : issuedRoles[name])
    return Caller(user: name, expiresAt: .now(), roles: roles)
  }
}
