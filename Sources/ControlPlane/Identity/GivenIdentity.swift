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
  public func renew(cell uid: String, lifetime: Duration, by pki: PKIDirectory) throws(IdentityError) {
    for (name, bytes) in try Self.files(for: .cell(uid), lifetime: lifetime, by: pki) {
      try wrapping { () throws(CryptoError) in try ProtectedFile.write(bytes, to: "\(directory)/\(name)", mode: 0o644) }
    }
  }

  /// The files of a new identity, in the order of writing.
  ///
  /// Its host names are `UID.` and a name of the node's daemon, so that it cannot pose as that daemon.
  public static func files(for holder: WorkloadIdentity, lifetime: Duration, by pki: PKIDirectory) throws(IdentityError)
    -> [(name: String, bytes: [UInt8])]
  {
    let uid = holder.name
    let names = (pki.serverChain.first?.altNames ?? []).compactMap { name -> SubjectAltName? in
      if case .dns(let host) = name, !host.hasPrefix("*") { .dns("\(uid).\(host)") } else { nil }
    }
    let key = try wrapping { () throws(CryptoError) in try PrivateKey.generate(.p256) }
    let certificate = try pki.authority.issue(holder, for: key.publicKey, names: names, lifetime: lifetime)
    let chain = ([certificate] + pki.authority.successors).map(\.pem).joined()
    let secret = try wrapping { () throws(CryptoError) in try key.pem().exposed() }
    return [("bundle.pem", Array(pki.authority.certificate.pem.utf8)), ("svid.pem", secret + chain.utf8)]
  }
}
