import CommonSchema
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// The change that `up` makes to a pod. Applying the manifest is not always enough to bring it about.
package enum PodChange: Sendable {
  case created
  /// The daemon acts on the new specification by itself.
  case updated
  /// Only the number of replicas, the rollout settings or `stopped` changed, so the cells that are still wanted stay.
  case scaled(Pod)
  /// The pod must be restarted. That begins a revision whose cells get the current images, secrets and configs.
  case replaced(Pod)
  /// The pod is unchanged, but the given processes must be started or restarted. The list may be empty.
  case kept(Pod, starting: [Fetched<V1.Process>])

  /// Determines the change by comparing the pod before and after it is applied.
  ///
  /// - Parameters:
  ///   - before: The existing pod, or `nil` if there is none.
  ///   - results: The results of applying its secrets and configs and then the pod, or of a dry run of that.
  ///   - recreates: Whether to replace the cells even if nothing has changed.
  ///   - restarts: Whether a dependency has changed with which the pod is declared to restart.
  package init(_ before: Pod?, results: [V1.ApplyResults.Result], recreates: Bool = false, restarts: Bool) {
    guard let before, let after = results.last?.resource else {
      self = .created
      return
    }
    let old = V1.Pod.schema.completed(before.resource.spec)
    let new = V1.Pod.schema.completed(Fetched<V1.Pod>(answer: after).spec)
    let hasNewValues = Self.updatesValues(results)
    let hasNewImages = before.resource.annotation(Names.imagesAnnotation) != after.annotation(Names.imagesAnnotation)
    let updatesAnnotation = Metadata.imageUpdatesAnnotation
    let rollsImagesOut = before.resource.annotation(updatesAnnotation) != after.annotation(updatesAnnotation)
    // A running container keeps the directory that it has mounted, even after a file has taken its place.
    let hasNewFiles = !before.resource.untyped.mountedFolders.isSubset(of: after.mountedFolders)
    let hasNewContent = hasNewValues || hasNewImages || hasNewFiles
    // These fields are not part of a revision.
    let keptFields: [V1.Pod.Spec.Field] = [.replicas, .shareVolumes, .rollout, .stopped]
    let hasNewTemplate = old.without(keptFields) != new.without(keptFields)
    if rollsImagesOut || hasNewTemplate {
      self = .updated
    } else if recreates || hasNewContent || before.resource.status.reason == "RolledBack" {
      self = .replaced(before)
    } else if old != new {
      self = .scaled(before)
    } else {
      self = .kept(before, starting: before.processes(of: [], toRestart: restarts))
    }
  }

  /// Returns whether the results of applying a pod have a changed secret or config.
  package static func updatesValues(_ results: [V1.ApplyResults.Result]) -> Bool {
    results.dropLast().contains { ($0.planned ?? $0.action) == "updated" }
  }

  package var replacesCells: Bool {
    switch self {
    case .updated, .replaced: true
    case .created, .scaled, .kept: false
    }
  }

  /// Whether `up` has anything to do for the pod.
  package var isChange: Bool {
    guard case .kept(_, let processes) = self else { return true }
    return !processes.isEmpty
  }
}

extension V1.Resource {
  /// The targets in a pod's ``Names/mountedFoldersAnnotation``. A missing or damaged annotation has none.
  fileprivate var mountedFolders: Set<String> {
    Set((try? JSON.parse(annotation(Names.mountedFoldersAnnotation))).items.compactMap(\.stringValue))
  }
}
