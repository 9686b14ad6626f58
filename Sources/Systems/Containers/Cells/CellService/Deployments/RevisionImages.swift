import ContainersSchema
import Images
import Model
import Store

/// All replicas of a revision run the images that its first one got, whatever the tags stand for later.
///
/// The digests come from this node's store, never from a worker's report, which could choose another image for the rest.
extension ImagePins {
  private static func key(_ tag: String, resolvedAt: Timestamp) -> String { "\(resolvedAt.milliseconds) \(tag)" }

  /// The latest revision, and that to which it would be rolled back.
  private static func revisions(of whole: Resource) -> [V1.Revision] {
    let history = whole.deploymentStatus.history
    return [history.last, history.last { $0.outcome == .complete }].compactMap { $0 }
  }

  /// Tells a new cell of a replica which image it gets. Without one on this node, the cell pulls it.
  func assign(to cell: inout Resource, of whole: String, resolvedAt: Timestamp) {
    guard cell.kind == V1.Cell.kind, let tag = cell.imageTag else { return }
    let key = Self.key(tag, resolvedAt: resolvedAt)
    if cell.cellSpec.root.pull != .always { pin(tag, owner: cell.metadata.owner, as: key, of: whole) }
    cell.metadata.annotations[Self.annotation] = digest(key, of: whole).map { "\(tag)@\($0)" }
  }

  /// Pins what replicas have pulled, or got from an earlier leader or version.
  func adopt(from cells: [Resource], of whole: Resource) {
    guard !whole.isDeleting else { return }
    let revisions = Self.revisions(of: whole)
    for cell in cells where !cell.isDeleting {
      guard let tag = cell.imageTag,
        let revision = revisions.first(where: { $0.version == cell.metadata.labels[Replica.versionLabel] }),
        case let key = Self.key(tag, resolvedAt: revision.imageTime), !has(key, of: whole.metadata.uid),
        let digest = cell.pinnedImage ?? images.heldImage(of: cell.metadata.uid)
      else { continue }
      pin(digest, owner: cell.metadata.owner, as: key, of: whole.metadata.uid)
    }
  }

  /// Whether a declaration would keep a revision, or return to one, whose images are no longer those of their tags.
  /// Any other declaration begins a revision that resolves them anyway.
  func areOutdated(for whole: Resource, previous: Resource, in store: ResourceStore) async throws(StoreError) -> Bool {
    guard let kind = DeploymentDriver.templates.first(where: { $0.definition.kind == whole.kind }),
      case let template = kind.init(whole.spec).fingerprint,
      let revision = previous.deploymentStatus.history.last(where: { $0.template == template }),
      // Otherwise its replicas are replaced in any case.
      RevisionVersion.imageUpdates(of: revision.version) == previous.metadata.imageUpdates
    else { return false }
    for tag in Set(kind.parts(of: whole).compactMap(\.resource.imageTag)) {
      guard let present = try? images.image(tag, owner: whole.metadata.owner).digest else { continue }
      var used = digest(Self.key(tag, resolvedAt: revision.imageTime), of: previous.metadata.uid)
      // A revision that was superseded has no pins, but may still have replicas.
      if used == nil {
        used = try await store.all(kind: V1.Cell.kind, inside: previous.key).first {
          $0.imageTag == tag && $0.metadata.labels[Replica.versionLabel] == revision.version && !$0.isDeleting
        }?.pinnedImage
      }
      if let used, used != present { return true }
    }
    return false
  }

  static func revisionsNeed(_ whole: Resource, _ key: String) -> Bool {
    let revisions = revisions(of: whole)
    guard let latest = revisions.first, let time = Int64(key.prefix { $0 != " " }) else { return true }
    // Replicas can be created before the status has their revision.
    return time > latest.createdAt.milliseconds || revisions.contains { $0.imageTime.milliseconds == time }
  }
}

extension V1.Revision {
  var imageTime: Timestamp { imagesResolvedAt ?? createdAt }
}
