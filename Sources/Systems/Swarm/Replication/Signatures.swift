import Consensus
import Crypto
import Ed25519
import Net
import Synchronization

/// An Ed25519 private key of a member or client.
public struct SigningKey: Sendable {
  public let key: Key
  public let privateKey: PrivateKey
  private let signer: Ed25519.Signer

  public init() throws(CryptoError) { try self.init(.generate(.ed25519)) }

  public init(_ privateKey: PrivateKey) throws(CryptoError) {
    guard let key = Key(privateKey.publicKey) else { throw .invalidKey("is \(privateKey.algorithm), not Ed25519") }
    (self.key, self.privateKey) = (key, privateKey)
    signer = try Ed25519.Signer(privateKey)
  }

  @Sendable public func sign(_ statement: Statement) -> Signature {
    Signature(padding: signer.sign(statement.bytes))
  }

  /// For either end of a link. The certificate only carries the key.
  func tls() throws -> TLSConfiguration {
    let certificate = try CertificateTemplate(
      subject: DistinguishedName(commonName: key.hex), role: .leaf(Set(ExtendedKeyUsage.allCases)),
      notBefore: UnixTime(0), notAfter: UnixTime(253_402_300_799)
    ).selfSigned(by: privateKey)
    var tls = TLSConfiguration()
    tls.identity = .init(chain: .text(Array(certificate.pem.utf8)), key: .text(try privateKey.pem().exposed()))
    (tls.pinsKeys, tls.clientCertificates, tls.alpn, tls.requiresALPN) = (true, .required, Link.protocols, true)
    return tls
  }
}

extension Key {
  init?(_ key: PublicKey) {
    guard case .ed25519(let bytes)? = try? key.components() else { return nil }
    self.init(padding: bytes)
  }
}

/// Ed25519, one signature at a time, and a memory of those that were valid.
public final class Verifier: Sendable {
  private struct Claim: Hashable {
    var signed: Signed
    var key: Key

    /// Not `r`: a signer can use the same one again and again.
    func hash(into hasher: inout Hasher) { hasher.combine(signed.signature.s.first) }
  }

  private static let generationMax = 16_384
  /// The older generation goes when the newer one is full.
  private let valid = Mutex<(new: Set<Claim>, old: Set<Claim>)>(([], []))

  public init() {}

  public func cluster(_ id: ID) -> Cluster {
    Cluster(id: id, sha256: Self.sha256) { [self] in verifies(Claim(signed: $0, key: $1)) }
  }

  private func knows(_ claim: Claim) -> Bool { valid.withLock { $0.new.contains(claim) || $0.old.contains(claim) } }

  private func verifies(_ claim: Claim) -> Bool {
    if knows(claim) { return true }
    guard Ed25519.verifies(claim.signed.signature.bytes, of: claim.signed.statement.bytes, by: claim.key.bytes) else {
      return false
    }
    valid.withLock {
      if $0.new.count >= Self.generationMax { $0 = ([], $0.new) }
      $0.new.insert(claim)
    }
    return true
  }

  @Sendable private static func sha256(_ head: [UInt8], _ tail: [UInt8]) -> Hash {
    var digest = Digest()
    digest.update(head)
    if !tail.isEmpty { digest.update(tail) }
    return Hash(padding: digest.finish())
  }
}

extension ID {
  public static func random() -> ID { ID(padding: SecureRandom.bytes(16)) }
}
