import Crypto
import Glibc
import Identity
import Model

/// What somebody has proved, without the secret that proved it. It may be stored, and is checked again at each use.
public enum Credential: Sendable, Equatable {
  /// An account of this machine that has opened the Unix socket.
  case account(uid: UInt32)
  /// A token of one of the daemon's own users, by its id.
  case userToken(user: String, id: String, expiresAt: Timestamp)
  /// A token of the configured issuer or the development issuer.
  case issuerToken(issuer: String, user: String, roles: Set<String>, expiresAt: Timestamp)
  case certificate(der: [UInt8])
}

extension Access {
  /// - Throws: like a request with that token.
  public func credential(token: String) async throws(APIError) -> Credential {
    let principal = try await verify(token)
    let expiresAt = Timestamp(principal.expiresAt)
    guard principal.issuer == UserIssuer.issuerName else {
      return .issuerToken(issuer: principal.issuer, user: principal.owner, roles: principal.roles, expiresAt: expiresAt)
    }
    return .userToken(user: principal.owner, id: principal.tokenID ?? "", expiresAt: expiresAt)
  }

  /// The holder as of now, with current roles.
  ///
  /// - Throws: ``APIError`` `unauthenticated` when it has expired or been revoked; `forbidden` for the name of a local
  ///   administrator without that role.
  public func authenticate(_ credential: Credential) throws(APIError) -> Caller {
    let caller: Caller
    switch credential {
    case .account(let uid):
      let name = LocalAccounts.name(uid)
      guard uid == 0 || uid == geteuid() || accounts.isAdministrator(named: name) else {
        throw APIError(.unauthenticated, "the account \(name) is not in the group \(LocalAccounts.groupName)")
      }
      caller = Caller(user: name, expiresAt: .now() + Access.localLifetime, roles: [Caller.administrator])
    case .userToken(let name, let id, let expiresAt):
      guard let user = users.user(named: name), user.tokens.contains(where: { $0.id == id }) else {
        throw APIError(.unauthenticated, IdentityError.revoked.description)
      }
      caller = try self.caller(name, Set(user.roles), of: UserIssuer.issuerName, expiresAt: expiresAt)
    case .issuerToken(let issuer, let name, let roles, let expiresAt):
      guard issuer == configuredIssuer || (issuer == DevelopmentIssuer.issuerName && development != nil) else {
        throw APIError(.unauthenticated, "the issuer of the token is no longer trusted")
      }
      caller = try self.caller(name, roles, of: issuer, expiresAt: expiresAt)
    case .certificate(let der): caller = try authenticate(certificate: der)
    }
    guard caller.expiresAt > .now() else { throw APIError(.unauthenticated, "the token has expired", cause: .expired) }
    return caller
  }
}
