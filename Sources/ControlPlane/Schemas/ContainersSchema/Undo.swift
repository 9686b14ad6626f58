import CommonSchema
import JSON
import Model

extension Metadata {
  /// The annotation of a deployment or pod that fixes the images of its tags. It lists `TAG@DIGEST`, separated by spaces.
  public static let pinnedImagesAnnotation = "aether/pinned-images"

  /// The digests that new revisions use instead of resolving these tags.
  public var pinnedImages: [String: String] {
    get {
      var digests: [String: String] = [:]
      for entry in (annotations[Self.pinnedImagesAnnotation] ?? "").split(separator: " ") {
        let separator = entry.lastIndex(of: "@") ?? entry.endIndex
        digests[String(entry[..<separator])] = String(entry[separator...].dropFirst())
      }
      return digests
    }
    set {
      let entries = newValue.map { "\($0.key)@\($0.value)" }.sorted()
      annotations[Self.pinnedImagesAnnotation] = entries.isEmpty ? nil : entries.joined(separator: " ")
    }
  }
}

extension V1.Revision {
  /// Returns whether two revisions are known to differ in an image.
  fileprivate func hasOtherImages(than other: V1.Revision) -> Bool {
    images.contains { image in other.images[image.name].map { $0 != image.value } ?? false }
  }
}

extension ReplicatedStatus {
  /// Returns the latest complete revision whose template or images differ from those of a revision.
  public func predecessor(of revision: V1.Revision) -> V1.Revision? {
    history.last { earlier in
      guard earlier.revision < revision.revision, earlier.outcome == .complete else { return false }
      return earlier.template != revision.template || earlier.hasOtherImages(than: revision)
    }
  }
}

/// The change that returns a deployment or pod to an earlier revision: to its template, and to its images.
///
/// Writing ``resource`` like any other change begins the rollout.
public struct RevisionUndo: Sendable {
  /// The fields of a spec that are not part of a revision.
  private static let keptFields = [V1.Deployment.Spec.Field.replicas, .everyNode, .shareVolumes, .stopped, .rollout]
    .map(\.rawValue)

  /// The revision that it returns to.
  public let revision: Int64
  /// The deployment or pod with the template of that revision, and its images in ``Metadata/pinnedImages``.
  public let resource: Resource

  /// - Parameters:
  ///   - current: A deployment or pod with its status.
  ///   - number: The revision to return to, or `nil` for the latest complete one that differs from what is declared.
  /// - Throws: `notFound` if the history has no such revision.
  public init(_ current: Resource, to number: Int64? = nil) throws(APIError) {
    // These fields are the same in the status of a pod.
    let status = V1.Deployment.Status(current.status)
    let chosen = number == nil ? Self.previous(of: current, status) : status.history.last { $0.revision == number }
    guard let chosen, var spec = status.templates[chosen.template]?.objectValue else {
      let wanted = number.map { "revision \($0)" } ?? "earlier revision that differs"
      let present = status.history.map { String($0.revision) }.joined(separator: ", ")
      throw APIError(.notFound, "\(current.key.label) has no \(wanted); it has \(present)")
    }
    for field in Self.keptFields { spec[field] = current.spec[field] }
    var restored = current
    restored.spec = .object(spec)
    restored.metadata.pinnedImages = chosen.images.dictionary
    revision = chosen.revision
    resource = restored
  }

  private static func previous(of current: Resource, _ status: V1.Deployment.Status) -> V1.Revision? {
    guard let latest = status.history.last else { return nil }
    let declared = template(of: current).bytes(.canonical)
    return status.history.last { revision in
      guard revision.outcome == .complete else { return false }
      if status.templates[revision.template]?.bytes(.canonical) != declared { return true }
      // A revision that never got its images has no digests to compare.
      return revision.hasOtherImages(than: latest) || (latest.preparation != nil && latest.images != revision.images)
    }
  }

  /// Returns the part of a spec that a revision consists of.
  private static func template(of resource: Resource) -> JSON {
    guard let spec = Typed<V1.Deployment>(resource)?.spec else {
      var template = resource.spec.objectValue ?? [:]
      for field in keptFields { template[field] = nil }
      return .object(template)
    }
    let template = V1.Deployment.Spec(cell: spec.cell ?? .empty, process: spec.process ?? .empty)
    return template.with([.replicaVolumes: spec[.replicaVolumes]]).json
  }
}
