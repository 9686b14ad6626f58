import HTTPServer
import Identity
import Model
import Synchronization

/// The context key for the tenure of the user who created the credential of a request, such as a signed URL. The
/// gateway refuses or ends the request when that tenure is over.
public enum TenureKey: HTTPContextKey { public typealias Value = String }
/// Marks a request that another daemon of the cluster has passed on.
public enum RelayMark: HTTPContextKey { public typealias Value = Bool }

/// A tenure identifies the period in which a user has their current permissions (see ``UserList/User/tenure``).
/// Credentials that a user creates carry it, and become invalid when the user's access is revoked.
extension Access {
  private static let daemonAccount = ownAccount
  /// The length of the digest of a user's name. The tenure of a listed user is no longer than that.
  private static let digestLength = 16
  private static let providerDigestLength = 8
  /// A digest of the rules by which the console's identity provider admits users, or `nil` without a provider.
  private static let providerDigest = Mutex<String?>(nil)

  /// Records the rules by which the console's identity provider admits users. A change of them ends the tenures of all
  /// users who are not in the daemon's list.
  public static func noteProvider(admitting rules: String) {
    providerDigest.withLock { $0 = String(UserList.digest(of: rules).prefix(providerDigestLength)) }
  }

  /// Whether users can sign in who are not in the daemon's list.
  var hasOtherIssuers: Bool { configuredIssuer != nil || Self.providerDigest.withLock { $0 != nil } }

  /// Returns the current tenure of a user, or `nil` for the account that runs the daemon.
  public func tenure(of name: String) -> String? {
    if let user = users.user(named: name) { return user.tenure }
    return name.isExactly(Self.daemonAccount) ? nil : unlistedTenure(ofDigest: UserList.digest(of: name))
  }

  /// Returns the tenure of a caller. For a relayed caller it is the one that the other daemon has sent.
  func tenure(of caller: Caller) -> String? {
    if let grant = caller.grant { return grant.tenure }
    return tenure(of: caller.account)
  }

  /// Computes the tenure of a user of another issuer, which is not stored. It consists of the digest of the user's
  /// name, the digest of the provider's rules, and the number of times that the user's tenure has been ended.
  private func unlistedTenure(ofDigest digest: String) -> String {
    let provider = Self.providerDigest.withLock { $0 } ?? String(repeating: "0", count: Self.providerDigestLength)
    return "\(digest)\(provider)\(users.endingCount(ofDigest: digest))"
  }

  /// Returns the user who has a tenure, or `nil` if it is over or its user is not in the daemon's list.
  public func holder(ofTenure tenure: String) -> String? { users.user(withTenure: tenure)?.name }

  /// Whether a tenure is still current.
  ///
  /// - Parameter tenure: `nil` is always current. Credentials have no tenure if version 0.1.0 has issued them or the
  ///   daemon's own account has created them.
  public func lasts(_ tenure: String?) -> Bool {
    guard let tenure else { return true }
    guard tenure.count > Self.digestLength else { return holder(ofTenure: tenure) != nil }
    return tenure == unlistedTenure(ofDigest: String(tenure.prefix(Self.digestLength)))
  }

  /// Whether an owner is currently an administrator, or a team that has one as a member.
  public func isAdministered(_ owner: String) -> Bool {
    caller(owning: owner).isAdministrator
      || users.users.contains { $0.team == owner && $0.roles.contains(Caller.administrator) }
  }

  /// Returns a verified mail address in the upper and lower case that the daemon's list has for it, also as a removed
  /// user. An address that is not listed is returned unchanged.
  public func listedName(forAddress address: String) -> String {
    guard UserList.isName(address), users.user(named: address) == nil else { return address }
    let names = users.users.map(\.name) + users.removedUsers.map(\.name)
    return names.first { $0.lowercased() == address.lowercased() } ?? address
  }

  /// Returns the current roles of a user, or `nil` if the user is not in the daemon's list.
  public func roles(ofUser name: String) -> Set<String>? { users.user(named: name).map { Set($0.roles) } }

  /// Whether the daemon knows without a token that a user is an administrator.
  public func isListedAdministrator(_ name: String) -> Bool {
    roles(ofUser: name)?.contains(Caller.administrator) ?? accounts.isAdministrator(named: name)
  }

  /// Returns an owner as a caller with their current roles, for what the daemon does on their behalf without a request.
  public func caller(owning name: String) -> Caller {
    let currentRoles: Set<String>
    if let listedRoles = roles(ofUser: name) {
      currentRoles = listedRoles
    } else if accounts.isAdministrator(named: name) {
      currentRoles = [Caller.administrator]
    } else if isRemoved(name) {
      currentRoles = []
    } else {
      currentRoles = issuedRoles[name]
    }
    return Caller(user: name, expiresAt: .now(), roles: currentRoles)
  }
}
