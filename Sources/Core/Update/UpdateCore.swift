/// Decides about updates of a host or a device: takes events and returns effects, without any I/O.
///
///     idle → receiving → validating → installing → ready → (restart) → on trial → confirmed
///                                                                             ↘ rolled back
public struct UpdateCore<Release: UpdateRelease>: Sendable, Equatable {
  public enum State: Sendable, Equatable {
    case idle
    case receiving(percent: Int)
    /// Verifying digests and signature.
    case validating
    /// Unpacking the package.
    case installing
    /// The release runs from the next start on.
    case ready(Release)
    case onTrial(Release)
    case confirmed(Release)
    /// The previous version runs, or will from the next start on.
    case rolledBack(Release, reason: Release.Reason)
    case failed(Release.Problem)
  }

  public enum Event: Sendable, Equatable {
    case apply(Release.Source)
    case received(percent: Int)
    /// The download takes the place of all releases but the current one, as on a device with two slots.
    case overwriting
    case downloaded
    case validated(Release)
    case installed
    case failed(Release.Problem)
    /// The record of the effect `store` is durable.
    case stored
    case notStored(Release.Problem)
    case confirm
    case rollback
    /// A rollback that nobody has asked for.
    case giveUp(Release.Reason)
  }

  public enum Effect: Sendable, Equatable {
    case download(Release.Source)
    case validate
    /// Unpack the validated package next to the other releases.
    case install(Release)
    /// Replace the stored record, and report whether that worked.
    case store(UpdateRecord<Release>)
    /// Remove the downloaded file.
    case discardDownload
    /// Remove all other releases.
    case keepReleases([Release])
    /// The request has succeeded.
    case done
    /// The request has failed.
    case refuse(Release.Problem)
  }

  private enum Work: Sendable, Equatable {
    case none, downloading, validating
    case installing(Release)
    /// A record is being written; afterwards this is the state, and with `cleans` unused files are removed.
    case storing(UpdateRecord<Release>, then: State, orBack: State)
  }

  public private(set) var record: UpdateRecord<Release>
  public private(set) var state: State
  /// The slot that is running.
  public let running: UpdateSlot<Release>
  public let floor: Release.Floor
  private let trialStarts: Int
  private var work = Work.none

  /// - Parameter trialStarts: how often a release may be started without being confirmed.
  public init(_ record: UpdateRecord<Release>, running: UpdateSlot<Release>, floor: Release.Floor, trialStarts: Int = 1)
  {
    self.record = record
    self.running = running
    self.floor = floor
    self.trialStarts = trialStarts
    state = Self.resting(record, running)
  }

  /// Whether a download, a verification or a change of the record is in progress.
  public var isBusy: Bool { work != .none }

  /// Whether the running version is on trial.
  public var isOnTrial: Bool { record.trial.map { .release($0.release) == running } ?? false }

  static func resting(_ record: UpdateRecord<Release>, _ running: UpdateSlot<Release>) -> State {
    if let trial = record.trial {
      return .release(trial.release) == running ? .onTrial(trial.release) : .ready(trial.release)
    }
    switch record.outcome {
    case .confirmed(let release)?: return .confirmed(release)
    case .rolledBack(let release, let reason)?: return .rolledBack(release, reason: reason)
    case nil: return .idle
    }
  }

  public mutating func step(_ event: Event) -> [Effect] {
    switch event {
    case .apply(let source): return apply(source)
    case .received(let percent):
      if work == .downloading { state = .receiving(percent: max(0, min(100, percent))) }
      return []
    case .overwriting:
      if work == .downloading { (record.trial, record.previous) = (nil, nil) }
      return []
    case .downloaded:
      guard work == .downloading else { return [] }
      work = .validating
      state = .validating
      return [.validate]
    case .validated(let release): return validated(release)
    case .installed:
      guard case .installing(let release) = work else { return [] }
      var next = record
      next.stage(release, starts: trialStarts)
      return store(next, then: .ready(release))
    case .failed(let problem): return failed(problem)
    case .stored: return stored()
    case .notStored(let problem): return notStored(problem)
    case .confirm: return confirm()
    case .rollback: return rollback(Release.rolledBackManually)
    case .giveUp(let reason): return rollback(reason)
    }
  }

  // MARK: Updates

  private mutating func apply(_ source: Release.Source) -> [Effect] {
    if work != .none { return refusal(.inProgress) }
    if isOnTrial { return refusal(.onTrial) }
    work = .downloading
    state = .receiving(percent: 0)
    return [.download(source)]
  }

  private mutating func validated(_ release: Release) -> [Effect] {
    guard work == .validating else { return [] }
    if .release(release) == record.current, record.current == running {
      // Nothing to do, so the request succeeds.
      work = .none
      state = Self.resting(record, running)
      return [.discardDownload, .done]
    }
    if let problem = release.problem(below: floor) { return failed(problem) }
    work = .installing(release)
    state = .installing
    return [.install(release)]
  }

  private mutating func failed(_ problem: Release.Problem) -> [Effect] {
    let isDownloading = work == .downloading
    switch work {
    case .none, .storing: return []
    case .downloading, .validating, .installing: break
    }
    work = .none
    state = .failed(problem)
    // A partial download is kept, so that the next one can resume it.
    return (isDownloading ? [] : [.discardDownload]) + [.keepReleases(kept), .refuse(problem)]
  }

  // MARK: Record

  private var kept: [Release] {
    var kept: [Release] = []
    for case let release? in [record.current.release, record.previous?.release, record.trial?.release, running.release]
    where !kept.contains(release) { kept.append(release) }
    return kept
  }

  private func refusal(_ refusal: UpdateRefusal) -> [Effect] { [.refuse(Release.problem(refusal, running: running))] }

  private mutating func store(_ next: UpdateRecord<Release>, then state: State) -> [Effect] {
    work = .storing(next, then: state, orBack: self.state)
    return [.store(next)]
  }

  private mutating func stored() -> [Effect] {
    guard case .storing(let next, let then, let before) = work else { return [] }
    record = next
    state = then
    work = .none
    return (before == .installing ? [.discardDownload] : []) + [.keepReleases(kept), .done]
  }

  private mutating func notStored(_ problem: Release.Problem) -> [Effect] {
    guard case .storing(_, _, let before) = work else { return [] }
    work = .none
    if before == .installing {
      state = .failed(problem)
      return [.discardDownload, .keepReleases(kept), .refuse(problem)]
    }
    state = before
    return [.refuse(problem)]
  }

  private mutating func confirm() -> [Effect] {
    if work != .none { return refusal(.inProgress) }
    guard isOnTrial, let release = running.release else {
      // A version that was already confirmed stays so.
      if running != .installed, running == record.current { return [.done] }
      return refusal(.notOnTrial)
    }
    var next = record
    next.confirmTrial()
    return store(next, then: .confirmed(release))
  }

  private mutating func rollback(_ reason: Release.Reason) -> [Effect] {
    if work != .none { return refusal(.inProgress) }
    var next = record
    if let trial = record.trial {
      next.dropTrial(reason)
      return store(next, then: .rolledBack(trial.release, reason: reason))
    }
    guard let release = record.current.release, let previous = record.previous else {
      return refusal(.noPreviousVersion)
    }
    next.goBack(to: previous, reason)
    return store(next, then: .rolledBack(release, reason: reason))
  }
}
