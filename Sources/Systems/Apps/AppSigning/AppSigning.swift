import AppFormat
import Crypto
import Packages
import Signing

extension TrustedKeys {
  /// Verifies every signature of a package.
  public func verify(_ package: AppPackage) throws(SigningError) -> [Signer] {
    try verify(package.signatures, of: package.signedBytes)
  }
}

extension AppPackage {
  /// Adds a signature, replacing one of the same algorithm.
  public mutating func sign(with key: PrivateKey) throws(SigningError) {
    let signature = try PackageSignature(of: signedBytes, by: key)
    signatures.removeAll { $0.algorithm == signature.algorithm }
    signatures.append(signature)
    signatures.sort { $0.algorithm.rawValue < $1.algorithm.rawValue }
  }
}

extension SigningError {
  /// AkiraOS's error number, negative.
  public var errno: Int32 {
    switch self {
    case .unsigned, .unknownSigner: -13
    case .unsupportedKey: -95
    case .tooManyKeys: -12
    case .keyFile, .signing: -5
    }
  }
}
