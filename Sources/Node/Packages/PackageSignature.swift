/// How a package is signed. The numbers are AkiraOS's.
public enum SignatureAlgorithm: UInt8, Sendable, CaseIterable {
  case rsa2048SHA256 = 1
  case ed25519 = 2

  /// The package member that holds the signature.
  public var memberName: String {
    switch self {
    case .rsa2048SHA256: "sig.rsa2048"
    case .ed25519: "sig.ed25519"
    }
  }

  /// Length of a signature in bytes.
  public var length: Int {
    switch self {
    case .rsa2048SHA256: 256
    case .ed25519: 64
    }
  }
}

public struct PackageSignature: Sendable, Equatable {
  public var algorithm: SignatureAlgorithm
  public var bytes: [UInt8]

  public init(algorithm: SignatureAlgorithm, bytes: [UInt8]) {
    self.algorithm = algorithm
    self.bytes = bytes
  }
}
