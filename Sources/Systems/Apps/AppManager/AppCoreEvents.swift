/// An event or a request for an app.
public enum AppEvent: Sendable, Equatable {
  /// Its first version is ready to be installed.
  case install
  case start(AppStartCause)
  case stop
  /// As `stop`, and a failure or an exit no longer shows: see ``AppDesire/disabled``.
  case disable
  /// As `stop`, but not remembered: the node shuts down.
  case suspend
  case restart
  /// Another version is on disk.
  case update(AppVersion)
  case rollback
  case uninstall
  /// The record of ``AppEffect/activate(_:)`` is on disk.
  case activated
  case activationFailed
  case removed
  case removalFailed
  case started(run: UInt64)
  case startFailed(run: UInt64, AppFailure)
  case exited(run: UInt64, AppExit)
  /// ``AppCore/deadline`` has been reached.
  case clock
}

/// What the shell has to do, in this order.
public enum AppEffect: Sendable, Equatable {
  /// Start the current version.
  case start(run: UInt64)
  case stop(run: UInt64)
  /// Write the record.
  case persist
  /// Write this record, which makes another version current; then send `activated` or `activationFailed`. Always the
  /// last effect.
  case activate(AppRecord)
  /// Delete the files of versions that the record does not name.
  case discardVersions
  /// Delete everything; then send `removed` or `removalFailed`. Always the last effect.
  case remove
  case publish(AppPhase, AppChange)
}

/// Why an event is refused.
public enum AppRefusal: Error, Sendable, Equatable {
  /// Its version is being changed, or it is being removed.
  case busy
  /// Part of the node.
  case preloaded
  case noPreviousVersion
  case notInstalled
}
