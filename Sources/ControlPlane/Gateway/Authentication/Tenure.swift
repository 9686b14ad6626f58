import HTTPServer
import Identity
import Model
import Synchronization

/// Of the user from whom a request's credential is derived. The gateway refuses or ends the request when that is over.
public enum TenureKey: HTTPContextKey { public typealias Value = String }
/// Marks a request that another daemon of the cluster has passed on.
public enum RelayMark: HTTPContextKey { public typealias Value = Bool }

/// What a user derives ends with the user's rights: see ``UserList/User/tenure``.
extension Gateway {
  /// `nil` for the account that runs the daemon.
  public func tenure(of caller: Caller) -> String? { caller.grant.map(\.tenure) ?? access.tenure(of: caller.account) }

  /// Of all users who may have derived something from a resource of this owner.
  public func tenures(reaching owner: String) -> [String] {
    let others = (access.users.users.map(\.name) + access.issuedRoles.users).filter { name in
      (try? caller(access.caller(owning: name), actingFor: owner)) != nil
    }
    return Set(([owner] + others).compactMap(access.tenure(of:))).sorted()
  }

  /// Whether the leader, which has the users, has passed the request on.
  public func isVouchedFor(_ context: HTTPContext) -> Bool { context[RelayMark.self] == true && !membership.isLeader }
}

extension Access {
  private static let daemonAccount = ownAccount
  private static let digestLength = 16
  /// Whom the console's provider admits, as a digest; `nil` without a provider.
  private static let providerRules = Mutex<String?>(nil)

  /// A change ends the tenures of all who are not in the daemon's list.
  public static func noteProvider(admitting rules: String) {
    providerRules.withLock { $0 = String(UserList.digest(of: rules).prefix(8)) }
  }

  /// Whether people can come in who are not in the daemon's list.
  var hasOtherIssuers: Bool { configuredIssuer != nil || Self.providerRules.withLock { $0 != nil } }

  /// That of a user of another issuer is stored nowhere: it is longer, and says whose it is.
  public func tenure(of name: String) -> String? {
    if let user = users.user(named: name) { return user.tenure }
    return name.isExactly(Self.daemonAccount) ? nil : unlistedTenure(ofDigest: UserList.digest(of: name))
  }

  private func unlistedTenure(ofDigest digest: String) -> String {
    let rules = Self.providerRules.withLock { $0 } ?? "00000000"
    return "\(digest)\(rules)\(users.endingCount(ofDigest: digest))"
  }

  /// `nil`: it is over, or its user is not in the daemon's list.
  public func holder(ofTenure tenure: String) -> String? { users.user(withTenure: tenure)?.name }

  /// - Parameter tenure: `nil`: of something that version 0.1.0 has issued, or that the daemon's own account has derived.
  public func lasts(_ tenure: String?) -> Bool {
    guard let tenure else { return true }
    guard tenure.count > Self.digestLength else { return holder(ofTenure: tenure) != nil }
    return tenure == unlistedTenure(ofDigest: String(tenure.prefix(Self.digestLength)))
  }

  /// Whether an owner is an administrator now, or a team with one.
  public func isAdministered(_ owner: String) -> Bool {
    caller(owning: owner).isAdministrator
      || users.users.contains { $0.team == owner && $0.roles.contains(Caller.administrator) }
  }

  /// The spelling that the daemon's list has for a verified mail address.
  public func listedName(forAddress address: String) -> String {
    guard UserList.isName(address), users.user(named: address) == nil else { return address }
    return users.users.first { $0.name.lowercased() == address.lowercased() }?.name ?? address
  }

  /// The roles that a user of the daemon's list has now; `nil` for others.
  public func roles(ofUser name: String) -> Set<String>? { users.user(named: name).map { Set($0.roles) } }

  /// Whether the daemon knows without a token that this is an administrator.
  func isListedAdministrator(_ name: String) -> Bool {
    roles(ofUser: name)?.contains(Caller.administrator) ?? accounts.isAdministrator(named: name)
  }

  /// An owner with the roles of this moment, for work that acts without a request.
  public func caller(owning name: String) -> Caller {
    let roles =
      roles(ofUser: name) ?? (accounts.isAdministrator(named: name) ? [Caller.administrator] : issuedRoles[name])
    return Caller(user: name, expiresAt: .now(), roles: roles)
  }
}
