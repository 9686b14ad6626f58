import System
import Packages
import Crypto

/// Why a package is not trusted, or cannot be signed.
public enum SigningError: Error, Sendable, Equatable, CustomStringConvertible {
  /// A signature is required and there is none.
  case unsigned
  /// No trusted key made this signature over these bytes.
  case unknownSigner(SignatureAlgorithm)
  /// Ed25519 and RSA with 2048 bits are accepted.
  case unsupportedKey(String)
  case tooManyKeys(Int)
  /// A key file or folder that cannot be used.
  case keyFile(path: String, reason: String)
  case signing(String)

  public var description: String {
    switch self {
    case .unsigned: "the package is not signed, and a signature is required"
    case .unknownSigner(let algorithm): "no trusted key made the signature \(algorithm.memberName)"
    case .unsupportedKey(let kind): "\(kind): expected Ed25519 or RSA-2048"
    case .tooManyKeys(let count): "\(count) trusted keys; the limit is \(TrustedKeys.keysMax)"
    case .keyFile(let path, let reason): "\(path): \(reason)"
    case .signing(let reason): reason
    }
  }
}

/// The keys that a host trusts to sign apps.
public struct TrustedKeys: Sendable {
  public static let keysMax = 4

  /// Whether unsigned apps are refused.
  public var requiresSignature: Bool
  public let keys: [PublicKey]

  public init(keys: [PublicKey], requiresSignature: Bool = true) throws(SigningError) {
    guard keys.count <= Self.keysMax else { throw .tooManyKeys(keys.count) }
    for key in keys { _ = try SignatureAlgorithm(of: key) }
    self.keys = keys
    self.requiresSignature = requiresSignature
  }

  private static let keyBytesMax = 65_536

  /// Trusts the public keys `*.pem` of a folder.
  public init(folder: String, requiresSignature: Bool = true) throws(SigningError) {
    var keys: [PublicKey] = []
    do throws(SystemError) {
      for name in try Files.names(in: folder).sorted() where name.hasSuffix(".pem") {
        let path = "\(folder)/\(name)"
        let text = String(decoding: try Files.read(path, limit: Self.keyBytesMax), as: UTF8.self)
        do throws(CryptoError) { keys.append(try PublicKey(pem: text)) } catch {
          throw SystemError("\(error)", path, errno: 0)
        }
      }
    } catch {
      throw .keyFile(path: folder, reason: error.description)
    }
    try self.init(keys: keys, requiresSignature: requiresSignature)
  }

  /// Who signed a package: SHA-256 over the public key's SubjectPublicKeyInfo, for each signature.
  public struct Signer: Sendable, Equatable {
    public var algorithm: SignatureAlgorithm
    public var keyHash: [UInt8]

    public init(algorithm: SignatureAlgorithm, keyHash: [UInt8]) {
      self.algorithm = algorithm
      self.keyHash = keyHash
    }
  }

  /// Verifies every signature of a package. A signature by an untrusted key is refused even where none is required; to
  /// run such a package, remove the signature.
  ///
  /// - Returns: the signers, empty for an unsigned package, if those are accepted.
  public func verify(
    _ signatures: [PackageSignature], of bytes: [UInt8]
  ) throws(SigningError) -> [Signer] {
    if signatures.isEmpty, requiresSignature { throw .unsigned }
    var signers: [Signer] = []
    for signature in signatures {
      let signer = keys.first { key in
        (try? SignatureAlgorithm(of: key)) == signature.algorithm
          && key.verifies(signature.bytes, of: signature.algorithm.message(of: bytes))
      }
      guard let signer, let hash = try? Digest.sha256(signer.der()) else { throw .unknownSigner(signature.algorithm) }
      signers.append(Signer(algorithm: signature.algorithm, keyHash: hash))
    }
    return signers
  }
}

extension PackageSignature {
  /// Signs bytes with a key.
  public init(of bytes: [UInt8], by key: PrivateKey) throws(SigningError) {
    let algorithm = try SignatureAlgorithm(of: key.publicKey)
    do throws(CryptoError) {
      self.init(algorithm: algorithm, bytes: try key.sign(algorithm.message(of: bytes)))
    } catch {
      throw .signing("\(error)")
    }
  }
}

extension SignatureAlgorithm {
  init(of key: PublicKey) throws(SigningError) {
    switch key.algorithm {
    case .ed25519: self = .ed25519
    case .rsa(bits: 2048): self = .rsa2048SHA256
    default: throw .unsupportedKey(key.algorithm.description)
    }
  }

  /// The signed message: for Ed25519 the 32-byte digest; RSA (PKCS #1 version 1.5) computes the same digest itself.
  func message(of bytes: [UInt8]) -> [UInt8] {
    switch self {
    case .ed25519: Digest.sha256(bytes)
    case .rsa2048SHA256: bytes
    }
  }
}
