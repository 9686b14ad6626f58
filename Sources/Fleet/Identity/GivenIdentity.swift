import Crypto

/// A directory in which somebody else keeps an identity for a daemon: `svid.pem` with the key and the certificate, and
/// `bundle.pem` with the authority.
public struct GivenIdentity: Sendable {
  public let directory: String

  public init(directory: String) { self.directory = directory }

  /// One file, so that key and certificate are replaced together.
  public var pair: PKIDirectory.Pair {
    PKIDirectory.Pair(certificate: directory + "/svid.pem", key: directory + "/svid.pem")
  }
  private var bundle: String { directory + "/bundle.pem" }

  public func authority() throws(IdentityError) -> Certificate {
    guard let found = try wrapping({ () throws(CryptoError) in try ProtectedFile.readCertificate(bundle) }) else {
      throw .inconsistentAuthority("\(bundle) is missing")
    }
    return found
  }

  /// Writes a new key and certificate for a cell. Whoever can enter the directory can read them.
  ///
  /// Its host names are `UID.` and a name of the node's daemon, so that it cannot pose as that daemon.
  public func renew(cell uid: String, lifetime: Duration, by pki: PKIDirectory) throws(IdentityError) {
    let names = (pki.serverChain.first?.altNames ?? []).compactMap { name -> SubjectAltName? in
      if case .dns(let host) = name, !host.hasPrefix("*") { .dns("\(uid).\(host)") } else { nil }
    }
    let key = try wrapping { () throws(CryptoError) in try PrivateKey.generate(.p256) }
    let certificate = try pki.authority.issue(.cell(uid), for: key.publicKey, names: names, lifetime: lifetime)
    let chain = ([certificate] + pki.authority.successors).map(\.pem).joined()
    try wrapping { () throws(CryptoError) in
      try ProtectedFile.write(Array(pki.authority.certificate.pem.utf8), to: bundle, mode: 0o644)
      try ProtectedFile.write(try key.pem().exposed() + chain.utf8, to: pair.key, mode: 0o644)
    }
  }
}
