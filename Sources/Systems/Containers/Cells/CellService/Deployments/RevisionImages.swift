import ContainersSchema
import Images
import Model
import Store

/// Pins the images of a revision. All its replicas run the images that the first one got, even if the tags move later.
///
/// The digests come from this node's image store and never from a worker's report, since a worker could otherwise
/// choose the image of the other replicas.
extension ImagePins {
  /// Returns the key of the pin for an image of a revision.
  static func key(_ name: String, resolvedAt: Timestamp) -> String { "\(resolvedAt.milliseconds) \(name)" }

  /// Returns the revisions whose images are kept: the latest one, those that run or would be rolled back to, and the one
  /// that an undo would bring back.
  private static func revisions(of workload: ReplicatedWorkload) -> [V1.Revision] {
    let status = workload.status
    let latest = status.history.last
    let current = status.history.last { $0.revision == status.revision }
    let lastComplete = status.history.last { $0.outcome == .complete }
    // During a rollout, the last complete revision is the previous one.
    let previous = latest?.outcome == .rollingOut ? nil : lastComplete.flatMap(status.predecessor)
    return [latest, current, lastComplete, previous].compactMap { $0 }
  }

  /// Returns the pinned digests of a workload by the names of the images, for each time at which tags were resolved.
  func digests(of uid: String) -> [Timestamp: [String: String]] {
    var digests: [Timestamp: [String: String]] = [:]
    for key in keys(of: uid) {
      let parts = key.split(separator: " ", maxSplits: 1)
      guard parts.count == 2, let milliseconds = Int64(parts[0]) else { continue }
      digests[Timestamp(milliseconds: milliseconds), default: [:]][String(parts[1])] = digest(key, of: uid)
    }
    return digests
  }

  /// Annotates a replica's new cell with the digest of its image. If this node does not have the image, the cell pulls
  /// it.
  ///
  /// - Parameter recorded: The digests that the revision already has, by the names of the images.
  func assign(to cell: inout Typed<V1.Cell>, of uid: String, resolvedAt: Timestamp, recorded: [String: String]) {
    guard let name = cell.spec.root.image else { return }
    let key = Self.key(name, resolvedAt: resolvedAt)
    if let digest = recorded[name] { pin(digest, owner: cell.metadata.owner, as: key, of: uid) }
    if cell.spec.root.pull != .always { pin(name, owner: cell.metadata.owner, as: key, of: uid) }
    guard let tag = cell.imageTag else { return }
    cell.metadata.annotations[Self.annotation] = digest(key, of: uid).map { "\(tag)@\($0)" }
  }

  /// Pins the images that the kept revisions have recorded, as far as this node still has them.
  func pinRecorded(of workload: ReplicatedWorkload) {
    guard !workload.isDeleting else { return }
    for revision in Self.revisions(of: workload) {
      for (name, digest) in revision.images {
        let key = Self.key(name, resolvedAt: revision.imageTime)
        guard !has(key, of: workload.metadata.uid) else { continue }
        pin(digest, owner: workload.metadata.owner, as: key, of: workload.metadata.uid)
      }
    }
  }

  /// Pins the images that replicas have pulled, or were given by an earlier leader or version.
  func adopt(from cells: [Typed<V1.Cell>], of workload: ReplicatedWorkload) {
    guard !workload.isDeleting else { return }
    pinRecorded(of: workload)
    let revisions = Self.revisions(of: workload)
    for cell in cells where !cell.isDeleting {
      guard let name = cell.spec.root.image,
        let revision = revisions.first(where: { $0.version == cell.metadata.labels[Replica.versionLabel] }),
        case let key = Self.key(name, resolvedAt: revision.imageTime), !has(key, of: workload.metadata.uid),
        let digest = cell.pinnedImage ?? images.heldImage(of: cell.metadata.uid)
      else { continue }
      pin(digest, owner: cell.metadata.owner, as: key, of: workload.metadata.uid)
    }
  }

  /// Returns a workload's ``Metadata/pinnedImages`` without those that make no difference, so that a tag stays pinned
  /// only if it has moved, or if a rollout would ask the registry for it.
  ///
  /// - Throws: If this node does not have one of the images.
  func effectivePins(of workload: ReplicatedWorkload, previous: ReplicatedWorkload?) throws(APIError) -> [String:
    String]
  {
    let field = "metadata.annotations.\(Metadata.pinnedImagesAnnotation)"
    let owner = workload.metadata.owner
    let declared = workload.metadata.pinnedImages
    if let entry = declared.first(where: { !$0.value.hasPrefix("sha256:") }) {
      throw .invalid(
        field, "has no digest for \"\(entry.key.prefix(80))\"", accepted: "TAG@DIGEST, separated by spaces")
    }
    let running = previous?.status.history.last { $0.revision == previous?.status.revision }
    let runningImages = running?.template == workload.template.fingerprint ? running?.images : nil
    var effective: [String: String] = [:]
    for cell in workload.declaredCells {
      guard let tag = cell.imageTag, let digest = declared[tag] else { continue }
      guard let image = try? images.image(digest, owner: owner) else {
        throw APIError(
          .failedPrecondition,
          "the image \(tag)@\(digest.prefix(80)) is no longer on the node; pull or load it again, or apply a manifest "
            + "without the annotation \(Metadata.pinnedImagesAnnotation)", field: field)
      }
      let hasMoved = (try? images.image(tag, owner: owner).digest) != image.digest
      let wouldPull = cell.spec.root.pull == .always && runningImages?[tag] != image.digest
      if hasMoved || wouldPull { effective[tag] = image.digest }
    }
    return effective
  }

  /// Returns whether a declaration would keep or return to a revision whose images differ from those that it asks for
  /// now. Any other declaration begins a revision that resolves the tags anyway.
  func areOutdated(for workload: ReplicatedWorkload, previous: ReplicatedWorkload, in store: ResourceStore)
    async throws(StoreError) -> Bool
  {
    let template = workload.template.fingerprint
    guard let revision = previous.status.history.last(where: { $0.template == template }),
      // Otherwise its replicas are replaced in any case.
      RevisionVersion.imageUpdates(of: revision.version) == previous.metadata.imageUpdates
    else { return false }
    let pinned = workload.metadata.pinnedImages
    for tag in Set(workload.declaredCells.compactMap(\.imageTag)) {
      guard let wanted = pinned[tag] ?? (try? images.image(tag, owner: workload.metadata.owner).digest) else {
        continue
      }
      var used =
        digest(Self.key(tag, resolvedAt: revision.imageTime), of: previous.metadata.uid) ?? revision.images[tag]
      // A superseded revision of an earlier version has no digests, but may still have replicas.
      if used == nil {
        used = try await store.all(V1.Cell.self, inside: previous.key).first {
          $0.imageTag == tag && $0.metadata.labels[Replica.versionLabel] == revision.version && !$0.isDeleting
        }?.pinnedImage
      }
      if let used, used != wanted { return true }
      // The revision has failed for lack of this image, and the image has arrived since.
      if used == nil, revision.preparation != nil, revision.outcome == .rolledBack { return true }
    }
    return false
  }

  /// Returns whether one of the kept revisions still needs the pin with this key.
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
