import Crypto
import Model

/// The values of declared secrets, for systems that give them to what they run.
///
/// Values are for memory only: they must not reach files, arguments of programs, logs, errors or a status. They are
/// wiped with the last copy, and printing them gives `<redacted>`.
public protocol SecretSource: Sendable {
  /// The values of a secret by name, from `spec.data` and `spec.binary`.
  ///
  /// To know whether they have changed, compare them: a rotation of keys raises the generation of every secret, too.
  /// - Throws: `notFound`, or `failedPrecondition` when a value cannot be opened.
  func secret(_ name: String, owner: String) async throws(APIError) -> [String: Secret]

  /// The same for a `Config`.
  func config(_ name: String, owner: String) async throws(APIError) -> [String: Secret]

  /// The credentials that the owner declared for a container registry, from the first secret by name with that
  /// `spec.registry`, and the name of that secret; `nil` if there is none.
  ///
  /// - Parameter registry: its host, with the port if it is not the usual one, such as `ghcr.io`.
  func credentials(
    registry: String, owner: String
  ) async throws(APIError) -> (name: String, username: String, password: Secret)?
}

/// The service that has the daemon's keys.
public protocol SecretKeeper: Sendable {
  var keys: SecretKeys { get }
}
