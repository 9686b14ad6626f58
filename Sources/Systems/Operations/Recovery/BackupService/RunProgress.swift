import BackupFormat
import ClusterAPI
import Synchronization

/// Remembers what a backup or restore is doing and what delays it, and passes each line on to a client.
final class RunProgress: Sendable {
  /// How long a warning is shown. restic waits at most a minute before it tries again.
  private static let warningLifetime = Duration.seconds(90)

  private let step = Mutex("starting")
  private let warning = Mutex<(text: String, reportedAt: ContinuousClock.Instant)?>(nil)
  private let report: NodeCall.ProgressHandler

  init(_ report: @escaping NodeCall.ProgressHandler) { self.report = report }

  @Sendable func note(_ line: String) {
    if let marker = line.firstRange(of: Restic.warningPrefix) {
      warning.withLock { $0 = (String(line[marker.upperBound...]), .now) }
    } else {
      step.withLock { $0 = line }
    }
    report(line)
  }

  /// The current step, followed by a recent warning.
  var text: String {
    let step = step.withLock { $0 }
    guard let warning = warning.withLock({ $0 }), .now - warning.reportedAt < Self.warningLifetime else { return step }
    return "\(step); \(warning.text)"
  }
}
