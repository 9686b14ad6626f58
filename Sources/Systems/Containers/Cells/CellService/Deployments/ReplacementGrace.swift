import Model

/// The grace period that `compose up --timeout` gives the replicas that its update replaces.
///
/// The period is stored as an annotation of the pod, so that no replica stops before the update has been prepared.
struct ReplacementGrace {
  /// The value is `UID/REVISION/SECONDS`, with the pod's latest revision before the update.
  private static let annotation = "compose/replacement-grace"

  private let earlierRevision: Int64
  let seconds: Int64

  /// Returns `nil` unless the annotation is valid, and was made for this pod.
  init?(_ metadata: Metadata) {
    let parts = metadata.annotations[Self.annotation]?.split(separator: "/") ?? []
    guard parts.count == 3, parts[0] == metadata.uid, let earlierRevision = Int64(parts[1]),
      let seconds = Int64(parts[2]), StopRule.graceSeconds.contains(seconds)
    else { return nil }
    self.earlierRevision = earlierRevision
    self.seconds = seconds
  }

  /// Returns whether a replica ran before the update, and the update has not failed. The annotation outlasts the
  /// update, and must not shorten the grace period in a later one.
  func applies<Template>(to replica: Replica, _ revisions: Revisions<Template>) -> Bool {
    let later = revisions.all.filter { $0.number > earlierRevision }
    return !later.isEmpty && later.allSatisfy { $0.outcome != .rolledBack && $0.version != replica.version }
  }
}
