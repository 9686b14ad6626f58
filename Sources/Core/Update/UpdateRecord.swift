/// What is updated: the daemon of a host, or the firmware of a device. It brings the rules and words that differ.
public protocol UpdateRelease: Sendable, Equatable {
  /// What an update must not fall below: a version or a security counter.
  associatedtype Floor: Sendable, Equatable
  /// Says where a download comes from.
  associatedtype Source: Sendable, Equatable
  /// Why a release was rolled back.
  associatedtype Reason: Sendable, Equatable
  /// Why a request failed.
  associatedtype Problem: Sendable, Equatable

  static var notConfirmed: Reason { get }
  static var rolledBackManually: Reason { get }
  static func problem(_ refusal: UpdateRefusal, running: UpdateSlot<Self>) -> Problem
  /// `nil` unless it is too old.
  func problem(below floor: Floor) -> Problem?
}

public enum UpdateRefusal: Sendable { case inProgress, onTrial, notOnTrial, noPreviousVersion }

/// A version that can run.
public enum UpdateSlot<Release: UpdateRelease>: Sendable, Equatable {
  /// What was installed by other means, such as a package manager.
  case installed
  case release(Release)

  public var release: Release? {
    if case .release(let release) = self { release } else { nil }
  }
}

/// Determines which version starts next: stored durably and read before anything else. A pure value; its callers carry
/// out the decisions.
public struct UpdateRecord<Release: UpdateRelease>: Sendable, Equatable {
  /// A release that has not been confirmed yet.
  public struct Trial: Sendable, Equatable {
    public var release: Release
    /// Remaining starts without confirmation.
    public var startsLeft: Int

    public init(_ release: Release, startsLeft: Int) {
      self.release = release
      self.startsLeft = startsLeft
    }
  }

  /// The result of the last trial.
  public enum Outcome: Sendable, Equatable {
    case confirmed(Release)
    case rolledBack(Release, reason: Release.Reason)
  }

  public var current = UpdateSlot<Release>.installed
  /// The version before `current` was confirmed.
  public var previous: UpdateSlot<Release>?
  public var trial: Trial?
  public var outcome: Outcome?

  public init() {}

  // MARK: Start

  /// The version to start now. A start of a release on trial is counted: the record must be stored before the release
  /// is started.
  public mutating func nextStart() -> UpdateSlot<Release> {
    guard var trial else { return current }
    guard trial.startsLeft > 0 else {
      dropTrial(Release.notConfirmed)
      return current
    }
    trial.startsLeft -= 1
    self.trial = trial
    return .release(trial.release)
  }

  /// The version to start instead of a release that cannot be started.
  public mutating func nextStart(insteadOf release: Release, _ reason: Release.Reason) -> UpdateSlot<Release> {
    if trial?.release == release {
      dropTrial(reason)
    } else {
      outcome = .rolledBack(release, reason: reason)
      if previous == .release(release) { previous = nil }
      if current == .release(release) {
        current = previous ?? .installed
        previous = nil
      }
    }
    return current
  }

  // MARK: Decisions

  /// Puts a release on trial from the next start on.
  mutating func stage(_ release: Release, starts: Int) { trial = Trial(release, startsLeft: starts) }

  mutating func confirmTrial() {
    guard let trial else { return }
    if current != .release(trial.release) { previous = current }
    current = .release(trial.release)
    self.trial = nil
    outcome = .confirmed(trial.release)
  }

  /// Returns to the version that was confirmed before the current one.
  mutating func goBack(to slot: UpdateSlot<Release>, _ reason: Release.Reason) {
    if let release = current.release { outcome = .rolledBack(release, reason: reason) }
    current = slot
    previous = nil
  }

  mutating func dropTrial(_ reason: Release.Reason) {
    guard let trial else { return }
    self.trial = nil
    outcome = .rolledBack(trial.release, reason: reason)
  }
}
