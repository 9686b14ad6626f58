import Packages
import Update

/// Why an update, or a request about it, was rejected or failed.
public struct HostUpdateProblem: Error, Sendable, Equatable, CustomStringConvertible {
  public enum Kind: Sendable, CaseIterable {
    case nothingToGoBackTo
    /// A network error or an error of this machine's disk.
    case failed
    /// The package is not signed with a trusted key.
    case notTrusted
    /// Another update is in progress, or must be confirmed first.
    case busy
    case invalidPackage
    case noSpace
    case notOnTrial
  }

  public var kind: Kind
  public var reason: String

  public init(_ kind: Kind, _ reason: String) {
    self.kind = kind
    self.reason = reason
  }

  public var description: String { reason }
}

/// Decides about updates of the host.
public typealias HostUpdateCore = UpdateCore<HostRelease>

extension HostRelease: UpdateRelease {
  public typealias Source = String

  public static var notConfirmed: String { "it was started but not confirmed" }
  public static var rolledBackManually: String { "it was rolled back manually" }

  public static func problem(_ refusal: UpdateRefusal, running: HostSlot) -> HostUpdateProblem {
    switch refusal {
    case .inProgress: HostUpdateProblem(.busy, "another update is in progress")
    case .onTrial: HostUpdateProblem(.busy, "\(running) is on trial: confirm it, or roll it back")
    case .notOnTrial: HostUpdateProblem(.notOnTrial, "\(running) is not on trial")
    case .noPreviousVersion: HostUpdateProblem(.nothingToGoBackTo, "there is no previous version")
    }
  }

  public func problem(below running: HostVersion) -> HostUpdateProblem? {
    version >= running
      ? nil : HostUpdateProblem(.invalidPackage, "\(version) is older than \(running), which is running")
  }
}

extension UpdateCore where Release == HostRelease {
  /// The version of this process.
  public var version: HostVersion { floor }

  public init(_ record: HostRecord, running: HostSlot, version: HostVersion, trialStarts: Int = 1) {
    self.init(record, running: running, floor: version, trialStarts: trialStarts)
  }
}

extension UpdateCore.Event where Release == HostRelease {
  public static func apply(url: String) -> Self { .apply(url) }
}

extension UpdateCore.Effect where Release == HostRelease {
  public static func download(url: String) -> Self { .download(url) }
}
