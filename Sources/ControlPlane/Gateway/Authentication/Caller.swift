import Model

/// The authenticated caller: from the token, the client certificate, or the account at the other end of the Unix
/// socket.
public struct Caller: Sendable, Equatable {
  /// The owner of everything that the caller creates and sees: the `sub` claim, the certificate's identity or the
  /// account's name, or another owner for whom the caller acts.
  public var user: String
  /// The caller's own name; the same as `user` unless the caller acts for another owner.
  public var account: String
  /// The caller's SPIFFE ID, such as `spiffe://aether.local/client/ada`; `nil` for users of other issuers.
  public var spiffeID: String?
  /// An administrator requested the resources of all owners. Only for lists.
  public var seesAllOwners = false
  /// When the token or certificate expires. Watches end then and can be reopened with a new one; `exec` sessions
  /// continue.
  public var expiresAt: Timestamp
  /// The `roles` claim, or the roles of the user in the daemon's list.
  public var roles: Set<String>
  /// Set if the gateway of another daemon has admitted the caller.
  var grant: Grant?

  public init(user: String, expiresAt: Timestamp, roles: Set<String> = [], spiffeID: String? = nil) {
    self.user = user
    account = user
    self.spiffeID = spiffeID
    self.expiresAt = expiresAt
    self.roles = roles
  }

  /// The role with access to everything on the machine.
  public static let administrator = "admin"
  public var isAdministrator: Bool { roles.contains(Caller.administrator) }

  /// Whether the gateway of another daemon has admitted the caller.
  public var isRelayed: Bool { grant != nil }

  public func requireAdministrator() throws(APIError) {
    guard isAdministrator else { throw APIError(.forbidden, "the role \(Caller.administrator) is needed") }
  }

  /// The caller as the rules of `policy.access` see it.
  var requester: AccessPolicy.Requester {
    AccessPolicy.Requester(user: account, roles: roles, spiffeID: spiffeID, workloadOwner: workloadOwner)
  }

  /// The owner whose resources a list contains; `nil`: all owners.
  public var listedOwner: String? { seesAllOwners ? nil : user }

  /// Whose resources of a kind the caller means.
  func owner(of kind: KindDefinition?) -> String { isAdministrator ? kind?.fixedOwner ?? user : user }
}
