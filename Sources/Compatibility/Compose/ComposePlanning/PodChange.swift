import CommonSchema
import ComposeTranslation
import ContainersSchema
import Model

/// What `up` does to a pod: applying it is not always enough.
package enum PodChange: Sendable {
  case created
  /// The daemon acts on the new specification by itself.
  case updated
  /// The same, but its cells stay as far as they are wanted: only their number or the way to replace them is new.
  case scaled(Pod)
  /// It must be restarted, which begins a revision whose cells get the images and values that there are now.
  case replaced(Pod)
  /// It stays, but these processes must be started or restarted; there may be none.
  case kept(Pod, starting: [V1.Resource])

  /// - Parameters:
  ///   - results: of applying its values and then the pod, or of a dry run of that.
  ///   - recreates: even if nothing has changed.
  ///   - restarts: something that it restarts with has changed.
  package init(_ before: Pod?, results: [V1.ApplyResults.Result], recreates: Bool = false, restarts: Bool) {
    guard let before, let after = results.last?.resource else {
      self = .created
      return
    }
    let old = V1.Pod.schema.completed(before.resource.podSpec)
    let new = V1.Pod.schema.completed(after.podSpec)
    let hasNewValues = results.dropLast().contains { ($0.planned ?? $0.action) == "updated" }
    let hasNewImages = before.resource.annotation(Names.imagesAnnotation) != after.annotation(Names.imagesAnnotation)
    let updates = Metadata.imageUpdatesAnnotation
    let rollsImagesOut = before.resource.annotation(updates) != after.annotation(updates)
    // These fields are no part of a revision.
    if rollsImagesOut || old.without(.replicas, .rollout, .stopped) != new.without(.replicas, .rollout, .stopped) {
      self = .updated
    } else if recreates || hasNewValues || hasNewImages || before.resource.podStatus.reason == "RolledBack" {
      self = .replaced(before)
    } else if old != new {
      self = .scaled(before)
    } else {
      self = .kept(before, starting: before.processes(of: [], toRestart: restarts))
    }
  }

  package var replacesCells: Bool {
    switch self {
    case .updated, .replaced: true
    case .created, .scaled, .kept: false
    }
  }

  package var isChange: Bool {
    guard case .kept(_, let processes) = self else { return true }
    return !processes.isEmpty
  }
}
