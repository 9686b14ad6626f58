import ClusterAPI
import Crypto
import Glibc
import Identity
import System

/// The files of a rotation of the cluster's CA. Control planes share them, so any leader can continue. All methods block.
struct AuthorityRotation: Sendable {
  /// The steps of a rotation. The next one begins only when every node has completed the present one.
  enum Step: String, Sendable {
    /// The old CA issues certificates, and nodes also trust the new one.
    case trusting
    /// The new CA issues certificates, and nodes still trust the old one.
    case issuing
  }

  /// The folder of the files, relative to the state.
  static let folder = "cluster/rotation"

  let state: String

  private var present: String { LinkAuthority.folder(in: state) }
  /// The folder of the new CA, until it issues certificates.
  private var next: String { "\(state)/\(Self.folder)/next" }
  /// The certificate of the old CA, once it no longer issues certificates.
  private var previous: String { "\(state)/\(Self.folder)/previous.pem" }

  /// The present step, or `nil` if only one CA is trusted.
  var step: Step? {
    if Files.exists(next + "/ca.pem") { return .trusting }
    return Files.exists(previous) ? .issuing : nil
  }

  /// Returns the certificates of the trusted CAs, starting with the one that issues.
  func trusted() throws -> [Certificate] {
    let paths = [present + "/ca.pem", next + "/ca.pem", previous].filter(Files.exists)
    return try paths.map { try Certificate(pem: Files.text($0)) }.distinct
  }

  /// Creates the new CA.
  func begin() throws {
    let temporary = next + ".new"
    try Files.removeTree(temporary)
    try Files.makeDirectories(temporary, mode: 0o700)
    _ = try LinkAuthority.open(temporary)
    try Files.removeTree(temporary + "/.lock")
    try Files.move(temporary, over: next)
    try Files.sync(directory: "\(state)/\(Self.folder)")
  }

  /// Goes to the next step, or ends the rotation. It can be repeated after an interruption.
  func advance() throws {
    guard step == .trusting else { return try Files.removeTree(previous) }
    let old = try Certificate(pem: Files.text(present + "/ca.pem"))
    let new = try Certificate(pem: Files.text(next + "/ca.pem"))
    guard let key = try PrivateKey.load(next + "/ca.key") else { throw SystemError("open", next, errno: ENOENT) }
    if old != new { try ProtectedFile.write(Array(old.pem.utf8), to: previous, mode: 0o644) }
    // The CA takes its certificate from the key's file if the second write does not happen.
    try key.store(present + "/ca.key", with: new)
    try ProtectedFile.write(Array(new.pem.utf8), to: present + "/ca.pem", mode: 0o644)
    try Files.removeTree(next + "/ca.pem")
    try Files.removeTree(next)
  }
}
