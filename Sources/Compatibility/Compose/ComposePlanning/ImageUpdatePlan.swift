/// Decides which pods of a project get newer images, and which of them are updated together. It does no I/O.
package struct ImageUpdatePlan: Sendable {
  /// The image of one service.
  package struct Image: Sendable, Equatable {
    package var service: String
    package var tag: String
    /// The digest of the image that the service runs.
    package var running: String
    /// The digest that the tag has in the registry, or `nil` if the service takes no updates.
    package var latest: String?
    /// The digest that the tag has on the node, which any new revision of the pod would use.
    package var onNode: String?
    /// The digests that the pod's revisions have had for the tag, oldest first.
    package var history: [String] = []
    /// The digest that the last automatic update has tried.
    package var attempted: String?
    /// Whether an undo has fixed the image of the tag.
    package var isPinned = false

    package init(service: String, tag: String, running: String) {
      self.service = service
      self.tag = tag
      self.running = running
    }

    var isOutdated: Bool { latest != nil && latest != running }

    /// Whether the service has had the latest image, and was rolled back or undone. An image from before the running one
    /// does not count, so that a publisher can withdraw a release.
    var isRejected: Bool {
      guard let latest, isOutdated else { return false }
      let sinceRunning = history.drop { $0 != running }
      return latest == attempted || sinceRunning.contains(latest) || (isPinned && latest == onNode)
    }
  }

  package struct Candidate: Sendable, Equatable {
    package var pod: String
    package var images: [Image]
    package var isStopped: Bool

    package init(pod: String, images: [Image], isStopped: Bool) {
      self.pod = pod
      self.images = images
      self.isStopped = isStopped
    }

    /// The images that an update replaces.
    package var newer: [Image] { images.filter { $0.isOutdated && !$0.isRejected } }
  }

  /// The pods to update, in groups that succeed or fail together. Pods that share a newer image are in one group.
  package private(set) var groups: [[Candidate]] = []
  /// One sentence for each newer image that is not deployed.
  package private(set) var notes: [String] = []

  /// - Parameter candidates: The pods in start order, which the groups keep.
  package init(_ candidates: [Candidate]) {
    for candidate in candidates {
      for image in candidate.images where image.isRejected {
        notes.append("\(image.service) keeps its image, since the latest \(image.tag) was rolled back")
      }
      guard let first = candidate.newer.first else { continue }
      let tags = Set(candidate.newer.map(\.tag))
      let sideEffect = candidate.images.first { image in
        guard !candidate.newer.contains(image) else { return false }
        return tags.contains(image.tag) || image.onNode != image.running
      }
      if candidate.isStopped {
        notes.append("\(first.service) is not updated while it is stopped")
      } else if let sideEffect {
        notes.append("\(first.service) is not updated, since that would change the image of \(sideEffect.service)")
      } else {
        add(candidate, sharing: tags)
      }
    }
  }

  private mutating func add(_ candidate: Candidate, sharing tags: Set<String>) {
    func isRelated(_ group: [Candidate]) -> Bool { group.flatMap(\.newer).contains { tags.contains($0.tag) } }
    let position = groups.firstIndex(where: isRelated) ?? groups.count
    let merged = groups.filter(isRelated).joined() + [candidate]
    groups.removeAll(where: isRelated)
    groups.insert(Array(merged), at: position)
  }
}
