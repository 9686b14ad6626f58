/// Updates of the host for code that runs on it. `nil` where the host cannot be updated.
public protocol HostUpdater: Sendable {
  var state: HostUpdateState { get }

  /// Whether the package at an https address can replace the running version.
  func check(_ url: String) async throws(HostUpdateError) -> Bool

  /// Downloads and verifies the package, and prepares it for the next start. Continues even if the requesting app ends.
  func apply(_ url: String) async throws(HostUpdateError)

  /// Keeps the version on trial; does nothing if it was already kept.
  func confirm() throws(HostUpdateError)

  /// Reverts to the version before the trial.
  func rollback() throws(HostUpdateError)
}

/// Values visible to guests.
public enum HostUpdateState: Int32, Codable, Sendable {
  case idle = 0
  case inProgress, receiving, validating, installing, complete, failed
}

/// Values of errno(3).
public enum HostUpdateError: Int32, Codable, Error, Sendable {
  /// No earlier version exists.
  case nothingToGoBackTo = 2
  case failed = 5
  /// The package is not signed with a trusted key.
  case notTrusted = 13
  /// Another update is in progress.
  case busy = 16
  case invalidImage = 22
  case noSpace = 28
  /// The running version is not on trial.
  case notOnTrial = 114
}
