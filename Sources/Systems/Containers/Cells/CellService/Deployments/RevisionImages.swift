import ContainersSchema
import Images
import Model
import Store

/// Pins the images of a revision. All its replicas run the images that the first one got, even if the tags move later.
///
/// The digests come from this node's image store and never from a worker's report, since a worker could otherwise
/// choose the image of the other replicas.
extension ImagePins {
  private static func key(_ tag: String, resolvedAt: Timestamp) -> String { "\(resolvedAt.milliseconds) \(tag)" }

  /// Returns the latest revision, and the revision to which it would be rolled back.
  private static func revisions(of workload: ReplicatedWorkload) -> [V1.Revision] {
    let history = workload.status.history
    return [history.last, history.last { $0.outcome == .complete }].compactMap { $0 }
  }

  /// Annotates a replica's new cell with the digest of its image. If this node does not have the image, the cell pulls
  /// it.
  func assign(to cell: inout Typed<V1.Cell>, of uid: String, resolvedAt: Timestamp) {
    guard let tag = cell.imageTag else { return }
    let key = Self.key(tag, resolvedAt: resolvedAt)
    if cell.spec.root.pull != .always { pin(tag, owner: cell.metadata.owner, as: key, of: uid) }
    cell.metadata.annotations[Self.annotation] = digest(key, of: uid).map { "\(tag)@\($0)" }
  }

  /// Pins the images that replicas have pulled, or were given by an earlier leader or version.
  func adopt(from cells: [Typed<V1.Cell>], of workload: ReplicatedWorkload) {
    guard !workload.isDeleting else { return }
    let revisions = Self.revisions(of: workload)
    for cell in cells where !cell.isDeleting {
      guard let tag = cell.imageTag,
        let revision = revisions.first(where: { $0.version == cell.metadata.labels[Replica.versionLabel] }),
        case let key = Self.key(tag, resolvedAt: revision.imageTime), !has(key, of: workload.metadata.uid),
        let digest = cell.pinnedImage ?? images.heldImage(of: cell.metadata.uid)
      else { continue }
      pin(digest, owner: cell.metadata.owner, as: key, of: workload.metadata.uid)
    }
  }

  /// Returns whether a declaration would keep or return to a revision whose pinned images differ from what their tags
  /// name now. Any other declaration begins a revision that resolves the tags anyway.
  func areOutdated(for workload: ReplicatedWorkload, previous: ReplicatedWorkload, in store: ResourceStore)
    async throws(StoreError) -> Bool
  {
    guard let kind = DeploymentDriver.templates.first(where: { $0.definition.kind == workload.key.kind }),
      case let template = kind.init(workload.untyped.spec).fingerprint,
      let revision = previous.status.history.last(where: { $0.template == template }),
      // Otherwise its replicas are replaced in any case.
      RevisionVersion.imageUpdates(of: revision.version) == previous.metadata.imageUpdates
    else { return false }
    for tag in Set(kind.parts(of: workload.untyped).compactMap { $0.cell?.imageTag }) {
      guard let present = try? images.image(tag, owner: workload.metadata.owner).digest else { continue }
      var used = digest(Self.key(tag, resolvedAt: revision.imageTime), of: previous.metadata.uid)
      // A revision that was superseded has no pins, but may still have replicas.
      if used == nil {
        used = try await store.all(V1.Cell.self, inside: previous.key).first {
          $0.imageTag == tag && $0.metadata.labels[Replica.versionLabel] == revision.version && !$0.isDeleting
        }?.pinnedImage
      }
      if let used, used != present { return true }
    }
    return false
  }

  /// Returns whether the latest revision, or its rollback target, still needs the pin with this key.
  static func revisionsNeed(_ workload: ReplicatedWorkload, _ key: String) -> Bool {
    let revisions = revisions(of: workload)
    guard let latest = revisions.first, let time = Int64(key.prefix { $0 != " " }) else { return true }
    // Replicas can be created before the status has their revision.
    return time > latest.createdAt.milliseconds || revisions.contains { $0.imageTime.milliseconds == time }
  }
}

extension V1.Revision {
  /// The time at which the revision's tags were resolved.
  var imageTime: Timestamp { imagesResolvedAt ?? createdAt }
}
