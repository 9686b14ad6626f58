import Crypto
import Identity
import Model

/// A token or certificate that stops working at a known time. It holds nothing secret.
public struct ExpiringCredential: Sendable, Equatable {
  public enum Kind: String, Sendable, CaseIterable {
    case token = "Token"
    case joinToken = "JoinToken"
    case certificate = "Certificate"
  }

  public var kind: Kind
  /// A name that is unique within the kind, such as `ada/ID`.
  public var name: String
  public var createdAt: Timestamp
  public var expiresAt: Timestamp
  /// The user to whom it was issued, or `nil` if it belongs to the daemon or the cluster.
  public var holder: String?
  /// The team of the holder, if they have one.
  public var team: String?
  /// When the daemon is due to renew it, or `nil` if a person has to.
  public var renewAt: Timestamp?

  public init(_ kind: Kind, name: String, createdAt: Timestamp, expiresAt: Timestamp) {
    self.kind = kind
    self.name = name
    self.createdAt = createdAt
    self.expiresAt = expiresAt
  }

  public init(_ certificate: Certificate, name: String) {
    self.init(
      .certificate, name: name, createdAt: Timestamp(certificate.notBefore), expiresAt: Timestamp(certificate.notAfter))
  }
}

/// A service that has credentials of its own.
public protocol CredentialSource: Sendable {
  func expiringCredentials() async throws -> [ExpiringCredential]
}

extension Access {
  /// Returns the daemon's own certificates, the CAs that it trusts, and what it has issued to users and not revoked.
  ///
  /// - Parameter start: Users' credentials that expired before this time are left out.
  public func credentials(validAt start: Timestamp) -> [ExpiringCredential] {
    ownCertificates + furtherAuthorities + tokens(validAt: start) + issuedCertificates(validAt: start)
  }

  private var ownCertificates: [ExpiringCredential] {
    let directory = certificates.directory
    var own = [ExpiringCredential(directory.authority.certificate, name: "ca")]
    if let server = directory.serverChain.first { own.append(ExpiringCredential(server, name: "server")) }
    for index in own.indices { own[index].renewAt = Timestamp(directory.renewalDue) }
    if let first = directory.upstream?.intermediates.min(by: { $0.notAfter < $1.notAfter }) {
      own.append(ExpiringCredential(first, name: "ca-upstream"))
    }
    return own
  }

  private var furtherAuthorities: [ExpiringCredential] {
    certificates.furtherAuthorities.flatMap(\.certificates).map {
      ExpiringCredential($0, name: "authorities/\($0.serialHex)")
    }
  }

  private func tokens(validAt start: Timestamp) -> [ExpiringCredential] {
    var credentials: [ExpiringCredential] = []
    for user in users.users {
      for token in user.tokens where Timestamp(token.expiresAt) >= start {
        var credential = ExpiringCredential(
          .token, name: "\(user.name)/\(token.id)", createdAt: Timestamp(token.createdAt),
          expiresAt: Timestamp(token.expiresAt))
        credential.holder = user.name
        credential.team = user.team
        credentials.append(credential)
      }
    }
    return credentials
  }

  private func issuedCertificates(validAt start: Timestamp) -> [ExpiringCredential] {
    certificates.issued(validAt: UnixTime(start.milliseconds / 1000)).map { entry in
      var credential = ExpiringCredential(
        .certificate, name: "\(entry.holder)/\(entry.serial)", createdAt: Timestamp(entry.createdAt),
        expiresAt: Timestamp(entry.expiresAt))
      credential.holder = entry.holder
      credential.team = users.user(named: entry.holder)?.team
      return credential
    }
  }
}
