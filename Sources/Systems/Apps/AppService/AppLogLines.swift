import Model

/// Actions of clients on an installed app.
enum AppAction: String, Sendable, CaseIterable {
  case start
  case stop
  case restart
  /// Returns to the previous version.
  case rollback
}

/// A line of an app's log.
struct AppLogLine: Sendable, Equatable {
  /// Numbered from 1 since the daemon started.
  var number: UInt64
  var time: Timestamp
  var level: String
  var text: String
}

/// Selects log lines.
struct AppLogRequest: Sendable, Equatable {
  var follow = false
  /// Only the last lines, this many.
  var tail: Int?
  /// Only lines from this number on.
  var from: UInt64?
}
